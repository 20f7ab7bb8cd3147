import assert from 'node:assert/strict';
import { test } from 'node:test';
import { builtInDefaults, type NodeDefaults } from '#machine/containers/defaults';
import { containerIdOf } from '#model/base/container-ids';
import { templateContextOf } from '#model/templates/expand';
import type { ContainerSpec, Task } from '#proto/gen/swarm';
import {
  createAnnotations,
  createContainerSpec,
  createContainerSpecUlimit,
  createDriver,
  createFileTarget,
  createGenericResource,
  createHealthConfig,
  createNamedGenericResource,
  createNodeDescription,
  createPrivileges,
  createPrivilegesSeccompOpts,
  createResourceRequirements,
  createResources,
  createSecretReference,
  createTask,
  createTaskSpec,
  PrivilegesSeccompOptsSeccompMode,
} from '#proto/gen/swarm';
import { containerRequest, type RequestInput } from './container-request.ts';

function taskWith(container: ContainerSpec, rest: Partial<Task> = {}): Task {
  return createTask({
    id: 'task1',
    serviceId: 'service1',
    nodeId: 'node1',
    slot: 3,
    serviceAnnotations: createAnnotations({ name: 'web' }),
    ...rest,
    spec: createTaskSpec({ ...rest.spec, container }),
  });
}

function requestOf(task: Task, more: Partial<RequestInput> = {}) {
  const spec = task.spec?.container ?? createContainerSpec();
  const node = createNodeDescription({ hostname: 'host1' });
  return containerRequest(task, spec, {
    image: 'docker.io/library/nginx:latest',
    healthcheck: undefined,
    context: templateContextOf(task, node),
    mounts: [],
    netnsPath: '/run/netns/x',
    ...more,
  });
}

test('container request: a minimal spec → Swarm’s labels and the runtime’s defaults', () => {
  const task = taskWith(createContainerSpec({ image: 'nginx' }));
  assert.deepEqual(requestOf(task), {
    id: containerIdOf('task1'),
    name: 'web.3.task1',
    labels: {
      'com.docker.swarm.task': '',
      'com.docker.swarm.task.id': 'task1',
      'com.docker.swarm.task.name': 'web.3.task1',
      'com.docker.swarm.node.id': 'node1',
      'com.docker.swarm.service.id': 'service1',
      'com.docker.swarm.service.name': 'web',
    },
    image: 'docker.io/library/nginx:latest',
    imageText: 'nginx',
    command: [],
    args: [],
    env: [],
    workingDirectory: '',
    user: '',
    groups: [],
    hostname: containerIdOf('task1').slice(0, 12),
    tty: false,
    openStdin: false,
    readOnlyRoot: false,
    init: false,
    stopSignal: '',
    stack: '',
    stopGraceMs: 10_000,
    mounts: [],
    resources: { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 0 },
    ulimits: [],
    sysctls: {},
    capabilityAdd: [],
    capabilityDrop: [],
    noNewPrivileges: false,
    seccompProfile: 'default',
    oomScoreAdj: 0,
    netnsPath: '/run/netns/x',
    replica: { stack: '/service1', serviceId: 'service1', slot: 3 },
  });
});

test('container request: a task of a stack → may share a shim in it, unless it may be a primary', () => {
  const labels = { 'com.docker.stack.namespace': 'shop' };
  const serviceAnnotations = createAnnotations({ name: 'shop_db', labels });
  const replicaWith = (labels: Record<string, string>) =>
    requestOf({ ...taskWith(createContainerSpec({ labels })), serviceAnnotations }).replica;
  assert.equal(replicaWith({})?.stack, 'shop');
  assert.equal(replicaWith({ 'shoal.primary-cmd': 'true' }), undefined);
});

