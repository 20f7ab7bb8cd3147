import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { MemoryStore } from '#manager/state/store/store';
import { createTestStore } from '#manager/state/store/testing/test-store';
import {
  InternalRaftRequest,
  Service,
  type StoreEvent,
  StoreTransaction,
  Task,
} from '#proto/gen/swarm';
import { cursorOf } from './cursor.ts';
import { EventLog } from './event-log.ts';
import { auditLanes } from './lanes.ts';

const { signal } = new AbortController();
const expired = { code: 'out_of_range', message: /no longer kept/ };
const foreign = { code: 'out_of_range', message: /another swarm/ };

/** A manager. `entries` stands for the Raft log, which all managers of a swarm share. */
class Replica {
  readonly clock = new FakeClock();
  readonly events: EventLog;
  readonly store: MemoryStore;
  readonly entries: Uint8Array[];
  applied = 0;

  constructor(entries: Uint8Array[] = [], laneBytesMax = 1e6) {
    const { clock } = this;
    this.entries = entries;
    this.events = new EventLog({ laneBytesMax }, { clock, catchUp: async () => this.catchUp() });
    const propose = async (data: Uint8Array): Promise<void> => {
      await Promise.resolve();
      entries.push(data);
      this.catchUp();
    };
    this.store = new MemoryStore(
      {},
      { clock, proposer: { propose }, log: nullLogger, journal: this.events },
    );
  }

  catchUp(): void {
    for (const data of this.entries.slice(this.applied))
      this.store.apply({ index: ++this.applied, data });
  }

  /** Leads for one transaction. The first letter of an id says whether it is a task or a record. */
  async write(ids: readonly string[], actor = 'user:ann'): Promise<void> {
    this.catchUp();
    this.store.leadershipChanged(true);
    await this.store.update((tx) => {
      for (const id of ids) {
        if (id.startsWith('t')) tx.create('task', Task.create({ id, serviceId: 's' }));
        else if (id.startsWith('r')) tx.record({ type: 'service', action: 'exec', id });
        else tx.create('service', Service.create({ id }));
      }
    }, actor);
    this.store.leadershipChanged(false);
  }

  async install(other: Replica): Promise<void> {
    await this.store.restore(other.store.snapshot());
    this.applied = other.applied;
  }

  saved(): Buffer {
    return Buffer.concat([...this.events.backlog()]);
  }

  kept(): readonly StoreEvent[] {
    return this.events.reader('oldest').read(1e6);
  }
}

