import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSameSpec } from '#manager/state/history/specs';
import { isAllocated } from '#manager/tasks/allocator/endpoint';
import * as gen from '#proto/gen/swarm';
import { Driver, Mount, MountType, NodeStatusState, StoreSnapshot } from '#proto/gen/swarm';
import { serviceSpec } from '#services/daemon/api/convert/spec/service-spec';
import { findingJson } from '#services/daemon/takeover/finding';
import { readDockerState } from '../state/read-state.ts';
import { withSample } from '../state/testing/samples.ts';
import { convertState } from './convert.ts';
import {
  cluster,
  inventory,
  named,
  node,
  type ServiceInit,
  service,
  swarm,
  task,
} from './testing/docker-swarm.ts';
import { viewOf } from './view.ts';

function told(parts: Partial<StoreSnapshot>): string[] {
  return convertState(swarm(parts), [])
    .findings.map(findingJson)
    .map(({ severity, kind, name, problem }) => `${severity} ${kind} ${name}: ${problem}`);
}

function assertTold(parts: Partial<StoreSnapshot>, ...expected: readonly RegExp[]): void {
  const lines = told(parts);
  assert.equal(lines.length, expected.length, lines.join('\n'));
  for (const [at, pattern] of expected.entries()) assert.match(lines[at] ?? '', pattern);
}

/** The service `app` with a task that runs on n1. */
function running(init: ServiceInit): Partial<StoreSnapshot> {
  const app = service('app', init);
  return { services: [app], tasks: [task(app, init.spec?.global ? 0 : 1, 'n1')] };
}

function mounting(mount: Partial<Mount>): ServiceInit {
  return { container: { mounts: [Mount.create({ target: '/mnt', ...mount })] } };
}

test('import: the swarm of a real Engine → no finding, and nothing of its own network', async () => {
  await withSample('plain', async ({ swarmDir, api }) => {
    const docker = (await readDockerState(swarmDir, undefined)).store;
    const { store, findings } = convertState(docker, []);
    assert.deepEqual(findings, []);
    assert.deepEqual(convertState(docker, []).store, store);
    assert.deepEqual(
      [store.secrets, store.clusters[0]?.rootCa],
      [docker.secrets, docker.clusters[0]?.rootCa],
    );
    assert.deepEqual(
      store.nodes.map(({ id, spec }) => [id, spec]),
      docker.nodes.map(({ id, spec }) => [id, spec]),
    );
    assert.ok(store.nodes.every(({ status }) => status?.state === NodeStatusState.DOWN));
    assert.ok(store.nodes.every(({ attachments }) => attachments.length === 0));
    const hasIngressAddress = (one: StoreSnapshot): boolean =>
      Buffer.from(StoreSnapshot.encode(one)).includes('10.0.0.');
    assert.deepEqual([docker, store].map(hasIngressAddress), [true, false]);
    assert.deepEqual(
      store.tasks.map((one) => one.serviceAnnotations?.name),
      ['migrate'],
    );
    const view = viewOf({ network: store.networks });
    for (const { ID, Spec } of api['/services'] as { ID: string; Spec: unknown }[]) {
      const stored = store.services.find(({ id }) => id === ID);
      assert.ok(isSameSpec(stored?.spec, serviceSpec.decode(Spec, '')));
      assert.ok(
        stored !== undefined &&
          (stored.spec?.endpoint?.ports.length === 0 || isAllocated(view, stored)),
      );
    }
  });
});

test("import: a node with the address of Docker's manager → Shoal does not get it", () => {
  const managerStatus = gen.ManagerStatus.create({ addr: '192.168.1.1:2377' });
  const { store } = convertState(swarm({ nodes: [node('n1', { managerStatus })] }), []);
  assert.equal(store.nodes[0]?.managerStatus, undefined);
});

test('import: a spec with zeros for absent values → as the same file would be stored, with its login', () => {
  const zero = { seconds: 0, nanos: 0 };
  const pullOptions = { registryAuth: 'login' };
  const healthcheck = gen.HealthConfig.create({ test: ['NONE'], interval: zero, timeout: zero });
  const tmpfsOptions = gen.MountTmpfsOptions.create({ options: 'null' });
  const mounts = [Mount.create({ type: MountType.TMPFS, target: '/tmp', tmpfsOptions })];
  const app = service('app', { container: { healthcheck, pullOptions, mounts } });
  const spec = convertState(swarm({ services: [app] }), []).store.services[0]?.spec;
  const ContainerSpec = {
    Image: 'busybox:latest',
    Healthcheck: { Test: ['NONE'] },
    Mounts: [{ Type: 'tmpfs', Target: '/tmp', TmpfsOptions: {} }],
  };
  assert.ok(
    isSameSpec(spec, serviceSpec.decode({ Name: 'app', TaskTemplate: { ContainerSpec } }, '')),
  );
  assert.deepEqual(spec?.task?.container?.pullOptions, pullOptions);
});

