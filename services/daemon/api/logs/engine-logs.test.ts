import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import { LocalLink } from '#lib/rpc/testing/local-link';
import type { Client } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import { notLeader } from '#manager/leader-only';
import { LogBroker } from '#manager/nodes/relay/engine-logs/broker';
import { callEngineLogs } from '#manager/nodes/relay/engine-logs/call';
import { subscriptionsPerNodeMax } from '#manager/nodes/relay/engine-logs/limits';
import { readEngineLogs } from '#manager/nodes/relay/engine-logs/read';
import { FakeEngine } from '#manager/nodes/relay/engine-logs/testing/fake-engine';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { type AgentService, type LogSelection, RelayService } from '#proto/gen/shoal';
import {
  EngineDescription,
  LogBrokerService,
  LogContext,
  LogMessage,
  LogStream,
  LogSubscriptionOptions,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  PublishLogsMessage,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { slowTest } from '#test/support/slow-test';
import { ClusterLogs } from './cluster-logs.ts';
import type { LogEntry } from './types.ts';

function nodeOf(id: string, engineVersion: string): Node {
  const engine = EngineDescription.create({ engineVersion });
  return Node.create({ id, description: NodeDescription.create({ engine }) });
}

/** A Docker Engine `e1`, a leader, and a manager that reads the logs of the service `web`. */
class World {
  readonly clock = new FakeClock();
  readonly store = createTestStore(this.clock);
  readonly node = nodeOf('e1', '20.10.24');
  readonly engine = new FakeEngine(this.clock);
  readonly engineLink = this.linkOf('e1');
  readonly managerLink = this.linkOf('m2');
  readonly entries: LogEntry[] = [];
  readonly stop = new AbortController();
  broker: LogBroker | undefined;
  hasEnded = false;

  static async with(...taskIds: readonly string[]): Promise<World> {
    const world = new World();
    await world.store.update((tx) => tx.create('node', world.node));
    for (const id of taskIds) await world.addTask(id);
    world.elect();
    await world.next();
    return world;
  }

  linkOf(nodeId: string): LocalLink {
    return new LocalLink({ role: 'worker', nodeId, organization: 'c', address: '' }, this.clock);
  }

  elect(): void {
    this.broker = new LogBroker({ store: this.store, clock: this.clock, random: seededRandom(1) });
    this.broker.start();
    ignoreRejection(this.engine.listen(this.brokerOver(this.engineLink)));
  }

  brokerOver(link: LocalLink): Client<typeof LogBrokerService> {
    return link.client(LogBrokerService, must(this.broker, 'there is a leader').handlers);
  }

  async addTask(id: string): Promise<void> {
    const status = TaskStatus.create({ state: TaskState.RUNNING });
    const task = Task.create({ id, nodeId: 'e1', serviceId: 'web', status });
    await this.store.update((tx) => tx.create('task', task));
  }

  /** Each line gets its own millisecond. */
  write(taskId: string, ...texts: readonly string[]): void {
    for (const text of texts) {
      this.clock.advance(1);
      this.engine.write(taskId, text);
    }
  }

  /** With a service, new tasks are followed. */
  open(selection: Partial<LogSelection> = {}, tail?: number, serviceId?: string): ClusterLogs {
    const { clock } = this;
    const readLogs: Client<typeof AgentService>['readLogs'] = (options) =>
      callEngineLogs(this.node, { clock, leader: () => this.#leader() }, options);
    const agent = { readLogs } as Client<typeof AgentService>;
    const logs = new ClusterLogs(
      { selection: { stdout: true, stderr: true, ...selection }, tail, serviceId },
      { clock, random: seededRandom(3), agentOf: () => agent },
    );
    if (serviceId !== undefined) this.store.watch((commit) => logs.apply(commit));
    logs.start(this.store.view.task.all());
    return logs;
  }

  read(...query: Parameters<World['open']>): void {
    this.hasEnded = false;
    void this.#collect(this.open(...query));
  }

  #leader(): Client<typeof RelayService> {
    const { broker, store, clock } = this;
    if (broker === undefined) throw notLeader(undefined);
    return this.managerLink.client(RelayService, {
      readEngineLogs: (requests, { signal }) => {
        return readEngineLogs(requests, { broker, store, clock }, signal);
      },
    });
  }

  async #collect(logs: ClusterLogs): Promise<void> {
    for await (const entries of logs.entries(this.stop.signal)) this.entries.push(...entries);
    this.hasEnded = true;
  }

  /** Lets time pass. Returns the new lines. */
  async next(durationMs = 1_000): Promise<readonly string[]> {
    for (let turn = 0; turn < 40; turn++) await this.clock.advanceAsync(durationMs / 40);
    return this.entries.splice(0).map(({ task, data }) => `${task.id} ${Buffer.from(data)}`);
  }

  async end(): Promise<void> {
    this.stop.abort();
    await this.next(0);
    assert.equal(this.broker?.size ?? 0, 0, 'the leader has no subscription');
    assert.equal(this.engine.subscriptions.size, 0, 'the engine has no subscription');
    assert.equal(this.managerLink.size, 0, 'no call to the leader is left');
    assert.ok(this.engineLink.size <= 1, 'the engine only listens');
    assert.equal(this.clock.pendingCount, 0, 'no timer is left');
  }
}

test('engine logs: two tasks → in the order of time, selected by tail, since, until and stream', async () => {
  const world = await World.with('a', 'b');
  world.write('a', '1');
  world.write('b', '2');
  const secondMs = world.clock.now();
  world.write('a', '3');
  world.clock.advance(1);
  world.engine.write('b', '4', LogStream.LOG_STREAM_STDERR);
  const cases: readonly [Partial<LogSelection>, number | undefined, readonly string[]][] = [
    [{}, undefined, ['a 1', 'b 2', 'a 3', 'b 4']],
    [{}, 1, ['a 3', 'b 4']],
    [{}, 0, []],
    [{ sinceMs: secondMs }, undefined, ['b 2', 'a 3', 'b 4']],
    [{ untilMs: secondMs }, undefined, ['a 1', 'b 2']],
    [{ stdout: false }, undefined, ['b 4']],
  ];
  for (const [selection, tail, wanted] of cases) {
    world.read(selection, tail);
    assert.deepEqual(await world.next(), wanted);
    assert.ok(world.hasEnded);
  }
  await world.end();
});

test('engine logs: parts of a long line share a time → all come, with time and details', async () => {
  const world = await World.with('a');
  for (const part of ['1', '2']) world.engine.write('a', part);
  const time = new Date(world.clock.now()).toISOString().replace('Z', '000000Z');
  const entries: LogEntry[] = [];
  for await (const batch of world.open().entries(world.stop.signal)) entries.push(...batch);
  const wanted = [time, { tag: 'a' }];
  assert.deepEqual(
    entries.map((entry) => [entry.time, entry.attributes]),
    [wanted, wanted],
  );
  await world.end();
});

test('engine followed: a new task, a new leader, a broken connection → each line once, no warning', async () => {
  const world = await World.with('a');
  world.write('a', 'old');
  world.read({ follow: true }, 0, 'web');
  assert.deepEqual(await world.next(), []);
  world.write('b', '1');
  await world.addTask('b');
  assert.deepEqual(await world.next(), ['b 1']);
  world.broker?.stop();
  world.broker = undefined;
  world.write('a', '2');
  assert.deepEqual(await world.next(3_000), []);
  assert.equal(world.engine.subscriptions.size, 0);
  world.elect();
  assert.deepEqual(await world.next(), ['a 2']);
  world.managerLink.break();
  world.write('b', '3');
  assert.deepEqual(await world.next(), ['b 3']);
  await world.end();
});

test('engine followed: the task ends → its last line, then the end', async () => {
  const world = await World.with('a');
  world.read({ follow: true });
  await world.next();
  await world.store.update((tx) => {
    const status = TaskStatus.create({ state: TaskState.COMPLETE });
    tx.update('task', { ...must(tx.task.get('a'), 'created above'), status });
  });
  world.write('a', 'last');
  assert.deepEqual(await world.next(), ['a last']);
  assert.ok(world.hasEnded);
  await world.end();
});

test('engine followed: the node goes down without closing connections → named', async () => {
  const world = await World.with('a');
  world.read({ follow: true }, undefined, 'web');
  await world.next();
  await world.store.update((tx) => {
    const status = NodeStatus.create({ state: NodeStatusState.DOWN });
    tx.update('node', { ...must(tx.node.get('e1'), 'created above'), status });
  });
  assert.match((await world.next(10_000)).join(), /^a warning: [^\n]*node e1 is down[^\n]*\n$/);
  await world.end();
});

const obstacles: readonly [string, (world: World) => unknown, RegExp][] = [
  ['it is stuck', ({ engine }) => Object.assign(engine, { isStuck: true }), /e1 did not answer/],
  ['it does not listen', ({ engineLink }) => engineLink.break(), /node e1 sends no logs/],
  ['no leader', (world) => Object.assign(world, { broker: undefined }), /e1 is a .* no leader/],
  ['silent leader', ({ managerLink }) => keepSilent(managerLink), /e1 is a .* does not answer/],
];

function keepSilent(link: LocalLink): void {
  const client = link.client.bind(link);
  link.client = (service, handlers) => {
    queueMicrotask(() => link.silence());
    return client(service, handlers);
  };
}

for (const [situation, cause, pattern] of obstacles) {
  test(`engine logs: ${situation} → the engine is named, then the end`, async () => {
    const world = await World.with('a');
    cause(world);
    world.read();
    assert.match((await world.next(30_000)).join(), pattern);
    assert.ok(world.hasEnded);
    await world.end();
  });
}

slowTest(
  'engine logs: the reader takes nothing → the engine is held back, and loses no line',
  async () => {
    const world = await World.with('a');
    const count = 3_000;
    world.write('a', ...Array<string>(count).fill('x'.repeat(16 * 1024)));
    const logs = world.open();
    await world.next(60_000);
    assert.ok(world.engine.sentCount < count / 2, `${world.engine.sentCount} lines were sent`);
    let taken = 0;
    for await (const entries of logs.entries(world.stop.signal)) taken += entries.length;
    assert.equal(taken, count);
    await world.end();
  },
);

test('log broker: lines from another node, or of another task → refused', async () => {
  const world = await World.with('a');
  world.engine.isStuck = true;
  world.read();
  await world.next();
  const [subscriptionId = ''] = world.engine.subscriptions.keys();
  const publish = (link: LocalLink, taskId: string): Promise<unknown> => {
    const call = world.brokerOver(link).publishLogs();
    const messages = [LogMessage.create({ context: LogContext.create({ taskId }) })];
    ignoreRejection(call.send(PublishLogsMessage.create({ subscriptionId, messages })));
    return call.response;
  };
  await assert.rejects(publish(world.linkOf('e2'), 'a'), { code: 'not_found' });
  await assert.rejects(publish(world.engineLink, 'other'), { code: 'permission_denied' });
  assert.match((await world.next()).join(), /^a warning: .*e1 sent logs that it was not asked/);
  await world.end();
});

test('log broker: too many subscriptions → refused until one is closed', async () => {
  const world = await World.with();
  world.engine.isStuck = true;
  const subscribe = (): ReturnType<LogBroker['subscribe']> =>
    must(world.broker, 'elected').subscribe('e1', 'a', LogSubscriptionOptions.create());
  const open = Array.from({ length: subscriptionsPerNodeMax }, subscribe);
  assert.throws(subscribe, { code: 'resource_exhausted' });
  for (const { close } of open) close();
  subscribe().close();
  await world.end();
});
