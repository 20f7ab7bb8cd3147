import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { foreignRoot } from '#lib/rpc/caller';
import { protocolRefusal } from '#lib/rpc/protocol';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { AssignmentsMessage } from '#proto/gen/swarm';
import {
  AssignmentsMessageType,
  createAssignmentsMessage,
  createNode,
  createPeer,
  createWeightedPeer,
} from '#proto/gen/swarm';
import { Session } from './session.ts';
import { describe, withSession } from './testing/with-session.ts';
import type { SessionListener } from './types.ts';

const complete = (resultsIn: string): AssignmentsMessage =>
  createAssignmentsMessage({ type: AssignmentsMessageType.COMPLETE, resultsIn });
const change = (appliesTo: string, resultsIn: string): AssignmentsMessage =>
  createAssignmentsMessage({ type: AssignmentsMessageType.INCREMENTAL, appliesTo, resultsIn });

test('session: registered → a heartbeat at once, then with the manager’s period', () =>
  withSession(['m1'], async ({ clock, heard, last }) => {
    last().onHeartbeat = async () => 3_000;
    last().register('s1', { node: createNode({ id: 'n1' }), rootCa: Uint8Array.of(1) });
    await settle();
    assert.deepEqual(heard, ['connected', 'node n1', 'root']);
    assert.equal(last().heartbeats, 1);
    await clock.advanceAsync(2_999);
    assert.equal(last().heartbeats, 1);
    await clock.advanceAsync(1);
    assert.equal(last().heartbeats, 2);
  }));

test('session: a task is starting → the registration names it', () =>
  withSession(
    ['m1'],
    async ({ last }) => {
      assert.deepEqual(last().startingTaskIds, ['t1']);
    },
    [],
  ));

test('session: the runtime does not list its containers → the registration also names started tasks', () =>
  withSession(['m1'], async ({ last }) => {
    assert.deepEqual(last().startingTaskIds, ['t1']);
    assert.deepEqual(last().startedTaskIds, ['t2']);
  }));

test('session: assignments take long → heartbeats do not wait for them', () =>
  withSession(['m1'], async ({ clock, session, applied, last, makeBusy }) => {
    last().register();
    await settle();
    const work = makeBusy();
    last().assignments[0]?.push(complete('1'));
    last().assignments[0]?.push(change('1', '2'));
    await clock.advanceAsync(5_000);
    assert.ok(last().heartbeats >= 5, `${last().heartbeats} beats`);
    assert.equal(session.state.manager, 'm1');
    assert.equal(applied.length, 1, 'the second message waits for the first');
    work.resolve();
    await settle();
    assert.equal(applied.length, 2);
  }));

test('session: the stream breaks while assignments take long → reconnects without waiting', () =>
  withSession(['m1'], async ({ clock, connections, last, makeBusy }) => {
    last().register();
    await settle();
    const work = makeBusy();
    last().assignments[0]?.push(complete('1'));
    await settle();
    last().sessions.at(-1)?.fail(new ShoalError('unavailable', 'this manager no longer leads'));
    await clock.advanceAsync(100);
    const opened = connections.length;
    work.resolve();
    assert.equal(opened, 2);
  }));

test('session: a follower names the leader → connects there at once', () =>
  withSession(['m1'], async ({ session, connections, last }) => {
    const details = { leader: 'm9' };
    last().sessions[0]?.fail(new ShoalError('unavailable', 'not the leader', { details }));
    await settle();
    assert.deepEqual(
      connections.map(({ address }) => address),
      ['m1', 'm9'],
    );
    last().register();
    await settle();
    assert.equal(session.state.manager, 'm9');
    assert.ok(connections[0]?.isClosed, 'the first connection is closed');
  }));

test('session: managers redirect to each other → a pause between rounds', () =>
  withSession(['m1'], async ({ connections }) => {
    for (let round = 0; round < 10; round++) {
      const manager = connections.at(-1);
      const details = { leader: manager?.address === 'm1' ? 'm2' : 'm1' };
      manager?.sessions[0]?.fail(new ShoalError('unavailable', 'not me', { details }));
      await settle();
    }
    assert.equal(connections.length, 4);
  }));

