/** How long the dispatcher waits for nodes: the user's setting, a new leader, a slow commit. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { durationOfMs } from '#model/base/time';
import { dispatcherConfigOf } from '#model/cluster/heartbeat';
import {
  Cluster,
  ClusterSpec,
  DispatcherConfig,
  EngineDescription,
  HeartbeatRequest,
  Node,
  NodeRole,
  NodeStatusState,
  WeightedPeer,
} from '#proto/gen/swarm';
import { Dispatcher, type DispatcherDeps } from './dispatcher.ts';
import { setShutDown } from './node-writes.ts';
import { alone, context, description, first, hello, setUp, setUpHeld } from './testing/sessions.ts';

const { DOWN, READY } = NodeStatusState;

describe('dispatcher: the heartbeat setting', () => {
  const stored = DispatcherConfig.create({ heartbeatPeriod: durationOfMs(5_000) });
  for (const [name, config, seconds] of [
    ['5 s, set by the user', dispatcherConfigOf(5_000), 5],
    ['5 s, the default that version 0.2.0 stored', stored, 1],
    ['20 s, set with version 0.2.0', { ...stored, heartbeatPeriod: durationOfMs(20_000) }, 20],
  ] as const) {
    test(`${name} → a period of ${seconds} s, down after three`, async () => {
      const { clock, store, dispatcher, session, heartbeat } = setUp();
      dispatcher.start();
      await store.update((tx) => {
        tx.create('node', Node.create({ id: 'w1' }));
        const spec = ClusterSpec.create({ dispatcher: config });
        tx.create('cluster', Cluster.create({ id: 'c', spec }));
      });
      const { value } = await first(session(hello, context('w1')));
      const answer = await heartbeat(HeartbeatRequest.create(value), context('w1'));
      assert.deepEqual([answer.period?.seconds, answer.defaultPeriod?.seconds], [seconds, 1]);
      await clock.advanceAsync(seconds * 3_000 - 200);
      assert.equal(store.view.node.get('w1')?.status?.state, READY);
      await clock.advanceAsync(600);
      assert.equal(store.view.node.get('w1')?.status?.state, DOWN);
      dispatcher.stop();
    });
  }
});

test('dispatcher: the Docker Engine of a node that shoald has taken over → refused', async () => {
  const { store, dispatcher, session } = setUp();
  const engine = EngineDescription.create({ engineVersion: '20.10.24' });
  const ofEngine = { ...hello, description: { ...description, level: 0, engine } };
  await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
  dispatcher.start();
  await first(session(ofEngine, context('w1')));
  await first(session(hello, context('w1')));
  await assert.rejects(first(session(ofEngine, context('w1'))), /disable its Docker Engine/);
  assert.deepEqual(store.view.node.get('w1')?.description, description);
  dispatcher.stop();
});

describe('dispatcher: the period is shortened from 60 s to 1 s', () => {
  const settings = (periodMs: number) => ({
    spec: ClusterSpec.create({ dispatcher: dispatcherConfigOf(periodMs) }),
  });
  const shortened = { ...settings(1_000), formerHeartbeatPeriod: durationOfMs(60_000) };

  test('the leader changes → it waits for the former period until all nodes have reported', async (t) => {
    const { clock, store, dispatcher, session } = setUp();
    await store.update((tx) => {
      tx.create('node', Node.create({ id: 'w1', description }));
      tx.create('cluster', Cluster.create({ id: 'c', ...shortened }));
    });
    dispatcher.start();
    t.after(() => dispatcher.stop());
    await clock.advanceAsync(70_000);
    assert.notEqual(store.view.node.get('w1')?.status?.state, DOWN);
    assert.ok(store.view.cluster.get('c')?.formerHeartbeatPeriod);
    await first(session(hello, context('w1')));
    await clock.advanceAsync(3_400);
    assert.equal(store.view.cluster.get('c')?.formerHeartbeatPeriod, undefined);
    assert.equal(store.view.node.get('w1')?.status?.state, DOWN);
  });

  test('a node sends a new description before its next heartbeat → it keeps its time', async (t) => {
    const { clock, store, dispatcher, session } = setUp();
    dispatcher.start();
    t.after(() => dispatcher.stop());
    const cluster = await store.update((tx) => {
      tx.create('node', Node.create({ id: 'w1' }));
      return tx.create('cluster', Cluster.create({ id: 'c', ...settings(60_000) }));
    });
    const { value } = await first(session(hello, context('w1')));
    await store.update((tx) => tx.update('cluster', { ...cluster, ...shortened }));
    await first(session({ ...hello, sessionId: value.sessionId }, context('w1')));
    await clock.advanceAsync(60_000);
    assert.equal(store.view.node.get('w1')?.status?.state, READY);
  });
});

describe('dispatcher: a new leader', () => {
  /** The seconds until the node, which never registers, is down. */
  async function secondsUntilDown(node: Node, deps: Partial<DispatcherDeps> = {}): Promise<number> {
    const clock = new FakeClock();
    const store = createTestStore(clock);
    await store.update((tx) => tx.create('node', node));
    const all = { store, clock, random: seededRandom(1), ...alone, ...deps };
    const dispatcher = new Dispatcher({ nodeId: 'm1' }, all);
    dispatcher.start();
    let seconds = 0;
    for (; store.view.node.get(node.id)?.status?.state !== DOWN && seconds < 100; seconds++) {
      await clock.advanceAsync(1_000);
    }
    dispatcher.stop();
    return seconds;
  }

  test('the former leader is silent → 15 s if its machine is up, else 6 s', async () => {
    const node = Node.create({ id: 'm2', description, role: NodeRole.MANAGER });
    const managers = () => [WeightedPeer.create({ peer: { nodeId: 'm2', addr: 'm2:2377' } })];
    assert.equal(await secondsUntilDown(node, { managers, isMachineUp: async () => true }), 15);
    assert.equal(await secondsUntilDown(node, { managers, isMachineUp: async () => false }), 6);
  });

  test('its own agent is late → 15 s; a worker → 8 s', async () => {
    const own = Node.create({ id: 'm1', description, role: NodeRole.MANAGER });
    const managers = () => [WeightedPeer.create({ peer: { nodeId: 'm1', addr: 'm1:2377' } })];
    assert.equal(await secondsUntilDown(own, { managers }), 15);
    assert.equal(await secondsUntilDown(Node.create({ id: 'w1', description })), 8);
  });

  test('a Docker Engine, which pauses longer between attempts → 15 s', async () => {
    const engine = Node.create({ id: 'e1', description: { ...description, level: 0 } });
    assert.equal(await secondsUntilDown(engine), 15);
  });

  test('the daemon of a worker had crashed under the former leader → 15 s', async () => {
    const { store, dispatcher, session } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    const stream = new AbortController();
    const { rest } = await first(session(hello, context('w1', stream.signal)));
    stream.abort();
    await rest.next().catch(() => undefined);
    await settle();
    dispatcher.stop();
    const status = store.view.node.get('w1')?.status;
    assert.equal(await secondsUntilDown(Node.create({ id: 'w1', description, status })), 15);
  });
});

