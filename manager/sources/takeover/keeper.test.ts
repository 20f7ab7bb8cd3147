import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { context, createFixture } from '#manager/control/testing/fixture';
import { createHeldStore } from '#manager/state/store/testing/test-store';
import { Allocator } from '#manager/tasks/allocator/allocator';
import { Releases } from '#manager/tasks/allocator/releases';
import { decide } from '#manager/tasks/cron/decide';
import { DataCluster } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { serviceOf } from '#manager/traffic/network-tables/entries';
import { NodeReports } from '#manager/traffic/network-tables/node-reports';
import { takeovers } from '#model/takeover/records';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import {
  Endpoint,
  EndpointSpec,
  Network,
  NetworkSpec,
  PortConfig,
  ReplicaVolumes,
  Service,
  ServiceSpec,
  StoreSnapshot,
  Takeover,
  TakeoverGroup,
  TakeoverPart,
  VolumePlace,
} from '#proto/gen/swarm';
import { putGroup } from './groups.ts';
import { applyGroups, createGroupKeeper } from './keeper.ts';

const ports = [PortConfig.create({ targetPort: 80, publishedPort: 8080 })];
const group = (phase: string, serviceIds: readonly string[]): TakeoverGroup =>
  TakeoverGroup.create({ name: 'app', phase, serviceIds });

test('holds: the old leader wrote only the record → the new one releases all, also large services', async () => {
  const { store, clock } = createFixture();
  const ids = Array.from({ length: 120 }, (_, index) => `s${index}`);
  for (const [index, id] of ids.entries()) {
    const labels = { large: 'x'.repeat(index < 20 ? 100_000 : 1) };
    const spec = ServiceSpec.create({ annotations: { name: id, labels, indices: [] } });
    await store.update((tx) =>
      tx.create('service', Service.create({ id, spec, runsInDocker: true })),
    );
  }
  await store.update((tx) => putGroup(tx, group('entering-shoal', ids)));
  const keeper = createGroupKeeper({ store, clock, log: nullLogger });
  const released = new Promise<void>((resolve) =>
    store.watch(
      () => store.view.service.all().every(({ runsInDocker }) => !runsInDocker) && resolve(),
    ),
  );
  keeper.start();
  await released;
  await keeper.stop();
  assert.equal(clock.pendingCount, 0);
});

test('holds: a held job with a schedule and a port → no run, no port, and no missed run later', async () => {
  const { store, clock } = createFixture();
  const annotations = { name: 'job', labels: { 'shoal.schedule': '* * * * *' }, indices: [] };
  const spec = ServiceSpec.create({ annotations, globalJob: {} });
  const endpoint = Endpoint.create({ ports });
  const service = Service.create({ id: 'job', spec, endpoint, runsInDocker: true });
  await store.update((tx) => tx.create('service', service));
  const gateway = Network.create({ spec: NetworkSpec.create({ ingress: true }) });
  const state = () => ({
    decision: decide(must(store.view.service.get('job'), 'it exists'), clock.now(), 0).kind,
    ports: serviceOf(store.view, gateway, 'job', false, new NodeReports())?.ports.length,
  });
  clock.advance(600_000);
  assert.deepEqual(state(), { decision: 'wait', ports: undefined });
  await store.update((tx) => putGroup(tx, group('shoal', ['job'])));
  await applyGroups({ store, clock });
  assert.deepEqual(state(), { decision: 'wait', ports: 1 });
  clock.advance(60_000);
  assert.equal(state().decision, 'run');
});

test('holds: a sync is not committed yet → the allocator does not give out its port', async (t) => {
  const clock = new FakeClock();
  const { store, proposer } = createHeldStore(clock);
  const port = PortConfig.create({ targetPort: 80 });
  const spec = ServiceSpec.create({ endpoint: EndpointSpec.create({ ports: [port] }) });
  const commit = async (count?: number): Promise<void> => {
    await clock.advanceAsync(0);
    proposer.commit(count);
    await clock.advanceAsync(0);
  };
  const takeover = Takeover.create({ phase: 'moving' });
  void store.update((tx) => takeovers.put(tx, takeovers.kind, takeover));
  const releases = new Releases(() => clock.now());
  const deps = { store, clock, releases, random: seededRandom(1), log: nullLogger };
  const allocator = new Allocator({}, deps);
  allocator.start();
  t.after(() => allocator.stop());
  for (let round = 0; round < 3; round++) await commit();
  void store.update((tx) => tx.create('service', Service.create({ id: 'own', spec })));
  const endpoint = Endpoint.create({
    spec: spec.endpoint,
    ports: [{ ...port, publishedPort: 30_000 }],
  });
  const held = Service.create({ id: 'held', spec, endpoint, runsInDocker: true });
  void store.update((tx) => tx.create('service', held));
  await commit(1);
  for (let round = 0; round < 3; round++) await commit();
  assert.equal(store.view.service.get('own')?.endpoint?.ports[0]?.publishedPort, 30_001);
});

test('holds: Docker runs the replica elsewhere between two moves → it follows its data', async (t) => {
  const cluster = await DataCluster.start();
  t.after(() => cluster.stop());
  const { store, clock } = cluster;
  const { control } = createFixture({ store, clock });
  await control.saveTakeover({ takeover: Takeover.create({ phase: 'moving' }) }, context);
  await cluster.deploy();
  await cluster.run();
  const ids = store.view.service.all().map(({ id }) => id);
  const enter = async (phase: string): Promise<void> => {
    await store.update((tx) => putGroup(tx, group(phase, ids)));
    await applyGroups({ store, clock });
    await cluster.run();
  };
  for (const nodeId of ['c', 'b', undefined]) {
    await enter('leaving-shoal');
    assert.deepEqual(cluster.wanted(), []);
    // A parked service has no tasks, so its state has no places.
    const places = nodeId ? [VolumePlace.create({ name: 'db', nodeId, hostname: nodeId })] : [];
    if (nodeId) cluster.host(nodeId).volumes.set('db', 99);
    const record = ReplicaVolumes.create({ serviceName: 'db', replica: '1', places });
    const resources = [replicaVolumes.resourceOf('', record)];
    const objects = StoreSnapshot.create({ resources });
    await control.syncTakeover(TakeoverPart.create({ clusterId: 'c', objects }), context);
    await enter('entering-shoal');
    assert.deepEqual(
      cluster.wanted().map((task) => task.nodeId),
      [nodeId ?? 'b'],
    );
    assert.equal(cluster.starts.at(-1)?.volume, 99);
  }
  assert.deepEqual(cluster.resets, []);
});
