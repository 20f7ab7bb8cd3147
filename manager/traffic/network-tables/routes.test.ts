import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import { recordChange } from '#manager/state/history/revisions';
import { ensureRouteAuthority } from '#manager/traffic/certificates/route-authority';
import { servingStateOf } from '#manager/traffic/edge/updates';
import { hostCertificates } from '#model/edge/certificates';
import type { Labels } from '#model/settings/table';
import { EndpointState, type TableEndpoint, TableRoute, type TableService } from '#proto/gen/shoal';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  Driver,
  HostCertificate,
  ReleaseStatus,
  ReleaseStatusState,
  Secret,
  SecretSpec,
  Service,
  ServiceRevisionCause,
  ServiceSpec,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { messagePace } from './limits.ts';
import { openAgent, withCluster } from './testing/small-cluster.ts';
import type { FakeAgent, TablesBench } from './testing/tables-bench.ts';

function serviceOf({ store }: TablesBench, id: string): Service {
  return must(store.view.service.get(id), 'created by the test');
}

/** Changes the spec as the control API does. */
async function change(bench: TablesBench, id: string, labels: Labels, replicas = 1): Promise<void> {
  await bench.store.update((tx) => {
    const before = serviceOf(bench, id);
    const annotations = Annotations.create({ name: id, labels });
    const spec = ServiceSpec.create({ ...before.spec, annotations, replicated: { replicas } });
    const after = tx.update('service', { ...before, spec, specVersion: before.meta?.version });
    recordChange(tx, { before, after, cause: ServiceRevisionCause.UPDATE });
  });
  await deliver(bench);
}

async function patchTask(bench: TablesBench, id: string, patch: Partial<Task>): Promise<void> {
  await bench.store.update((tx) => {
    tx.update('task', { ...must(tx.task.get(id), 'created by the test'), ...patch });
  });
  await deliver(bench);
}

async function deliver({ clock }: TablesBench): Promise<void> {
  await clock.advanceAsync(messagePace.pauseMsMax);
}

function endpoint(agent: FakeAgent, networkId: string, id: string): TableEndpoint | undefined {
  return agent.tables.get(networkId)?.endpoints.find(({ taskId }) => taskId === id);
}

function row(agent: FakeAgent, networkId: string, id: string): TableService | undefined {
  return agent.tables.get(networkId)?.services.find(({ serviceId }) => serviceId === id);
}

test('tables: routes without a published port → rows in the gateway table until they are removed', async () => {
  await withCluster(async (bench) => {
    const agent = await openAgent(bench, 'n3');
    await bench.report('n1', { gatewayAddresses: { t1: '10.240.2.5' } });
    const labels = {
      'shoal.route': 'a.test/api:81',
      'shoal.route.protocol': 'h2c',
      'shoal.route.drain': '1m',
    };
    await change(bench, 'web', labels);
    await change(bench, 'web', labels, 2);
    const routePorts = { 'a.test/api': 81 };
    await patchTask(bench, 't1', { routePorts });
    await patchTask(bench, 't2', { routePorts, specVersion: serviceOf(bench, 'web').specVersion });
    assert.deepEqual(row(agent, 'gw', 'web')?.routes, [
      TableRoute.create({ host: 'a.test', path: '/api', isH2c: true, mayRepeat: true }),
    ]);
    assert.equal(row(agent, 'gw', 'web')?.drainMs, 60_000);
    const first = must(endpoint(agent, 'gw', 't1'), 'a routed task has a row');
    assert.deepEqual(
      [first.addresses, first.routePorts, first.isEncrypted],
      [['10.240.2.5'], routePorts, false],
    );
    // The third revision has only scaled the service.
    assert.deepEqual([first.revision, endpoint(agent, 'gw', 't2')?.revision], [1, 2]);
    await bench.newLeader();
    assert.equal(endpoint(await openAgent(bench, 'n2'), 'gw', 't2')?.revision, 2);
    await agent.open();
    await change(bench, 'web', {});
    await patchTask(bench, 't1', { routePorts: {} });
    assert.deepEqual(
      [row(agent, 'gw', 'web'), endpoint(agent, 'gw', 't1')],
      [undefined, undefined],
    );
  });
});

