/** Containers with their own user namespace: what they see, what the node sees, and the swarm's default. */
import assert from 'node:assert/strict';
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { UsernsJson } from '#services/shared/api-types/userns';
import { mustRun } from '../support/command.ts';
import { Lab } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const lab = new Lab();
const deadlineMs = 120_000;
const modes = ['host', 'private'] as const;
const create = 'service create --detach --stop-grace-period 0s --constraint node.role==worker';
const files = join(lab.directory, 'files');

const shoal = (line: string, ...args: string[]) => lab.mustShoal('m1', line, ...args);
const docker = (...args: string[]) => lab.mustDocker('w1', ...args);
const inside = (id: string, script: string) => docker('exec', id, 'sh', '-c', script);

async function containerOf(service: string, not = ''): Promise<string> {
  return waitFor(`${service} runs`, deadlineMs, async () => {
    const [task] = await lab.awaitRunning('m1', service, 1);
    const id = task?.Status.ContainerStatus?.ContainerID;
    return id !== not && id;
  });
}

/** The id of the container's root on the node. */
async function firstIdOf(id: string): Promise<number> {
  const pid = (await docker('inspect', '-f', '{{.State.Pid}}', id)).trim();
  return Number((await lab.mustExec('w1', 'cat', `/proc/${pid}/uid_map`)).trim().split(/\s+/)[1]);
}

/** Runs `work` for both modes, and returns the result after it has checked that they agree. */
async function sameInBoth<T>(work: (mode: string) => Promise<T>): Promise<T> {
  const [plain, own] = [await work('host'), await work('private')];
  assert.deepEqual(own, plain);
  return own;
}

async function listArchive(...args: string[]): Promise<string> {
  const script = 'set -o pipefail; docker "$@" | tar -tvi --numeric-owner';
  const words = ['-c', script, '-', '-H', `unix://${lab.socket('w1')}`, ...args];
  const lines = (await mustRun('bash', words)).replace(/ +\d+ \S+ \d\d:\d\d/g, '').split('\n');
  // crun 1.21 makes mount points sticky, and runc, which steps in for it, does not.
  return lines
    .map((line) => line.replace('drwxr-xr-t', 'drwxr-xr-x'))
    .sort()
    .join('\n');
}

async function highOwnerInImage(): Promise<void> {
  const runWith = async (mode: string) => {
    const script = `echo key >/key; chown 70000:70000 /key; chmod ${mode} /key`;
    await docker('run', '--name', `high${mode}`, 'busybox', 'sh', '-c', script);
    await docker('commit', `high${mode}`, `high:${mode}`);
    await docker('rm', `high${mode}`);
    const flags = ['--rm', '--label', 'shoal.userns=private'];
    return lab.docker('w1', 'run', ...flags, `high:${mode}`, 'cat', '/key');
  };
  assert.equal((await runWith('644')).stdout, 'key\n');
  assert.match(
    (await runWith('600')).stderr,
    /only the user 70000, .* may read \/key in its image/,
  );
}

async function sameView(): Promise<void> {
  const script =
    'echo ready >/dev/stdout; mkdir /www; echo page >/www/index.html; httpd -f -h /www';
  for (const [index, mode] of modes.entries()) {
    const mounts = '--mount src=shared,dst=/data --mount type=image,src=busybox,dst=/image';
    const others = `--secret source=key,uid=33,gid=44,mode=0440 -p 800${index}:80 --network back`;
    const check = ['--health-cmd', 'cat /run/secrets/key', '--health-interval', '1s'];
    const line = `${create} --name ${mode} --userns ${mode} ${mounts} ${others}`;
    await shoal(line, ...check, 'busybox', 'sh', '-c', script);
  }
  const view = await sameInBoth(async (mode) =>
    inside(
      await containerOf(mode),
      `set -e; id; echo more >>/etc/hosts; touch /data/${mode}; chown 70:80 /data/${mode}
      stat -c '%n %u:%g %a' / /bin /bin/sh /etc/hosts /run/secrets/key /data /data/host /image/bin
      ls /sys/class/net; ping -c 1 127.0.0.1 >/dev/null; wget -qO- http://host`,
    ),
  );
  assert.match(view, /uid=0.*key 33:44 440.*host 70:80.*page/s);
  const { uid, gid } = statSync(lab.path('w1', 'data', 'volumes', 'shared', '_data', 'private'));
  assert.deepEqual([uid, gid], [70, 80]);
  assert.equal(
    await lab.mustExec('m1', 'curl', '-s', '--noproxy', '*', '127.0.0.1:8001'),
    'page\n',
  );
  assert.equal(await shoal('service logs --raw private'), 'ready\n');
  assert.equal(await firstIdOf(await containerOf('host')), 0);
  assert.ok((await firstIdOf(await containerOf('private'))) > 65_535);
}