test('check: settings of the swarm that Shoal cannot carry on → each blocks', () => {
  const rootCa = gen.RootCA.create({
    caKey: Uint8Array.of(1),
    rootRotation: gen.RootRotation.create(),
  });
  assertTold({ clusters: [cluster({ rootCa })] }, /^blocks swarm.*replacing the root/);
  assertTold({ clusters: [cluster({ rootCa: gen.RootCA.create() })] }, /^blocks swarm.*key/);
  const externalCas = [gen.ExternalCA.create({ url: 'https://ca.invalid' })];
  const spec = gen.ClusterSpec.create({
    annotations: named('default'),
    caConfig: gen.CAConfig.create({ externalCas }),
  });
  assertTold({ clusters: [cluster({ spec })] }, /^blocks swarm.*external CA/);
  assertTold({ clusters: [cluster({ fips: true })] }, /^blocks swarm.*FIPS/);
  assertTold({ clusters: [cluster({ vxlanudpport: 4790 })] }, /^blocks swarm.*4790/);
  assertTold({ volumes: [gen.Volume.create({ id: 'csi' })] }, /^blocks volume csi/);
});

test('check: a Windows node → named; an address in the default gateway range → no obstacle', () => {
  const description = gen.NodeDescription.create({ platform: { os: 'windows', architecture: '' } });
  const status = gen.NodeStatus.create({ addr: '10.240.0.4' });
  assertTold(
    { nodes: [node('win', { description }), node('far', { status })] },
    /^blocks node win: It runs windows/,
  );
});

test('check: an Engine that is newer than the tested ones → named, and no obstacle', () => {
  const nodes = ['20.10.24+dfsg1', '28.5.9', '28.10.0', '29.10.2', 'dev'].map((engineVersion) => {
    const engine = gen.EngineDescription.create({ engineVersion });
    return node(engineVersion, { description: gen.NodeDescription.create({ engine }) });
  });
  assertTold(
    { nodes },
    /^differs node 28.10.0: It runs Docker Engine 28.10, .* only up to 28.5/,
    /^differs node 29.10.2: It runs Docker Engine 29.10, /,
  );
});

test('check: a service with a volume of a plugin → blocks only if no node has that', () => {
  const volumeOptions = gen.MountVolumeOptions.create({
    driverConfig: Driver.create({ name: 'rexray' }),
  });
  const parts = running(mounting({ type: MountType.VOLUME, source: 'a', volumeOptions }));
  const withPlugin = (name: string): gen.Node[] => {
    const engine = gen.EngineDescription.create({ plugins: [{ type: 'Volume', name }] });
    const description = gen.NodeDescription.create({ ...node('n1').description, engine });
    return [node('n1', { description })];
  };
  assertTold({ ...parts, nodes: withPlugin('rexray:latest') });
  assertTold({ ...parts, nodes: withPlugin('other') }, /^blocks service app.*missing plugin/);
});

test('check: services that Shoal refuses or cannot schedule → one finding each', () => {
  const awslogs = Driver.create({ name: 'awslogs' });
  const ports = [gen.PortConfig.create({ protocol: 1, targetPort: 1, publishedPort: 51_821 })];
  const cases: readonly (readonly [ServiceInit, RegExp])[] = [
    [{ task: { logDriver: awslogs } }, /no log driver awslogs/],
    [mounting({ type: MountType.CLUSTER, source: 'a' }), /cluster volume a/],
    [{ container: { sysctls: { 'vm.swappiness': '1' } } }, /belongs to the node/],
    [{ container: { labels: { 'shoal.privileged': 'true' } } }, /does not allow privileged/],
    [{ spec: { endpoint: gen.EndpointSpec.create({ ports }) } }, /51821\/udp/],
    [{ task: { container: undefined, generic: { kind: 'plugin', payload: undefined } } }, /plugin/],
  ];
  for (const [init, reason] of cases) {
    assertTold(running(init), /^blocks service app/);
    assertTold(running(init), reason);
  }
  const spec = gen.ClusterSpec.create({
    annotations: named('default'),
    taskDefaults: { logDriver: awslogs },
  });
  assertTold({ ...running({}), clusters: [cluster({ spec })] }, /^blocks service app.*awslogs/);
});