test('tables: a routed task of an encrypted network → its gateway row says so', async () => {
  await withCluster(async (bench) => {
    const agent = await openAgent(bench, 'n3');
    const driverConfig = Driver.create({ options: { encrypted: '' } });
    await bench.addNetwork('secure', 4098, { driverConfig });
    await bench.addService('pay', ['a', 'secure']);
    await bench.addTask('p1', 'pay', 'n1', '10.0.1.9');
    await patchTask(bench, 'p1', { routePorts: { 'pay.test': 80 } });
    assert.equal(endpoint(agent, 'gw', 'p1')?.isEncrypted, true);
  });
});

test('tables: two stored services with one route → the older has it, the other only meanwhile', async () => {
  await withCluster(async (bench) => {
    const agent = await openAgent(bench, 'n3');
    const labels = { 'shoal.route': 'a.test' };
    const owners = (): unknown =>
      agent.tables.get('gw')?.services.map(({ serviceId }) => serviceId);
    await bench.addService('newer', []);
    await change(bench, 'newer', labels);
    await change(bench, 'web', labels);
    assert.deepEqual(owners(), ['web']);
    await bench.store.update((tx) => tx.remove('service', 'web'));
    await deliver(bench);
    assert.deepEqual(owners(), ['newer']);
  });
});

test('tables: a release changes → the rows of its tasks follow; only the gateway has the token', async () => {
  await withCluster(async (bench) => {
    const { ENDPOINT_READY, ENDPOINT_STANDBY } = EndpointState;
    const agent = await openAgent(bench, 'n1');
    await change(bench, 'web', { 'shoal.route': 'a.test' });
    for (const id of ['t1', 't2']) await bench.setTask(id, { state: TaskState.RUNNING });
    const canarySpecVersion = { index: 7 };
    await patchTask(bench, 't2', { specVersion: canarySpecVersion });
    const sidesAfter = async (init: Partial<ReleaseStatus>): Promise<unknown> => {
      const release = ReleaseStatus.create({
        isSideBySide: true,
        canarySpecVersion,
        previewToken: 'token',
        ...init,
      });
      await bench.store.update((tx) =>
        tx.update('service', { ...serviceOf(bench, 'web'), release }),
      );
      await deliver(bench);
      return ['t1', 't2'].flatMap((id) => [
        endpoint(agent, 'a', id)?.isCanary,
        endpoint(agent, 'a', id)?.state,
      ]);
    };
    assert.deepEqual(await sidesAfter({ percent: 0 }), [
      false,
      ENDPOINT_READY,
      true,
      ENDPOINT_STANDBY,
    ]);
    assert.deepEqual(await sidesAfter({ percent: 10 }), [
      false,
      ENDPOINT_READY,
      true,
      ENDPOINT_READY,
    ]);
    assert.deepEqual(row(agent, 'a', 'web')?.release, { canaryPercent: 10, previewToken: '' });
    assert.deepEqual(row(agent, 'gw', 'web')?.release, {
      canaryPercent: 10,
      previewToken: 'token',
    });
    const completed = { state: ReleaseStatusState.COMPLETED, isSideBySide: false };
    assert.deepEqual(await sidesAfter(completed), [false, ENDPOINT_READY, false, ENDPOINT_READY]);
    assert.equal(row(agent, 'a', 'web')?.release, undefined);
  });
});

