import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogNode } from '#agent/logs/testing/log-node';
import { ShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { Change } from '#manager/state/store/types';
import { Driver, Service, Task, TaskSpec, TaskState, TaskStatus } from '#proto/gen/swarm';
import { type ClusterLogQuery, ClusterLogs } from './cluster-logs.ts';

const service = Service.create({ id: 'web' });

function taskOn(nodeId: string, id: string, state: TaskState = TaskState.RUNNING): Task {
  return Task.create({ id, nodeId, serviceId: 'web', status: TaskStatus.create({ state }) });
}

class World {
  readonly clock = new FakeClock();
  readonly n1 = new LogNode(this.clock);
  readonly n2 = new LogNode(this.clock);
  /** Ids of nodes that are down. */
  readonly down = new Set<string>();
  readonly lines: string[] = [];
  readonly stop = new AbortController();
  hasEnded = false;
  logs: ClusterLogs | undefined;

  read(tasks: readonly Task[], query: Partial<ClusterLogQuery> = {}): ClusterLogs {
    const follow = query.serviceId !== undefined;
    const selection = { stdout: true, stderr: true, follow };
    const logs = new ClusterLogs(
      { selection, tail: undefined, serviceId: undefined, ...query },
      { clock: this.clock, random: seededRandom(3), agentOf: (id) => this.#agentOf(id) },
    );
    logs.start(tasks);
    void this.#collect(logs);
    return logs;
  }

  #agentOf(nodeId: string): LogNode['client'] {
    if (this.down.has(nodeId)) throw new ShoalError('unavailable', `node ${nodeId} is down`);
    return nodeId === 'n1' ? this.n1.client : this.n2.client;
  }

  async #collect(logs: ClusterLogs): Promise<void> {
    for await (const entries of logs.entries(this.stop.signal)) {
      for (const { task, data } of entries) this.lines.push(`${task.id} ${Buffer.from(data)}`);
    }
    this.hasEnded = true;
  }

  /** Lets time pass. Returns the new lines. */
  async next(durationMs = 1_000): Promise<readonly string[]> {
    for (let turn = 0; turn < 20; turn++) await this.clock.advanceAsync(durationMs / 20);
    return this.lines.splice(0);
  }

  async end(): Promise<void> {
    this.stop.abort();
    for (let turn = 0; turn < 10; turn++) await settle();
    assert.ok(this.hasEnded);
    assert.equal(this.n1.link.size + this.n2.link.size, 0, 'no call is left');
    assert.equal(this.clock.pendingCount, 0, 'no timer is left');
  }
}

const warning =
  'warning: incomplete log stream. some logs could not be retrieved for the following reasons: ';

test('cluster logs: tasks on two nodes → one stream in the order of time, then the end', async () => {
  const world = new World();
  const a = world.n1.addTask('a', ['1']);
  const b = world.n2.addTask('b', ['2']);
  world.clock.advance(1);
  a.write('stderr', '3');
  world.clock.advance(1);
  b.write('stdout', '4');
  world.read([taskOn('n1', 'a'), taskOn('n2', 'b'), taskOn('n2', 'new', TaskState.PENDING)]);
  assert.deepEqual(await world.next(), ['a 1', 'b 2', 'a 3', 'b 4']);
  await world.end();
});

test('cluster logs: a node is down → named once, the others are shown', async () => {
  const world = new World();
  world.n1.addTask('a', ['1']);
  world.down.add('n2');
  world.read([taskOn('n1', 'a'), taskOn('n2', 'b'), taskOn('n2', 'c')]);
  assert.deepEqual(await world.next(), [`b ${warning}node n2 is down\n`, 'a 1']);
  await world.end();
});

test('cluster logs: tail → that many lines of each task, none for a task without a log', async () => {
  const world = new World();
  world.n1.addTask('a', ['1', '2', '3']);
  world.n1.addTask('b', ['4', '5', '6']);
  const silent = TaskSpec.create({ logDriver: Driver.create({ name: 'none' }) });
  world.n1.addTask('c', ['7']);
  const tasks = [taskOn('n1', 'a'), taskOn('n1', 'b'), { ...taskOn('n1', 'c'), spec: silent }];
  world.read(tasks, { tail: 1 });
  assert.deepEqual(await world.next(), ['a 3', 'b 6']);
  await world.end();
});

test('followed: a task is replaced on another node → its log follows; the service is removed → the end', async () => {
  const world = new World();
  const old = world.n1.addTask('a', ['1', '2']);
  const logs = world.read([taskOn('n1', 'a')], { serviceId: 'web', tail: 0 });
  assert.deepEqual(await world.next(), []);
  old.write('stdout', '3');
  assert.deepEqual(await world.next(), ['a 3']);
  old.end(0, false);
  const next = world.n2.addTask('b', ['4']);
  const added = taskOn('n2', 'b', TaskState.STARTING);
  const foreign = { ...taskOn('n2', 'x'), serviceId: 'other' };
  const changes = [added, foreign].map(
    (object): Change => ({ table: 'task', kind: 'create', object, previous: undefined }),
  );
  logs.apply({ version: 1, changes });
  assert.deepEqual(await world.next(), ['b 4']);
  next.write('stdout', '5');
  const removed: Change = { table: 'service', kind: 'remove', object: service, previous: service };
  logs.apply({ version: 2, changes: [removed] });
  assert.deepEqual(await world.next(), ['b 5']);
  assert.equal(world.hasEnded, false, 'the container still runs');
  next.end(0, false);
  await world.next();
  await world.end();
});

test('followed: the connection breaks while lines are written → each line once; a node that stays away is named', async () => {
  const world = new World();
  const a = world.n1.addTask('a', ['0']);
  world.n1.addTask('quiet', ['old']);
  world.read([taskOn('n1', 'a'), taskOn('n1', 'quiet')], { serviceId: 'web', tail: 0 });
  await world.next();
  const wanted: string[] = [];
  for (let round = 1; round <= 10; round++) {
    a.write('stdout', `${round}`);
    wanted.push(`a ${round}`);
    if (round % 3 === 0) world.n1.link.break();
    await world.clock.advanceAsync(round * 7);
  }
  assert.deepEqual(await world.next(), wanted);
  world.down.add('n1');
  world.n1.link.break();
  a.write('stdout', 'meanwhile');
  assert.deepEqual(await world.next(60_000), [`a ${warning}node n1 is down\n`]);
  world.down.clear();
  assert.deepEqual(await world.next(10_000), ['a meanwhile']);
  await world.end();
});

test('followed: the service is removed while a node is down → the end', async () => {
  const world = new World();
  world.down.add('n1');
  const logs = world.read([taskOn('n1', 'a')], { serviceId: 'web' });
  assert.deepEqual(await world.next(10_000), [`a ${warning}node n1 is down\n`]);
  assert.equal(world.hasEnded, false);
  const removed: Change = { table: 'service', kind: 'remove', object: service, previous: service };
  logs.apply({ version: 1, changes: [removed] });
  assert.deepEqual(await world.next(10_000), []);
  await world.end();
});
