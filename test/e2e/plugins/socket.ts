/** `rclone serve docker` beside each daemon. A directory of the machine stands for its bucket. */

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { storageToolPath } from '../../support/storage-tools.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
const bucket = join(lab.directory, 'bucket');
const media = `type=volume,source=media,target=/data,volume-driver=rclone,volume-opt=remote=${bucket}`;
const sleeper = ['--stop-grace-period=0s', '--no-resolve-image', 'busybox', 'sleep', '600'];
const pids = new Map<string, string>();

/** Without `--forget-state`, rclone 1.73 hangs at its start if it was killed with a mount. */
async function startPlugin(host: string): Promise<void> {
  const options = ['--base-dir=/run/rclone', '--cache-dir=/run/rclone-cache', '--config=/dev/null'];
  const command = [storageToolPath('rclone'), 'serve', 'docker', '--forget-state', ...options];
  pids.set(host, await lab.spawn(host, `rclone-${host}`, ...command));
}

async function signalPlugin(host: string, signal: string): Promise<void> {
  await lab.mustExec(host, 'sh', '-c', `kill -s ${signal} ${pids.get(host)}`);
}

async function awaitReport(host: string, isPresent: boolean): Promise<void> {
  await waitFor(`${host} reports its plugin: ${isPresent}`, deadlineMs, async () => {
    const node = (await lab.nodes('m1')).find(({ Description }) => Description.Hostname === host);
    return node?.Description.Engine?.Plugins?.some(({ Name }) => Name === 'rclone') === isPresent;
  });
}

async function containerOf(service: string): Promise<string> {
  const [task] = await lab.awaitRunning('m1', service, 1);
  return task?.Status.ContainerStatus?.ContainerID ?? '';
}

async function mountsOn(host: string): Promise<string[]> {
  const table = await lab.mustExec(host, 'cat', '/proc/self/mountinfo');
  return table.split('\n').filter((line) => line.includes(' fuse.rclone '));
}

function awaitNoMounts(host: string): Promise<boolean> {
  return waitFor(
    `no mounts on ${host}`,
    deadlineMs,
    async () => (await mountsOn(host)).length === 0,
  );
}

async function moving(): Promise<void> {
  mkdirSync(bucket);
  const flags = ['-d', '--name=files', '--restart-delay=1s', '--mount', media];
  const create = ['service', 'create', ...flags, ...sleeper];
  assert.match((await lab.docker('m1', ...create)).stderr, /driver rclone, which no node has/);
  await startPlugin('m1');
  await lab.mustDocker('m1', 'exec', await containerOf('files'), 'sh', '-c', 'echo hi >/data/note');
  await awaitReport('w1', false);
  await startPlugin('w1');
  await lab.mustDocker(
    'm1',
    'service',
    'update',
    '-d',
    '--constraint-add=node.hostname==w1',
    'files',
  );
  await waitFor('the task runs on w1', deadlineMs, async () =>
    (await lab.containers('w1')).some(({ State }) => State === 'running'),
  );
  assert.deepEqual(await mountsOn('m1'), []);
  const id = await containerOf('files');
  assert.equal(await lab.mustDocker('w1', 'exec', id, 'cat', '/data/note'), 'hi\n');
}

async function commands(): Promise<void> {
  const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);
  const remote = join(lab.directory, 'second');
  mkdirSync(remote);
  await docker('volume', 'create', '-d', 'rclone', '-o', `remote=${remote}`, 'conf');
  assert.match(await docker('volume', 'ls'), /^rclone +conf$/m);
  assert.match(await docker('info', '-f', '{{.Plugins.Volume}}'), /local rclone/);
  await docker('create', '--name=box', '-v', 'conf:/etc', 'busybox', 'true');
  const file = join(lab.directory, 'copied');
  writeFileSync(file, 'text');
  await docker('cp', file, 'box:/etc/copied');
  assert.equal(readFileSync(join(remote, 'copied'), 'utf8'), 'text');
  assert.ok(readdirSync(remote).includes('passwd'), "the volume has the image's files");
  assert.match(await docker('cp', 'box:/etc/copied', '-'), /text/);
  assert.match((await lab.docker('m1', 'cp', 'box:/etc/none', '-')).stderr, /such|not find/i);
  assert.match((await lab.docker('m1', 'volume', 'rm', 'conf')).stderr, /volume is in use/);
  await docker('rm', 'box');
  await docker('volume', 'rm', 'conf');
  assert.doesNotMatch(await docker('volume', 'ls'), /conf/);
}

