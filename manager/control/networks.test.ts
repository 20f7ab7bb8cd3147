import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { predefinedLabel } from '#model/network/network';
import {
  Annotations,
  ContainerSpec,
  CreateNetworkRequest,
  CreateServiceRequest,
  Endpoint,
  EndpointSpec,
  GetNetworkRequest,
  ListNetworksRequest,
  ListNetworksRequestFilters,
  Network,
  NetworkAttachment,
  NetworkAttachmentConfig,
  NetworkAttachmentSpec,
  NetworkSpec,
  PortConfig,
  PortConfigPublishMode,
  RemoveNetworkRequest,
  Service,
  type ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import {
  addNode,
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from './testing/fixture.ts';

function specOf(name: string, init: Partial<NetworkSpec> = {}): NetworkSpec {
  return NetworkSpec.create({ annotations: Annotations.create({ name }), ...init });
}

async function create(fixture: Fixture, spec: NetworkSpec): Promise<Network> {
  const reply = await fixture.control.createNetwork(CreateNetworkRequest.create({ spec }), context);
  return must(reply.network, 'a created network is returned');
}

function remove(fixture: Fixture, networkId: string) {
  return fixture.control.removeNetwork(RemoveNetworkRequest.create({ networkId }), context);
}

async function createService(fixture: Fixture, spec: ServiceSpec): Promise<Service> {
  const request = CreateServiceRequest.create({ spec });
  return must((await fixture.control.createService(request, context)).service, 'it is returned');
}

function attached(name: string, ...targets: string[]): ServiceSpec {
  const networks = targets.map((target) => NetworkAttachmentConfig.create({ target }));
  const container = ContainerSpec.create({ image: 'nginx' });
  return serviceSpec(name, { task: TaskSpec.create({ container, networks }) });
}

async function addStanding(fixture: Fixture): Promise<void> {
  const labels = { [predefinedLabel]: 'true' };
  const host = NetworkSpec.create({
    annotations: Annotations.create({ name: 'host', labels }),
    driverConfig: { name: 'host', options: {} },
  });
  await fixture.store.update((tx) => {
    tx.create('network', Network.create({ id: 'host-id', spec: host }));
    tx.create('network', Network.create({ id: 'in', spec: specOf('ingress', { ingress: true }) }));
  });
}

describe('control: networks', () => {
  it('create, get by id and by name, list → the stored network', async () => {
    const fixture = createFixture();
    const network = await create(fixture, specOf('Web'));
    const get = async (init: Partial<GetNetworkRequest>) =>
      (await fixture.control.getNetwork(GetNetworkRequest.create(init), context)).network;
    assert.deepEqual(await get({ networkId: network.id }), network);
    assert.deepEqual(await get({ name: 'web' }), network);
    assert.ok(network.ipam !== undefined);
    const filters = ListNetworksRequestFilters.create({ namePrefixes: ['W'] });
    const request = ListNetworksRequest.create({ filters });
    assert.deepEqual((await fixture.control.listNetworks(request, context)).networks, [network]);
    await assert.rejects(get({ networkId: 'x' }), errorWith('not_found', 'network x not found'));
    await assert.rejects(get({}), errorWith('invalid_argument', 'names no network'));
  });

  it('a duplicate name, a second ingress network, an invalid spec → refused', async () => {
    const fixture = createFixture();
    await addStanding(fixture);
    await create(fixture, specOf('web'));
    await assert.rejects(
      create(fixture, specOf('Web')),
      errorWith('already_exists', 'network with name Web already exists'),
    );
    await assert.rejects(
      create(fixture, specOf('other', { ingress: true })),
      errorWith('already_exists', 'ingress network (in) is already present'),
    );
    await assert.rejects(create(fixture, specOf('a.b')), errorWith('invalid_argument', 'DNS name'));
  });

  it('the allocator refuses → the request fails, and nothing is stored', async () => {
    const fixture = createFixture({
      allocateNetwork: () => {
        throw new ShoalError('failed_precondition', 'no subnet');
      },
    });
    await assert.rejects(
      create(fixture, specOf('web')),
      errorWith('failed_precondition', 'no subnet'),
    );
    assert.equal(fixture.store.view.network.size, 0);
  });

  it('remove: used by services → refused, naming them; unused → removed', async () => {
    const fixture = createFixture();
    const { id } = await create(fixture, specOf('web'));
    const service = await createService(fixture, attached('shop', 'web'));
    await assert.rejects(
      remove(fixture, id),
      errorWith(
        'failed_precondition',
        'network web is in use by service shop: remove it, or update it',
      ),
    );
    await fixture.store.update((tx) => tx.remove('service', service.id));
    await remove(fixture, id);
    assert.equal(fixture.store.view.network.size, 0);
    await assert.rejects(remove(fixture, id), errorWith('not_found', `network ${id} not found`));
  });

  it('remove: a service has left, and still has its address → marked for deletion', async () => {
    const fixture = createFixture();
    const { id } = await create(fixture, specOf('web'));
    const endpoint = Endpoint.create({ virtualIps: [{ networkId: id, addr: '10.0.0.2/24' }] });
    await fixture.store.update((tx) => tx.create('service', Service.create({ id: 's', endpoint })));
    await remove(fixture, id);
    assert.equal(fixture.store.view.network.get(id)?.pendingDelete, true);
  });

  it('remove: tasks are still stopping → marked for deletion; neither it nor its name can be used', async () => {
    const fixture = createFixture();
    const network = await create(fixture, specOf('web'));
    const networks = [NetworkAttachment.create({ network, addresses: ['10.0.0.3/24'] })];
    const status = TaskStatus.create({ state: TaskState.RUNNING });
    await fixture.store.update((tx) =>
      tx.create('task', Task.create({ id: 't', networks, status })),
    );
    await remove(fixture, network.id);
    assert.equal(fixture.store.view.network.get(network.id)?.pendingDelete, true);
    await remove(fixture, network.id);
    await assert.rejects(
      create(fixture, specOf('web')),
      errorWith('already_exists', 'network web is being removed: its last tasks are stopping'),
    );
    await assert.rejects(
      createService(fixture, attached('shop', 'web')),
      errorWith('failed_precondition', 'network web is being removed'),
    );
  });

  it('remove: a container was attached by hand → refused, naming it and its node', async () => {
    const fixture = createFixture();
    const network = await create(fixture, specOf('web'));
    await addNode(fixture, 'n1');
    const task = Task.create({
      id: 'x',
      nodeId: 'n1',
      annotations: Annotations.create({ name: 'shop.1.t1' }),
      spec: TaskSpec.create({
        attachment: NetworkAttachmentSpec.create({ containerId: 'c' }),
        networks: [NetworkAttachmentConfig.create({ target: network.id })],
      }),
      networks: [NetworkAttachment.create({ network })],
      status: TaskStatus.create({ state: TaskState.RUNNING }),
      desiredState: TaskState.RUNNING,
    });
    const stored = await fixture.store.update((tx) => tx.create('task', task));
    await assert.rejects(
      remove(fixture, network.id),
      errorWith(
        'failed_precondition',
        'network web is in use by container shop.1.t1 on node host-n1: disconnect it there ' +
          '(docker network disconnect web shop.1.t1)',
      ),
    );
    await fixture.store.update((tx) => {
      tx.update('task', { ...stored, desiredState: TaskState.REMOVE });
    });
    await remove(fixture, network.id);
    assert.equal(fixture.store.view.network.get(network.id)?.pendingDelete, true);
  });

  it('remove: predefined networks and ingress → refused', async () => {
    const fixture = createFixture();
    await addStanding(fixture);
    await assert.rejects(remove(fixture, 'host-id'), errorWith('permission_denied', 'pre-defined'));
    await assert.rejects(
      remove(fixture, 'in'),
      errorWith('failed_precondition', 'network ingress cannot be removed'),
    );
  });
});

describe('control: networks of services', () => {
  it('by name, or in the old field of the spec → stored in the task by id', async () => {
    const fixture = createFixture();
    const { id } = await create(fixture, specOf('web'));
    const service = await createService(fixture, attached('a', 'WEB'));
    assert.deepEqual(
      service.spec?.task?.networks.map(({ target }) => target),
      [id],
    );
    const networks = [NetworkAttachmentConfig.create({ target: id, aliases: ['db'] })];
    const old = await createService(fixture, serviceSpec('b', { networks }));
    assert.deepEqual(old.spec?.networks, []);
    assert.deepEqual(old.spec?.task?.networks[0]?.aliases, ['db']);
  });

  it('a network that services cannot use → refused', async () => {
    const fixture = createFixture();
    await addStanding(fixture);
    const { id } = await create(fixture, specOf('web'));
    const cases: readonly (readonly [ServiceSpec, string, string])[] = [
      [attached('a', 'nope'), 'not_found', 'network nope not found: create it first'],
      [attached('a', 'ingress'), 'invalid_argument', 'cannot be attached to the ingress network'],
      [attached('a', id, 'web'), 'invalid_argument', 'network web is attached twice'],
      [attached('a', 'host', 'web'), 'invalid_argument', 'host cannot be combined with others'],
      [
        {
          ...attached('a', 'host'),
          endpoint: EndpointSpec.create({ ports: [PortConfig.create({ targetPort: 80 })] }),
        },
        'invalid_argument',
        'port 80 cannot be published in mode ingress by a service in network host',
      ],
    ];
    for (const [spec, code, message] of cases) {
      await assert.rejects(createService(fixture, spec), errorWith(code, message));
    }
    assert.equal(
      (await createService(fixture, attached('b', 'host'))).spec?.task?.networks.length,
      1,
    );
  });

  it('an update to another network → stored; to a missing one → refused', async () => {
    const fixture = createFixture();
    await create(fixture, specOf('one'));
    const { id } = await create(fixture, specOf('two'));
    const service = await createService(fixture, attached('a', 'one'));
    const update = (spec: ServiceSpec) =>
      fixture.control.updateService(
        UpdateServiceRequest.create({
          serviceId: service.id,
          serviceVersion: service.meta?.version,
          spec,
        }),
        context,
      );
    await assert.rejects(update(attached('a', 'three')), errorWith('not_found', 'network three'));
    const updated = (await update(attached('a', 'two'))).service;
    assert.equal(updated?.spec?.task?.networks[0]?.target, id);
  });
});

describe('control: published ports', () => {
  const withPort = (name: string, publishMode: PortConfigPublishMode, protocol: 0 | 1 = 0) =>
    serviceSpec(name, {
      endpoint: EndpointSpec.create({
        ports: [PortConfig.create({ targetPort: 80, publishedPort: 8080, publishMode, protocol })],
      }),
    });
  const { INGRESS, HOST } = PortConfigPublishMode;

  it('a port of another service → refused, naming it, unless both use mode host', async () => {
    const fixture = createFixture();
    await createService(fixture, withPort('a', INGRESS));
    await assert.rejects(
      createService(fixture, withPort('b', INGRESS)),
      errorWith('failed_precondition', "port '8080' is already in use by service 'a'"),
    );
    await assert.rejects(
      createService(fixture, withPort('b', HOST)),
      errorWith('failed_precondition', 'as an ingress port'),
    );
    await createService(fixture, withPort('c', HOST, 1));
    await createService(fixture, withPort('d', HOST, 1));
    await assert.rejects(
      createService(fixture, withPort('e', INGRESS, 1)),
      errorWith('failed_precondition', 'as a host-published port'),
    );
  });
});
