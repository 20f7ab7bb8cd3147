/**
 * A Docker Engine joins as a worker. It only gets tasks that need no network of the swarm, and the
 * managers do not wait for it to report network tables.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { idOf, joinSwarm } from '../membership/swarm.ts';
import { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
const lab = new Lab();
const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);

/** Replaces shoald on a host of the lab by a Docker Engine, which joins the swarm. */
async function replaceByEngine(host: string): Promise<void> {
  const id = await idOf(lab, host);
  await lab.mustDocker(host, 'swarm', 'leave');
  await docker('node', 'rm', '--force', id);
  await lab.lab('power-off', host);
  rmSync(lab.path(host, 'data'), { recursive: true });
  const dockerd = await lab.fetchEngine();
  lab.environment.SHOALD = `${dockerd} --userland-proxy=false --storage-driver=overlay2`;
  lab.environment.SHOALD_ARGS = '--pidfile=/run/docker.pid';
  await lab.lab('power-on', host);
  delete lab.environment.SHOALD;
  delete lab.environment.SHOALD_ARGS;
  await joinSwarm(lab, host, 'worker', 'm1');
}

async function hostsOf(service: string): Promise<string[]> {
  const lines = await docker('service', 'ps', '--format', '{{.Node}} {{.CurrentState}}', service);
  const running = lines.split('\n').filter((line) => line.includes(' Running'));
  return [...new Set(running.map((line) => line.split(' ')[0] ?? ''))].sort();
}

/** Counts on the engine until it is stopped. */
async function createCounter(): Promise<void> {
  const script = 'i=0; while true; do i=$((i+1)); echo tick $i; sleep 0.2; done';
  const place = ['--constraint', 'node.hostname==w2', '--stop-grace-period', '1s'];
  const details = ['--env', 'COLOR=red', '--log-driver', 'json-file', '--log-opt', 'env=COLOR'];
  const create = ['service', 'create', '-d', '--no-resolve-image', '--name', 'talk'];
  await docker(...create, ...place, ...details, 'busybox', 'sh', '-c', script);
  await lab.awaitRunning('m1', 'talk', 1, deadlineMs);
}

/** The numbers in the whole lines of `service logs`, for each task. */
function ticksOf(output: string): number[][] {
  const tasks = new Map<string, number[]>();
  for (const [, task = '', tick] of output.matchAll(/^(talk\S+)@w2 +\| tick (\d+)\n/gm)) {
    tasks.set(task, [...(tasks.get(task) ?? []), Number(tick)]);
  }
  return [...tasks.values()];
}

function assertComplete(tasks: readonly (readonly number[])[]): void {
  for (const ticks of tasks) {
    const all = ticks.map((_, index) => index + 1);
    assert.deepEqual(ticks, all, 'each line once, in order');
  }
}

async function checkLogOptions(host: string): Promise<void> {
  const logs = (...args: readonly string[]): Promise<string> =>
    lab.mustDocker(host, 'service', 'logs', ...args);
  await waitFor('three lines', deadlineMs, async () => (await logs('talk')).includes('tick 3'));
  assertComplete(ticksOf(await logs('talk')));
  const [task] = await lab.tasks(host, 'talk');
  const last = await logs('--tail', '1', '--timestamps', '--details', task?.ID ?? '');
  const [, time = '', tick] = /^(\S+\.\d{9}Z) .*COLOR=red tick (\d+)\n?$/.exec(last) ?? [];
  assert.ok(tick !== undefined, last);
  assert.match(await logs('--raw', '--since', time, 'talk'), new RegExp(`^tick ${tick}\\b`));
}

/** The Engine cannot search, so the manager does. */
async function checkSearch(host: string): Promise<void> {
  const search = ['--raw', '--since', '3d', '-E', '--grep', '^tick 2$', '-C', '1', 'talk'];
  const { code, stdout, stderr } = await lab.shoal(host, 'service', 'logs', ...search);
  assert.deepEqual({ code, stdout }, { code: 0, stdout: 'tick 1\ntick 2\ntick 3\n' }, stderr);
  assert.match(stderr, /not covered: .*\bw2\b/);
}

