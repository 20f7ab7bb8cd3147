import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  Annotations,
  ClusterSpec,
  ContainerSpec,
  EndpointSpec,
  Meta,
  Mount,
  MountType,
  Node,
  NodeDescription,
  NodeRole,
  Placement,
  PortConfig,
  PortConfigProtocol,
  PortConfigPublishMode,
  Service,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { stackLabel, stackOf } from '../access/roles.ts';
import { validateClusterSpec } from '../checks/cluster.ts';
import { validateServiceSpec } from '../checks/service.ts';
import { serviceWarnings } from '../checks/warnings.ts';
import { ownLevel } from '../levels/table.ts';
import type { Labels } from '../settings/table.ts';
import { rollbackConfigOf, updateConfigOf, withDefaults } from '../updates/defaults.ts';
import { edgeSettingsOf, servesRoutes } from './edge-settings.ts';
import { portFor, routedHosts, routesOf, servedRoutesOf } from './routes.ts';

const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;

function taskWith(container: Partial<ContainerSpec>, task: Partial<TaskSpec> = {}): TaskSpec {
  return TaskSpec.create({
    container: ContainerSpec.create({ image: 'web', ...container }),
    ...task,
  });
}

function routed(routes: string, init: Partial<ServiceSpec> = {}, more: Labels = {}): ServiceSpec {
  const annotations = Annotations.create({
    name: 'web',
    labels: { 'shoal.route': routes, ...more },
  });
  return ServiceSpec.create({ annotations, task: taskWith({}), ...init });
}

function publishing(...ports: readonly Partial<PortConfig>[]): Partial<ServiceSpec> {
  return { endpoint: EndpointSpec.create({ ports: ports.map((port) => PortConfig.create(port)) }) };
}

function mounting(mount: Partial<Mount>): Partial<ServiceSpec> {
  return { task: taskWith({ mounts: [Mount.create({ target: '/data', ...mount })] }) };
}

test('routes: no port → the only published TCP target, else 80', () => {
  const portsOf = (...ports: readonly Partial<PortConfig>[]): number[] =>
    routesOf(routed('a.test,b.test:9', publishing(...ports))).map(({ port }) => port);
  const udp = { targetPort: 53, protocol: PortConfigProtocol.UDP };
  assert.deepEqual(portsOf(), [80, 9]);
  assert.deepEqual(portsOf({ targetPort: 3000 }, udp), [3000, 9]);
  assert.deepEqual(portsOf({ targetPort: 3000 }, { targetPort: 9100 }), [80, 9]);
});

test('routes: invalid stored labels → refused when new, and otherwise left out', () => {
  const stored = routed('a.test:1,bad_name,A.test:2', {}, { 'shoal.route.protocol': 'quic' });
  assert.deepEqual(routesOf(stored), [
    {
      host: 'a.test',
      path: '',
      key: 'a.test',
      port: 1,
      isH2c: false,
      allowsHttp: false,
      mayRepeat: true,
    },
  ]);
  const job = routed('a.test', { globalJob: {} });
  assert.deepEqual(routesOf(job), []);
  const twice = routed('a.test:1,A.test./:2');
  assert.throws(() => validateServiceSpec(stored), /"bad_name" is not a route.*shoal\.route/);
  assert.throws(() => validateServiceSpec(job), /a job cannot have routes/);
  assert.throws(() => validateServiceSpec(twice), /route a\.test is given twice/);
  for (const spec of [stored, job, twice]) validateServiceSpec(spec, spec);
  assert.equal(portFor({ routePorts: {} }, 'constructor'), undefined);
});

test('routes: any stored services → each route is served once, and each host by one stack', async () => {
  const keys = ['a.x.test', 'a.x.test/p', 'b.x.test', '*.x.test', 'c.a.x.test', 'x.test'];
  const entry = fc.record({
    stack: fc.constantFrom('', 'shop', 'bank'),
    routes: fc.subarray(keys),
    runsInDocker: fc.boolean(),
  });
  const overlap = (a: string, b: string): boolean =>
    a === b || (a === '*.x.test' && /^[ab]\.x\.test$/.test(b));
  await fc.assert(
    fc.property(fc.array(entry, { maxLength: 6 }), (entries) => {
      const services = entries.map(({ stack, routes, runsInDocker }, at) => {
        const spec = routed(routes.join(), {}, { [stackLabel]: stack });
        const meta = Meta.create({ createdVersion: 100 - at });
        return Service.create({ id: `s${at}`, meta, spec, runsInDocker });
      });
      const view = { service: { all: (): Service[] => services } };
      const served = services.flatMap((service) =>
        servedRoutesOf(view, service).map((route) => ({ ...route, service })),
      );
      assert.equal(new Set(served.map(({ key }) => key)).size, served.length);
      assert.deepEqual(new Set(routedHosts(view).keys()), new Set(served.map(({ host }) => host)));
      for (const { host, service } of served) {
        assert.equal(service.runsInDocker, false);
        for (const other of served.filter((one) => overlap(host, one.host))) {
          assert.equal(
            stackOf(other.service.spec?.annotations),
            stackOf(service.spec?.annotations),
          );
        }
      }
      const oldest = services.findLast(({ runsInDocker }) => !runsInDocker);
      if (oldest) assert.deepEqual(servedRoutesOf(view, oldest), routesOf(oldest.spec));
    }),
    { seed: 1, numRuns: 50 },
  );
});

