import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NetworkTable, TableEndpoint } from '#proto/gen/shoal';
import {
  Annotations,
  Endpoint,
  EndpointVirtualIP,
  Network,
  NetworkAttachment,
  NetworkSpec,
  PortConfig,
  PortConfigPublishMode,
  Service,
  ServiceSpec,
  TaskState,
} from '#proto/gen/swarm';
import { Harness, type Loose } from '../../testing/harness.ts';
import { makeTask } from '../../testing/objects.ts';

test('published ports → addresses on ingress, unless they would mislead Traefik or not answer', async (t) => {
  const harness = await Harness.start();
  t.after(() => harness.stop());
  const { backend } = harness;
  const network = (id: string): Network =>
    Network.create({
      id,
      spec: NetworkSpec.create({ annotations: Annotations.create({ name: id }) }),
    });
  const [gateway, own] = [network('mesh'), network('own')];
  await backend.store.update((tx) => [tx.create('network', gateway), tx.create('network', own)]);
  const addressesOf = async (
    id: string,
    port: Partial<PortConfig>,
    hasOwn = false,
    labels = {},
  ): Promise<string[][]> => {
    const endpoint = Endpoint.create({
      ports: [PortConfig.create({ targetPort: 80, publishedPort: 8080, ...port })],
      virtualIps: hasOwn
        ? [EndpointVirtualIP.create({ networkId: 'own', addr: '10.0.0.2/24' })]
        : [],
    });
    const spec = ServiceSpec.create({ annotations: Annotations.create({ name: id, labels }) });
    const service = Service.create({ id, spec, endpoint });
    const attached = NetworkAttachment.create({ network: own, addresses: ['10.0.0.3/24'] });
    const networks = hasOwn ? [attached] : [];
    const task = { ...makeTask(service, 1, TaskState.RUNNING, 0), endpoint, networks };
    await backend.store.update((tx) => [tx.create('service', service), tx.create('task', task)]);
    const endpoints = [TableEndpoint.create({ taskId: task.id, addresses: ['10.240.1.5'] })];
    backend.gatewayTable = () => NetworkTable.create({ networkId: 'mesh', endpoints });
    const shown = await harness.get(`/services/${id}`);
    const shownTask = await harness.get(`/tasks/${task.id}`);
    const listed = [...(await harness.get('/services')), ...(await harness.get('/tasks'))];
    for (const one of [shown, shownTask]) {
      assert.deepEqual(
        listed.find(({ ID }) => ID === one.ID),
        one,
      );
    }
    return [
      (shown.Endpoint.VirtualIPs ?? []).map((ip: Loose) => `${ip.NetworkID} ${ip.Addr}`),
      (shownTask.NetworksAttachments ?? []).map((on: Loose) => `${on.Network.ID} ${on.Addresses}`),
    ];
  };
  const [onMesh, onOwn, virtual] = ['mesh 10.240.1.5/32', 'own 10.0.0.3/24', 'own 10.0.0.2/24'];
  assert.deepEqual(await addressesOf('lone', {}), [['mesh 169.254.200.1/32'], [onMesh]]);
  assert.deepEqual(await addressesOf('attached', {}, true), [
    [virtual, 'mesh 169.254.200.1/32'],
    [onOwn, onMesh],
  ]);
  const proxied = { 'traefik.enable': 'true' };
  assert.deepEqual(await addressesOf('proxied', {}, true, proxied), [[virtual], [onOwn]]);
  assert.deepEqual(await addressesOf('asking', {}, true, { 'traefik.swarm.network': 'mesh' }), [
    [virtual],
    [onOwn, onMesh],
  ]);
  assert.deepEqual(await addressesOf('bound', { hostIp: '127.0.0.1' }), [[], []]);
  assert.deepEqual(await addressesOf('host', { publishMode: PortConfigPublishMode.HOST }), [
    [],
    [],
  ]);
});
