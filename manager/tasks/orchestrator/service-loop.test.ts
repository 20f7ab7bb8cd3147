import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import {
  createHeldStore,
  createTestStore,
  type HeldProposer,
} from '#manager/state/store/testing/test-store';
import type { Store } from '#manager/state/store/types';
import { containerIdOf } from '#model/base/container-ids';
import {
  Annotations,
  ReplicatedService,
  Service,
  ServiceSpec,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { applyStep } from './apply.ts';
import { tasksPerRoundMax } from './limits.ts';
import { ServiceLoop } from './service-loop.ts';

interface Setup {
  readonly clock: FakeClock;
  readonly store: Store;
  readonly proposer: HeldProposer;
  readonly orchestrator: ServiceLoop;
}

/** Commits a service of `replicas` tasks. The orchestrator has proposed the first ones. */
async function setUp(replicas: number, limits = {}): Promise<Setup> {
  const clock = new FakeClock();
  const { store, proposer } = createHeldStore(clock, { limits });
  const random = seededRandom(1);
  const orchestrator = new ServiceLoop('replicated', { clock, random, store, log: nullLogger });
  const created = store.update((tx) => tx.create('service', serviceOf(replicas)));
  await settle();
  proposer.commit();
  await created;
  orchestrator.start();
  await settle();
  return { clock, store, proposer, orchestrator };
}

function serviceOf(replicas: number, id = 'web'): Service {
  const annotations = Annotations.create({ name: id });
  const replicated = ReplicatedService.create({ replicas });
  return Service.create({ id, spec: ServiceSpec.create({ annotations, replicated }) });
}

async function commitAll({ clock, proposer }: Setup): Promise<void> {
  for (let idle = 0; idle < 3; idle++) {
    if (proposer.commit() > 0) idle = 0;
    await clock.advanceAsync(3_000);
  }
}

for (const code of ['unavailable', 'unknown', 'aborted'] as const) {
  test(`service loop: its transaction fails with ${code} → plans again, without duplicate tasks`, async () => {
    const setup = await setUp(3);
    setup.proposer.refuse(new ShoalError(code, 'the leader changed'));
    await settle();
    assert.equal(setup.proposer.held.length, 0, 'not at once');
    await commitAll(setup);
    assert.equal(setup.store.view.task.size, 3);
    await setup.orchestrator.stop();
  });
}

test('service loop: a plan is too large for one log entry → smaller transactions', async () => {
  const setup = await setUp(300, { entryBytesMax: 8_000 });
  await commitAll(setup);
  assert.equal(setup.store.view.task.size, 300);
  await setup.orchestrator.stop();
});

test('service loop: many new tasks → the default hostname of each has a letter', async () => {
  const setup = await setUp(1_500);
  await commitAll(setup);
  const hostnames = setup.store.view.task.all().map(({ id }) => containerIdOf(id).slice(0, 12));
  assert.equal(hostnames.length, 1_500);
  for (const hostname of hostnames) assert.match(hostname, /[a-f]/);
  await setup.orchestrator.stop();
});

test('service loop: scaled between two transactions → the rest of the plan is dropped', async () => {
  const setup = await setUp(500);
  const { store, proposer } = setup;
  const scaled = store.update((tx) => {
    const service = tx.service.get('web') ?? Service.create();
    const spec = serviceOf(250).spec;
    tx.update('service', { ...service, spec, specVersion: service.meta?.version });
  });
  await settle();
  proposer.commit();
  await scaled;
  await commitAll(setup);
  const numbers = store.view.task.all().map(({ slot }) => slot);
  assert.equal(numbers.length, 250);
  assert.equal(Math.max(...numbers), 250);
  await setup.orchestrator.stop();
});

test('service loop: many tasks to check → other work runs in between', async () => {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  await store.update((tx) => {
    for (let index = 0; index < 0.8 * tasksPerRoundMax; index++) {
      const service = tx.create('service', serviceOf(1, `web${index}`));
      tx.create('task', Task.create({ id: service.id, serviceId: service.id, slot: 1 }));
    }
  });
  let looks = 0;
  const counted: Store = {
    view: store.view,
    version: store.version,
    proposals: store.proposals,
    watch: (listener) => store.watch(listener),
    update: (body) => {
      looks++;
      return store.update(body);
    },
  };
  const deps = { clock, random: seededRandom(1), store: counted, log: nullLogger };
  const orchestrator = new ServiceLoop('replicated', deps);
  orchestrator.start();
  await clock.advanceAsync(0);
  assert.equal(looks, 1);
  await clock.advanceAsync(10);
  assert.equal(looks, 2);
  await orchestrator.stop();
});

test('apply: a task has failed since the plan was made → the whole step is skipped', async () => {
  const { store, proposer, orchestrator } = await setUp(1);
  proposer.commit();
  await settle();
  const [planned] = store.view.task.all();
  assert.ok(planned);
  const next = Task.create({ id: 'next', serviceId: 'web', slot: 1 });
  const result = store.update((tx) => {
    const status = planned.status && { ...planned.status, state: TaskState.FAILED };
    tx.update('task', { ...planned, status });
    return applyStep(tx, 'web', [
      { kind: 'set-desired', task: planned, desired: TaskState.SHUTDOWN, isLost: false },
      { kind: 'create-task', task: next },
    ]);
  });
  await settle();
  proposer.commit();
  assert.equal(await result, false);
  assert.equal(store.view.task.get('next'), undefined);
  await orchestrator.stop();
});

test('service loop: a restart delay ends within a long round → the task starts', async () => {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const random = seededRandom(1);
  const loop = new ServiceLoop('replicated', { clock, random, store, log: nullLogger });
  const fill = (): Promise<void> => store.update((tx) => loop.fill(tx, 100));
  await store.update((tx) => tx.create('service', serviceOf(1)));
  loop.collect(clock.now(), true);
  await fill();
  const status = TaskStatus.create({ state: TaskState.FAILED });
  await store.update((tx) => {
    for (const task of tx.task.all()) tx.update('task', { ...task, status });
  });
  loop.collect(clock.now(), true);
  await fill();
  const isPrepared = (task: Task): boolean => task.desiredState === TaskState.READY;
  assert.ok(store.view.task.all().some(isPrepared));
  clock.advance(60_000);
  await fill();
  assert.ok(!store.view.task.all().some(isPrepared));
});