test('check: a secret of a plugin → blocks, and so does its service', () => {
  const spec = gen.SecretSpec.create({
    annotations: named('key'),
    driver: Driver.create({ name: 'vault' }),
  });
  const reference = {
    secretId: 'id',
    secretName: 'key',
    file: gen.FileTarget.create({ name: 'key' }),
  };
  assertTold(
    {
      ...running({ container: { secrets: [reference] } }),
      secrets: [gen.Secret.create({ id: 'id', spec })],
    },
    /^blocks secret key.*vault/,
    /^blocks service app: It uses the secret key/,
  );
});

test('check: labels shoal.* → told whether Shoal obeys them', () => {
  const annotations = named('app', { 'shoal.affinity': 'client', 'shoal.team': 'a' });
  assertTold(
    running({ spec: { annotations } }),
    /^differs.*ignores the label shoal.affinity, and Shoal obeys/,
    /^differs.*shoal.team is not one/,
  );
});

test('check: a task that runs on a paused node → blocks if no other node can take it', () => {
  const spec = gen.NodeSpec.create({ availability: gen.NodeSpecAvailability.PAUSE });
  const nodes = [node('n1', { spec }), node('n2')];
  const on = (text: string): ServiceInit => ({
    task: { placement: gen.Placement.create({ constraints: [text] }) },
  });
  assertTold({ nodes, ...running({}) });
  assertTold(
    { nodes, ...running({ volumes: ['data'] }) },
    /^blocks.*volume on the node n1, which is paused/,
  );
  assertTold({ nodes, ...running({ spec: { global: {} } }) }, /^blocks.*no task on the node n1/);
  assertTold({ nodes, ...running(on('node.hostname==n1')) }, /^blocks.*no suitable node/);
  // It is pending in Docker as well.
  assertTold({ nodes, services: [service('app', on('node.hostname==n9'))] });
});

test('import: a volume that its node knows as a share → ties the replica to no node', () => {
  const docker = swarm(running({ volumes: ['data'] }));
  const places = (isNodeBound: boolean): number => {
    const volumes = [{ name: 'data', driver: 'local', isNodeBound }];
    return convertState(docker, [inventory('n1', { volumes })]).store.resources.length;
  };
  assert.deepEqual([places(true), places(false)], [1, 0]);
});

test('check: a constraint on a label of the Engine → met, because shoald takes these labels', () => {
  const engine = gen.EngineDescription.create({ labels: { disk: 'ssd' } });
  const nodes = [node('n1', { description: gen.NodeDescription.create({ engine }) })];
  const placement = gen.Placement.create({ constraints: ['engine.labels.disk==ssd'] });
  assertTold({ nodes, ...running({ task: { placement } }) });
});

test('check: a paused update whose old task still serves → blocks', () => {
  const old = task(service('app'), 1, 'n1');
  const updateStatus = gen.UpdateStatus.create({ state: gen.UpdateStatusUpdateState.PAUSED });
  const app = { ...service('app', { container: { image: 'broken' } }), updateStatus };
  assertTold({ services: [app], tasks: [old] }, /^blocks.*last update failed/);
  assertTold({ services: [app], tasks: [task(app, 1, 'n1')] });
});

test('check: mounts that have other contents after the move → named', () => {
  const bind = (source: string, readonly = false): Partial<StoreSnapshot> =>
    running(mounting({ type: MountType.BIND, source, readonly }));
  assertTold(bind('/var/run/docker.sock'), /^differs.*docker.sock/);
  assertTold(bind('/var/lib/docker/containers', true), /^differs.*data directory/);
  assertTold(bind('/srv/data'), /^differs.*waits for its node/);
  assertTold(bind('/srv/data', true));
  assertTold(running(mounting({ type: MountType.VOLUME })), /^differs.*without a name/);
});

test("check: a mount below another data-root → named if it has the containers' files", () => {
  const count = (source: string): number => {
    const docker = swarm(running(mounting({ type: MountType.BIND, source, readonly: true })));
    const { findings } = convertState(docker, [inventory('n1', { dataRoot: '/d' })]);
    return findings.filter(({ Text }) => Text.includes('data directory')).length;
  };
  assert.deepEqual(
    ['/d/', '/d/containers', '/d/containers2', '/d/volumes'].map(count),
    [1, 1, 0, 0],
  );
});

test("import: Ansible's ForceUpdate → no obstacle, and a number to which clients can add one", () => {
  const parts = running({ task: { forceUpdate: 17_989_128_890_047_888 } });
  assertTold(parts);
  const [imported] = convertState(swarm(parts), []).store.services;
  assert.equal(imported?.spec?.task?.forceUpdate, 989_128_890_047_888);
});