async function closedFile(): Promise<void> {
  const read = (mode: string) =>
    lab.docker(
      'w1',
      'run',
      '--rm',
      '-l',
      `shoal.userns=${mode}`,
      '-v',
      `${files}:/node:ro`,
      'busybox',
      'cat',
      '/node/key',
    );
  assert.equal((await read('host')).stdout, 'hidden');
  assert.match((await read('private')).stderr, /Permission denied/);
}

async function restrictedSources(): Promise<void> {
  const volume = lab.path('w1', 'data', 'volumes', 'strict', '_data');
  await docker('volume', 'create', 'strict');
  const prepare = `echo node >/run/note; echo volume >"$0/note"; mount -o bind,nosuid,nodev "$0" "$0"`;
  await lab.mustExec('w1', 'sh', '-ec', prepare, volume);
  writeFileSync(join(lab.directory, 'script'), '#!/bin/sh\ncat /node /data/note; sleep 1000\n');
  await shoal('config create script', join(lab.directory, 'script'));
  const mounts = '--mount type=bind,src=/run/note,dst=/node,ro --mount src=strict,dst=/data,ro';
  const script = '--config src=script,target=/script,mode=0555 busybox /script';
  await shoal(`${create} --name strict --userns private --read-only ${mounts} ${script}`);
  const id = await containerOf('strict');
  await waitFor(
    'its output',
    deadlineMs,
    async () => (await docker('logs', id)) === 'node\nvolume\n',
  );
  await shoal('service rm strict');
  await lab.mustExec('w1', 'umount', volume);
}

async function sameFiles(): Promise<void> {
  const script = 'mkdir /own; chown 5:6 /own; rm /bin/vi; touch /data/old; echo done; sleep 1000';
  for (const mode of modes) {
    const flags = ['-l', `shoal.userns=${mode}`, '-v', `${mode}:/data`, '--stop-timeout', '0'];
    await docker('run', '-d', '--name', mode, ...flags, 'busybox', 'sh', '-c', script);
    await waitFor('its files', deadlineMs, async () => (await docker('logs', mode)) !== '');
  }
  for (const state of ['running', 'stopped']) {
    if (state === 'stopped') await docker('stop', ...modes);
    const found = await sameInBoth(async (mode) => {
      for (const to of ['own', 'data']) await docker('cp', '-a', files, `${mode}:/${to}/${state}`);
      await docker('commit', mode, `saved:${mode}`);
      const owners = [
        'find',
        '/own',
        '/data',
        '/bin/vi',
        '-exec',
        'stat',
        '-c',
        '%n %u:%g',
        '{}',
        '+',
      ];
      const saved = await lab.docker('w1', 'run', '--rm', `saved:${mode}`, ...owners);
      return {
        copies: [
          await listArchive('cp', `${mode}:/own`, '-'),
          await listArchive('cp', `${mode}:/data`, '-'),
        ],
        whole: await listArchive('export', mode),
        changes: await docker('diff', mode),
        saved: [saved.stdout.split('\n').sort(), saved.stderr],
      };
    });
    assert.match(found.copies.join(), new RegExp(`5/6 own/.*0/0 data/${state}/key`, 's'));
  }
  await docker('start', 'private');
  assert.equal(await inside('private', 'stat -c %u /own/running/key /data/stopped/key'), '0\n0\n');
  await docker('rm', '-f', ...modes);
}

async function debugAndRun(): Promise<void> {
  const script = 'id -u; stat -c %u /proc/1/root/run/secrets/key; wget -qO- http://127.0.0.1';
  const seen = await sameInBoth((mode) =>
    shoal(`service debug --image busybox ${mode} sh -c`, script),
  );
  assert.equal(seen, '0\n33\npage\n');
  assert.match(await shoal('service run private cat /proc/self/uid_map'), / 65536$/m);
}

async function refusals(): Promise<void> {
  const cases = {
    [`--mount type=bind,src=${files},dst=/x`]: `bind mount of ${files}`,
    '--network host': "node's network",
    '--user 70000': '70000',
    '--cap-add SYS_NICE': 'SYS_NICE',
  };
  for (const [flag, reason] of Object.entries(cases)) {
    for (const command of [create, 'run']) {
      const refused = shoal(`${command} --name refused --userns private ${flag} busybox`);
      await assert.rejects(refused, new RegExp(`${reason}.*shoal.userns=host`));
    }
  }
  await assert.rejects(shoal('service inspect refused'));
  assert.deepEqual(await lab.containers('m1'), []);
}

