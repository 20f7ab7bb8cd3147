import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import { EventLog, type EventLogOptions } from '#manager/state/events/event-log';
import type { Change, ReadTx } from '#manager/state/store/types';
import { Network, StoreSnapshot } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { decodeEvent } from './event-message.ts';
import { ArchiveNode } from './testing/archive-node.ts';
import { faults, MemoryServer } from './testing/memory-server.ts';

class World {
  readonly clock = new FakeClock();
  readonly server = new MemoryServer(this.clock);
  readonly m1 = new ArchiveNode(this.server, this.clock);
  readonly m2 = new ArchiveNode(this.server, this.clock);
  readonly log: EventLog;

  constructor(options: EventLogOptions = {}) {
    this.log = new EventLog(options, { clock: this.clock, catchUp: async () => undefined });
    this.m1.leaderEvents = this.log;
  }

  /** Creates a network for each id, in one transaction. */
  commit(ids: Iterable<string>, actor = 'system:test'): void {
    const changes = [...ids].map(
      (id) => ({ table: 'network', kind: 'create', object: Network.create({ id }) }) as Change,
    );
    const commit = { version: this.log.version + 1, changes, actor, timeMs: this.clock.now() };
    this.log.append(commit, {} as ReadTx);
  }

  /** The ids in the stream after enough time for retries, with `…` for a gap. */
  async ids(kind: 'events' | 'audit' = 'events'): Promise<string> {
    await this.clock.advanceAsync(12_000);
    const events = this.server.messages(kind).flatMap((message) => decodeEvent(message) ?? []);
    return events.map(({ Action, Actor }) => (Action === 'gap' ? '…' : Actor.ID)).join('');
  }
}

test('event sender: leaders change or overlap, writes fail in any way → each event once, in order', async () => {
  const step = fc.constantFrom('m1', 'm2', 'restart', 'down', 'up', 'up', ...faults);
  const steps = fc.array(fc.tuple(step, fc.boolean(), fc.nat(1_500)), {
    minLength: 5,
    maxLength: 20,
  });
  const property = fc.property(steps, async (history) => {
    const world = new World();
    const { server, log, m1 } = world;
    const wanted = { events: '', audit: '' };
    for (const [index, [action, flag, pauseMs]] of history.entries()) {
      if (action === 'm1' || action === 'm2') world[action].leaderEvents = flag ? log : undefined;
      else if (action === 'restart') await m1.restart();
      else if (action === 'up' || action === 'down') server.setUp(action === 'up');
      else server.faults.push('none', action);
      const ids = [`${index}a`, `${index}b`, `${index}c`];
      world.commit(ids, flag ? 'user:ann' : 'system:test');
      wanted.events += ids.join('');
      if (flag) wanted.audit += ids.join('');
      await world.clock.advanceAsync(pauseMs);
    }
    server.faults.length = 0;
    server.setUp(true);
    m1.leaderEvents = log;
    assert.deepEqual({ events: await world.ids(), audit: await world.ids('audit') }, wanted);
    assert.deepEqual(m1.archive.status().Problems, []);
  });
  await fc.assert(property, { seed: 14, numRuns: runs(200) });
});

test('event sender: an outage outlasts the backlog → one gap, then all that is left', async () => {
  const world = new World({ laneBytesMax: 1 });
  world.commit('A', 'user:ann');
  assert.equal(await world.ids(), 'A');
  world.server.setUp(false);
  for (const id of 'bcd') world.commit(id);
  world.server.setUp(true);
  world.server.faults.push('none', 'lost-request');
  assert.equal(await world.ids(), 'A…d');
  assert.equal(await world.ids('audit'), 'A');
  assert.match(String(world.m1.archive.status().Problems), /"events" left the managers' backlog/);
});

test('event sender: the swarm is restored and uses versions again → a gap, then the new events', async () => {
  const world = new World();
  world.commit('a');
  const backup = StoreSnapshot.decode(Buffer.concat([...world.log.backlog()]));
  for (const id of 'bc') world.commit(id);
  assert.equal(await world.ids(), 'abc');
  world.log.restore(1, backup);
  world.commit('x');
  await world.m1.restart();
  assert.equal(await world.ids(), 'abc…x');
});

test('event sender: another program publishes to the stream → nothing is repeated', async () => {
  const world = new World();
  world.commit('ab');
  await world.ids();
  world.server.store('events', { subject: 'test', id: '', body: 'hello' });
  world.commit('c');
  assert.equal(await world.ids(), 'abc');
});
