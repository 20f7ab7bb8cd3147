/** Work inside containers: statistics, changed limits, and commands in tasks of other nodes. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { seededRandom } from '#lib/random';
import { mustRun, run } from '../support/command.ts';
import { lab } from '../support/large-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
const service = 'desk';
const cli = join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js');
/** Prints the limit of processes for the cgroup of a process, with cgroup version 1 or 2. */
const limitScript = `
  v1=$(grep :pids: /proc/$1/cgroup | cut -d: -f3)
  if [ -n "$v1" ]; then cat "/sys/fs/cgroup/pids$v1/pids.max"
  else cat "/sys/fs/cgroup$(cut -d: -f3 /proc/$1/cgroup)/pids.max"; fi`;

export function insideContainers(): void {
  after(() => lab.clear());

  test('exec, top and stats of a service → from the manager into tasks of all nodes', async () => {
    const flags = ['--replicas', '3', '--replicas-max-per-node', '1', '--constraint'];
    const create = ['service', 'create', '-d', '--name', service, ...flags];
    await lab.mustDocker('m1', ...create, 'node.hostname!=m3', 'busybox', 'sleep', '1000');
    await lab.awaitRunning('m1', service, 3, deadlineMs);
    const hosts = await Promise.all(
      ['1', '2', '3'].map(async (slot) => {
        const task = `${service}.${slot}`;
        const command = ['sh', '-c', `echo "${slot} $(cat)"; exit 1${slot}`];
        const words = ['service', 'exec', '-i', task, '--', ...command];
        const host = `unix://${lab.socket('m1')}`;
        const { code, stdout, stderr } = await run('node', [cli, '-H', host, ...words], {
          input: 'in',
        });
        assert.deepEqual([code, stdout], [Number(`1${slot}`), `${slot} in\n`], stderr);
        return (await lab.shoal('m1', 'service', 'top', task)).stdout.split('\n')[0];
      }),
    );
    const nodes = hosts.map((line = '') => line.replace(/.* on /, ''));
    assert.deepEqual(nodes.sort(), ['m1', 'm2', 'w1']);
    const { stdout } = await lab.shoal('m1', 'service', 'stats', '--no-stream', service);
    assert.match(stdout, /^NAME .*PIDS\n(desk\.\d +[mw]\d +\d+\.\d\d% .* 1\n){3}$/);
    assert.match(await lab.mustShoal('m1', 'stack stats --no-stream'), /^desk +3 +\d.* 3$/m);
  });

  test('port-forward → a client on a manager reaches a port of a task on another node', async (t) => {
    const place = '--constraint node.hostname==w1';
    await lab.mustDocker(
      'm1',
      ...`service create -d --name forwarded ${place} whoami:1`.split(' '),
    );
    const [task] = await lab.awaitRunning('m1', 'forwarded', 1, deadlineMs);
    const forward = ['service', 'port-forward', 'forwarded', '18080:80'];
    const pid = await lab.spawn('m1', 'port-forward', 'node', cli, ...forward);
    t.after(() => lab.exec('m1', 'kill', pid));
    const answer = await waitFor('an answer', deadlineMs, () =>
      lab.mustExec('m1', 'curl', '-sSf', 'http://127.0.0.1:18080/'),
    );
    const container = task?.Status.ContainerStatus?.ContainerID?.slice(0, 12);
    assert.match(answer, new RegExp(`^hostname: ${container}$`, 'm'));
  });

  test('service run → a new container with the settings, also without a task; nothing stays', async () => {
    await lab.mustDocker('m1', 'network', 'create', '-d', 'overlay', 'office');
    await lab.mustDocker('m1', 'secret', 'create', 'desk-key', import.meta.filename);
    const settings = '--network office --secret desk-key --env A=a --mount src=drawer,dst=/drawer';
    const create = `service create -d --name clerk ${settings} --constraint node.hostname==w1`;
    await lab.mustDocker('m1', ...create.split(' '), '--init', 'busybox', 'sleep', '1000');
    await lab.awaitRunning('m1', 'clerk', 1, deadlineMs);
    await lab.mustDocker('m1', 'service', 'scale', '-d', 'clerk=0');
    const words = [cli, '-H', `unix://${lab.socket('m2')}`, 'service', 'run'];
    const shell = (flags: readonly string[], script: string) =>
      run('node', [...words, ...flags, 'clerk', '--', 'sh', '-c', script], { input: 'in' });
    const written = await shell(['--volumes', 'writable'], 'cat >/drawer/file');
    assert.equal(written.code, 0, written.stderr);
    const script = 'cat /drawer/file; echo $A $B; ls /run/secrets; rm /drawer/file; exit 7';
    const { code, stdout, stderr } = await shell(['-e', 'B={{b}}'], script);
    assert.deepEqual([code, stdout], [7, 'ina {{b}}\ndesk-key\n']);
    assert.match(stderr, /Read-only file system/);
    const containers = (...flags: readonly string[]): Promise<string> =>
      lab.mustDocker('w1', 'ps', '-q', '--filter', 'name=clerk.run', ...flags);
    const killed = spawn('node', [...words, 'clerk', 'sleep', '1000'], { stdio: 'ignore' });
    await waitFor('it runs', deadlineMs, async () => (await containers()) !== '');
    killed.kill('SIGKILL');
    await waitFor('it is gone', deadlineMs, async () => (await containers('-a')) === '');
  });

  test('service debug → the processes, files and network of a task, as its user', async () => {
    const create = 'service create -d --name hidden --user 1234 --constraint node.hostname==w1';
    await lab.mustDocker(
      'm1',
      ...create.split(' '),
      'busybox',
      'httpd',
      '-f',
      '-p',
      '127.0.0.1:81',
    );
    await lab.awaitRunning('m1', 'hidden', 1, deadlineMs);
    await lab.shoal('m1', 'service', 'cp', import.meta.filename, 'hidden:/marker');
    const script = 'id -u; cat /proc/1/comm; ls /proc/1/root/marker; netstat -tln; ls /marker';
    const words = ['service', 'debug', '--image', 'busybox', 'hidden.1', '--', 'sh', '-c', script];
    const { code, stdout } = await lab.shoal('m1', ...words);
    assert.match(stdout, /^1234\nhttpd\n\/proc\/1\/root\/marker\n.* 127.0.0.1:81 /s);
    assert.equal(code, 1);
  });

  test('cp, diff and commit → files of a stopped container, of its image and of a task', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'shoal-e2e-cp-'));
    after(() => rm(directory, { recursive: true }));
    const page = join(directory, '-page ü');
    await writeFile(page, 'hello');
    const docker = (...words: readonly string[]): Promise<string> => lab.mustDocker('m1', ...words);
    const volume = ['-v', 'boxdata:/data'];
    await docker('create', '--name', 'box', ...volume, 'busybox', 'cat', '/data/-page ü');
    await docker('cp', page, 'box:/data');
    assert.equal(await docker('start', '-a', 'box'), 'hello');
    await docker('cp', page, 'box:/added');
    assert.equal(await docker('diff', 'box'), 'A /added\n');
    await docker('commit', '-c', 'CMD ["cat","/added"]', 'box', 'boxed:2');
    assert.equal(await docker('run', '--rm', 'boxed:2'), 'hello');
    await docker('rm', '-v', 'box');
    await docker('rmi', 'boxed:2');
    await lab.shoal('m1', 'service', 'cp', page, `${service}.3:/srv`);
    await writeFile(page, 'outdated');
    await utimes(page, 1, 1);
    await lab.mustShoal('m1', 'service cp --keep-newer', page, `${service}.3:/srv`);
    await lab.shoal('m1', 'service', 'cp', `${service}.3:/srv`, join(directory, 'back'));
    assert.equal(await readFile(join(directory, 'back'), 'utf8'), 'hello');
  });

  test(
    '/.dockerenv and /etc/mtab → also with a read-only root, but not in diff or commit',
    long,
    async () => {
      const docker = (line: string): Promise<string> => lab.mustDocker('m1', ...line.split(' '));
      const output = await docker(
        'run --name marked --read-only busybox cat /.dockerenv /etc/mtab',
      );
      assert.match(output, /^proc \/proc /m);
      assert.equal(await docker('diff marked'), '');
      await docker('commit marked marked:1');
      const layers = 'image inspect -f {{.RootFS.Layers}}';
      assert.equal(await docker(`${layers} marked:1`), await docker(`${layers} busybox`));
      await docker('rm marked');
      await docker('rmi marked:1');
    },
  );

  test('an image whose /dev is a link → the container has a directory there', long, async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'shoal-dev-'));
    t.after(() => rm(folder, { recursive: true }));
    const script = `cd ${folder}; docker create --name plain busybox; docker export plain | tar -x
      docker rm plain; rm -r dev; mkdir elsewhere; ln -s elsewhere dev; tar -c . | docker import - linked`;
    await mustRun('sh', ['-ec', script], { env: { DOCKER_HOST: `unix://${lab.socket('m1')}` } });
    const look = 'stat -c %F /dev /dev/null; ls /elsewhere';
    const found = await lab.mustDocker('m1', 'run', '--rm', 'linked', 'sh', '-c', look);
    assert.equal(found, 'directory\ncharacter special file\n');
    await lab.mustDocker('m1', 'rmi', 'linked');
  });

  test('a few MB in both directions → unchanged, also in tasks of other nodes', long, async () => {
    const folder = await mkdtemp(join(tmpdir(), 'shoal-bytes-'));
    const file = join(folder, 'bytes');
    await writeFile(file, seededRandom(1).bytes(4_000_000));
    await lab.mustDocker('m1', 'run', '-d', '--name', 'pipe', 'busybox', 'sleep', '1000');
    await lab.mustDocker('m1', 'create', '-i', '--name', 'echo', 'busybox', 'cat');
    const env = { DOCKER_HOST: `unix://${lab.socket('m1')}` };
    const commands = [
      'docker exec -i pipe cat',
      'docker start -ai echo',
      'docker run -i --rm busybox cat',
      ...['1', '2', '3'].map((slot) => `node ${cli} service exec -i ${service}.${slot} -- cat`),
    ];
    for (const command of commands) {
      await mustRun('sh', ['-c', `${command} <${file} | cmp - ${file}`], { env });
    }
    await rm(folder, { recursive: true });
  });

  test('docker stats and update → counters of a container, and new limits that outlast a restart', async () => {
    await lab.mustDocker('m1', 'run', '-d', '--name', 'busy', 'busybox', 'sleep', '1000');
    const format = ['--format', '{{.Name}} {{.PIDs}} {{.NetIO}}'];
    const stats = await lab.mustDocker('m1', 'stats', '--no-stream', ...format);
    assert.match(stats, /^busy 1 \S+B \/ \S+B$/m);
    assert.match(stats, /^desk\.\d\.\w+ 1 /m);
    const limits = ['--pids-limit', '40', '--memory', '64m', '--memory-swap', '64m'];
    await lab.mustDocker('m1', 'update', ...limits, 'busy');
    const pidsMax = async (): Promise<string> => {
      const pid = await lab.mustDocker('m1', 'inspect', '-f', '{{.State.Pid}}', 'busy');
      const { stdout } = await lab.exec('m1', 'sh', '-c', limitScript, 'sh', pid.trim());
      return stdout.trim();
    };
    assert.equal(await pidsMax(), '40');
    await lab.mustDocker('m1', 'restart', '-t', '0', 'busy');
    assert.equal(await pidsMax(), '40');
    const memory = await lab.mustDocker('m1', 'inspect', '-f', '{{.HostConfig.Memory}}', 'busy');
    assert.equal(Number(memory), 64 * 1024 * 1024);
  });
}