test('tables: HAProxy or the edge constraint changes → the rows say which nodes serve', async () => {
  await withCluster(async (bench) => {
    const agent = await openAgent(bench, 'n3');
    const edges = async (): Promise<unknown> => {
      await deliver(bench);
      return agent.tables
        .get('gw')
        ?.nodes.flatMap(({ nodeId, isEdge }) => (isEdge ? [nodeId] : []));
    };
    for (const id of ['n1', 'n2'])
      await bench.describeNode(id, { edge: { haproxyVersion: '2.6' } });
    await bench.describeNode('n3', { edge: { haproxyVersion: '' } });
    assert.deepEqual(await edges(), ['n1', 'n2']);
    const annotations = Annotations.create({
      name: 'default',
      labels: { 'shoal.edge.constraint': 'node.id!=n1' },
    });
    const cluster = Cluster.create({ id: 'c', spec: ClusterSpec.create({ annotations }) });
    await bench.store.update((tx) => tx.create('cluster', cluster));
    assert.deepEqual(await edges(), ['n2']);
  });
});

test('tables: a route waits behind a fallback → no row and no key until it moves or the fallback goes', async () => {
  await withCluster(async (bench) => {
    const agent = await openAgent(bench, 'n3');
    const annotations = Annotations.create({ labels: { 'shoal.route.fallback': 'true' } });
    const proxy = Service.create({ id: 'proxy', spec: ServiceSpec.create({ annotations }) });
    await bench.store.update((tx) => tx.create('service', proxy));
    const sent = (): unknown[] => [
      row(agent, 'gw', 'web')?.routes.map(({ path }) => path),
      servingStateOf(bench.store.view).certificates.size,
    ];
    const move = async (...paths: string[]): Promise<unknown[]> => {
      const record = HostCertificate.create({ chain: 'c', key: 'k', move: { paths } });
      await bench.store.update((tx) => hostCertificates.put(tx, 'a.test', record));
      await deliver(bench);
      return sent();
    };
    await change(bench, 'web', { 'shoal.route': 'a.test/a,a.test/b' });
    assert.deepEqual([sent(), row(agent, 'gw', 'proxy')?.routes.length], [[undefined, 0], 2]);
    assert.deepEqual(await move(), [undefined, 0]);
    assert.deepEqual(await move('/a'), [['/a'], 1]);
    await bench.store.update((tx) => tx.remove('service', 'proxy'));
    await deliver(bench);
    assert.deepEqual(sent(), [['/a', '/b'], 1]);
  });
});

test('tables: a route with users → closed until it has digests, and its port has another key', async () => {
  await withCluster(async (bench) => {
    const agent = await openAgent(bench, 'n3');
    const labels = { 'shoal.route': 'a.test' };
    await change(bench, 'web', labels);
    await patchTask(bench, 't1', { routePorts: { 'a.test': 80 } });
    await change(bench, 'web', { ...labels, 'shoal.route.users': 'staff' });
    assert.deepEqual(endpoint(agent, 'gw', 't1')?.routePorts, { '!a.test': 80 });
    const usersAfter = async (
      write: Parameters<typeof bench.store.update>[0],
    ): Promise<unknown> => {
      await bench.store.update(write);
      await deliver(bench);
      const { isClosed, users = [] } = row(agent, 'gw', 'web')?.routeOptions ?? {};
      return isClosed ? 'closed' : users.map(({ name }) => name);
    };
    const annotations = Annotations.create({ name: 'staff' });
    const spec = SecretSpec.create({ annotations, data: Buffer.from('ann:hidden') });
    assert.equal(
      await usersAfter((tx) => tx.create('secret', Secret.create({ id: 's', spec }))),
      'closed',
    );
    assert.deepEqual(await usersAfter((tx) => ensureRouteAuthority(tx, 1e12, seededRandom(1))), [
      'ann',
    ]);
    const { usersKey } = servingStateOf(bench.store.view).settings;
    assert.doesNotMatch(JSON.stringify(agent.tables.get('gw')), new RegExp(`hidden|${usersKey}`));
    assert.equal(await usersAfter((tx) => tx.remove('secret', 's')), 'closed');
  });
});
