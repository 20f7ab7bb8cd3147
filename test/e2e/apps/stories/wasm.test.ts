/** Runtimes and WebAssembly in a swarm in which m1 lacks WasmEdge. */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { assertSameUnderBothRuntimes } from '../../runtime/parity.ts';
import { Lab, registryFlags } from '../../support/lab.ts';
import { long } from '../../support/long.ts';
import { expectedRuntime, runtimesCommand } from '../../support/runtimes.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs, exampleFile } from '../lab.ts';

const skip =
  (process.env.SHOAL_LAB_ROOT !== 'debian13' || expectedRuntime() !== 'crun') &&
  'needs Debian 13 and cgroup v2';
const lab = new Lab();
const folder = join(lab.directory, 'example');
const programs = mkdtempSync(join(lab.directory, 'bin-'));
const job = '--mode replicated-job --restart-condition none';

const shoal = (line: string, ...args: string[]) => lab.shoal('m1', ...line.split(' '), ...args);

function shown(line: string, pattern: RegExp): Promise<string> {
  return waitFor(`${line} shows ${pattern}`, deadlineMs, async () => {
    const { stdout, stderr } = await shoal(line);
    return pattern.test(stdout + stderr) && stdout + stderr;
  });
}

async function fails(line: string, pattern: RegExp): Promise<number> {
  const { code, stdout, stderr } = await shoal(line);
  assert.match(stdout + stderr, pattern);
  assert.notEqual(code, 0);
  return code;
}

/** Makes an image on m1 whose module runs these instructions. */
async function importModule(name: string, body: string): Promise<void> {
  const exit = '(import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))';
  const rest = `(memory (export "memory") 1) (func (export "_start") ${body})`;
  writeFileSync(join(folder, 'm.wat'), `(module ${exit} ${rest})`);
  await lab.mustExec('m1', 'sh', '-c', 'cd "$0" && wat2wasm m.wat && tar cf m.tar m.wasm', folder);
  const args = ['--change', 'ENTRYPOINT ["/m.wasm"]', join(folder, 'm.tar'), name];
  await lab.mustShoal('m1', 'image import --platform wasi/wasm', ...args);
}

async function restart(host: string): Promise<void> {
  await lab.lab('stop', host);
  await lab.lab('start', host);
  await waitFor(`${host} has found crun`, deadlineMs, async () =>
    /Runtimes:.*crun/.test((await lab.docker(host, 'info')).stdout),
  );
}

async function runtimeOf(host: string, name: string): Promise<string> {
  const [id = ''] = (await lab.mustDocker(host, 'ps', '-aq', '--filter', `name=${name}`)).split(
    '\n',
  );
  return (await lab.mustDocker(host, 'inspect', '-f', '{{.HostConfig.Runtime}}', id)).trim();
}

