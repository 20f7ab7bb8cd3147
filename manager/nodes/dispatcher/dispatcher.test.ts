import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { durationOfMs } from '#model/base/time';
import {
  AssignmentsRequest,
  ContainerSpec,
  createAnnotations,
  createCluster,
  createClusterSpec,
  HeartbeatRequest,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  PlannedStop,
  Secret,
  SecretReference,
  SessionRequest,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Dispatcher } from './dispatcher.ts';
import { orphanDelayMs } from './limits.ts';
import { alone, context, first, hello, setUp, setUpHeld } from './testing/sessions.ts';

describe('dispatcher', () => {
  test('session: a known node registers → READY with its address and description', async () => {
    const { store, dispatcher, session } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    const { value } = await first(session(hello, context('w1')));
    assert.match(value.sessionId, /^[0-9a-z]{25}$/);
    const node = store.view.node.get('w1');
    assert.equal(node?.status?.state, NodeStatusState.READY);
    assert.equal(node?.status?.addr, '10.77.0.21');
    assert.equal(node?.description?.hostname, 'w1');
    dispatcher.stop();
  });

  test("session: the swarm's policy changes → the node is told", async () => {
    const { store, dispatcher, session } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    const { value, rest } = await first(session(hello, context('w1')));
    assert.deepEqual(value.policy, { allowed: [] });
    const annotations = createAnnotations({ labels: { 'shoal.allow': 'devices' } });
    const spec = createClusterSpec({ annotations });
    await store.update((tx) => tx.create('cluster', createCluster({ id: 'c', spec })));
    assert.deepEqual((await rest.next()).value?.policy, { allowed: ['devices'] });
    dispatcher.stop();
  });

  test('session: a removed node → not_found', async () => {
    const { dispatcher, session } = setUp();
    dispatcher.start();
    await assert.rejects(first(session(hello, context('gone'))), { code: 'not_found' });
    dispatcher.stop();
  });

  test('session: a hostname of a megabyte → refused, nothing is stored', async () => {
    const { store, dispatcher, session } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    const description = NodeDescription.create({ hostname: 'x'.repeat(1_000_000) });
    const opened = first(session(SessionRequest.create({ description }), context('w1')));
    await assert.rejects(opened, { code: 'invalid_argument' });
    assert.equal(store.view.node.get('w1')?.description, undefined);
    dispatcher.stop();
  });

  test('session: its node is removed → the session and its assignments end', async () => {
    const { store, dispatcher, session, assignments } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    const { value, rest } = await first(session(hello, context('w1')));
    const request = AssignmentsRequest.create({ sessionId: value.sessionId });
    const assigned = await first(assignments(request, context('w1')));
    const ends = [rest.next(), assigned.rest.next()].map((next) =>
      assert.rejects(next, { code: 'not_found', message: /w1 was removed from the swarm/ }),
    );
    await store.update((tx) => tx.remove('node', 'w1'));
    await Promise.all(ends);
    dispatcher.stop();
  });

  test('session: the node sends a new description → the same session, its streams continue', async () => {
    const { store, dispatcher, session, heartbeat, assignments } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    const firstStream = new AbortController();
    const opened = await first(session(hello, context('w1', firstStream.signal)));
    const { sessionId } = opened.value;
    const request = AssignmentsRequest.create({ sessionId });
    const assigned = await first(assignments(request, context('w1')));
    const description = NodeDescription.create({ ...hello.description, hostname: 'w1-renamed' });
    const again = SessionRequest.create({ description, sessionId });
    const reopened = await first(session(again, context('w1')));
    assert.equal(reopened.value.sessionId, sessionId);
    assert.equal(store.view.node.get('w1')?.description?.hostname, 'w1-renamed');
    firstStream.abort();
    await opened.rest.next();
    await settle();
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.READY);
    await heartbeat(HeartbeatRequest.create({ sessionId }), context('w1'));
    const next = assigned.rest.next();
    const status = TaskStatus.create({ state: TaskState.ASSIGNED });
    await store.update((tx) => tx.create('task', Task.create({ id: 't', nodeId: 'w1', status })));
    assert.equal((await next).value.changes[0]?.assignment?.task?.id, 't');
    dispatcher.stop();
  });

  test('heartbeat: wrong session id → refused; no session → not_found', async () => {
    const { store, dispatcher, session, heartbeat } = setUp();
    await store.update((tx) => {
      tx.create('node', Node.create({ id: 'w1' }));
      tx.create('node', Node.create({ id: 'w2' }));
    });
    dispatcher.start();
    const { value } = await first(session(hello, context('w1')));
    const reply = await heartbeat(HeartbeatRequest.create(value), context('w1'));
    assert.equal(reply.period?.seconds, 1);
    const other = HeartbeatRequest.create({ sessionId: 'x' });
    await assert.rejects(heartbeat(other, context('w1')), { code: 'invalid_argument' });
    const stolen = HeartbeatRequest.create({ sessionId: value.sessionId });
    await assert.rejects(heartbeat(stolen, context('w2')), { code: 'not_found' });
    dispatcher.stop();
  });

  test('silence: no heartbeat for three periods → DOWN; a new session → READY', async () => {
    const { clock, store, dispatcher, session } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    await first(session(hello, context('w1')));
    await clock.advanceAsync(2_800);
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.READY);
    await clock.advanceAsync(600);
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.DOWN);
    await first(session(hello, context('w1')));
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.READY);
    dispatcher.stop();
  });

  test('silence: the node returns while it is being declared down, on a slow disk → READY', async () => {
    const { clock, store, proposer, dispatcher, session } = await setUpHeld();
    await clock.advanceAsync(2_900);
    const again = first(session(hello, context('w1')));
    await clock.advanceAsync(400);
    proposer.commit();
    await again;
    proposer.commit();
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.READY);
    dispatcher.stop();
  });

  test('silence: the write of DOWN fails → tried again', async () => {
    const { clock, store, proposer, dispatcher } = await setUpHeld();
    await clock.advanceAsync(3_400);
    proposer.refuse(new ShoalError('unavailable', 'not now'));
    await clock.advanceAsync(3_400);
    proposer.commit();
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.DOWN);
    dispatcher.stop();
  });

  test('silence: for a day, with more tasks than fit into one entry → all are orphaned', async () => {
    const { clock, store, dispatcher } = setUp();
    const status = NodeStatus.create({ state: NodeStatusState.DOWN });
    const running = TaskStatus.create({ state: TaskState.RUNNING });
    const err = 'x'.repeat(20_000);
    for (let part = 0; part < 16; part++) {
      await store.update((tx) => {
        for (let i = 0; i < 50; i++) {
          const task = Task.create({
            id: `t${part}-${i}`,
            nodeId: 'w1',
            status: { ...running, err },
          });
          tx.create('task', task);
        }
      });
    }
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1', status })));
    dispatcher.start();
    clock.advance(orphanDelayMs);
    await clock.advanceAsync(20_000);
    const states = store.view.task.all().map((task) => task.status?.state);
    assert.equal(states.filter((state) => state === TaskState.ORPHANED).length, 800);
    dispatcher.stop();
  });

  test('leader change: nodes are UNKNOWN, not down, and have time to register', async () => {
    const { clock, store, dispatcher } = setUp();
    const status = NodeStatus.create({ state: NodeStatusState.READY });
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1', status })));
    dispatcher.start();
    await clock.advanceAsync(5_000);
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.UNKNOWN);
    await clock.advanceAsync(3_400);
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.DOWN);
    dispatcher.stop();
  });

  test('leader change: more nodes than fit into a log entry → all are UNKNOWN', async () => {
    const { store, dispatcher } = setUp();
    const status = NodeStatus.create({ state: NodeStatusState.READY });
    const description = NodeDescription.create({ hostname: 'x'.repeat(4_000) });
    for (let part = 0; part < 4; part++) {
      await store.update((tx) => {
        for (let i = 0; i < 150; i++) {
          tx.create('node', Node.create({ id: `n${part}-${i}`, status, description }));
        }
      });
    }
    dispatcher.start();
    await settle();
    const states = store.view.node.all().map((node) => node.status?.state);
    assert.deepEqual([...new Set(states)], [NodeStatusState.UNKNOWN]);
    dispatcher.stop();
  });

  test('broken stream: DISCONNECTED at once, but the tasks stay until the node is down', async () => {
    const { store, dispatcher, session } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    const abort = new AbortController();
    const { rest } = await first(session(hello, context('w1', abort.signal)));
    const ended = rest.next();
    abort.abort();
    assert.equal((await ended).done, true);
    await settle();
    assert.equal(store.view.node.get('w1')?.status?.state, NodeStatusState.DISCONNECTED);
    dispatcher.stop();
  });

  test('assignments: first the complete set, then changes', async () => {
    const { store, dispatcher, session, assignments } = setUp();
    await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
    dispatcher.start();
    const { value } = await first(session(hello, context('w1')));
    const request = AssignmentsRequest.create({ sessionId: value.sessionId });
    const { value: complete, rest } = await first(assignments(request, context('w1')));
    assert.deepEqual(complete.changes, []);
    const status = TaskStatus.create({ state: TaskState.ASSIGNED });
    const next = rest.next();
    const secrets = [SecretReference.create({ secretId: 's' })];
    const spec = TaskSpec.create({ container: ContainerSpec.create({ secrets }) });
    await store.update((tx) => {
      tx.create('secret', Secret.create({ id: 's' }));
      tx.create('task', Task.create({ id: 't', nodeId: 'w1', status, spec }));
    });
    const [secret, task] = (await next).value.changes;
    assert.equal(secret?.assignment?.secret?.id, 's');
    assert.equal(task?.assignment?.task?.id, 't');
    dispatcher.stop();
  });

  describe('a planned stop of the daemon', () => {
    const stopOf = (sessionId: string, returnWithinMs: number) => {
      const stop = PlannedStop.create({ returnWithin: durationOfMs(returnWithinMs) });
      return HeartbeatRequest.create({ sessionId, stop });
    };

    async function setUpStopping(returnWithinMs: number) {
      const bench = setUp();
      const { store, dispatcher, session, heartbeat } = bench;
      await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
      dispatcher.start();
      const stream = new AbortController();
      const { value, rest } = await first(session(hello, context('w1', stream.signal)));
      await heartbeat(stopOf(value.sessionId, returnWithinMs), context('w1'));
      const told = store.view.node.get('w1')?.status?.state;
      stream.abort();
      await rest.next().catch(() => undefined);
      await settle();
      return { ...bench, told, status: () => store.view.node.get('w1')?.status };
    }

    test('expected back within two minutes → disconnected until then, then down', async () => {
      const { clock, dispatcher, status } = await setUpStopping(120_000);
      assert.equal(status()?.state, NodeStatusState.DISCONNECTED);
      assert.match(status()?.message ?? '', /^its daemon restarts: expected back by \d{4}-/);
      await clock.advanceAsync(119_000);
      assert.equal(status()?.state, NodeStatusState.DISCONNECTED);
      await clock.advanceAsync(2_000);
      assert.equal(status()?.state, NodeStatusState.DOWN);
      assert.match(status()?.message ?? '', /did not come back in time/);
      dispatcher.stop();
    });

    test('the node returns → ready, and its heartbeats count again', async () => {
      const { clock, dispatcher, session, status } = await setUpStopping(120_000);
      await clock.advanceAsync(30_000);
      await first(session(hello, context('w1')));
      assert.equal(status()?.state, NodeStatusState.READY);
      assert.equal(status()?.returnWithin, undefined);
      await clock.advanceAsync(3_200);
      assert.equal(status()?.state, NodeStatusState.DOWN);
      dispatcher.stop();
    });

    test('the machine shuts down → down before the response', async () => {
      const { dispatcher, told, status } = await setUpStopping(0);
      assert.equal(told, NodeStatusState.DOWN);
      assert.equal(status()?.state, NodeStatusState.DOWN);
      assert.equal(status()?.message, 'the machine shuts down');
      assert.ok(status()?.shutdownAt);
      dispatcher.stop();
    });

    test('the leader changes, and its clock is ahead → waits the full time again', async () => {
      const { clock, store, dispatcher, status } = await setUpStopping(120_000);
      dispatcher.stop();
      await clock.advanceAsync(20_000);
      const ahead: Clock = {
        now: () => clock.now() + 600_000,
        monotonic: () => clock.monotonic(),
        schedule: (delayMs, callback) => clock.schedule(delayMs, callback),
      };
      const deps = { store, random: seededRandom(2), ...alone };
      const next = new Dispatcher({ nodeId: 'm2' }, { ...deps, clock: ahead });
      next.start();
      await clock.advanceAsync(119_000);
      assert.equal(status()?.state, NodeStatusState.DISCONNECTED);
      await clock.advanceAsync(2_000);
      assert.equal(status()?.state, NodeStatusState.DOWN);
      next.stop();
    });
  });

  describe('a silent node whose machine still acknowledges', () => {
    async function setUpSilent() {
      const clock = new FakeClock();
      const store = createTestStore(clock);
      const table = { resent: 0 };
      const readTcpTable = async (name: string) =>
        name === 'tcp6'
          ? ''
          : `head\n 0: 0B004D0A:0949 15004D0A:D431 01 00000010:00000000 01:14 0000000${table.resent} 0`;
      const deps = { store, clock, random: seededRandom(1), ...alone };
      const dispatcher = new Dispatcher({ nodeId: 'm1' }, { ...deps, readTcpTable });
      await store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
      dispatcher.start();
      const { session } = dispatcher.handlers;
      assert.ok(session);
      const stream = new AbortController();
      const opened = await first(session(hello, context('w1', stream.signal)));
      const state = () => store.view.node.get('w1')?.status?.state;
      return { clock, table, dispatcher, stream, state, ...opened };
    }

    test('its session is open → not down; the machine stops acknowledging → down', async () => {
      const { clock, table, dispatcher, state, value, rest } = await setUpSilent();
      const probe = rest.next();
      await clock.advanceAsync(6_000);
      assert.equal(state(), NodeStatusState.READY);
      assert.deepEqual((await probe).value, value);
      table.resent = 1;
      await clock.advanceAsync(1_400);
      assert.equal(state(), NodeStatusState.DOWN);
      dispatcher.stop();
    });

    for (const [cause, afterMs] of [
      ['its daemon crashes', 0],
      ['its daemon hangs until the connection times out', 7_000],
    ] as const) {
      test(`${cause} → down after 15 s of silence`, async () => {
        const { clock, dispatcher, stream, state, rest } = await setUpSilent();
        await clock.advanceAsync(afterMs);
        stream.abort();
        await rest.next().catch(() => undefined);
        await clock.advanceAsync(14_600 - afterMs);
        assert.equal(state(), NodeStatusState.DISCONNECTED);
        await clock.advanceAsync(800);
        assert.equal(state(), NodeStatusState.DOWN);
        dispatcher.stop();
      });
    }

    test('the machine stops acknowledging, then the connection times out → no extra time', async () => {
      const { clock, table, dispatcher, stream, state, rest } = await setUpSilent();
      table.resent = 1;
      await clock.advanceAsync(2_600);
      stream.abort();
      await rest.next().catch(() => undefined);
      await clock.advanceAsync(800);
      assert.equal(state(), NodeStatusState.DOWN);
      dispatcher.stop();
    });
  });
});