test('session: the stream breaks → reconnects within 100 ms, with the same session', () =>
  withSession(['m1', 'm2'], async ({ clock, connections, heard, last }) => {
    last().register('s1');
    await settle();
    last().sessions[0]?.fail(new ShoalError('unavailable', 'connection reset'));
    await clock.advanceAsync(100);
    assert.equal(connections.length, 2);
    assert.equal(last().sessionIds[0], 's1');
    assert.deepEqual(heard, ['connected', 'disconnected']);
  }));

test('session: the manager does not know the session → registers with a new one', () =>
  withSession(['m1'], async ({ clock, last }) => {
    last().onHeartbeat = async () => {
      throw new ShoalError('not_found', 'node is not registered');
    };
    last().register('s1');
    await settle();
    await clock.advanceAsync(100);
    assert.equal(last().sessionIds[0], '');
  }));

test('session: no manager answers → attempts become less frequent, down to one per few seconds', () =>
  withSession(['m1', 'm2', 'm3'], async ({ clock, connections, session }) => {
    const tries: number[] = [];
    for (let elapsed = 0; elapsed < 30_000; elapsed += 50) {
      const before = connections.length;
      connections.at(-1)?.sessions[0]?.fail(new ShoalError('unavailable', 'refused'));
      await clock.advanceAsync(50);
      if (connections.length > before) tries.push(elapsed);
    }
    assert.ok((tries[0] ?? Infinity) <= 100, `first after ${tries[0]} ms`);
    const gaps = tries.slice(1).map((time, index) => time - (tries[index] ?? 0));
    assert.ok(Math.max(...gaps) <= 3_050, `largest gap ${Math.max(...gaps)} ms`);
    assert.ok(tries.length >= 10 && tries.length < 30, `${tries.length} tries`);
    assert.match(session.state.reason, /^manager m\d: refused$/);
  }));

test('session: a manager refuses the node → remembered until the node is registered', () =>
  withSession(['m1', 'm2'], async ({ clock, last, session }) => {
    const fail = async (code: 'permission_denied' | 'unavailable'): Promise<void> => {
      last().sessions[0]?.fail(new ShoalError(code, 'no'));
      await clock.advanceAsync(3_100);
    };
    await fail('unavailable');
    assert.equal(session.wasRefused, false);
    await fail('permission_denied');
    await fail('unavailable');
    assert.equal(session.wasRefused, true);
    last().register();
    await settle();
    assert.equal(session.wasRefused, false);
  }));

test('session: refused → dismissed by a manager of the swarm, but not by one with another root', () =>
  withSession(['m1'], async ({ clock, last, heard }) => {
    last().sessions[0]?.fail(new ShoalError('unauthenticated', 'no', { details: foreignRoot }));
    await clock.advanceAsync(3_100);
    assert.equal(heard.includes('dismissed'), false);
    last().sessions[0]?.fail(new ShoalError('permission_denied', 'no'));
    await settle();
    assert.equal(heard.includes('dismissed'), true);
  }));

test('session: the versions do not understand each other → reported, and the node keeps its tasks', () =>
  withSession(['m1'], async ({ clock, last, session }) => {
    last().sessions[0]?.fail(protocolRefusal('7-8') ?? assert.fail());
    await clock.advanceAsync(10);
    assert.equal(session.state.isIncompatible, true);
    assert.match(session.state.reason, /^manager m1: shoald is too new/);
    assert.equal(session.wasRefused, false);
  }));

test('session: a manager does not respond → given up after the deadline', () =>
  withSession(['m1'], async ({ clock, connections, session }) => {
    await clock.advanceAsync(5_100);
    assert.equal(connections.length, 2);
    assert.match(session.state.reason, /did not register this node in time/);
  }));

test('session: attempts time out → each is followed by the next without a long pause', () =>
  withSession(['m1', 'm2', 'm3'], async ({ clock, connections }) => {
    for (let attempt = 1; attempt < 10; attempt++) {
      assert.equal(connections.length, attempt);
      await clock.advanceAsync(5_100);
    }
  }));