const idsOf = (events: readonly StoreEvent[]): string[] => events.map(({ id }) => id);
const tasks = (count: number): string[] => Array.from({ length: count }, (_, at) => `t${at}`);
const step = fc.record({
  kind: fc.constantFrom('s', 't', 'r', 'read', 'read', 'restart', 'install'),
  on: fc.nat(2),
  count: fc.integer({ min: 1, max: 5 }),
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** Returns whether the consumer was told that it had missed events. */
async function play(steps: readonly Step[], laneBytesMax: number): Promise<boolean> {
  const entries: Uint8Array[] = [];
  const replicas = [0, 1, 2].map(() => new Replica(entries, laneBytesMax));
  const witness = new Replica(entries, laneBytesMax);
  const written: string[] = [];
  const received: string[] = [];
  let cursor = witness.events.head;
  let hasExpired = false;
  const consume = async (replica: Replica, count: number): Promise<void> => {
    try {
      const reader = await replica.events.open(cursor, signal);
      received.push(...idsOf(reader.read(count)));
      cursor = reader.cursor;
    } catch (error) {
      assert.ok(isShoalError(error, 'out_of_range'));
      const kept = idsOf(witness.kept());
      assert.ok(
        written.slice(received.length).some((id) => !kept.includes(id)),
        'a false alarm',
      );
      hasExpired = true;
    }
  };
  for (const [at, { kind, on, count }] of steps.entries()) {
    const replica = replicas[on] as Replica;
    replica.clock.advance(count * 1_000);
    if (kind === 'read') await consume(replica, count);
    else if (kind === 'install') await replica.install(witness);
    else if (kind === 'restart') {
      replicas[on] = new Replica(entries, laneBytesMax);
      await replicas[on].install(replica);
    } else {
      const ids = tasks(count).map((id) => `${kind}${at}${id}`);
      written.push(...ids);
      await replica.write(ids, count % 2 === 0 ? 'user:ann' : 'system:scheduler');
      witness.catchUp();
    }
  }
  await consume(witness, 1e6);
  assert.deepEqual(received, hasExpired ? written.slice(0, received.length) : written);
  for (const replica of replicas) {
    replica.catchUp();
    assert.deepEqual(replica.saved(), witness.saved());
    assert.equal(replica.events.head, witness.events.head);
  }
  return hasExpired;
}

describe('event log', () => {
  test('always: leaders, restarts and snapshots → each event once, or a true error', async () => {
    const outcomes = new Set<boolean>();
    const steps = fc.array(step, { minLength: 20, maxLength: 40 });
    await fc.assert(
      fc.property(steps, fc.constantFrom(700, 1e6), async (history, bytes) => {
        outcomes.add(await play(history, bytes));
      }),
      { numRuns: 50, seed: 14 },
    );
    assert.equal(outcomes.size, 2);
  });

  test('lanes: a flood of tasks → slow readers fail, the audit log stays', async () => {
    const replica = new Replica([], 1_000);
    const slow = replica.events.reader('now');
    await replica.write(['s1', 'r1']);
    await replica.write(tasks(1_500));
    assert.throws(() => slow.read(), expired);
    assert.deepEqual(idsOf((await replica.events.open('0', signal, auditLanes)).read()), [
      's1',
      'r1',
    ]);
    const oldest = replica.events.reader('oldest');
    assert.deepEqual(idsOf([...oldest.read(1), ...oldest.read()]), [
      's1',
      'r1',
      ...tasks(1_500).slice(-6),
    ]);
  });

  test('cursor: from after the backup of a restored swarm → refused, also later', async () => {
    const [lost, restored] = [new Replica(), new Replica()];
    await lost.write(['s1']);
    const shared = lost.events.head;
    await restored.store.restore(lost.store.snapshot());
    await lost.write(['s2']);
    await assert.rejects(restored.events.open(lost.events.head, signal), foreign);
    restored.clock.advance(60_000);
    await restored.write(['s3']);
    await assert.rejects(restored.events.open(lost.events.head, signal), foreign);
    assert.deepEqual(idsOf((await restored.events.open(shared, signal)).read()), ['s3']);
  });

  test('older manager: its snapshot → earlier cursors have expired', async () => {
    const old = createTestStore();
    await old.update((tx) => tx.create('service', Service.create({ id: 's1' })));
    const replica = new Replica();
    await replica.store.restore(old.snapshot());
    await assert.rejects(replica.events.open('0', signal), expired);
    const reader = await replica.events.open(replica.events.head, signal);
    await replica.write(['s2']);
    assert.deepEqual(idsOf(reader.read()), ['s2']);
  });

  test('older leader: entries without time and actor → the time of the object', async () => {
    const leader = new Replica();
    await leader.write(['s1']);
    const entry = InternalRaftRequest.decode(leader.entries[0] as Uint8Array);
    const transactions = entry.transactions.map(({ version, actions }) =>
      StoreTransaction.create({ version, actions }),
    );
    const follower = new Replica([InternalRaftRequest.encode({ ...entry, transactions })]);
    follower.clock.advance(5_000);
    follower.catchUp();
    assert.deepEqual(
      follower.kept().map((event) => [cursorOf(event), event.actor, event.timeMs]),
      [['1-0-0', '', leader.clock.now()]],
    );
  });

  test('follow: commits, then the manager stops → batches, then an error', async () => {
    const replica = new Replica();
    const batches = replica.events.follow('0', signal);
    const first = batches.next();
    await replica.write(['s1', 't1']);
    assert.deepEqual(idsOf((await first).value), ['s1', 't1']);
    const second = batches.next();
    replica.events.close();
    await assert.rejects(second, { code: 'unavailable' });
  });
});
