import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { createFixture } from '#manager/control/testing/fixture';
import { eventsOf } from '#manager/state/events/derive';
import { roleChanges } from '#model/events/role-changes';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  FloatingReport,
  Node,
  NodeDescription,
  NodeFitness,
  NodeStatus,
  NodeStatusState,
} from '#proto/gen/swarm';
import { RoleRecorder, type RoleRecorderOptions } from './recorder.ts';

const { READY, DOWN, UNKNOWN } = NodeStatusState;
const address = '192.0.2.100';

/** At first, node `a` leads and holds the address. */
class Swarm {
  readonly clock = new FakeClock();
  readonly store = createFixture().store;
  readonly events: string[] = [];
  #recorder: RoleRecorder | undefined;

  static async start(): Promise<Swarm> {
    const swarm = new Swarm();
    const { store, events } = swarm;
    store.watch((commit) => {
      for (const { type, action, attributes: it } of eventsOf(commit, store.view, 0))
        if (type === 'role')
          events.push(`${action} ${it['from.name'] ?? '-'} ${it['node.name']} ${it.reason}`);
    });
    const annotations = Annotations.create({ labels: { 'shoal.edge.address': address } });
    await store.update((tx) => {
      tx.create(
        'cluster',
        Cluster.create({ id: 'swarm', spec: ClusterSpec.create({ annotations }) }),
      );
      for (const id of 'abc') tx.create('node', Node.create({ id }));
    });
    for (const id of 'abc') await swarm.report(id, id === 'a');
    await swarm.lead({ nodeId: 'a' });
    assert.deepEqual(events.splice(0), ['leader - a first', 'address - a first']);
    return swarm;
  }

  lead(options: RoleRecorderOptions): Promise<void> {
    this.#recorder = new RoleRecorder(options, {
      store: this.store,
      clock: this.clock,
      log: nullLogger,
    });
    return this.pass(0);
  }

  async pass(delayMs: number): Promise<void> {
    this.clock.advance(delayMs);
    await this.store.update((tx) => this.#recorder?.fill(tx));
  }

  async report(
    id: string,
    isHolding: boolean,
    state: NodeStatusState = READY,
    faults: string[] = [],
  ): Promise<void> {
    const floating = FloatingReport.create({ addresses: [address], canHold: true, isHolding });
    const fields = {
      description: NodeDescription.create({
        hostname: id,
        level: ownLevel,
        edge: { haproxyVersion: '2.6' },
        floating,
      }),
      status: NodeStatus.create({ state }),
      fitness: NodeFitness.create({ faults }),
    };
    await this.store.update((tx) =>
      tx.update('node', Node.create({ ...tx.node.get(id), ...fields })),
    );
    await this.pass(0);
  }
}

test('roles: leaders follow each other → one event each, and none for a re-election', async () => {
  const swarm = await Swarm.start();
  await swarm.lead({ nodeId: 'b', leadCause: 'disk-stalled', formerLeader: 'a' });
  await swarm.lead({ nodeId: 'b', leadCause: 'election', formerLeader: 'a' });
  await swarm.lead({ nodeId: 'c', leadCause: 'election' });
  assert.deepEqual(swarm.events, ['leader a b disk-stalled', 'leader b c election']);
  const counts = { ...roleChanges.get(swarm.store.view, 'leader')?.counts };
  assert.deepEqual(counts, { first: 1, 'disk-stalled': 1, election: 1 });
});

test('roles: the holder is lost, and returns with its old claim → one event', async () => {
  const swarm = await Swarm.start();
  await swarm.report('b', true);
  for (const state of [READY, UNKNOWN, DOWN, READY]) {
    await swarm.report('a', true, state);
    await swarm.pass(5_000);
  }
  await swarm.report('b', true, UNKNOWN);
  await swarm.pass(5_000);
  assert.deepEqual(swarm.events, ['address a b unreachable']);
});

test("roles: the former holder's report comes late → the event has its reason", async () => {
  const swarm = await Swarm.start();
  await swarm.report('b', true);
  await swarm.pass(1_000);
  await swarm.report('a', false, READY, ['cut-off']);
  assert.deepEqual(swarm.events, ['address a b cut-off']);
});

test('roles: a second holder comes and goes → the events lead back to the first', async () => {
  const swarm = await Swarm.start();
  await swarm.report('b', true);
  await swarm.pass(5_000);
  await swarm.report('b', false);
  await swarm.pass(5_000);
  assert.deepEqual(swarm.events, ['address a b unreachable', 'address b a released']);
});

test('roles: two holders yield to a third → no event leads back to the first', async () => {
  const swarm = await Swarm.start();
  await swarm.report('b', true);
  await swarm.pass(5_000);
  await swarm.report('b', false, READY, ['broken-link']);
  await swarm.report('c', true);
  assert.deepEqual(swarm.events, ['address a b unreachable', 'address b c broken-link']);
});

test("roles: only the holder's daemon is down → no event", async () => {
  const swarm = await Swarm.start();
  await swarm.report('a', true, DOWN);
  await swarm.pass(5_000);
  await swarm.report('a', true);
  assert.deepEqual(swarm.events, []);
});