test('session: managers know no leader → none is asked twice in a row', () =>
  withSession(['m1', 'm2', 'm3'], async ({ clock, connections, last }) => {
    const noLeader = new ShoalError('unavailable', 'the swarm has no leader now');
    for (let second = 0; second < 60; second++) {
      if (!last().isClosed) last().sessions.at(-1)?.fail(noLeader);
      await clock.advanceAsync(1_000);
    }
    const asked = connections.map(({ address }) => address);
    assert.ok(asked.length > 15, `${asked.length} attempts`);
    assert.ok(
      asked.every((address, at) => address !== asked[at - 1]),
      asked.join(),
    );
  }));

test('session: the description changes → sent within the same session, heartbeats continue', () =>
  withSession(['m1'], async ({ clock, session, connections, heard, last }) => {
    last().register('s1');
    await settle();
    session.describe(describe('host2'));
    await settle();
    assert.deepEqual(last().descriptions, ['host1', 'host2']);
    assert.deepEqual(last().sessionIds, ['', 's1']);
    last().register('s1', { node: createNode({ id: 'again' }) });
    await settle();
    assert.ok(last().sessions[0]?.isEnded, 'the old stream is closed');
    last().register('s1', { node: createNode({ id: 'later' }) });
    await clock.advanceAsync(2_000);
    assert.equal(connections.length, 1);
    assert.deepEqual(heard, ['connected', 'node again', 'node later']);
  }));

test('session: a change was missed → the stream is reopened, the session stays', () =>
  withSession(['m1'], async ({ applied, connections, last }) => {
    last().register();
    await settle();
    const first = last().assignments[0];
    first?.push(complete('1'));
    first?.push(change('1', '2'));
    first?.push(change('3', '4'));
    await settle();
    assert.deepEqual(
      applied.map(({ resultsIn }) => resultsIn),
      ['1', '2'],
    );
    assert.equal(last().assignments.length, 2);
    last().assignments[1]?.push(complete('9'));
    await settle();
    assert.equal(applied.at(-1)?.resultsIn, '9');
    assert.equal(connections.length, 1);
  }));

test('session: the cluster’s managers change → reported once, and used from then on', () =>
  withSession(['m1'], async ({ session, heard, last }) => {
    const managers = ['m2', 'm3'].map((addr) =>
      createWeightedPeer({ peer: createPeer({ nodeId: addr, addr }), weight: 10 }),
    );
    last().register('s1', { managers });
    last().register('s1', { managers });
    await settle();
    assert.deepEqual(heard, ['connected', 'managers m2,m3']);
    assert.deepEqual(
      session.managers.map(({ address }) => address),
      ['m2', 'm3'],
    );
  }));

test('session: a report without a session → refused with the reason', () =>
  withSession([], async ({ session, last }) => {
    const report = session.report([], new AbortController().signal);
    await assert.rejects(report, /no manager is known/);
    assert.throws(last, /a connection was opened/);
  }));

test('session: a report within a session → goes to the leader', () =>
  withSession(['m1'], async ({ session, last }) => {
    last().register();
    await settle();
    await session.report([], new AbortController().signal);
    assert.equal(last().reports, 1);
  }));

test('session: the daemon stops on purpose → announced in the last heartbeat', () =>
  withSession(['m1'], async ({ clock, session, last }) => {
    last().register();
    await settle();
    await session.announceStop(120_000);
    assert.equal(last().stops.length, 1);
    assert.equal(last().stops[0]?.returnWithin?.seconds, 120);
    const { heartbeats } = last();
    await clock.advanceAsync(5_000);
    assert.equal(last().heartbeats, heartbeats);
  }));

test('session: a stream breaks after a planned stop was announced → does not register again', () =>
  withSession(['m1'], async ({ clock, session, connections, last }) => {
    last().register();
    await settle();
    await session.announceStop(120_000);
    session.describe(describe('other'));
    await settle();
    last().sessions[0]?.fail(new ShoalError('unavailable', 'gone'));
    await clock.advanceAsync(10_000);
    assert.deepEqual([connections.length, last().sessions.length], [1, 1]);
  }));

