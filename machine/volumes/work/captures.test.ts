import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { abortable } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import { Mask } from '#lib/text/mask';
import { probeUntilChange } from '../../containers/prober.ts';
import type { FakeProcess } from '../../runtime/testing/fake-process.ts';
import { beforeMsMax } from './before.ts';
import { freezeMsMax } from './freezer.ts';
import { db, facts, never, WorkNode, workOf } from './testing/work-node.ts';
import type { CaptureRequest } from './volume-work.ts';

const work = workOf();
const ignore = (): void => undefined;

function capture(node: WorkNode, step: CaptureRequest['step'], before = ''): Promise<number> {
  return node.work.capture(work, { step, before, taskId: 'a', mask: new Mask([]) }, never, ignore);
}

async function running(): Promise<WorkNode> {
  const node = await WorkNode.boot({ rows: '1' });
  await node.run('a');
  return node;
}

/** Begins the last pass, which ends with `pass`. */
async function freeze(
  t: TestContext,
  node: WorkNode,
): Promise<{ pass: PromiseWithResolvers<void>; done: Promise<unknown> }> {
  await capture(node, 'prepare');
  const pass = Promise.withResolvers<void>();
  const { copier } = node.daemon;
  const copy = copier.copy.bind(copier);
  t.mock.method(copier, 'copy', async (...args: Parameters<typeof copy>) => {
    await abortable(pass.promise, args[3].signal);
    return copy(...args);
  });
  const done = capture(node, 'finish').catch((error: unknown) => error);
  await settle();
  return { pass, done };
}

for (const steps of [['prepare', 'finish'], ['live']] as const) {
  test(`backup: ${steps.join(', ')}, upload, download → the volume is as it was captured`, async () => {
    const node = await running();
    const access = {
      target: 't',
      url: '/t',
      password: Buffer.from('p'),
      credentials: Buffer.alloc(0),
    };
    const repository = { ...access, repositoryId: '' };
    await node.storage.on(node.daemon.disk).initialize(repository, never);
    const upload = () =>
      node.work.upload(work, 'db', { repository, clusterId: 'c', capturedAtMs: 7 }, never, ignore);
    for (const step of steps) {
      await assert.rejects(upload(), { code: 'aborted' });
      node.memory.place('/volumes/db/_data/rows', `before ${step}`);
      await capture(node, step);
    }
    node.memory.place('/volumes/db/_data/rows', 'later');
    const { id, volumeId, timeMs, hostname } = await upload();
    assert.deepEqual([volumeId, timeMs, hostname], [db.id, 7, 'w1']);
    await node.work.release('op1');
    const restore = workOf({ operationId: 'op2', volumes: [{ ...db, name: 'copy' }] });
    await node.work.stage(restore, [facts], false);
    await node.work.download(restore, 'copy', { repository, snapshotId: id }, never, ignore);
    await node.work.seal(restore);
    await node.work.publish(restore);
    await node.work.settled();
    assert.deepEqual(node.files('copy'), { rows: steps[0] === 'live' ? 'later' : 'before finish' });
    assert.deepEqual(
      node.memory.paths().filter((path) => path.includes('.work')),
      [],
    );
  });
}

test('freeze: containers of the volume → frozen, a new one waits, and what a user paused stays paused', async (t) => {
  const node = await running();
  await node.run('user', 'db', 'own');
  await node.runtime.containers.pause('user');
  await node.run('other', 'log');
  await node.add('late');
  const { pass, done } = await freeze(t, node);
  const start = node.start('late');
  await settle();
  const states = (): string[] => ['a', 'user', 'other', 'late'].map((id) => node.stateOf(id));
  assert.deepEqual(states(), ['paused', 'paused', 'running', 'created']);
  assert.deepEqual([...node.guards], [['a']]);
  const frozenAtMs = node.clock.now();
  node.clock.advance(100);
  pass.resolve();
  assert.equal(await done, frozenAtMs);
  await start;
  assert.deepEqual(states(), ['running', 'paused', 'running', 'running']);
  assert.deepEqual([node.guards.size, node.clock.pendingCount], [0, 0]);
});

test('freeze: the pass takes too long → thawed, with advice; without containers there is no limit', async (t) => {
  const node = await running();
  const { done } = await freeze(t, node);
  await node.clock.advanceAsync(freezeMsMax);
  assert.match(String(await done), /not copied within 10 s.*quiesce=stop/);
  assert.equal(node.stateOf('a'), 'running');
  const idle = await WorkNode.boot({ rows: '1' });
  const slow = await freeze(t, idle);
  await idle.clock.advanceAsync(freezeMsMax);
  slow.pass.resolve();
  assert.equal(typeof (await slow.done), 'number');
});