/** Follows at w1 while a task is added and w1 becomes the leader, until the service is removed. */
async function checkFollowing(signal: AbortSignal): Promise<void> {
  const args = ['-H', `unix://${lab.socket('w1')}`, 'service', 'logs', '--follow', 'talk'];
  const follower = spawn('docker', args);
  signal.addEventListener('abort', () => follower.kill());
  let output = '';
  follower.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  await waitFor('lines of one task', deadlineMs, async () => ticksOf(output).length === 1);
  await docker('service', 'scale', '-d', 'talk=2');
  await waitFor('lines of the new task', deadlineMs, async () => ticksOf(output).length === 2);
  await docker('node', 'demote', 'm1');
  await waitFor('w1 leads', deadlineMs, async () => (await lab.leader('w1')) === 'w1');
  const counts = ticksOf(output).map(({ length }) => length);
  await waitFor('lines through the new leader', deadlineMs, async () =>
    ticksOf(output).every(({ length }, task) => length > (counts[task] ?? 0) + 5),
  );
  await lab.mustDocker('w1', 'service', 'update', '-d', '--force', 'talk');
  await waitFor('lines of a third task', deadlineMs, async () => ticksOf(output).length > 2);
  const stored = ticksOf(await lab.mustDocker('w1', 'service', 'logs', 'talk'));
  assert.ok(stored.length > 2, 'a task that has ended keeps its log');
  await lab.mustDocker('w1', 'service', 'rm', 'talk');
  await waitFor('the end of the stream', deadlineMs, async () => follower.exitCode === 0);
  assertComplete(ticksOf(output));
}

describe('a Docker Engine as a worker', () => {
  before(async () => {
    await lab.up('--managers', '1', '--workers', '2');
    await replaceByEngine('w2');
    await lab.loadImages(['m1', 'w1', 'w2']);
    await docker('network', 'create', '-d', 'overlay', 'backend');
  });
  after(() => lab.down());

  test('engine: joined → ready, runs tasks of a service', async () => {
    const threeAtOnce = ['update', 'rollback'].flatMap((change) => {
      return [`--${change}-parallelism`, '3', `--${change}-monitor`, '1s'];
    });
    const common = ['--replicas', '6', '--stop-grace-period', '1s', ...threeAtOnce];
    await docker('service', 'create', '-d', '--name', 'plain', ...common, 'whoami:1');
    await lab.awaitRunning('m1', 'plain', 6, deadlineMs);
    assert.deepEqual(await hostsOf('plain'), ['m1', 'w1', 'w2']);
    const engine = await docker(
      'node',
      'inspect',
      'w2',
      '--format',
      '{{.Description.Engine.EngineVersion}}',
    );
    assert.match(engine, /^\d\d\./);
  });

  test('engine: service update and rollback → its containers are replaced', async () => {
    const image = (): Promise<string> => lab.mustDocker('w2', 'ps', '--format', '{{.Image}}');
    await docker('service', 'update', '-q', '--image', 'whoami:2', 'plain');
    assert.deepEqual([...new Set((await image()).trim().split('\n'))], ['whoami:2']);
    await docker('service', 'rollback', '-q', 'plain');
    assert.deepEqual([...new Set((await image()).trim().split('\n'))], ['whoami:1']);
  });

  test('service on an overlay or with a published port → not on the engine, task says why', async () => {
    const flags = ['--replicas', '4', '--stop-grace-period', '1s'];
    await docker(
      'service',
      'create',
      '-d',
      '--name',
      'inner',
      ...flags,
      '--network',
      'backend',
      'whoami:1',
    );
    await docker(
      'service',
      'create',
      '-d',
      '--name',
      'outer',
      ...flags,
      '-p',
      '8080:80',
      'whoami:1',
    );
    for (const service of ['inner', 'outer']) {
      await lab.awaitRunning('m1', service, 4, deadlineMs);
      assert.deepEqual(await hostsOf(service), ['m1', 'w1']);
    }
    await docker(
      'service',
      'create',
      '-d',
      '--name',
      'each',
      '--mode',
      'global',
      '-p',
      '8081:80',
      'whoami:1',
    );
    await waitFor('the reason', deadlineMs, async () => {
      const tasks = await docker(
        'service',
        'ps',
        '--no-trunc',
        '--format',
        '{{.Node}} {{.Error}}',
        'each',
      );
      return /^w2 .*networks of the swarm not possible on 1 node/m.test(tasks);
    });
  });

  test('network verify and service rm → do not wait for the engine', async () => {
    await waitFor('all nodes have told', deadlineMs, async () => {
      const { code, stdout } = await lab.shoal('m1', 'network', 'verify');
      if (code !== 0) throw new Error(stdout);
      assert.doesNotMatch(stdout, /\bw2\b/);
      return true;
    });
    await docker('service', 'rm', 'plain', 'inner', 'outer', 'each');
    await waitFor('all containers are gone', deadlineMs, async () => {
      const left = await Promise.all(['m1', 'w1', 'w2'].map((host) => lab.containers(host)));
      return left.every((containers) => containers.length === 0);
    });
    await docker('network', 'rm', 'backend');
  });

  test('service logs: tasks on the engine → from leader and follower, each line once across a change of leaders', async (t) => {
    await docker('node', 'promote', 'w1');
    await createCounter();
    await waitFor('w1 is a manager', deadlineMs, async () => (await lab.leader('w1')) === 'm1');
    for (const host of ['m1', 'w1']) {
      await checkLogOptions(host);
      await checkSearch(host);
    }
    await checkFollowing(t.signal);
  });
});