test('container request: a full spec → every setting is in the request', () => {
  const spec = createContainerSpec({
    labels: { 'my.label': 'x' },
    command: ['/entry'],
    args: ['--fast'],
    env: ['SLOT={{.Task.Slot}}', 'NODE={{.Node.Hostname}}', 'PLAIN=1'],
    dir: '/work',
    user: '1000:1000',
    groups: ['audio'],
    hostname: '{{.Service.Name}}-{{.Task.Slot}}',
    tty: true,
    openStdin: true,
    readOnly: true,
    init: { value: true },
    stopSignal: 'SIGQUIT',
    pidsLimit: 64,
    sysctls: { 'net.core.somaxconn': '1024' },
    capabilityAdd: ['CAP_NET_ADMIN'],
    capabilityDrop: ['ALL'],
    ulimits: [createContainerSpecUlimit({ name: 'nofile', soft: 10, hard: 20 })],
    oomScoreAdj: 500,
    privileges: createPrivileges({
      noNewPrivileges: true,
      seccomp: createPrivilegesSeccompOpts({
        mode: PrivilegesSeccompOptsSeccompMode.CUSTOM,
        profile: Buffer.from('{"defaultAction":"SCMP_ACT_ERRNO"}'),
      }),
    }),
  });
  const resources = createResourceRequirements({
    limits: createResources({ nanoCpus: 5e8, memoryBytes: 1024 }),
    swapBytes: { value: 512 },
  });
  const gpu = (value: string) =>
    createGenericResource({
      namedResourceSpec: createNamedGenericResource({ kind: 'gpu', value }),
    });
  const request = requestOf(
    taskWith(spec, {
      spec: createTaskSpec({ resources }),
      assignedGenericResources: [gpu('uuid1'), gpu('uuid2')],
    }),
  );
  assert.equal(request.labels['my.label'], 'x');
  assert.deepEqual(request.env, [
    'DOCKER_RESOURCE_GPU=uuid1,uuid2',
    'SLOT=3',
    'NODE=host1',
    'PLAIN=1',
  ]);
  assert.equal(request.hostname, 'web-3');
  assert.deepEqual(request.resources, {
    nanoCpus: 5e8,
    memoryBytes: 1024,
    memorySwapBytes: 1536,
    pids: 64,
  });
  assert.equal(request.seccompProfile, '{"defaultAction":"SCMP_ACT_ERRNO"}');
  assert.deepEqual(
    [request.noNewPrivileges, request.init, request.tty, request.openStdin, request.readOnlyRoot],
    [true, true, true, true, true],
  );
  assert.deepEqual(request.ulimits, [{ name: 'nofile', soft: 10, hard: 20 }]);
  assert.deepEqual(request.capabilityDrop, ['ALL']);
  assert.equal(request.stopSignal, 'SIGQUIT');
  assert.equal(request.oomScoreAdj, 500);
});

test('container request: a label of the spec with Swarm’s name → Swarm’s label wins', () => {
  const labels = { 'com.docker.swarm.task.id': 'another task' };
  const request = requestOf(taskWith(createContainerSpec({ labels })));
  assert.equal(request.labels['com.docker.swarm.task.id'], 'task1');
});

test('container request: a mount of the spec over one of the agent’s files → the spec’s mount', () => {
  const task = taskWith(createContainerSpec());
  const at = (source: string, target: string) =>
    ({ type: 'bind', source, target, options: [] }) as const;
  const request = containerRequest(task, createContainerSpec(), {
    image: 'x',
    healthcheck: undefined,
    context: templateContextOf(task, undefined),
    mounts: [at('/mine', '/etc/hosts'), at('/agent', '/etc/hosts'), at('/agent', '/etc/hostname')],
    netnsPath: '',
  });
  assert.deepEqual(
    request.mounts.map(({ source, target }) => `${source} ${target}`),
    ['/mine /etc/hosts', '/agent /etc/hostname'],
  );
});

test('container request: log options → kept; those that only an older version accepted → ignored', () => {
  const logOf = (options: Record<string, string>) => {
    const logDriver = createDriver({ name: 'json-file', options });
    return requestOf(taskWith(createContainerSpec(), { logDriver })).log;
  };
  const expected = { driver: 'json-file', fileBytesMax: 1_048_576, filesMax: 2 };
  assert.deepEqual(logOf({ 'max-size': '1m', 'max-file': '2' }), expected);
  assert.deepEqual(logOf({ colour: 'x' }), { driver: 'json-file' });
});

test('container request: host access → given only if the leader checked the policy', () => {
  const labels = { 'shoal.privileged': 'true', 'shoal.host-namespaces': 'uts' };
  const spec = createContainerSpec({ labels });
  assert.throws(() => requestOf(taskWith(spec)), { code: 'permission_denied' });
  const request = requestOf(taskWith(spec, { hostAccessAllowed: true }));
  assert.equal(request.isPrivileged, true);
  assert.deepEqual(request.namespaces, { uts: 'host' });
  assert.equal(request.hostname, 'host1');
});

