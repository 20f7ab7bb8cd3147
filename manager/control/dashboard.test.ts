import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { dashboardIn } from '#model/dashboard/site';
import {
  Annotations,
  CreateSecretRequest,
  CreateServiceRequest,
  EndpointSpec,
  PortConfig,
  RemoveSecretRequest,
  SecretSpec,
  type ServiceSpec,
  UpdateClusterRequest,
} from '#proto/gen/swarm';
import { addCluster, context, createFixture, serviceSpec } from './testing/fixture.ts';

const host = 'shoal.example.com';
const dayMs = 86_400_000;

type Fixture = ReturnType<typeof createFixture>;

async function set({ store, control }: Fixture, name: string, value: string): Promise<void> {
  if (store.view.cluster.all().length === 0) await addCluster(store);
  const { id, meta, spec } = must(store.view.cluster.all()[0], 'there is a cluster');
  const labels = { [`shoal.dashboard.${name}`]: value };
  const annotations = Annotations.create({ name: 'default', labels });
  const request = {
    clusterId: id,
    clusterVersion: meta?.version,
    spec: spec && { ...spec, annotations },
  };
  await control.updateCluster(UpdateClusterRequest.create(request), context);
}

async function create({ control }: Fixture, changes: Partial<ServiceSpec>): Promise<void> {
  const spec = { ...serviceSpec('web'), ...changes };
  await control.createService(CreateServiceRequest.create({ spec }), context);
}

function routed(route: string): Partial<ServiceSpec> {
  return { annotations: Annotations.create({ name: 'web', labels: { 'shoal.route': route } }) };
}

test('dashboard: a service and the dashboard want one name or port → the later is refused', async () => {
  const ports = [PortConfig.create({ publishedPort: 2443, targetPort: 80 })];
  const routes = [host, 'SHOAL.example.com./dashboard:80', 'a.example.org,*.example.com'];
  for (const spec of [...routes.map(routed), { endpoint: EndpointSpec.create({ ports }) }]) {
    const fixture = createFixture();
    await set(fixture, 'host', host);
    await assert.rejects(create(fixture, spec), /web cannot have .*the swarm's dashboard is at/);
    await set(fixture, 'host', '');
    await create(fixture, spec);
    await assert.rejects(set(fixture, 'host', host), /cannot be at .*service web has/);
  }
});

test('dashboard: an address → only a name with a port of its own; siblings stay free', async () => {
  const fixture = createFixture();
  for (const text of [`https://${host}`, `${host}/x`, '*.example.com', '192.0.2.1', ':2443']) {
    await assert.rejects(set(fixture, 'host', text), /write one DNS name/);
  }
  for (const port of [0, 443, 2376, 30_000]) {
    await assert.rejects(set(fixture, 'host', `${host}:${port}`), /a port of its own/);
  }
  await set(fixture, 'host', 'Shoal.Example.com:8443');
  assert.deepEqual(dashboardIn(fixture.store.view), { host, port: 8443, secret: undefined });
  await create(fixture, routed('shop.example.com'));
});

test("dashboard: a certificate's secret → must fit the name, and cannot be removed", async () => {
  const fixture = createFixture();
  const { control, clock } = fixture;
  await set(fixture, 'host', host);
  await assert.rejects(set(fixture, 'certificate', 'own'), /does not exist/);
  const { leaf, intermediate, key } = serverCertificate([host], clock.now() + dayMs);
  const data = Buffer.from(leaf + intermediate + key);
  const spec = SecretSpec.create({ annotations: Annotations.create({ name: 'own' }), data });
  const { secret } = await control.createSecret(CreateSecretRequest.create({ spec }), context);
  await set(fixture, 'certificate', 'own');
  await assert.rejects(set(fixture, 'host', 'other.example.com'), /is not for other/);
  const removal = RemoveSecretRequest.create({ secretId: secret?.id ?? '' });
  await assert.rejects(control.removeSecret(removal, context), /--dashboard-certificate/);
});
