import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import { msOfTimestamp } from '#model/base/time';
import {
  Annotations,
  ContainerSpec,
  ContainerSpecPullOptions,
  CreateServiceRequest,
  Driver,
  EndpointSpec,
  EngineDescription,
  GetServiceRequest,
  JobStatus,
  ListServiceStatusesRequest,
  ListServicesRequest,
  ListServicesRequestFilters,
  Mount,
  MountType,
  MountVolumeOptions,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  PluginDescription,
  PortConfig,
  PortConfigProtocol,
  PortConfigPublishMode,
  RemoveServiceRequest,
  type Service,
  type ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateServiceRequest,
  UpdateServiceRequestRegistryAuthFrom,
  UpdateServiceRequestRollback,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import {
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from '../testing/fixture.ts';

async function create({ control }: Fixture, spec: ServiceSpec): Promise<Service> {
  const { service } = await control.createService(CreateServiceRequest.create({ spec }), context);
  return must(service, 'a created service is returned');
}

async function update(
  { control }: Fixture,
  service: Service,
  change: Partial<UpdateServiceRequest>,
): Promise<Service> {
  const request = UpdateServiceRequest.create({
    serviceId: service.id,
    serviceVersion: service.meta?.version,
    ...change,
  });
  const reply = await control.updateService(request, context);
  return must(reply.service, 'an updated service is returned');
}

function withImage(name: string, image: string, registryAuth = ''): ServiceSpec {
  const pullOptions = registryAuth ? ContainerSpecPullOptions.create({ registryAuth }) : undefined;
  const container = ContainerSpec.create({ image, pullOptions });
  return serviceSpec(name, { task: TaskSpec.create({ container }) });
}

function storedAuth({ store }: Fixture, id: string): string | undefined {
  return store.view.service.get(id)?.spec?.task?.container?.pullOptions?.registryAuth;
}

describe('control: creating a service', () => {
  it('a valid spec → stored as sent, with an id and revision 0', async () => {
    const fixture = createFixture();
    const spec = serviceSpec('web');
    const service = await create(fixture, spec);
    assert.match(service.id, /^[0-9a-z]{25}$/);
    assert.deepEqual(fixture.store.view.service.get(service.id)?.spec, spec);
    assert.equal(service.specVersion?.index, 0);
    assert.equal(service.meta?.version?.index, fixture.store.version);
  });

  it('many at once without a name → each gets a unique one', async () => {
    const fixture = createFixture();
    const services = await Promise.all(
      Array.from({ length: 100 }, () => create(fixture, serviceSpec(''))),
    );
    const names = new Set(services.map(({ spec }) => spec?.annotations?.name));
    assert.equal(names.size, services.length);
    assert.match([...names].join(' '), /^(?:[a-z]+_[a-z]+\d* ?)+$/);
  });

  it('a duplicate name → already_exists', async () => {
    const fixture = createFixture();
    await create(fixture, serviceSpec('web'));
    await assert.rejects(
      create(fixture, serviceSpec('Web')),
      errorWith('already_exists', 'service Web already exists'),
    );
  });

  it('an invalid spec → invalid_argument', async () => {
    const fixture = createFixture();
    await assert.rejects(
      create(fixture, serviceSpec('a.b')),
      errorWith('invalid_argument', 'name must be valid as a DNS name component'),
    );
  });

  it('unsupported options → unimplemented, naming an alternative', async () => {
    const fixture = createFixture();
    const inside = (init: Partial<ContainerSpec>): Partial<ServiceSpec> => ({
      task: TaskSpec.create({ container: ContainerSpec.create({ image: 'nginx', ...init }) }),
    });
    const cases: readonly (readonly [Partial<ServiceSpec>, string])[] = [
      [
        inside({
          mounts: [Mount.create({ type: MountType.CLUSTER, source: 'vol', target: '/v' })],
        }),
        'cluster volume vol: not available yet',
      ],
      [
        { task: TaskSpec.create({ generic: { kind: 'plugin', payload: undefined } }) },
        'tasks with runtime plugin: not available yet',
      ],
    ];
    for (const [init, message] of cases) {
      await assert.rejects(
        create(fixture, serviceSpec('web', init)),
        errorWith('unimplemented', message),
      );
    }
    assert.equal(fixture.store.view.service.size, 0);
  });

  it('options of a volume: valid or for another driver → stored; else → refused', async () => {
    const fixture = createFixture();
    const withOptions = (options: Record<string, string>, driver = ''): ServiceSpec => {
      const driverConfig = Driver.create({ name: driver, options });
      const volumeOptions = MountVolumeOptions.create({ driverConfig });
      const place = { type: MountType.VOLUME, source: 'share', target: '/v' };
      const mounts = [Mount.create({ ...place, volumeOptions })];
      const container = ContainerSpec.create({ image: 'nginx', mounts });
      return serviceSpec('web', { task: TaskSpec.create({ container }) });
    };
    await assert.rejects(
      create(fixture, withOptions({ type: 'nfs' })),
      errorWith('invalid_argument', 'options of volume share: missing required option: "device"'),
    );
    const nfs = { type: 'nfs', device: ':/{{.Service.Name}}', o: 'addr=192.0.2.1' };
    const service = await create(fixture, withOptions(nfs));
    const mount = service.spec?.task?.container?.mounts[0];
    assert.deepEqual(mount?.volumeOptions?.driverConfig?.options, nfs);
  });

  it('a missing log driver, an unknown log option → refused by name', async () => {
    const fixture = createFixture();
    const plugins = [PluginDescription.create({ type: 'Log', name: 'json-file' })];
    const engine = EngineDescription.create({ plugins });
    const description = NodeDescription.create({ engine });
    await fixture.store.update((tx) => tx.create('node', Node.create({ id: 'n1', description })));
    const logging = (name: string, options: Record<string, string> = {}): ServiceSpec => {
      const logDriver = Driver.create({ name, options });
      const container = ContainerSpec.create({ image: 'nginx' });
      return serviceSpec('web', { task: TaskSpec.create({ container, logDriver }) });
    };
    await assert.rejects(
      create(fixture, logging('syslog')),
      errorWith('failed_precondition', 'no node has log driver syslog; available are json-file'),
    );
    const unknown = logging('json-file', { colour: 'x' });
    await assert.rejects(
      create(fixture, unknown),
      errorWith('invalid_argument', "unknown log opt 'colour' for json-file"),
    );
    const service = await create(fixture, logging('json-file', { 'max-size': '10m' }));
    // An older version stored this option without using it, so other changes are still possible.
    for (const before of [unknown, logging('syslog')]) {
      const stored = fixture.store.view.service.get(service.id) ?? service;
      const old = await fixture.store.update((tx) =>
        tx.update('service', { ...stored, spec: before }),
      );
      const scaled = { ...before, replicated: { replicas: 7 } };
      const updated = await update(fixture, old, { spec: scaled });
      assert.equal(updated.spec?.replicated?.replicas, 7);
    }
  });

  it('a port in mode host, a global service → accepted', async () => {
    const fixture = createFixture();
    const publishMode = PortConfigPublishMode.HOST;
    const ports = [PortConfig.create({ targetPort: 80, publishMode })];
    const endpoint = EndpointSpec.create({ ports });
    const service = await create(fixture, serviceSpec('web', { endpoint, global: {} }));
    assert.equal(service.spec?.endpoint?.ports.length, 1);
  });

  it('a UDP port for traffic between nodes → invalid_argument; the same TCP port → accepted', async () => {
    const fixture = createFixture();
    const publishing = (publishedPort: number, protocol: PortConfigProtocol) =>
      serviceSpec(`p${publishedPort}-${protocol}`, {
        endpoint: EndpointSpec.create({
          ports: [PortConfig.create({ targetPort: 80, publishedPort, protocol })],
        }),
      });
    for (const port of [4_789, 4_790, 51_821]) {
      await assert.rejects(
        create(fixture, publishing(port, PortConfigProtocol.UDP)),
        errorWith('invalid_argument', `port '${port}/udp' cannot be published: nodes use it`),
      );
      await create(fixture, publishing(port, PortConfigProtocol.TCP));
    }
    const created = await create(fixture, serviceSpec('web'));
    const ports = publishing(4_790, PortConfigProtocol.UDP).endpoint;
    await assert.rejects(
      update(fixture, created, { spec: serviceSpec('web', { ...(ports && { endpoint: ports }) }) }),
      errorWith('invalid_argument', 'cannot be published'),
    );
  });
});

describe('control: updating a service', () => {
  it('a new spec → the old one is kept, with a new revision and no update status', async () => {
    const fixture = createFixture();
    const created = await create(fixture, withImage('web', 'nginx:1'));
    const status = UpdateStatus.create({ state: UpdateStatusUpdateState.COMPLETED });
    const done = await fixture.store.update((tx) =>
      tx.update('service', { ...created, updateStatus: status }),
    );
    const updated = await update(fixture, done, { spec: withImage('web', 'nginx:2') });
    assert.equal(updated.spec?.task?.container?.image, 'nginx:2');
    assert.equal(updated.previousSpec?.task?.container?.image, 'nginx:1');
    assert.equal(updated.specVersion?.index, done.meta?.version?.index);
    assert.equal(updated.previousSpecVersion?.index, 0);
    assert.equal(updated.updateStatus, undefined);
  });

  it('an old version → aborted, update out of sequence', async () => {
    const fixture = createFixture();
    const created = await create(fixture, serviceSpec('web'));
    await update(fixture, created, { spec: serviceSpec('web') });
    await assert.rejects(
      update(fixture, created, { spec: serviceSpec('web') }),
      errorWith('aborted', 'update out of sequence'),
    );
  });

  it('only the cluster wrote since the read → updated; the spec changed → aborted', async () => {
    const fixture = createFixture();
    const created = await create(fixture, serviceSpec('web'));
    const status = UpdateStatus.create({ state: UpdateStatusUpdateState.UPDATING });
    const moved = await fixture.store.update((tx) =>
      tx.update('service', { ...created, updateStatus: status }),
    );
    assert.notEqual(moved.meta?.version?.index, created.meta?.version?.index);
    const first = await update(fixture, created, { spec: withImage('web', 'nginx:1') });
    assert.equal(first.specVersion?.index, moved.meta?.version?.index);
    for (const old of [created, moved]) {
      await assert.rejects(
        update(fixture, old, { spec: withImage('web', 'nginx:2') }),
        errorWith('aborted', 'update out of sequence'),
      );
    }
    const future = { ...first, meta: { ...first.meta, version: { index: 1_000 } } } as Service;
    await assert.rejects(
      update(fixture, future, { spec: withImage('web', 'nginx:2') }),
      errorWith('aborted', 'update out of sequence'),
    );
  });

  it('no version, no id, a missing service → refused', async () => {
    const fixture = createFixture();
    const created = await create(fixture, serviceSpec('web'));
    const spec = serviceSpec('web');
    await assert.rejects(
      update(fixture, created, { spec, serviceVersion: undefined }),
      errorWith('invalid_argument', 'must say which version of it was read'),
    );
    await assert.rejects(
      update(fixture, created, { spec, serviceId: '' }),
      errorWith('invalid_argument', 'the request names no service'),
    );
    await assert.rejects(
      update(fixture, created, { spec, serviceId: 'nope' }),
      errorWith('not_found', 'service nope not found'),
    );
  });

  it('another name or mode → refused; another case of the name → accepted', async () => {
    const fixture = createFixture();
    const created = await create(fixture, serviceSpec('web'));
    await assert.rejects(
      update(fixture, created, { spec: serviceSpec('db') }),
      errorWith('unimplemented', 'renaming services is not supported'),
    );
    await assert.rejects(
      update(fixture, created, { spec: serviceSpec('web', { global: {} }) }),
      errorWith('unimplemented', 'service mode change is not allowed'),
    );
    const replicated = { replicas: 3 };
    const updated = await update(fixture, created, { spec: serviceSpec('WEB', { replicated }) });
    assert.equal(updated.spec?.replicated?.replicas, 3);
  });

  it('a service that is being removed → failed_precondition', async () => {
    const fixture = createFixture();
    const created = await create(fixture, serviceSpec('web'));
    const leaving = await fixture.store.update((tx) =>
      tx.update('service', { ...created, pendingDelete: true }),
    );
    await assert.rejects(
      update(fixture, leaving, { spec: serviceSpec('web') }),
      errorWith('failed_precondition', 'is being removed'),
    );
  });

  it('rollback → specs are swapped; without a previous spec → refused', async () => {
    const fixture = createFixture();
    const created = await create(fixture, withImage('web', 'nginx:1'));
    const rollback = UpdateServiceRequestRollback.PREVIOUS;
    await assert.rejects(
      update(fixture, created, { rollback }),
      errorWith('failed_precondition', 'does not have a previous spec'),
    );
    const updated = await update(fixture, created, { spec: withImage('web', 'nginx:2') });
    const back = await update(fixture, updated, { rollback });
    assert.equal(back.spec?.task?.container?.image, 'nginx:1');
    assert.equal(back.previousSpec?.task?.container?.image, 'nginx:2');
    assert.equal(back.updateStatus?.state, UpdateStatusUpdateState.ROLLBACK_STARTED);
    assert.equal(msOfTimestamp(back.updateStatus?.startedAt), fixture.clock.now());
    const forth = await update(fixture, back, { rollback });
    assert.equal(forth.spec?.task?.container?.image, 'nginx:2');
    await assert.rejects(
      update(fixture, back, { rollback }),
      errorWith('aborted', 'update out of sequence'),
    );
  });

  it('registry credentials → omitted from replies, kept by updates, taken from the selected spec', async () => {
    const fixture = createFixture();
    const created = await create(fixture, withImage('web', 'a', 'first'));
    assert.equal(created.spec?.task?.container?.pullOptions, undefined);
    const same = await update(fixture, created, { spec: withImage('web', 'b') });
    assert.equal(storedAuth(fixture, created.id), 'first');
    const other = await update(fixture, same, { spec: withImage('web', 'c', 'second') });
    assert.equal(storedAuth(fixture, created.id), 'second');
    assert.equal(other.previousSpec?.task?.container?.pullOptions, undefined);
    const registryAuthFrom = UpdateServiceRequestRegistryAuthFrom.PREVIOUS_SPEC;
    await update(fixture, other, { spec: withImage('web', 'd'), registryAuthFrom });
    assert.equal(storedAuth(fixture, created.id), 'first');
  });
});

describe('control: reading services', () => {
  it('get → as sent, or with defaults', async () => {
    const fixture = createFixture();
    const { id } = await create(fixture, serviceSpec('web'));
    const get = async (insertDefaults: boolean): Promise<Service | undefined> => {
      const request = GetServiceRequest.create({ serviceId: id, insertDefaults });
      return (await fixture.control.getService(request, context)).service;
    };
    assert.equal((await get(false))?.spec?.update, undefined);
    assert.equal((await get(true))?.spec?.update?.parallelism, 1);
    await assert.rejects(
      fixture.control.getService(GetServiceRequest.create({ serviceId: 'x' }), context),
      errorWith('not_found', 'service x not found'),
    );
  });

  it('list → filtered by names, prefixes, labels and runtimes', async () => {
    const fixture = createFixture();
    const labelled = (name: string, labels: Record<string, string>): ServiceSpec =>
      serviceSpec(name, { annotations: Annotations.create({ name, labels }) });
    await create(fixture, labelled('web', { tier: 'front', a: '' }));
    await create(fixture, labelled('worker', { tier: 'back' }));
    const list = async (init: Partial<ListServicesRequestFilters>): Promise<string[]> => {
      const filters = ListServicesRequestFilters.create(init);
      const request = ListServicesRequest.create({ filters });
      const { services } = await fixture.control.listServices(request, context);
      return services.map(({ spec }) => spec?.annotations?.name ?? '').sort();
    };
    assert.deepEqual(await list({}), ['web', 'worker']);
    assert.deepEqual(await list({ names: ['web', 'none'] }), ['web']);
    assert.deepEqual(await list({ namePrefixes: ['w'] }), ['web', 'worker']);
    assert.deepEqual(await list({ labels: { tier: '' } }), ['web', 'worker']);
    assert.deepEqual(await list({ labels: { tier: 'back' } }), ['worker']);
    assert.deepEqual(await list({ labels: { a: '', tier: 'back' } }), []);
    assert.deepEqual(await list({ runtimes: ['container'] }), ['web', 'worker']);
    assert.deepEqual(await list({ runtimes: ['plugin'] }), []);
    assert.deepEqual(await list({ idPrefixes: ['!'] }), []);
    assert.deepEqual(await list({ names: ['web', 'web', 'worker'] }), ['web', 'worker']);
    assert.deepEqual(await list({ names: ['WEB'] }), [], 'names are exact');
    const ids = fixture.store.view.service.all().map(({ id }) => id);
    assert.deepEqual(await list({ idPrefixes: [...ids, ''] }), ['web', 'worker']);
    const [first = ''] = ids;
    assert.equal((await list({ idPrefixes: [first] })).length, 1);
    assert.deepEqual(await list({ names: ['web', 'worker'], idPrefixes: ['!'] }), []);
  });

  it('remove → deleted; again → not_found', async () => {
    const fixture = createFixture();
    const { id } = await create(fixture, serviceSpec('web'));
    const request = RemoveServiceRequest.create({ serviceId: id });
    await fixture.control.removeService(request, context);
    assert.equal(fixture.store.view.service.size, 0);
    await assert.rejects(
      fixture.control.removeService(request, context),
      errorWith('not_found', `service ${id} not found`),
    );
  });

  it('statuses → desired and running tasks, without those on nodes that are down', async () => {
    const fixture = createFixture();
    const web = await create(fixture, serviceSpec('web', { replicated: { replicas: 4 } }));
    const global = await create(fixture, serviceSpec('agent', { global: {} }));
    const { RUNNING, SHUTDOWN, COMPLETE } = TaskState;
    const down = NodeStatus.create({ state: NodeStatusState.DOWN });
    await fixture.store.update((tx) => {
      tx.create('node', Node.create({ id: 'up' }));
      tx.create('node', Node.create({ id: 'down', status: down }));
      const add = (id: string, init: Partial<Task>, state: TaskState): Task =>
        tx.create('task', Task.create({ id, ...init, status: TaskStatus.create({ state }) }));
      add('t1', { serviceId: web.id, nodeId: 'up', desiredState: RUNNING }, RUNNING);
      add('t2', { serviceId: web.id, nodeId: 'down', desiredState: RUNNING }, RUNNING);
      add('t3', { serviceId: web.id, nodeId: 'up', desiredState: SHUTDOWN }, COMPLETE);
      add('t4', { serviceId: global.id, nodeId: 'up', desiredState: RUNNING }, RUNNING);
      add('t5', { serviceId: global.id, nodeId: 'up', desiredState: SHUTDOWN }, RUNNING);
    });
    const request = ListServiceStatusesRequest.create({ services: [web.id, global.id, 'gone'] });
    const { statuses } = await fixture.control.listServiceStatuses(request, context);
    const counts = statuses.map((s) => [s.desiredTasks, s.runningTasks, s.completedTasks]);
    assert.deepEqual(counts, [
      [4, 1, 1],
      [1, 2, 0],
      [0, 0, 0],
    ]);
  });

  it('statuses of a job → only its current iteration', async () => {
    const fixture = createFixture();
    const { id } = await create(fixture, serviceSpec('job'));
    await fixture.store.update((tx) => {
      const stored = must(tx.service.get(id), 'it was created');
      const replicatedJob = { maxConcurrent: 2, totalCompletions: 5 };
      tx.update('service', {
        ...stored,
        spec: serviceSpec('job', { replicatedJob }),
        jobStatus: JobStatus.create({ jobIteration: { index: 3 } }),
      });
      const status = TaskStatus.create({ state: TaskState.COMPLETE });
      const add = (index: number, slot: number): Task => {
        const task = { id: `t${tx.task.size}`, serviceId: id, jobIteration: { index }, slot };
        return tx.create('task', Task.create({ ...task, status }));
      };
      add(2, 0);
      add(3, 0);
      add(3, 1);
      // The replacement of a task whose lost node reported its completion late.
      add(3, 1);
    });
    const request = ListServiceStatusesRequest.create({ services: [id] });
    const { statuses } = await fixture.control.listServiceStatuses(request, context);
    assert.deepEqual([statuses[0]?.desiredTasks, statuses[0]?.completedTasks], [2, 2]);
  });
});
