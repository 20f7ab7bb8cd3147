import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import type { CallContext } from '#lib/rpc/types';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { durationOfMs } from '#model/base/time';
import { conditionsOf } from '#model/node/conditions';
import { HeartbeatRequest, Node, NodeStatusState, SessionRequest } from '#proto/gen/swarm';
import { Dispatcher } from './dispatcher.ts';
import { cloneSilenceMs } from './limits.ts';
import { alone, context, description, first } from './testing/sessions.ts';

/** A machine with the certificate of a node. A Docker Engine has no boot id. */
interface Machine {
  readonly address: string;
  readonly bootId: string;
  readonly isTooOld?: boolean;
}

const original: Machine = { address: '10.0.0.1', bootId: 'original' };
const clone: Machine = { address: '10.0.0.2', bootId: 'clone' };

class Swarm {
  readonly clock = new FakeClock();
  readonly store = createTestStore(this.clock);
  readonly #nodeId: string;
  readonly #sessionIds = new Map<Machine, string>();
  dispatcher = this.#newDispatcher();

  private constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  static async with(machine: Machine, nodeId = 'w1'): Promise<Swarm> {
    const swarm = new Swarm(nodeId);
    await swarm.store.update((tx) => tx.create('node', Node.create({ id: nodeId })));
    swarm.dispatcher.start();
    assert.equal(await swarm.register(machine), 'session');
    return swarm;
  }

  get node(): Node {
    return this.store.view.node.get(this.#nodeId) ?? assert.fail();
  }

  #newDispatcher(): Dispatcher {
    const deps = { store: this.store, clock: this.clock, random: seededRandom(1), ...alone };
    return new Dispatcher({ nodeId: 'm1', bootId: original.bootId }, deps);
  }

  elect(): void {
    this.dispatcher.stop();
    this.dispatcher = this.#newDispatcher();
    this.dispatcher.start();
  }

  contextOf({ address }: Machine): CallContext {
    const { peer, signal } = context(this.#nodeId);
    return { peer: { ...peer, address }, signal };
  }

  /** Returns `session`, or the leader's verdict: `suspected` or `certain`. */
  async register(machine: Machine): Promise<string | undefined> {
    const { bootId } = machine;
    const version = machine.isTooOld === true && { level: 0, networkTables: true };
    const request = SessionRequest.create({ description: { ...description, ...version, bootId } });
    const { session = assert.fail() } = this.dispatcher.handlers;
    try {
      const { value } = await first(session(request, this.contextOf(machine)));
      this.#sessionIds.set(machine, value.sessionId);
      return 'session';
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return error.details.clone;
    }
  }

  async beat(machine: Machine, more: Partial<HeartbeatRequest> = {}): Promise<void> {
    const sessionId = this.#sessionIds.get(machine) ?? '';
    const request = HeartbeatRequest.create({ sessionId, ...more });
    await this.dispatcher.handlers.heartbeat?.(request, this.contextOf(machine));
  }

  /** Lets time pass while the machine sends heartbeats, which fail if it has lost its session. */
  async live(machine: Machine, seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      await this.beat(machine);
      await this.clock.advanceAsync(1_000);
    }
  }
}