test('update order: routes and no order → start-first, unless two tasks cannot overlap', () => {
  const { VOLUME, BIND } = MountType;
  const hostPort = { targetPort: 1, publishedPort: 1, publishMode: PortConfigPublishMode.HOST };
  const open = UpdateConfig.create({ parallelism: 2, isOrderOpen: true });
  const named = UpdateConfig.create({ parallelism: 1 });
  const forced = { ...named, order: START_FIRST };
  const volume = mounting({ type: VOLUME, source: 'data' });
  const cases: readonly (readonly [Partial<ServiceSpec>, UpdateConfigUpdateOrder, RegExp?])[] = [
    [{}, START_FIRST],
    [{ update: open, rollback: open }, START_FIRST],
    [mounting({ type: VOLUME }), START_FIRST],
    [mounting({ type: VOLUME, source: 'data', readonly: true }), START_FIRST],
    [publishing({ targetPort: 1, publishedPort: 1 }), START_FIRST],
    [{ ...volume, update: forced, rollback: forced }, START_FIRST, /at the same time/],
    [{ update: named, rollback: named }, STOP_FIRST, /its update order is stop-first/],
    [volume, STOP_FIRST, /two tasks would write to data/],
    [{ ...volume, replicated: { replicas: 2 } }, STOP_FIRST],
    [mounting({ type: BIND, source: '/srv' }), STOP_FIRST, /write to \/srv/],
    [publishing(hostPort), STOP_FIRST, /can have port 1/],
    [
      { task: taskWith({}, { placement: Placement.create({ maxReplicas: 1 }) }) },
      STOP_FIRST,
      /per node/,
    ],
    [{ task: taskWith({ labels: { 'shoal.gpus': 'all' } }) }, STOP_FIRST, /device/],
  ];
  for (const [init, order, warning] of cases) {
    const spec = routed('a.test', init, { 'shoal.route.wait': '0s' });
    const shown = withDefaults(spec).update;
    const orders = [updateConfigOf(spec).order, rollbackConfigOf(spec).order, shown?.order];
    assert.deepEqual(orders, [order, order, order], JSON.stringify(init));
    assert.equal(shown?.isOrderOpen, false);
    assert.match(serviceWarnings(spec).join(), warning ?? /^$/);
  }
  assert.equal(updateConfigOf(routed('')).order, STOP_FIRST);
});

test('update order: requests can wait → a warning only if the drain may use up their time', () => {
  const warningOf = (labels: Record<string, string>): string =>
    serviceWarnings(
      routed('a.test', mounting({ type: MountType.VOLUME, source: 'data' }), labels),
    ).join();
  assert.equal(warningOf({}), '');
  assert.equal(warningOf({ 'shoal.route.drain': '1m', 'shoal.route.wait': '2m' }), '');
  assert.match(warningOf({ 'shoal.route.drain': '1m' }), /make shoal.route.wait longer/);
});

test('routes: a port that is probably not meant → a warning', () => {
  const several = publishing({ targetPort: 3000 }, { targetPort: 9100 });
  assert.match(serviceWarnings(routed('a.test', several)).join(), /port 80.*write a\.test:3000/);
  assert.deepEqual(serviceWarnings(routed('a.test:3000', several)), []);
  assert.match(serviceWarnings(routed('a.test:443')).join(), /without TLS to port 443/);
});

function clusterWith(labels: Labels): { readonly spec: ClusterSpec } {
  return {
    spec: ClusterSpec.create({ annotations: Annotations.create({ name: 'default', labels }) }),
  };
}

test('edge settings: a constraint → only nodes with shoald that meet it serve; an invalid one → none', () => {
  const description = NodeDescription.create({ level: ownLevel, edge: { haproxyVersion: '' } });
  const nodes = [
    Node.create({ role: NodeRole.MANAGER, description }),
    Node.create({ role: NodeRole.WORKER, description }),
    Node.create({ role: NodeRole.WORKER, description: NodeDescription.create() }),
  ];
  const serving = (constraint: string): boolean[] =>
    nodes.map((node) => servesRoutes(node, clusterWith({ 'shoal.edge.constraint': constraint })));
  assert.deepEqual(serving(''), [true, true, false]);
  assert.deepEqual(serving('node.role==worker'), [false, true, false]);
  assert.deepEqual(serving('node.role=worker'), [false, false, false]);
});

test('edge settings: proxies → canonical blocks; mistakes are refused', () => {
  const cluster = clusterWith({ 'shoal.edge.trusted-proxies': '10.0.0.1, 2001:DB8::/32' });
  assert.deepEqual(edgeSettingsOf(cluster).trustedProxies, ['10.0.0.1/32', '2001:db8::/32']);
  const cases: readonly (readonly [string, string, RegExp])[] = [
    ['trusted-proxies', '10.0.0.7/24', /write 10\.0\.0\.0\/24/],
    ['trusted-proxies', 'lb.example.com', /not an address or a CIDR block/],
    ['constraint', 'node.labels.edge', /expected one operator/],
    ['constraint', 'node.label.edge==true', /nodes have no node\.label\.edge/],
  ];
  for (const [name, value, reason] of cases) {
    const { spec } = clusterWith({ [`shoal.edge.${name}`]: value });
    assert.throws(() => validateClusterSpec(spec), reason);
  }
});

test('routes: shoal.route.repeat=never → no request may be repeated', () => {
  const labels = { 'shoal.route': 'a.test:80', 'shoal.route.repeat': 'never' };
  const spec = ServiceSpec.create({ annotations: { name: 'web', labels, indices: [] } });
  assert.equal(routesOf(spec)[0]?.mayRepeat, false);
});
