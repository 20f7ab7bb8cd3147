import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { context, createFixture, errorWith, serviceSpec } from '#manager/control/testing/fixture';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { ReleaseCluster } from '#manager/tasks/orchestrator/release/testing/release-cluster';
import { specBytesMax } from '#model/base/limits';
import {
  ContainerSpec,
  GetRollbackSpecRequest,
  ReleaseStatusState,
  type Service,
  type ServiceRevision,
  ServiceRevisionOutcome,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import { keptSpecBytesMax, revisionsMax, scaleRevisionsMax } from './limits.ts';
import { listRevisions } from './revisions.ts';
import { planRollback } from './rollback.ts';
import { isSameSpec } from './specs.ts';
import { putRevision } from './storage.ts';
import { createHistorySweeper } from './sweeper.ts';

function spec(tag: number, replicas = 1, bytes = 0): ServiceSpec {
  const args = Array.from({ length: 8 }, () => 'x'.repeat(bytes / 8));
  const task = TaskSpec.create({ container: ContainerSpec.create({ image: `web:${tag}`, args }) });
  return serviceSpec('web', { task, replicated: { replicas } });
}

class World {
  readonly fixture = createFixture();
  readonly store = this.fixture.store;

  static async create(): Promise<World> {
    const world = new World();
    const asBob = { ...context, actor: 'user:bob' };
    await world.fixture.control.createService(
      { spec: spec(0), volumeRights: undefined, mark: undefined },
      asBob,
    );
    return world;
  }

  get service(): Service {
    return must(this.store.view.service.where('name', 'web')[0], 'it was created');
  }

  get revisions(): readonly ServiceRevision[] {
    return listRevisions(this.store.view, this.service);
  }

  async update(next: ServiceSpec | undefined, restoredRevision = 0): Promise<void> {
    const { id, meta } = this.service;
    const init = { serviceId: id, serviceVersion: meta?.version, spec: next, restoredRevision };
    const asAnn = { ...context, actor: 'user:ann' };
    await this.fixture.control.updateService(UpdateServiceRequest.create(init), asAnn);
  }

  async rollBack(revision: number): Promise<void> {
    const request = GetRollbackSpecRequest.create({ revision });
    await this.update(planRollback(this.store.view, this.service, request).spec, revision);
  }

  async updateAsOlderLeader(next: ServiceSpec): Promise<void> {
    const { service } = this;
    const previous = { previousSpec: service.spec, previousSpecVersion: service.specVersion };
    const specVersion = service.meta?.version;
    const changed = { ...service, ...previous, spec: next, specVersion, creator: '' };
    await this.store.update((tx) => tx.update('service', changed));
  }
}

type Step = readonly ['update' | 'scale' | 'rollback' | 'older', number];

async function play(world: World, [kind, value]: Step): Promise<void> {
  const { revisions, service } = world;
  if (kind === 'older') return world.updateAsOlderLeader(spec(value));
  if (kind === 'update') return world.update(spec(value));
  if (kind === 'scale') {
    return world.update(service.spec && { ...service.spec, replicated: { replicas: value } });
  }
  const target = must(revisions[value % revisions.length], 'there is one');
  await world.rollBack(target.number);
  assert.deepEqual(world.service.spec, target.spec);
}

test('history: any changes → bounded, ends with the spec, and a number keeps its meaning', async () => {
  const step = fc.tuple(fc.constantFrom('update', 'scale', 'rollback', 'older'), fc.nat(5));
  const property = fc.property(fc.array(step, { minLength: 60 }), async (steps) => {
    const world = await World.create();
    const seen = new Map<number, string>();
    for (const one of steps) {
      await play(world, one);
      const { revisions, service, store } = world;
      assert.deepEqual(revisions.at(-1)?.spec, service.spec);
      assert.ok(store.view.resource.size <= revisionsMax);
      for (const { number, spec: kept } of revisions.slice(0, store.view.resource.size)) {
        const text = `${kept?.task?.container?.image} ${kept?.replicated?.replicas}`;
        assert.equal(seen.get(number) ?? text, text);
        seen.set(number, text);
      }
    }
    const copy = createTestStore();
    copy.leadershipChanged(false);
    await copy.restore(world.store.snapshot());
    assert.deepEqual(listRevisions(copy.view, world.service), world.revisions);
  });
  await fc.assert(property, { numRuns: 8, seed: 1 });
});

test('history: more scalings than revisions are kept → the first spec stays', async () => {
  const world = await World.create();
  for (let count = 0; count < 2 * revisionsMax; count++) await world.update(spec(0, count));
  assert.deepEqual(
    [world.revisions[0]?.number, world.revisions.length],
    [1, 1 + scaleRevisionsMax],
  );
});

test('history: a new service → its first revision is stored with the first change, and stays the same', async () => {
  const world = await World.create();
  const [first] = world.revisions;
  assert.deepEqual(
    [first?.number, first?.actor, first?.createdAt, world.store.view.resource.size],
    [1, 'user:bob', must(world.service.meta, 'it is stored').createdAt, 0],
  );
  world.fixture.clock.advance(5_000);
  for (const tag of [1, 2]) await world.update(spec(tag));
  assert.deepEqual(world.revisions[0], { ...first, outcome: ServiceRevisionOutcome.WORKED });
});

test('history: callers take turns → each service names its own creator', async () => {
  const { control, store } = createFixture();
  const creators = [];
  for (const [at, actor] of ['user:ann', 'user:bob', 'user:bob', 'user:ann'].entries()) {
    const request = { spec: serviceSpec(`s${at}`), volumeRights: undefined, mark: undefined };
    const { service } = await control.createService(request, { ...context, actor });
    creators.push(listRevisions(store.view, must(service, 'it was created'))[0]?.actor);
  }
  assert.deepEqual(creators, ['user:ann', 'user:bob', 'user:bob', 'user:ann']);
});

test('history: a service of an older version → begins with its two specs, without an actor', async () => {
  const world = await World.create();
  await world.updateAsOlderLeader(spec(1));
  await world.update(spec(2));
  assert.deepEqual(
    world.revisions.map((one) => `${one.number} ${one.spec?.task?.container?.image} ${one.actor}`),
    ['1 web:0 ', '2 web:1 ', '3 web:2 user:ann'],
  );
});

test('history: large specs → fewer are kept, and the largest can still be updated', async () => {
  const world = await World.create();
  for (let tag = 1; tag <= 6; tag++) await world.update(spec(tag, 1, keptSpecBytesMax - 1024));
  assert.equal(world.revisions.length, 4);
  for (const tag of [7, 8]) await world.update(spec(tag, 1, specBytesMax - 96));
  await assert.rejects(world.rollBack(8), errorWith('failed_precondition', 'over 128 KiB'));
});

test('history: labels in another order, a ratio that storing rounds → the same spec', () => {
  const update = UpdateConfig.create({ maxFailureRatio: 0.1 });
  const of = (labels: Record<string, string>): ServiceSpec => {
    const container = ContainerSpec.create({ labels });
    return serviceSpec('web', { update, task: TaskSpec.create({ container }) });
  };
  const stored = ServiceSpec.decode(ServiceSpec.encode(of({ a: '1', b: '2' })));
  assert.ok(isSameSpec(stored, of({ b: '2', a: '1' })));
  assert.ok(!isSameSpec(stored, of({ b: '1', a: '2' })));
});

test('history: services removed by this and by an older leader → only their history goes', async () => {
  const world = await World.create();
  const { fixture, store, service } = world;
  await world.update(spec(1));
  await store.update((tx) => putRevision(tx, 'gone', must(world.revisions[0], 'there is one')));
  const sweeper = createHistorySweeper({ ...fixture, log: nullLogger });
  sweeper.start();
  await fixture.clock.advanceAsync(100);
  await sweeper.stop();
  assert.equal(store.view.resource.size, 2);
  await fixture.control.removeService({ serviceId: service.id, mark: undefined }, context);
  assert.equal(store.view.resource.size, 0);
});

test('history: steps are turned off → the release is aborted if none began, else completed', async () => {
  const { ABORTED, COMPLETED } = ReleaseStatusState;
  for (const hasBegun of [false, true]) {
    const cluster = await ReleaseCluster.start({ replicas: 2, steps: '50%:manual' });
    await cluster.update({ image: 'app:2' });
    if (hasBegun) await cluster.run(500);
    await cluster.update({ steps: 'none' });
    await cluster.runUntil(() => cluster.release.state === COMPLETED);
    const { release } = must(cluster.history[1], 'it started the release');
    assert.equal(release?.state, hasBegun ? COMPLETED : ABORTED);
    assert.match(release.message, hasBegun ? /^$/ : /without steps, while waiting for the canary/);
    await cluster.update({ image: 'app:3', steps: '50%:manual' });
    assert.deepEqual(cluster.history[1]?.release, release);
  }
});
