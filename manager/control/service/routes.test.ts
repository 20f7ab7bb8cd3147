import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { stackLabel } from '#model/access/roles';
import { ownLevel } from '#model/levels/table';
import type { Labels } from '#model/settings/table';
import { CheckTaskPortsResponse } from '#proto/gen/shoal';
import {
  Annotations,
  CreateServiceRequest,
  Driver,
  EndpointSpec,
  Network,
  NetworkAttachmentConfig,
  NetworkSpec,
  NodeDescription,
  NodeRole,
  Placement,
  PortConfig,
  PortConfigProtocol,
  PortConfigPublishMode,
  type Service,
  type ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateClusterRequest,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
  UpdateStatus,
  UpdateStatusUpdateState,
  VolumeRights,
} from '#proto/gen/swarm';
import {
  addCluster,
  addNode,
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from '../testing/fixture.ts';
import { refuseBadRoutes } from './routes.ts';

const refused = (message: string): ((error: unknown) => boolean) =>
  errorWith('failed_precondition', message);

/** `name` is `STACK_NAME`, or has no stack. */
function specOf(
  name: string,
  routes: string,
  init: Partial<ServiceSpec> = {},
  more: Labels = {},
): ServiceSpec {
  const stack: Labels = name.includes('_') ? { [stackLabel]: name.split('_')[0] ?? '' } : {};
  const labels = { ...stack, 'shoal.route': routes, ...more };
  return serviceSpec(name, { annotations: Annotations.create({ name, labels }), ...init });
}

function publishing(port: Partial<PortConfig>, constraints: string[] = []): Partial<ServiceSpec> {
  const ports = [PortConfig.create({ targetPort: 8080, ...port })];
  const task = TaskSpec.create({
    ...serviceSpec('').task,
    placement: Placement.create({ constraints }),
  });
  return { endpoint: EndpointSpec.create({ ports }), task };
}

/** A manager `m1` and a worker `w1`, both with HAProxy. */
class Swarm {
  /** Where all tasks listen; undefined if their nodes cannot tell. */
  openPorts: readonly number[] | undefined;
  readonly fixture: Fixture = createFixture({
    agentOf: () => ({
      findImage: () => assert.fail(),
      findPrograms: async () => ({ missing: [] }),
      measureRoom: () => assert.fail(),
      tryEncryption: () => assert.fail(),
      listHostContainers: () => assert.fail(),
      checkTaskPorts: async ({ ports }) => {
        const open = this.openPorts;
        if (open === undefined) throw new Error('unknown method');
        const closedPort = ports.find((port) => !open.includes(port)) ?? 0;
        return CheckTaskPortsResponse.create({ closedPort });
      },
    }),
  });

  static async start(): Promise<Swarm> {
    const swarm = new Swarm();
    await addCluster(swarm.fixture.store);
    await addNode(swarm.fixture, 'm1', NodeRole.MANAGER);
    await addNode(swarm.fixture, 'w1');
    for (const id of ['m1', 'w1']) await swarm.describe(id, { edge: { haproxyVersion: '2.6' } });
    return swarm;
  }

  async describe(id: string, init: Partial<NodeDescription>): Promise<void> {
    await this.fixture.store.update((tx) => {
      const node = must(tx.node.get(id), 'the test added it');
      tx.update('node', {
        ...node,
        description: NodeDescription.create({ ...node.description, level: ownLevel, ...init }),
      });
    });
  }

  service(name: string): Service {
    return must(this.fixture.store.view.service.where('name', name)[0], 'the test created it');
  }

  async create(spec: ServiceSpec, volumeRights?: VolumeRights): Promise<void> {
    const request = CreateServiceRequest.create({ spec, volumeRights });
    await this.fixture.control.createService(request, context);
  }

  async update(spec: ServiceSpec, init: Partial<UpdateServiceRequest> = {}): Promise<void> {
    const { id, meta } = this.service(spec.annotations?.name ?? '');
    const request = { serviceId: id, serviceVersion: meta?.version, spec, ...init };
    await this.fixture.control.updateService(UpdateServiceRequest.create(request), context);
  }

  /** Stores the change without any check. */
  async patch(name: string, patch: Partial<Service>): Promise<void> {
    await this.fixture.store.update((tx) =>
      tx.update('service', { ...this.service(name), ...patch }),
    );
  }

  async constrain(constraint: string): Promise<void> {
    const { id, meta, spec } = await addCluster(this.fixture.store);
    const annotations = Annotations.create({
      ...spec?.annotations,
      labels: { 'shoal.edge.constraint': constraint },
    });
    const request = {
      clusterId: id,
      clusterVersion: meta?.version,
      spec: spec && { ...spec, annotations },
    };
    await this.fixture.control.updateCluster(UpdateClusterRequest.create(request), context);
  }
}

test('routes: a host in use → shared by paths within its stack, refused to others', async () => {
  const swarm = await Swarm.start();
  await swarm.create(specOf('shop_web', 'www.shop.test,*.eu.test'));
  await swarm.create(specOf('shop_api', 'www.shop.test/api,de.eu.test'));
  await swarm.create(specOf('bank_web', 'bank.shop.test,eu.test,a.b.eu.test'));
  await swarm.create(specOf('blog', 'blog.test'));
  await swarm.create(specOf('feed', 'blog.test/feed'));
  const cases: readonly (readonly [string, string, string])[] = [
    ['shop_new', 'WWW.shop.test./api/:81', 'route www.shop.test/api: service shop_api has it'],
    ['bank_new', 'www.shop.test/pay', 'www.shop.test belongs to stack shop'],
    ['bank_new', 'fr.eu.test', '*.eu.test belongs to stack shop (service shop_web)'],
    ['bank_new', '*.shop.test', 'www.shop.test belongs to stack shop'],
    ['alone', 'www.shop.test/x', 'belongs to stack shop'],
    ['shop_new', 'blog.test/shop', 'belongs to the services outside stacks'],
  ];
  for (const [name, route, message] of cases) {
    await assert.rejects(swarm.create(specOf(name, route)), refused(message));
  }
  const moved = specOf('shop_api', 'www.shop.test/api', {}, { [stackLabel]: 'bank' });
  await assert.rejects(swarm.update(moved), refused('belongs to stack shop'));
});

test('routes: two requests for one host at once → one is refused', async () => {
  const swarm = await Swarm.start();
  const requests = ['shop_web', 'bank_web'].map((name) => swarm.create(specOf(name, 'a.test')));
  const results = (await Promise.allSettled(requests)).map(({ status }) => status);
  assert.deepEqual(results.sort(), ['fulfilled', 'rejected']);
});

test('routes: an operator meets another stack → the error names nothing of it', async () => {
  const swarm = await Swarm.start();
  const isDiscreet = (error: unknown): boolean =>
    refused('another stack')(error) && !/bank|hidden/.test(String(error));
  const create = (): Promise<void> =>
    swarm.create(specOf('shop_web', '*.x.test'), VolumeRights.create());
  await swarm.create(specOf('bank_web', '', publishing({ publishedPort: 80 })));
  await assert.rejects(create(), isDiscreet);
  await swarm.update(specOf('bank_web', 'hidden.x.test'));
  await assert.rejects(create(), isDiscreet);
});

test('routes: a host is given up → kept while the leader may roll back, then lost to a rollback', async () => {
  const swarm = await Swarm.start();
  const update = UpdateConfig.create({ failureAction: UpdateConfigFailureAction.ROLLBACK });
  await swarm.create(specOf('shop_web', 'a.test'));
  await swarm.update(specOf('shop_web', 'b.test', { update }));
  const { UPDATING, COMPLETED } = UpdateStatusUpdateState;
  await swarm.patch('shop_web', { updateStatus: UpdateStatus.create({ state: UPDATING }) });
  await assert.rejects(
    swarm.create(specOf('bank_web', 'a.test')),
    refused('can no longer be rolled back'),
  );
  await swarm.patch('shop_web', { updateStatus: UpdateStatus.create({ state: COMPLETED }) });
  await swarm.create(specOf('bank_web', 'a.test'));
  const first = specOf('shop_web', 'a.test');
  for (const how of [
    { rollback: UpdateServiceRequestRollback.PREVIOUS },
    { restoredRevision: 1 },
  ]) {
    await assert.rejects(swarm.update(first, how), refused('belongs to stack bank'));
  }
});

test('routes: a conflict is stored already → other changes pass, a further conflict does not', async () => {
  const swarm = await Swarm.start();
  await swarm.create(specOf('shop_web', 'a.test'));
  await swarm.create(specOf('bank_web', ''));
  await swarm.patch('bank_web', { spec: specOf('bank_web', 'a.test') });
  await swarm.update(specOf('bank_web', 'a.test,b.test', { replicated: { replicas: 2 } }));
  await assert.rejects(swarm.update(specOf('bank_web', 'a.test,a.test/x')), refused('a.test/x'));
});

test('routes: two certificates for one host → refused', async () => {
  const swarm = await Swarm.start();
  const withSecret = (name: string, route: string, secret: string): ServiceSpec =>
    specOf(name, route, {}, { 'shoal.route.certificate': secret });
  await swarm.create(specOf('web', ''));
  await swarm.patch('web', { spec: withSecret('web', 'a.test', 'one') });
  const check = (spec: ServiceSpec): void =>
    refuseBadRoutes(swarm.fixture.store.view, { spec, stored: undefined, rights: undefined });
  check(withSecret('api', 'a.test/api', 'one'));
  check(withSecret('api', 'b.test', 'two'));
  check(specOf('api', 'a.test/api'));
  assert.throws(() => check(withSecret('api', 'a.test/api', 'two')), refused('takes it from one'));
});

test('routes: other hosts of the same domain → the check reads none of their services', async (t) => {
  const swarm = await Swarm.start();
  for (const name of ['a', 'b', 'c']) await swarm.create(specOf(name, `${name}.example.test`));
  const { view } = swarm.fixture.store;
  const reads = [t.mock.method(view.service, 'all'), t.mock.method(view.service, 'where')];
  const spec = specOf('web', 'a.example.test/api');
  refuseBadRoutes(view, { spec, stored: undefined, rights: undefined });
  const read = reads.flatMap(({ mock }) => mock.calls.flatMap(({ result }) => result ?? []));
  assert.deepEqual(read, [swarm.service('a')]);
});

test('routes: a missing secret for a certificate → refused at creation', async () => {
  const swarm = await Swarm.start();
  const spec = specOf('web', 'a.test', {}, { 'shoal.route.certificate': 'absent' });
  await assert.rejects(swarm.create(spec), errorWith('invalid_argument', 'absent'));
});

test('routes: port 80 or 443 is published → refused, whichever comes first', async () => {
  const swarm = await Swarm.start();
  const both = specOf('web', 'a.test', publishing({ publishedPort: 80 }));
  await assert.rejects(swarm.create(both), refused('its routes need no published port'));
  await swarm.create(specOf('proxy', '', publishing({ publishedPort: 443 })));
  await assert.rejects(
    swarm.create(specOf('web', 'a.test')),
    refused('service proxy publishes port 443'),
  );
  await swarm.update(specOf('proxy', 'proxy.test'));
  await swarm.create(
    specOf('quic', '', publishing({ publishedPort: 443, protocol: PortConfigProtocol.UDP })),
  );
  const late = specOf('late', '', publishing({ publishedPort: 80 }));
  await assert.rejects(swarm.create(late), refused('service late cannot publish port 80'));
});

test('routes: port 80 in host mode → allowed only on nodes that serve no routes', async () => {
  const swarm = await Swarm.start();
  await swarm.create(specOf('web', 'a.test'));
  const port = { publishedPort: 80, publishMode: PortConfigPublishMode.HOST };
  const pinned = specOf('proxy', '', publishing(port, ['node.id==w1']));
  await assert.rejects(swarm.create(pinned), refused('--edge-constraint'));
  await swarm.constrain('node.id==m1');
  await assert.rejects(swarm.create(specOf('proxy', '', publishing(port))), refused('port 80'));
  await swarm.create(pinned);
  await assert.rejects(swarm.constrain(''), refused('service proxy may publish port 80'));
});

test('routes: the network host → refused', async () => {
  const swarm = await Swarm.start();
  const spec = NetworkSpec.create({
    annotations: Annotations.create({ name: 'host' }),
    driverConfig: Driver.create({ name: 'host' }),
  });
  await swarm.fixture.store.update((tx) => tx.create('network', Network.create({ id: 'h', spec })));
  const networks = [NetworkAttachmentConfig.create({ target: 'host' })];
  await assert.rejects(
    swarm.create(specOf('web', 'a.test', { networks })),
    errorWith('invalid_argument', 'cannot have routes in network host'),
  );
});

test('routes: no serving node has HAProxy → only the first route is refused', async () => {
  const swarm = await Swarm.start();
  const missing = { edge: { haproxyVersion: '' } };
  await swarm.describe('m1', missing);
  await swarm.constrain('node.id==none');
  await assert.rejects(swarm.create(specOf('web', 'a.test')), refused('meets the constraint'));
  await swarm.constrain('node.id==m1');
  await assert.rejects(
    swarm.create(specOf('web', 'a.test')),
    refused("host-m1 (install haproxy with the system's package manager)"),
  );
  await swarm.constrain('');
  await swarm.create(specOf('web', 'a.test'));
  await swarm.describe('w1', missing);
  await swarm.create(specOf('api', 'b.test'));
});

test('routes: a port is closed in a task that would continue → update and rollback are refused', async () => {
  const swarm = await Swarm.start();
  await swarm.create(specOf('web', 'a.test:81'));
  await swarm.update(specOf('web', 'a.test:80'));
  const { id: serviceId, spec } = swarm.service('web');
  const task = Task.create({
    ...{ id: 't1', serviceId, nodeId: 'w1', spec: spec?.task, routePorts: { 'a.test': 80 } },
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ state: TaskState.RUNNING }),
  });
  await swarm.fixture.store.update((tx) => tx.create('task', task));
  swarm.openPorts = [82];
  const closed = specOf('web', 'a.test:81');
  for (const init of [{}, { rollback: UpdateServiceRequestRollback.PREVIOUS }]) {
    await assert.rejects(swarm.update(closed, init), refused('does not listen on port 81'));
  }
  // Only new ports are checked, and only in the containers that stay.
  await swarm.update(specOf('web', 'a.test:80,b.test:82'));
  await swarm.update({ ...closed, task: TaskSpec.create({ ...spec?.task, forceUpdate: 1 }) });
  swarm.openPorts = undefined;
  await swarm.update(closed);
});
