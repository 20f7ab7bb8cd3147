/** The loops that follow proposals, together, on a store that commits when the test says so. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { ignoreRejection } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  EndpointSpec,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  PortConfig,
  ReplicatedService,
  Service,
  ServiceSpec,
  TaskState,
} from '#proto/gen/swarm';
import { createHeldStore } from './state/store/testing/test-store.ts';
import type { Store } from './state/store/types.ts';
import { Allocator } from './tasks/allocator/allocator.ts';
import { Releases } from './tasks/allocator/releases.ts';
import { Orchestrator } from './tasks/orchestrator/orchestrator.ts';
import { Scheduler } from './tasks/scheduler/scheduler.ts';

const refusal = new ShoalError('unavailable', 'refused');

async function setUp(t: TestContext) {
  const clock = new FakeClock();
  const { store, proposer } = createHeldStore(clock);
  const releases = new Releases(() => clock.now());
  const deps = { store, clock, releases, random: seededRandom(1), log: nullLogger };
  const loops = [new Orchestrator(deps), new Allocator({}, deps), new Scheduler(deps)];
  const commitAll = async (): Promise<void> => {
    do await clock.advanceAsync(100);
    while (proposer.commit() > 0);
  };
  const status = NodeStatus.create({ state: NodeStatusState.READY });
  const description = NodeDescription.create({ level: ownLevel });
  void store.update((tx) => tx.create('node', Node.create({ id: 'n', status, description })));
  for (const loop of loops) loop.start();
  await commitAll();
  t.after(async () => {
    store.leadershipChanged(false);
    for (const loop of loops) await loop.stop();
  });
  const create = (id: string): Promise<Service> => {
    const spec = ServiceSpec.create({
      annotations: Annotations.create({ name: id }),
      replicated: ReplicatedService.create({ replicas: 1 }),
      endpoint: EndpointSpec.create({ ports: [PortConfig.create({ targetPort: 80 })] }),
    });
    return store.update((tx) => tx.create('service', Service.create({ id, spec })));
  };
  const states = (): unknown[] => store.view.task.all().map(({ status }) => status?.state);
  return { clock, store, proposer, commitAll, create, states };
}

test('leader: a service is created and removed → one log entry each', async (t) => {
  const { store, proposer, commitAll, create, states } = await setUp(t);
  void create('web');
  await settle();
  assert.deepEqual(states(), [], 'nothing shows before the commit');
  assert.equal(proposer.commit(), 1);
  assert.deepEqual(states(), [TaskState.ASSIGNED]);
  await commitAll();
  void store.update((tx) => tx.remove('service', 'web'));
  await settle();
  assert.equal(proposer.commit(), 1);
  assert.equal(store.view.task.all()[0]?.desiredState, TaskState.REMOVE);
});

test('leader: the shared entry is refused → its port and its node are not counted', async (t) => {
  const { store, proposer, commitAll, create, states } = await setUp(t);
  const lost = create('lost');
  await settle();
  proposer.refuse(refusal);
  await assert.rejects(lost);
  void create('web');
  await commitAll();
  assert.deepEqual(states(), [TaskState.ASSIGNED]);
  assert.equal(store.view.service.get('web')?.endpoint?.ports[0]?.publishedPort, 30_000);
});

test('leader: the entry after a removal is refused → the tasks are stopped all the same', async (t) => {
  const { clock, store, proposer, commitAll, create } = await setUp(t);
  for (const id of ['first', 'second']) void create(id);
  await commitAll();
  for (const id of ['first', 'second']) {
    void store.update((tx) => tx.remove('service', id));
    await settle();
  }
  // The reaper was busy with the first removal, so it writes a third entry.
  proposer.commit(1);
  await settle();
  assert.equal(proposer.held.length, 2);
  proposer.held.pop()?.reject(refusal);
  await clock.advanceAsync(100);
  await commitAll();
  const desired = store.view.task.all().map(({ desiredState }) => desiredState);
  assert.deepEqual(desired, [TaskState.REMOVE, TaskState.REMOVE]);
});

test('leader: many services arrive during one commit → the loops batch them', async (t) => {
  const { store, commitAll, create, states } = await setUp(t);
  const { version } = store;
  let commits = 0;
  store.watch(() => commits++);
  for (let at = 0; at < 30; at++) {
    void create(`web${at}`);
    await settle();
  }
  assert.equal(store.version, version);
  await commitAll();
  assert.deepEqual(states(), Array(30).fill(TaskState.ASSIGNED));
  assert.ok(commits <= 30 + 8, `${commits} transactions`);
});

/** `late`: the proposal fails with `unknown`, and is committed after all. */
const actions = ['create', 'remove', 'commit', 'refuse', 'late', 'wait'] as const;

test('leader: any entries fail → one task and one port per service, and followers see the same', async (t) => {
  const story = fc.array(fc.tuple(fc.constantFrom(...actions), fc.nat(3)), {
    minLength: 10,
    maxLength: 30,
  });
  const property = fc.property(story, async (steps) => {
    const { clock, store, proposer, commitAll, create } = await setUp(t);
    const follower = createHeldStore(clock).store;
    follower.leadershipChanged(false);
    for (const data of proposer.log) follower.apply({ index: 0, data });
    const applied = proposer.log.length;
    const [onLeader, onFollower] = [store, follower].map(recordChanges);
    for (const [at, [action, number]] of steps.entries()) {
      const id = store.proposals.view.service.all()[number]?.id ?? '';
      if (action === 'create') ignoreRejection(create(`web${at}`));
      if (action === 'remove') ignoreRejection(store.update((tx) => tx.remove('service', id)));
      if (action === 'refuse') proposer.held.splice(number, 1)[0]?.reject(refusal);
      if (action === 'late') proposer.held[0]?.reject(new ShoalError('unknown', 'timed out'));
      await clock.advanceAsync(action === 'wait' ? 100 : 0);
      if (action === 'commit' || action === 'late') proposer.commit(1);
      await settle();
    }
    // Longer than the delay of a retry, and far shorter than the period of full checks.
    await clock.advanceAsync(2_000);
    await commitAll();
    await clock.advanceAsync(2_000);
    await commitAll();
    const services = store.view.service.all();
    const wanted = store.view.task.all().filter((task) => task.desiredState !== TaskState.REMOVE);
    assert.deepEqual(
      wanted.map(({ serviceId, status }) => [serviceId, status?.state]).sort(),
      services.map(({ id }) => [id, TaskState.ASSIGNED]).sort(),
    );
    const ports = services.flatMap(({ endpoint }) => endpoint?.ports[0]?.publishedPort ?? []);
    assert.equal(new Set(ports).size, services.length);
    for (const data of proposer.log.slice(applied)) follower.apply({ index: 0, data });
    assert.deepEqual(onFollower, onLeader);
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

function recordChanges(store: Store): string[] {
  const seen: string[] = [];
  store.watch(({ version, changes }) => {
    for (const { kind, table, object } of changes)
      seen.push(`${version} ${kind} ${table} ${object.id}`);
  });
  return seen;
}