function stackFile(remote: string): string {
  return `
services:
  app:
    image: busybox
    command: [sleep, '600']
    stop_grace_period: 0s
    volumes: ['files:/data']
    deploy: { placement: { constraints: [node.role == manager] } }
volumes:
  files:
    driver: rclone
    driver_opts: { remote: ${remote}, vfs-read-chunk-streams: 0 }
`;
}

async function stacks(): Promise<void> {
  const [remote, file] = [join(lab.directory, 'third'), join(lab.directory, 'stack.yml')];
  mkdirSync(remote);
  writeFileSync(join(remote, 'note'), 'stored');
  writeFileSync(file, stackFile(remote));
  const deploy = ['deploy', '--detach=true', '--resolve-image=never', '-c', file];
  await lab.mustDocker('m1', 'stack', ...deploy, 'shop');
  await containerOf('shop_app');
  await lab.mustShoal('m1', 'stack', ...deploy, 'blog');
  for (const service of ['shop_app', 'blog_app']) {
    const id = await containerOf(service);
    assert.equal(await lab.mustDocker('m1', 'exec', id, 'cat', '/data/note'), 'stored');
  }

  const context = join(lab.directory, 'olga.tar');
  await lab.mustShoal('m1', 'user add olga --role operator --stack shop -o', context);
  const docker = ['env', '-u', 'DOCKER_HOST', `DOCKER_CONFIG=${lab.directory}/olga`, 'docker'];
  await lab.mustExec('m1', ...docker, 'context', 'import', 'olga', context);
  const asOlga = (...args: readonly string[]) => lab.exec('m1', ...docker, '-c', 'olga', ...args);
  assert.equal((await asOlga('volume', 'ls', '-q')).stdout, 'shop_files\n');
  const format = '{{.Driver}} {{len .Options}} {{len .Status}}';
  assert.equal(
    (await asOlga('volume', 'inspect', '-f', format, 'shop_files')).stdout,
    'rclone 0 0\n',
  );
  writeFileSync(file, stackFile('/etc'));
  assert.match(
    (await asOlga('stack', ...deploy, 'shop')).stderr,
    /with a driver or driver options/,
  );
}

async function failing(): Promise<void> {
  const onWorker = ['service', 'create', '-d', '--constraint=node.hostname==w1'];
  const local = ['--mount', 'source=disk,target=/data,volume-driver=local'];
  const first = await containerOf('files');
  await lab.lab('kill', 'w1');
  await lab.lab('start', 'w1');
  await signalPlugin('w1', 'STOP');
  await lab.mustDocker('m1', ...onWorker, '--name=other', ...local, ...sleeper);
  const other = await containerOf('other');
  const { stdout, stderr } = await lab.shoal('w1', 'volume', 'ls');
  assert.match(stdout, /local +disk\b.*^rclone +media/ms);
  assert.match(stderr, /volume plugin rclone did not answer/);
  assert.equal(await containerOf('files'), first);

  await signalPlugin('w1', 'KILL');
  await waitFor('the task fails with its plugin', deadlineMs, async () =>
    (await lab.tasks('m1', 'files')).some(({ Status }) => /media has died/.test(Status.Err ?? '')),
  );
  await awaitReport('w1', false);
  await startPlugin('w1');
  const id = await containerOf('files');
  assert.equal(await lab.mustDocker('w1', 'exec', id, 'cat', '/data/note'), 'hi\n');
  assert.equal(await containerOf('other'), other);
}

export function socketTests(): void {
  after(async () => {
    await lab.clear();
    await awaitNoMounts('w1');
    for (const host of pids.keys()) await signalPlugin(host, 'TERM');
  });
  test('a task waits for a node with the plugin; it moves → it reads its files there', moving);
  describe('on both nodes at once', { concurrency: true }, () => {
    // rclone 1.73 can deadlock when the mounts and unmounts of several volumes overlap.
    describe('one volume at a time', { concurrency: false }, () => {
      test('volume create, ls, cp and rm → they reach the plugin and its files', commands);
      test('a stack file with a driver → both clients deploy it, but only for admins', stacks);
    });
    test('it hangs, then is killed → only its own task fails, and returns with it', long, failing);
  });
}