test('container request: labels of the image → kept, unless the spec or the swarm sets them', () => {
  const imageLabels = { a: 'image', b: 'image', 'com.docker.swarm.task.id': 'forged' };
  const task = taskWith(createContainerSpec({ labels: { b: 'spec' } }));
  const { labels } = requestOf(task, { imageLabels });
  assert.deepEqual(
    [labels.a, labels.b, labels['com.docker.swarm.task.id']],
    ['image', 'spec', 'task1'],
  );
});

test('container request: an image with the labels of another container → only its own are kept', () => {
  const task = taskWith(createContainerSpec());
  const imageLabels = {
    'com.docker.stack.namespace': 'shop',
    'com.docker.compose.project': 'shop',
    'shoal.privileged': 'true',
    'com.docker.extension.icon': 'x',
  };
  assert.deepEqual(requestOf(task, { imageLabels }).labels, {
    ...requestOf(task).labels,
    'com.docker.extension.icon': 'x',
  });
});

test('container request: defaults of the node → for what the spec does not set', () => {
  const defaults: NodeDefaults = {
    ...builtInDefaults,
    log: { name: 'gelf', options: { 'gelf-address': 'udp://logs:1' } },
    ulimits: ['nofile', 'core'].map((name) => ({ name, soft: 1, hard: 2 })),
    shmBytes: 9,
    init: true,
    noNewPrivileges: true,
    seccomp: { name: 'unconfined', profile: 'unconfined' },
  };
  const plain = requestOf(taskWith(createContainerSpec()), { defaults });
  assert.deepEqual(
    [plain.log?.driver, plain.shmBytes, plain.init, plain.noNewPrivileges, plain.seccompProfile],
    ['gelf', 9, true, true, 'unconfined'],
  );
  const core = { name: 'core', soft: 5, hard: 6 };
  const spec = createContainerSpec({ init: { value: false }, ulimits: [core] });
  const own = requestOf(taskWith(spec, { logDriver: createDriver({ name: 'none' }) }), {
    defaults,
  });
  assert.deepEqual(
    [own.log, own.init, own.ulimits],
    [{ driver: 'none' }, false, [core, { name: 'nofile', soft: 1, hard: 2 }]],
  );
});

test('container request: a variable whose secret a mount hides → still the agent’s file', () => {
  const secrets = [
    createSecretReference({ secretName: 'db', file: createFileTarget({ name: 'pw' }) }),
  ];
  const task = taskWith(createContainerSpec({ labels: { 'shoal.secret-env': 'A=pw' }, secrets }));
  const mount = { type: 'bind', target: '/run/secrets/pw', options: [] } as const;
  const mounts = [
    { ...mount, source: '/volume' },
    { ...mount, source: '/own', isInternal: true } as const,
  ];
  assert.deepEqual(requestOf(task, { mounts }).secretEnv, [
    { name: 'A', source: '/own', secret: 'db' },
  ]);
});

test('container request: an HTTP check → replaces the image’s command, unless checks are off', () => {
  const labels = { 'shoal.health-http': ':80' };
  const times = { intervalMs: 7, timeoutMs: 0, startPeriodMs: 0, startIntervalMs: 0, retries: 0 };
  const ofImage = { healthcheck: { ...times, test: ['CMD', 'check'] } };
  const { healthcheck } = requestOf(taskWith(createContainerSpec({ labels })), ofImage);
  assert.deepEqual(healthcheck, { ...times, test: [], http: { port: 80, path: '/' } });
  const off = createContainerSpec({ labels, healthcheck: createHealthConfig({ test: ['NONE'] }) });
  assert.equal(requestOf(taskWith(off)).healthcheck, undefined);
});

test('container request: cards from the scheduler → they replace the count, and a reservation gives them', () => {
  const assignedGpus = ['nvidia.com/gpu=GPU-b'];
  const container = createContainerSpec({ labels: { 'shoal.gpus': '1' } });
  const counted = requestOf(taskWith(container, { assignedGpus, hostAccessAllowed: true }));
  assert.deepEqual([counted.cdiDevices, counted.gpus], [assignedGpus, []]);
  const older = requestOf(taskWith(container, { hostAccessAllowed: true }));
  assert.deepEqual([older.cdiDevices, older.gpus?.[0]?.count], [[], 1]);
  const reserved = requestOf(taskWith(createContainerSpec(), { assignedGpus }));
  assert.deepEqual(reserved.cdiDevices, assignedGpus);
});