async function swarmDefault(): Promise<void> {
  const idle = 'busybox sleep 1000';
  await docker('volume', 'create', '-o', 'type=tmpfs', '-o', 'device=tmpfs', 'special');
  await shoal(`${create} --name able ${idle}`);
  await shoal(`${create} --name nice --cap-add SYS_NICE ${idle}`);
  await shoal(`${create} --name reader --mount type=bind,src=${files},dst=/x,ro ${idle}`);
  await shoal(`${create} --name special --mount src=special,dst=/x ${idle}`);
  const names = ['able', 'nice', 'reader', 'special'];
  const all = () => Promise.all(names.map((name) => containerOf(name)));
  const first = await all();
  const said = await shoal('swarm update --default-userns private');
  assert.match(
    said,
    /host: .*label.*\n +nice: .*SYS_NICE.*\n +reader: .*key.*\n +special: .*options\nSwarm/,
  );
  await shoal(`${create} --name new ${idle}`);
  assert.notEqual(await firstIdOf(await containerOf('new')), 0);
  assert.deepEqual(await all(), first);
  await assert.rejects(shoal(`${create} --name late --user 70000 ${idle}`), /shoal.userns=host/);
  const { Services } = await lab.get<UsernsJson>('m1', '/shoal/v1/userns');
  const asRoot = Services.filter(({ RunsAsRoot }) => RunsAsRoot).map(({ Name }) => Name);
  assert.deepEqual(asRoot.sort(), [...names, 'host'].sort());

  // The node remembers the default, and so needs no manager for it.
  for (const host of ['m1', 'w1']) await lab.lab('kill', host);
  await lab.lab('start', 'w1');
  const map = ['run', '--rm', '--network', 'none', 'busybox', 'cat', '/proc/self/uid_map'];
  await waitFor('the daemon', deadlineMs, () => docker('ps'));
  assert.match(await docker(...map), / 65536$/m);
  await lab.lab('start', 'm1');
  await waitFor('the leader', deadlineMs, () => shoal('service ls'));
  for (const name of names) await shoal(`service update --detach --force ${name}`);
  const next = await Promise.all(names.map((name, at) => containerOf(name, first[at])));
  const isPrivate = (await Promise.all(next.map(firstIdOf))).map(Boolean);
  assert.deepEqual(isPrivate, [true, false, false, false]);
  const former = await containerOf('host');
  await shoal('service update --detach --userns= host');
  assert.notEqual(await firstIdOf(await containerOf('host', former)), 0);
  assert.match(await shoal('swarm update --default-userns private'), /:\n +nice: .*\n +reader/);
}

async function assertSeparate(count: number): Promise<void> {
  const tasks = await lab.awaitRunning('m1', 'many', count, deadlineMs);
  const ids = tasks.map(({ Status }) => Status.ContainerStatus?.ContainerID ?? '');
  const firstIds = new Set(await Promise.all(ids.map(firstIdOf)));
  assert.ok(firstIds.size === count && !firstIds.has(0), [...firstIds].join());
  await waitFor('no mapped mount is left', deadlineMs, async () => {
    const mounts = await lab.mustExec('w1', 'cut', '-d', ' ', '-f', '5', '/proc/self/mountinfo');
    return !mounts.includes('user-namespaces');
  });
}

async function crashes(): Promise<void> {
  await shoal(`${create} --name many --userns private --replicas 12 busybox sleep 1000`);
  await waitFor('the first containers', deadlineMs, async () =>
    (await lab.containers('w1')).some(({ Names }) => Names.join().includes('many')),
  );
  await lab.lab('kill', 'w1');
  await lab.lab('start', 'w1');
  await assertSeparate(12);
  await docker(
    'run',
    '-d',
    '--name',
    'kept',
    '--restart',
    'always',
    '-l',
    'shoal.userns=private',
    'busybox',
    'sleep',
    '1000',
  );
  await lab.lab('power-off', 'w1');
  await lab.lab('power-on', 'w1');
  await waitFor('it runs again', deadlineMs, async () => (await firstIdOf('kept')) > 0);
  await waitFor('the tasks run again', deadlineMs, () => assertSeparate(12).then(() => true));
}

describe('user namespaces', () => {
  before(async () => {
    await lab.up('--managers', '1', '--workers', '1');
    await lab.loadImages(['m1', 'w1']);
    mkdirSync(files, { mode: 0o755 });
    writeFileSync(join(files, 'key'), 'hidden', { mode: 0o600 });
    await shoal('secret create key', join(files, 'key'));
    await shoal('network create --driver overlay back');
  });
  after(() => lab.down());

  test(
    'a task → sees its files and networks as without one, and is not root on the node',
    sameView,
  );
  test("a file of the node's root → cannot be opened through a read-only bind mount", closedFile);
  test(
    'sources on mounts with nosuid, nodev and noexec → mounted, and a config can be run',
    restrictedSources,
  );
  test('cp, export, diff and commit → the same results as without one', sameFiles);
  test('an image with a file that only a high owner may read → refused', long, highOwnerInImage);
  test('service debug and run → join it, and get their own', debugAndRun);
  test('a setting that cannot work → refused with the way out, and nothing is made', refusals);
  test(
    "the swarm's default → replaces nothing, and the services that it names keep host",
    swarmDefault,
  );
  test('a killed daemon and a power cut → no range is shared, and no mount is left', long, crashes);
});