describe('runtimes', { skip }, () => {
  before(async () => {
    lab.environment.SHOALD_ARGS = registryFlags;
    // A crun of the machine must not hide that of the hosts.
    symlinkSync('/bin/false', join(programs, 'crun'));
    lab.environment.PATH = `${programs}:${process.env.PATH}`;
    await lab.up('--managers', '1', '--workers', '1');
    await lab.loadImages(['m1', 'w1']);
    await lab.mustExec('m1', 'dpkg', '--remove', '--force-depends', 'libwasmedge0');
    await restart('m1');
    await shown('node inspect --pretty m1', /- crun \(default\)\n/);
    await shown('node inspect --pretty w1', /- crun \(default, WebAssembly\)/);
    cpSync(dirname(exampleFile('wasm')), folder, { recursive: true });
  });
  after(() => lab.down());

  test('the example → waits for the one able node, and gets variable, secret and volume', async () => {
    await lab.mustExec(
      'm1',
      'sh',
      '-c',
      'cd "$0" && wat2wasm greet.wat && echo world >name',
      folder,
    );
    await lab.mustShoal('m1', 'secret create wasm_name', join(folder, 'name'));
    await lab.mustShoal('m1', 'node update --availability pause w1');
    const { stderr } = await shoal(
      'stack deploy --build --detach wasm -c',
      `${folder}/compose.yml`,
    );
    assert.match(stderr, /does not report the exit code/);
    await shown('service ps --no-trunc wasm_greet', /WebAssembly not available.*libwasmedge0/);
    await lab.mustShoal('m1', 'node update --availability active w1');
    await shown('service logs wasm_greet', /w1 .*GREETING=hello/);
    await shown('service ps wasm_greet', /Complete/);
    const read = ['run', '--rm', '-v', 'wasm_data:/data', 'busybox', 'cat', '/data/name'];
    assert.equal(await lab.mustDocker('w1', ...read), 'world\n');
  });

  test(
    'a module that exits with 7, from a registry → nothing takes it for a success',
    long,
    async () => {
      const image = '10.77.0.254:5000/seven';
      await lab.registry('up');
      await importModule(image, '(call $exit (i32.const 7))');
      await lab.mustDocker('m1', 'push', image);
      await lab.mustDocker('m1', 'rmi', image);
      await fails(`service create --name seven ${job} ${image}`, /may have failed/);
      await shown('status', /seven.*may have failed/);
      assert.equal(await fails('service run seven', /may have failed/), 255);
      const after = '--label shoal.depends-on=seven:completed busybox sleep 1d';
      await fails(`service create --name after ${after}`, /waits for service seven/);
      await shown('service ps --no-trunc after', /whose success is unknown/);
      const { stderr } = await lab.docker('w1', 'run', '--rm', '--platform', 'wasi/wasm', image);
      assert.match(stderr, /WARNING: crun does not report/);
    },
  );

  test('a module that traps → its task fails', long, async () => {
    await importModule('trap', 'unreachable');
    await fails(`service create --name trap ${job} trap`, /non-zero exit \(1\)/);
    await fails('container run trap', /needs WebAssembly.*libwasmedge0/);
  });

  test(
    'a module as a service → confined, counted, and debugged, but without exec',
    long,
    async () => {
      await importModule('spin', '(loop (br 0))');
      await lab.mustShoal('m1', 'service create --name spin --init --update-monitor 0s spin');
      const status = await lab.mustShoal(
        'm1',
        'service debug --image busybox spin cat /proc/1/status',
      );
      assert.match(status, /^Seccomp:\s+2$/m);
      assert.match(status, /^CapEff:\s+00000000a80425fb$/m);
      await fails('service exec spin sh', /cannot run other commands/);
      await shown('service stats --no-stream spin', /spin.*%/);
      await lab.mustShoal('m1', 'service rm spin');
    },
  );

  for (const [runtime, choice] of Object.entries({ crun: '', runc: ' --runtime runc' })) {
    test(`a service${choice} → ${runtime} runs it, its checks, exec and run`, async () => {
      const name = `on-${runtime}`;
      const flags = `--health-cmd true --health-interval 1s --update-monitor 0s${choice}`;
      const place = '--constraint node.role==worker';
      await lab.mustShoal('m1', `service create --name ${name} ${flags} ${place} busybox sleep 1d`);
      assert.equal(await runtimeOf('w1', name), runtime);
      const id = await lab.mustDocker('w1', 'ps', '-q', '--no-trunc', '--filter', `name=${name}`);
      assert.equal(await lab.mustExec('w1', ...runtimesCommand(id.trim())), `${runtime}\n`);
      assert.equal(await lab.mustShoal('m1', `service exec ${name} echo a`), 'a\n');
      assert.equal((await shoal(`service run ${name} sh -c`, 'exit 7')).code, 7);
    });
  }

  test('crun is removed under a container → info says so, the daemon starts, and runc takes over', async () => {
    const m1 = (line: string): Promise<string> => lab.mustDocker('m1', ...line.split(' '));
    await m1('run -d --name orphan --stop-timeout 0 busybox sleep 1d');
    const pid = (await m1('inspect -f {{.State.Pid}} orphan')).trim();
    rmSync(join(programs, 'crun'));
    await lab.mustExec('m1', 'mv', '/usr/bin/crun', '/usr/bin/crun.away');
    await lab.mustExec('m1', 'sh', '-c', `kill -KILL ${pid}`);
    await m1('wait orphan');
    await lab.lab('kill', 'm1');
    await lab.lab('start', 'm1');
    await shown('info', /need the runtime crun, which is missing/);
    await shown('info', /Default Runtime: runc[\s\S]*because crun is not installed/);
    await m1('run --rm busybox true');
    await lab.mustExec('m1', 'mv', '/usr/bin/crun.away', '/usr/bin/crun');
    await m1('rm orphan');
    await shown('info', /Default Runtime: crun/);
  });

  test('users, mounts, devices and system calls → the same under runc and crun', () =>
    assertSameUnderBothRuntimes((...args) => lab.docker('w1', ...args)));

  test(
    'a configured default with arguments → new containers get it, and old ones keep theirs',
    long,
    async () => {
      const w1 = (line: string): Promise<string> => lab.mustDocker('w1', ...line.split(' '));
      await w1('run -d --name old --stop-timeout 0 busybox sleep 1d');
      const calls = "/run/crun's calls";
      const runtimes = {
        marked: { path: 'sh', runtimeArgs: ['-c', 'echo "$@" >>"$0"; exec crun "$@"', calls] },
        broken: { path: '/bin/false' },
      };
      const settings = JSON.stringify({ runtimes, 'default-runtime': 'marked' });
      writeFileSync(lab.path('w1', 'etc', 'shoal.json'), settings);
      await restart('w1');
      const id = await w1('run -d --name new busybox sleep 1d');
      await w1('restart old');
      assert.deepEqual(
        [await runtimeOf('w1', 'old'), await runtimeOf('w1', 'new')],
        ['crun', 'marked'],
      );
      assert.match(await lab.mustExec('w1', 'cat', calls), new RegExp(`start ${id}`));
      const info = await lab.docker('w1', 'info');
      assert.match(info.stdout, /Default Runtime: marked/);
      assert.match(info.stderr, /the runtime broken does not work/);
      assert.equal((await lab.docker('w1', 'run', 'busybox', 'missing')).code, 127);
      assert.equal((await lab.docker('w1', 'run', 'busybox', '/etc')).code, 126);
    },
  );
});
