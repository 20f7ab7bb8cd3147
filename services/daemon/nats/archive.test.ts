import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import { removedLogMs } from '#model/logging/removed-log';
import { ContainerSpec, Task, TaskSpec, TaskState, TaskStatus } from '#proto/gen/swarm';
import { type ApiEvent, stamp } from '#services/daemon/api/events/event';
import { runs } from '#test/support/runs';
import { lossShownMs, messageBytesMax, outboxBytesMax } from './limits.ts';
import { decodeBatch } from './logs/log-message.ts';
import { ArchiveNode } from './testing/archive-node.ts';
import { collect } from './testing/fixtures.ts';
import { faults, MemoryServer } from './testing/memory-server.ts';

const spec = TaskSpec.create({ container: ContainerSpec.create() });
const task = Task.create({ id: 't1', serviceId: 's1', nodeId: 'n1', spec });
const ended = TaskStatus.create({ state: TaskState.COMPLETE });
const always = { sinceMs: 0, untilMs: 0 };
const { signal } = new AbortController();

class World {
  readonly clock = new FakeClock();
  readonly server = new MemoryServer(this.clock);
  readonly node: ArchiveNode;

  constructor(options: Record<string, string> = {}) {
    this.node = new ArchiveNode(this.server, this.clock, options);
  }

  /** The archived log, after enough time for a retry. */
  async text(): Promise<string> {
    await this.clock.advanceAsync(11_000);
    const all = this.server.messages('logs').flatMap((kept) => decodeBatch(kept)?.runs ?? []);
    return all.map(({ data }) => data).join('');
  }

  emit(id: string, label = ''): void {
    const details = { type: 'container', action: 'exec_start: a b', id, attributes: { label } };
    this.node.archive.addLocalEvent(stamp({ ...details, scope: 'local' }, this.clock.now()));
  }

  async events(): Promise<readonly ApiEvent[]> {
    await this.clock.advanceAsync(11_000);
    return collect(this.node.archive.events(false, always, signal));
  }

  problems(): string {
    return this.node.archive.status().Problems.join('\n');
  }
}

test('archive: lost, late and unanswered writes, outages, restarts → each line once, in order', async () => {
  const step = fc.constantFrom('down', 'up', 'up', 'restart', ...faults);
  const steps = fc.array(fc.tuple(step, fc.nat(2_000)), { minLength: 5, maxLength: 20 });
  const property = fc.property(steps, async (history) => {
    const world = new World({ exclude: 'stats' });
    const { server, node, clock } = world;
    let written = 'first\n';
    const container = node.run(task, [written]);
    for (const [index, [action, pauseMs]] of history.entries()) {
      if (action === 'restart') await node.restart();
      else if (action === 'up' || action === 'down') server.setUp(action === 'up');
      else server.faults.push(action);
      container.write('stdout', `${index}\n`);
      written += `${index}\n`;
      await clock.advanceAsync(pauseMs);
    }
    server.faults.length = 0;
    server.setUp(true);
    container.end(0, false);
    node.tasks = node.tasks.map((assigned) => ({ ...assigned, status: ended }));
    assert.equal(await world.text(), written);
    assert.equal(world.problems(), '');
    await node.archive.stop();
    assert.equal(clock.pendingCount, 0, 'no timer is left');
  });
  await fc.assert(property, { seed: 14, numRuns: runs(200) });
});

test('archive: lines expire → not sent again; the server loses its disk → sent again', async () => {
  const world = new World();
  const container = world.node.run(task, ['a']);
  assert.equal(await world.text(), 'a');
  world.server.expire();
  container.write('stdout', 'b');
  assert.equal(await world.text(), 'b');
  world.server.setUp(false);
  world.server.wipe();
  world.server.setUp(true);
  assert.equal(await world.text(), 'ab');
});

test('archive: a task is removed during an outage → sent while its log is kept, else reported', async () => {
  for (const isLong of [false, true]) {
    const world = new World();
    world.server.setUp(false);
    world.node.run(task, ['last words']).end(1, false);
    assert.equal(await world.text(), '');
    assert.match(world.problems(), /^no connection to NATS since 2026-.*Z: connection refused$/);
    world.node.tasks = [];
    world.clock.advance(isLong ? removedLogMs + 1_000 : 2_000);
    world.server.setUp(true);
    assert.equal(await world.text(), isLong ? '' : 'last words');
    assert.match(world.problems(), isLong ? /^lines of task logs were removed/ : /^$/);
  }
});

test('archive: local events with lost requests and answers → each once, with its node', async () => {
  const world = new World();
  world.server.faults.push('lost-answer', 'lost-request', 'none', 'lost-answer');
  for (const id of 'abc') world.emit(id);
  world.emit('d', 'x'.repeat(messageBytesMax));
  const events = await world.events();
  assert.equal(events.map(({ Actor }) => Actor.ID).join(''), 'abcd');
  assert.equal(events[0]?.Actor.Attributes['node.name'], 'w1');
  assert.equal(events[3]?.Actor.Attributes.truncated, 'true');
  assert.equal(world.server.messages('local')[0]?.subject, 'n1.container.exec_start');
});

test('archive: more events than the memory takes → the newest stay, a warning for an hour', async () => {
  const world = new World();
  world.server.setUp(false);
  for (const id of 'abcdefghijkl') world.emit(id, 'x'.repeat(outboxBytesMax / 10));
  world.server.setUp(true);
  assert.equal((await world.events()).map(({ Actor }) => Actor.ID).join(''), 'defghijkl');
  assert.match(world.problems(), /^messages for stream "local" were dropped/);
  world.clock.advance(lossShownMs);
  assert.equal(world.problems(), '');
});

test('archive: logs are excluded → only samples; the node leaves → nothing more', async () => {
  const world = new World({ exclude: 'logs', 'stats-interval': '4s' });
  const { node, server } = world;
  node.run(task, ['a']);
  assert.equal(await world.text(), '');
  const samples = await collect(node.archive.stats({ ServiceID: 's1' }, always, signal));
  assert.deepEqual(
    samples.map(({ Usage }) => Usage.CpuNanoseconds),
    [250e6, 250e6],
  );
  node.isMember = false;
  await world.text();
  assert.equal(server.messages('stats').length, 2);
  const inactive = { State: 'inactive', Servers: ['nats://nats:4222'], Problems: [] };
  assert.deepEqual(node.archive.status(), inactive);
});

test('archive: the machine shuts down → the last lines of its tasks are sent first', async () => {
  const world = new World();
  const { node } = world;
  const container = node.run(task, ['a']);
  await world.text();
  node.archive.detach();
  node.isMember = false;
  await world.text();
  for (const line of 'bc') {
    container.write('stdout', line);
    await world.clock.advanceAsync(1);
  }
  container.end(0, false);
  const [, text] = await Promise.all([node.archive.stop(true), world.text()]);
  assert.equal(text, 'abc');
});