test('freeze: a container is stopped meanwhile → the copy is refused', async (t) => {
  const node = await running();
  const { pass, done } = await freeze(t, node);
  node.runtime.end('a', 0);
  pass.resolve();
  assert.match(String(await done), /container a was stopped or unpaused/);
});

test('freeze: the runtime cannot tell that a container is paused → thawed all the same', async (t) => {
  const node = await running();
  const { pass, done } = await freeze(t, node);
  const info = await node.runtime.containers.inspect('a');
  t.mock.method(
    node.runtime.containers,
    'inspect',
    async () => info && { ...info, state: 'running' },
  );
  pass.resolve();
  await done;
  assert.equal(node.stateOf('a'), 'running');
});

test('freeze: the daemon dies → the next one thaws, also if containerd is away at first, and drops the copy', async (t) => {
  const node = await running();
  await node.run('user', 'db', 'own');
  await node.runtime.containers.pause('user');
  await freeze(t, node);
  const away = (): Promise<void> => Promise.reject(new ShoalError('unavailable', 'away'));
  t.mock.method(node.runtime.containers, 'resume', away, { times: 2 });
  await node.restart();
  await settle();
  assert.equal(node.stateOf('a'), 'paused');
  await node.clock.advanceAsync(2_000);
  assert.deepEqual([node.stateOf('a'), node.stateOf('user')], ['running', 'paused']);
  assert.deepEqual(
    node.memory.paths().filter((path) => path.includes('captured')),
    [],
  );
  await assert.rejects(capture(node, 'finish'), /shoald has restarted/);
});

test('freeze: released on a full disk → thawed, and the copy is deleted', async (t) => {
  const node = await running();
  const { done } = await freeze(t, node);
  node.memory.capacityBytes = 0;
  await node.work.release('op1');
  await node.work.settled();
  assert.match(String(await done), /it has ended/);
  assert.equal(node.stateOf('a'), 'running');
  assert.deepEqual(node.memory.paths(), ['/volumes/db/_data/rows', '/volumes/db/volume.json']);
});

test('freeze: a health check times out in it → the check is repeated afterwards, and does not count', async (t) => {
  const node = await running();
  const first = Promise.withResolvers<{ code: number; output: string }>();
  const seen: string[] = [];
  const times = { intervalMs: 1, timeoutMs: 1, startPeriodMs: 0, startIntervalMs: 1 };
  const outcome = probeUntilChange(
    { ...times, probe: ['check'], retries: 1 },
    true,
    {
      ...{ clock: node.clock, limiter: new Limiter(1), onProbe: ignore },
      exec: async () =>
        seen.push(node.stateOf('a')) === 1 ? first.promise : { code: 0, output: '' },
      connect: () => assert.fail('the check is a command'),
      outsideFreezes: (probe, signal) => node.volumes.gate.probe('a', probe, signal),
    },
    never,
  );
  await node.clock.advanceAsync(1);
  const { pass } = await freeze(t, node);
  first.resolve({ code: 137, output: '' });
  await settle();
  pass.resolve();
  assert.deepEqual([await outcome, seen], [{ kind: 'healthy' }, ['running', 'running']]);
});

test('capture: the copy does not fit → names the setting that needs none', async () => {
  const node = await running();
  node.sizeBytes = 1e9;
  await assert.rejects(capture(node, 'prepare'), /no room.*quiesce=none/);
  await capture(node, 'live');
});

test('before: fails, hangs or has no task → an error with its last output, and nothing is copied', async () => {
  const node = await running();
  let process: FakeProcess | undefined;
  node.runtime.container('a').program = {
    process: (started) => {
      process = started;
      started.write('stdout', `${'x'.repeat(5_000)}\n`);
      started.write('stderr', 'disk\u001b full\n');
    },
  };
  const failing = assert.rejects(capture(node, 'prepare', 'dump secret'), {
    message:
      /^the command of shoal.backup.before ended with 3 in task a: x{1,400} \| disk\S* +full$/,
  });
  await settle();
  assert.deepEqual(process?.request.command, ['/bin/sh', '-c', 'dump secret']);
  process?.end(3);
  await failing;
  assert.deepEqual(node.killed, []);
  const hanging = assert.rejects(capture(node, 'live', 'dump'), /killed after 60 minutes/);
  await settle();
  node.clock.advance(beforeMsMax);
  await hanging;
  assert.deepEqual(node.killed, [process?.pid]);
  node.runtime.end('a', 0);
  await assert.rejects(capture(node, 'prepare', 'dump'), /task a does not run/);
  assert.deepEqual(node.daemon.copier.passes, []);
});