test('dispatcher: a session ends → claims that the machine is up only with a short period', async () => {
  for (const [periodMs, message] of [
    [5_000, /^its session ended, but its machine is up/],
    [30_000, /^its session ended: its tasks wait until/],
  ] as const) {
    const { store, dispatcher, session } = setUp();
    dispatcher.start();
    await store.update((tx) => {
      tx.create('node', Node.create({ id: 'w1' }));
      const spec = ClusterSpec.create({ dispatcher: dispatcherConfigOf(periodMs) });
      tx.create('cluster', Cluster.create({ id: 'c', spec }));
    });
    const stream = new AbortController();
    const { rest } = await first(session(hello, context('w1', stream.signal)));
    stream.abort();
    await rest.next().catch(() => undefined);
    await settle();
    dispatcher.stop();
    assert.match(store.view.node.get('w1')?.status?.message ?? '', message);
  }
});

describe('dispatcher: a registration', () => {
  test('its commit takes longer than three periods → the node is not declared down', async () => {
    const { clock, store, proposer, dispatcher, session } = await setUpHeld();
    const renamed = { ...hello, description: { ...description, hostname: 'other' } };
    const registered = first(session(renamed, context('w1')));
    await clock.advanceAsync(4_000);
    while (proposer.commit() > 0) await settle();
    await registered;
    assert.equal(store.view.node.get('w1')?.status?.state, READY);
    dispatcher.stop();
  });

  test('lost tasks → all are settled before the session opens, by what the node runs', async () => {
    const clock = new FakeClock();
    const store = createTestStore(clock);
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    const told: (ReadonlySet<string> | undefined)[] = [];
    const settleLostTasks: DispatcherDeps['settleLostTasks'] = (_tx, _id, running) =>
      told.push(running) < 3;
    const deps = { store, clock, random: seededRandom(1), ...alone, settleLostTasks };
    const { session } = new Dispatcher({ nodeId: 'm1' }, deps).handlers;
    assert.ok(session);
    await first(session({ ...hello, running: { ids: ['t'] } }, context('w1')));
    assert.deepEqual(told, Array(3).fill(new Set(['t'])));
  });

  test('the node does not say what it runs → unknown, but nothing after a shutdown', async () => {
    const clock = new FakeClock();
    const store = createTestStore(clock);
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    const told: unknown[] = [];
    const settleLostTasks: DispatcherDeps['settleLostTasks'] = (_tx, _id, ...tasks) => {
      told.push(tasks);
      return false;
    };
    const deps = { store, clock, random: seededRandom(1), ...alone, settleLostTasks };
    const { session } = new Dispatcher({ nodeId: 'm1' }, deps).handlers;
    assert.ok(session);
    await first(
      session({ ...hello, startingTaskIds: ['t'], startedTaskIds: ['u'] }, context('w1')),
    );
    await store.update((tx) => setShutDown(tx, 'w1', clock.now()));
    await first(session(hello, context('w1')));
    assert.deepEqual(told, [
      [undefined, new Set(['t']), new Set(['u'])],
      [new Set(), new Set(), new Set()],
    ]);
  });
});