test('session: a planned stop without a leader → not announced, without an error', () =>
  withSession(['m1'], async ({ session, last }) => {
    await session.announceStop(120_000);
    assert.equal(last().heartbeats, 0);
  }));

test('session: a heartbeat without an answer → another manager after two seconds', () =>
  withSession(['m1'], async ({ clock, connections, last }) => {
    last().onHeartbeat = () => new Promise(() => undefined);
    last().register();
    await clock.advanceAsync(1_900);
    assert.equal(connections.length, 1);
    await clock.advanceAsync(300);
    assert.equal(connections.length, 2);
  }));

test('session: this process stands still for ten seconds → the session stays', () =>
  withSession(['m1'], async ({ clock, connections, last }) => {
    const answer = Promise.withResolvers<number>();
    last().onHeartbeat = () => answer.promise;
    last().register();
    await settle();
    clock.advance(10_000);
    await clock.advanceAsync(1_500);
    answer.resolve(1_000);
    await settle();
    assert.equal(connections.length, 1);
  }));

test('session: a failure lasts for seconds → one warning with the reason, and a lasting state', async () => {
  const clock = new FakeClock();
  const warnings: unknown[] = [];
  const log = { ...nullLogger, warn: (_: string, fields?: object) => warnings.push(fields) };
  const connect = (): never => {
    throw new ShoalError('unavailable', 'its certificate is not valid yet');
  };
  const deps = { clock, log, connect, random: seededRandom(7), listener: {} as SessionListener };
  const session = new Session({ managers: [{ nodeId: 'm1', address: 'm1:2377' }] }, deps);
  session.start(describe('w1'));
  await clock.advanceAsync(2_000);
  assert.deepEqual([warnings.length, session.state.isLasting], [0, undefined]);
  await clock.advanceAsync(60_000);
  const reason = 'manager m1:2377: its certificate is not valid yet';
  assert.deepEqual([warnings, session.state.isLasting], [[{ reason }], true]);
  await session.stop();
});

test('session: two managers were silent and the port of the third is closed → tries them again', async () => {
  await withSession(['m1', 'm2', 'm3'], async ({ clock, connections, last }) => {
    const closed = new ShoalError('unavailable', 'cannot reach m3', { details: { sent: 'no' } });
    // The first attempt times out after 5 s, and its manager is left out until 20 s.
    for (let ms = 0; ms < 19_000; ms += 100) {
      if (last().address === 'm3' && !last().isClosed) last().sessions.at(-1)?.fail(closed);
      await clock.advanceAsync(100);
    }
    const others = connections.filter(({ address }) => address !== 'm3');
    assert.ok(others.length > 2, `${others.length} attempts at m1 and m2`);
  });
});

test('session: the ports of managers are closed → tries each of them before it pauses', () =>
  withSession(['m1', 'm2', 'm3'], async ({ clock, connections, last }) => {
    const closed = new ShoalError('unavailable', 'cannot reach it', { details: { sent: 'no' } });
    for (let round = 0; round < 3; round++) {
      for (let attempt = 0; attempt < 3; attempt++) {
        last().sessions.at(-1)?.fail(closed);
        await settle();
      }
      const tried = connections.slice(3 * round).map(({ address }) => address);
      assert.deepEqual(tried.sort(), ['m1', 'm2', 'm3']);
      await clock.advanceAsync(500);
    }
  }));

test('session: its only manager fails, and the node learns of another → tries that one, too', () =>
  withSession(['m1'], async ({ clock, session, last }) => {
    session.addManagers(['m1', 'm2'].map((address) => ({ nodeId: address, address })));
    const closed = new ShoalError('unavailable', 'cannot reach it', { details: { sent: 'no' } });
    last().sessions.at(-1)?.fail(closed);
    await clock.advanceAsync(500);
    assert.equal(last().address, 'm2');
    assert.equal(session.managers.length, 2);
  }));