describe('dispatcher: two machines with one identity', () => {
  test('clone of a live node → refused; a condition names both until it is silent', async () => {
    const swarm = await Swarm.with(original);
    assert.equal(await swarm.register(clone), 'suspected');
    await swarm.live(original, 1);
    assert.equal(await swarm.register(clone), 'suspected');
    assert.deepEqual(swarm.node.cloneAddrs, []);
    await swarm.live(original, 1);
    assert.equal(await swarm.register(clone), 'certain');
    assert.throws(() => swarm.dispatcher.refuseClone(swarm.contextOf(clone).peer), /another/);
    swarm.dispatcher.refuseClone(swarm.contextOf(original).peer);
    for (let round = 0; round < 3; round++) {
      await swarm.beat(clone, { isClone: true });
      await swarm.live(original, 20);
      const [condition] = conditionsOf(swarm.node, () => true);
      assert.match(condition?.message ?? '', /10\.0\.0\.2 is a clone of node w1, .* 10\.0\.0\.1/);
    }
    await swarm.live(original, cloneSilenceMs / 1_000);
    assert.deepEqual(swarm.node.cloneAddrs, []);
  });

  test('a clone asks all the time → the node keeps its own registrations, and can go down', async () => {
    const swarm = await Swarm.with(original);
    for (let count = 0; count < 50; count++) await swarm.register(clone);
    assert.equal(await swarm.register(original), 'session');
    for (let count = 0; count < 5; count++) {
      await swarm.clock.advanceAsync(500);
      assert.equal(await swarm.register(clone), 'suspected');
    }
    await swarm.clock.advanceAsync(1_000);
    assert.equal(swarm.node.status?.state, NodeStatusState.DOWN);
  });

  test('restart, quick reboot or new address → a session at once', async () => {
    for (const change of [{}, { bootId: 'next' }, { address: '10.0.0.9' }]) {
      for (const hasNewLeader of [false, true]) {
        const swarm = await Swarm.with(original);
        if (hasNewLeader) swarm.elect();
        assert.equal(await swarm.register({ ...original, ...change }), 'session');
      }
    }
  });

  test('reboot with a new address → a session once the node is down, and never a clone', async () => {
    const swarm = await Swarm.with(original);
    const verdicts = new Set<string | undefined>();
    for (let count = 0; count < 8 && !verdicts.has('session'); count++) {
      verdicts.add(await swarm.register(clone));
      // A heartbeat that was under way proves nothing.
      if (count === 0) await swarm.beat(original);
      await swarm.clock.advanceAsync(500);
    }
    assert.deepEqual([...verdicts], ['suspected', 'session']);
    swarm.dispatcher.refuseClone(swarm.contextOf(clone).peer);
  });

  test('a clone is first at a new leader, or while the daemon restarts → it waits', async () => {
    const swarm = await Swarm.with(original);
    swarm.elect();
    assert.equal(await swarm.register(clone), 'suspected');
    assert.equal(await swarm.register(original), 'session');
    await swarm.beat(original, { stop: { returnWithin: durationOfMs(120_000) } });
    await swarm.clock.advanceAsync(60_000);
    assert.equal(await swarm.register(clone), 'suspected');
    assert.equal(await swarm.register(original), 'session');
  });

  test('both register at once while the node is down → one gets a session', async () => {
    const swarm = await Swarm.with(original);
    await swarm.clock.advanceAsync(5_000);
    const verdicts = await Promise.all([swarm.register(clone), swarm.register(original)]);
    assert.deepEqual(verdicts, ['session', 'suspected']);
  });

  test("the leader's own node → only its own machine gets a session, even if it is down", async () => {
    const swarm = await Swarm.with(original, 'm1');
    await swarm.clock.advanceAsync(5_000);
    assert.equal(await swarm.register(clone), 'suspected');
    assert.equal(await swarm.register({ ...original, address: '127.0.0.1' }), 'session');
  });

  test('Docker Engines: a clone that was found → refused also by a new leader, with the node down', async () => {
    const [old, oldClone] = [
      { ...original, bootId: '' },
      { ...clone, bootId: '' },
    ];
    const swarm = await Swarm.with(old);
    assert.equal(await swarm.register(oldClone), 'suspected');
    await swarm.live(old, 2);
    assert.equal(await swarm.register(oldClone), 'certain');
    await swarm.live(old, 1);
    swarm.elect();
    await swarm.clock.advanceAsync(20_000);
    assert.equal(swarm.node.status?.state, NodeStatusState.DOWN);
    assert.equal(await swarm.register(oldClone), 'certain');
  });

  test('Docker Engines: a new address → a session before the node is down', async () => {
    const swarm = await Swarm.with({ ...original, bootId: '' });
    await swarm.clock.advanceAsync(2_000);
    assert.equal(await swarm.register({ address: '10.0.0.9', bootId: '' }), 'session');
    swarm.elect();
    assert.equal(await swarm.register({ address: '10.0.0.8', bootId: '' }), 'session');
  });
});

test('dispatcher: a node that is too old reboots with a new address → admitted once the old one is silent', async () => {
  const swarm = await Swarm.with(original);
  const [old, rebooted] = [{ ...original, isTooOld: true }, clone];
  for (let round = 0; round < 3; round++) {
    assert.equal(await swarm.register(old), undefined);
    await swarm.clock.advanceAsync(cloneSilenceMs - 1_000);
    assert.equal(await swarm.register(rebooted), 'suspected');
  }
  swarm.elect();
  await swarm.clock.advanceAsync(cloneSilenceMs - 1_000);
  assert.equal(await swarm.register(rebooted), 'suspected');
  await swarm.clock.advanceAsync(1_000);
  assert.equal(await swarm.register(rebooted), 'session');
});
