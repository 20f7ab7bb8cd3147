import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import {
  Annotations,
  CreateServiceRequest,
  Driver,
  EndpointSpec,
  EngineDescription,
  NodeDescription,
  PortConfig,
  Service,
  type ServiceSpec,
  StoreSnapshot,
  Takeover,
  TakeoverPart,
  TaskSpec,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import {
  addCluster,
  addNode,
  context,
  createFixture,
  type Fixture,
  serviceSpec,
} from '../testing/fixture.ts';

function routed(name: string, route: string): ServiceSpec {
  const annotations = Annotations.create({ name, labels: { 'shoal.route': route } });
  return serviceSpec(name, { annotations });
}

function publishing(name: string, publishedPort: number): ServiceSpec {
  const ports = [PortConfig.create({ targetPort: 8080, publishedPort })];
  return serviceSpec(name, { endpoint: EndpointSpec.create({ ports }) });
}

/** Starts a takeover by a swarm that has the service `own`. A sync returns its problems. */
async function takeover(own: ServiceSpec): Promise<(...docker: ServiceSpec[]) => Promise<string>> {
  const { store, control } = createFixture();
  const { id: clusterId } = await addCluster(store);
  await control.saveTakeover({ takeover: Takeover.create({ phase: 'moving' }) }, context);
  await control.createService(CreateServiceRequest.create({ spec: own }), context);
  return async (...docker) => {
    const services = docker.map((spec) =>
      Service.create({ id: spec.annotations?.name ?? '', spec }),
    );
    const part = TakeoverPart.create({ clusterId, objects: StoreSnapshot.create({ services }) });
    const { results } = await control.syncTakeover(part, context);
    return results.map(({ problem }) => problem).join('\n');
  };
}

test('sync: Shoal serves a route → a service of Docker gets neither port 80 nor that route', async () => {
  const sync = await takeover(routed('web', 'a.test'));
  assert.match(await sync(publishing('proxy', 80)), /cannot publish port 80: routes need/);
  assert.match(await sync(routed('api', 'a.test')), /cannot have route a\.test: service web has/);
  assert.equal(await sync(publishing('proxy', 81), routed('api', 'b.test')), '');
});

test('sync: Shoal publishes port 80 → a service of Docker gets no route', async () => {
  const sync = await takeover(publishing('proxy', 80));
  assert.match(await sync(routed('api', 'a.test')), /service proxy publishes port 80/);
});

test('sync: a route or port 80 passes between services of Docker → accepted in any order', async () => {
  const sync = await takeover(serviceSpec('own'));
  assert.equal(await sync(routed('old', 'a.test'), publishing('proxy', 80)), '');
  assert.equal(await sync(routed('new', 'a.test'), serviceSpec('old'), serviceSpec('proxy')), '');
});

/** The first revision has a log driver that the only node has lost since. */
async function withLostDriver(updates: number): Promise<{ fixture: Fixture; first: ServiceSpec }> {
  const fixture = createFixture();
  const plain = serviceSpec('web');
  const task = TaskSpec.create({ ...plain.task, logDriver: Driver.create({ name: 'journald' }) });
  const first = { ...plain, task };
  await fixture.control.createService(CreateServiceRequest.create({ spec: first }), context);
  for (let forceUpdate = 1; forceUpdate <= updates; forceUpdate++) {
    const spec = { ...plain, task: TaskSpec.create({ ...plain.task, forceUpdate }) };
    await update(fixture, { spec });
  }
  const node = await addNode(fixture, 'w1');
  const engine = EngineDescription.create({ plugins: [{ type: 'Log', name: 'syslog' }] });
  const description = NodeDescription.create({ engine });
  await fixture.store.update((tx) => tx.update('node', { ...node, description }));
  return { fixture, first };
}

function update(
  { store, control }: Fixture,
  init: Partial<UpdateServiceRequest>,
): Promise<unknown> {
  const { id, meta } = must(store.view.service.all()[0], 'the test created it');
  const request = { serviceId: id, serviceVersion: meta?.version, ...init };
  return control.updateService(UpdateServiceRequest.create(request), context);
}

test('rollback: to the previous spec, whose log driver is gone → accepted, also by number', async () => {
  for (const init of [
    { rollback: UpdateServiceRequestRollback.PREVIOUS },
    { restoredRevision: 1 },
  ]) {
    const { fixture, first } = await withLostDriver(1);
    await update(fixture, { spec: first, ...init });
    assert.equal(fixture.store.view.service.all()[0]?.spec?.task?.logDriver?.name, 'journald');
  }
});

test('rollback: to an older revision, whose log driver is gone → refused', async () => {
  const { fixture, first } = await withLostDriver(2);
  const restoring = update(fixture, { spec: first, restoredRevision: 1 });
  await assert.rejects(restoring, /no node has log driver journald/);
});
