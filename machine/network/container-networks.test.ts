import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { NetworkTable } from '#proto/gen/shoal';
import {
  createNetworkTable,
  createTableEndpoint,
  createTableNode,
  createTablePort,
  createTableService,
  EndpointState,
} from '#proto/gen/shoal';
import { createTask, Endpoint, TaskState, TaskStatus } from '#proto/gen/swarm';
import type { StoppingTask } from './attachment/draining.ts';
import { ContainerNetworks } from './container-networks.ts';
import { claimForwarding } from './gateway/forwarding.ts';
import { ModelKernel } from './kernel/testing/model-kernel.ts';
import { forwardingTable, hostTable, overlayNamespace } from './names.ts';
import { checkPeriodMs, idleCheckPeriodMs, sysctlPeriodMs } from './verify/change-monitor.ts';
import { fullCheckPeriodMs } from './verify/verifier.ts';

function endpoint(taskId: string, serviceId: string, state: EndpointState) {
  return createTableEndpoint({ taskId, serviceId, nodeId: 'a', addresses: ['10.0.1.2'], state });
}

const front: NetworkTable = createNetworkTable({
  networkId: 'front',
  endpoints: [
    endpoint('serving', 'web', EndpointState.ENDPOINT_DRAINING),
    endpoint('starting', 'web', EndpointState.ENDPOINT_STARTING),
    endpoint('by name only', 'dns', EndpointState.ENDPOINT_READY),
  ],
  services: [
    createTableService({ serviceId: 'web', virtualIps: ['10.0.1.200'] }),
    createTableService({ serviceId: 'dns' }),
  ],
});

const lan: NetworkTable = createNetworkTable({
  networkId: 'lan',
  lan: true,
  version: 7,
  endpoints: [endpoint('elsewhere', 'web', EndpointState.ENDPOINT_READY)],
});

const gateway: NetworkTable = createNetworkTable({
  networkId: 'gw',
  gateway: true,
  vni: 4096,
  mtu: 1450,
  subnets: ['10.255.0.0/16'],
  nodes: [
    createTableNode({
      nodeId: 'a',
      number: 1,
      address: '192.0.2.1',
      gatewaySubnet: '10.255.1.0/24',
    }),
  ],
  services: [
    createTableService({
      serviceId: 'web',
      ports: [createTablePort({ protocol: 6, published: 8080, target: 80 })],
    }),
  ],
});

const overlay: NetworkTable = createNetworkTable({
  networkId: 'back',
  vni: 4098,
  mtu: 1450,
  subnets: ['10.0.2.0/24'],
  nodes: gateway.nodes,
});

const running = createTask({ status: TaskStatus.create({ state: TaskState.RUNNING }) });

function bench(
  all: readonly NetworkTable[] = [front],
  deps: { readonly readProcNet?: () => Promise<string>; readonly kernel?: ModelKernel } = {},
) {
  const clock = new FakeClock();
  const { kernel = new ModelKernel() } = deps;
  const disk = new MemoryDisk().mount();
  const drained = new Set<string>();
  const listeners = new Set<() => void>();
  const tables = {
    table: (id: string) => all.find(({ networkId }) => networkId === id),
    tables: () => all,
    onChange: (listener: (ids: readonly string[]) => void) => {
      const call = (): void => listener([]);
      listeners.add(call);
      return () => listeners.delete(call);
    },
    isConnected: false,
    isDrained: (taskId: string) => drained.has(taskId),
    forgetDrained: (taskId: string) => drained.delete(taskId),
    reportChanged: () => undefined,
  };
  const networks = new ContainerNetworks(
    {
      nodeId: 'a',
      namespacePrefix: 'test-',
      mtuBytes: 1450,
      netnsDirectory: '/nowhere',
      hasConntrack: true,
      tunnelPort: 4789,
      hasEgressHook: true,
      hasIpv6: false,
      claimForwarding: async () => ({
        families: await claimForwarding('/', { kernel, disk, log: nullLogger }),
        isOpen: false,
      }),
      chooseLocalBlock: async () => '172.17.0.0/16',
      encryption: {
        mode: { kind: 'none', reason: 'a test needs none' },
        key: undefined,
        link: 'wg',
        underlayMtuBytes: 1500,
        pidFile: '/nowhere/wireguard.pid',
      },
    },
    {
      kernel,
      disk,
      run: () => assert.fail('nothing is encrypted here'),
      startDetached: async () => assert.fail('no program expected'),
      readProcNet: async () => '',
      clock,
      random: seededRandom(1),
      log: nullLogger,
      tables,
      openProbe: () => ({ ask: () => undefined, close: () => undefined }),
      ...deps,
    },
  );
  const wait = (taskId: string, signal = new AbortController().signal, task?: StoppingTask) => {
    const result = { isOver: false };
    networks.waitForDrain(taskId, signal, task).then(
      () => {
        result.isOver = true;
      },
      (error: unknown) => assert.fail(String(error)),
    );
    return result;
  };
  const notify = (): void => {
    for (const listener of [...listeners]) listener();
  };
  return { kernel, clock, drained, listeners, wait, notify, networks, tables };
}

test('start: reading the listeners takes long → the first rules contain the published ports', async () => {
  const { kernel, networks, clock } = bench([gateway], {
    // Reading the table of many connections takes time.
    readProcNet: async () => {
      await settle();
      return '';
    },
  });
  await networks.start();
  const first = kernel.applied.find((text) => text.startsWith(`table ip ${hostTable}\n`));
  assert.match(first ?? '', /add element ip \w+ mesh_ports \{ tcp \. 8080 \}/);
  const stopped = networks.stop();
  await clock.advanceAsync(10_000);
  await stopped;
});

test('clear: the tunnel cannot be removed → says so instead of rejecting', async () => {
  const { kernel, networks } = bench([gateway]);
  await networks.start();
  await networks.stop();
  const read = kernel.read.bind(kernel);
  kernel.read = (namespace) =>
    namespace === undefined
      ? read(namespace)
      : Promise.reject(new ShoalError('unavailable', 'no memory'));
  assert.equal(await networks.clear(), false);
});

test('retain: containers without a network → only those of an earlier run lose their namespaces', async () => {
  const none = { taskId: '', kind: 'none', networks: [], isInternal: false } as const;
  const earlier = bench([]);
  await earlier.networks.start();
  for (const id of ['gone', 'kept', 'again']) await earlier.networks.attach(id, none);
  await earlier.networks.stop();
  const { networks } = bench([], { kernel: earlier.kernel });
  await networks.start();
  for (const id of ['again', 'new']) await networks.attach(id, none);
  await networks.retain(['kept']);
  const left = ['gone', 'kept', 'again', 'new'].filter((id) => networks.has(id));
  assert.deepEqual(left, ['kept', 'again', 'new']);
  await networks.stop();
});

test('removeMesh: an earlier run made the tunnel → it is removed', async () => {
  const earlier = bench([gateway]);
  await earlier.networks.start();
  await earlier.networks.stop();
  const { kernel, networks } = bench([]);
  for (const [name, namespace] of earlier.kernel.namespaces) kernel.namespaces.set(name, namespace);
  const tunnels = (): string[] =>
    [...kernel.namespaces.values()]
      .flatMap(({ state }) => [...state.links.keys()])
      .filter((name) => name.startsWith('vx'));
  assert.equal(tunnels().length, 1);
  await networks.removeMesh();
  assert.deepEqual(tunnels(), []);
});

test('attach: the task had an address before a reboot → gets it again, and no other task does', async () => {
  const announced = ['10.255.1.7', '10.255.1.9'];
  const endpoints = announced.map((address, index) => ({
    ...endpoint(`t${index}`, 'web', EndpointState.ENDPOINT_READY),
    addresses: [address],
  }));
  const { networks, clock } = bench([{ ...gateway, endpoints }]);
  await networks.start();
  const attach = async (taskId: string): Promise<string> => {
    const networking = { taskId, kind: 'own', networks: [], isInternal: false } as const;
    return (await networks.attach(taskId, networking)).address.v4;
  };
  const others = await Promise.all(Array.from({ length: 200 }, (_, index) => attach(`o${index}`)));
  assert.deepEqual([await attach('t0'), await attach('t1')], announced);
  assert.ok(!others.some((address) => announced.includes(address)));
  const stopped = networks.stop();
  await clock.advanceAsync(10_000);
  await stopped;
});

test('attach: a task on an overlay → its gateway address serves its hostname', async () => {
  const { networks } = bench([gateway, overlay]);
  await networks.start();
  const back = { networkId: 'back', networkName: 'back', addresses: ['10.0.2.2'] };
  await networks.attach('c1', { taskId: 't', kind: 'own', networks: [back], isInternal: false });
  assert.equal(networks.find('c1')?.servesHostname, true);
  await networks.stop();
});

test('report: the table of a LAN → reported as applied at once', () => {
  const { networks } = bench([lan]);
  assert.deepEqual([...networks.report().applied], [['lan', 7]]);
});

test('draining: backend of a virtual address → waits until it is drained', async () => {
  const { clock, drained, listeners, wait, notify } = bench();
  const result = wait('serving');
  notify();
  await settle();
  assert.equal(result.isOver, false);
  drained.add('serving');
  notify();
  await settle();
  assert.equal(result.isOver, true);
  assert.equal(clock.pendingCount + listeners.size, 0, 'nothing is left behind');
});

test('draining: no report arrives → stops waiting after ten seconds', async () => {
  const { clock, listeners, wait, notify } = bench();
  const result = wait('serving');
  // A change without news about this task, for example a new leader.
  notify();
  await clock.advanceAsync(9_999);
  assert.equal(result.isOver, false);
  await clock.advanceAsync(1);
  assert.equal(result.isOver, true);
  assert.equal(listeners.size, 0);
});

test('draining: never a backend → does not wait', async () => {
  const { wait } = bench();
  const results = ['starting', 'by name only', 'unknown'].map((taskId) => wait(taskId));
  await settle();
  assert.ok(results.every(({ isOver }) => isOver));
});

test('draining: the task runs, and this node’s table is behind → waits until it is drained', async () => {
  const { drained, wait, notify } = bench();
  const result = wait('starting', undefined, running);
  await settle();
  assert.equal(result.isOver, false);
  drained.add('starting');
  notify();
  await settle();
  assert.equal(result.isOver, true);
});

test('draining: the saved tables are lost → a backend waits for new ones', async () => {
  const all: NetworkTable[] = [];
  const { drained, wait, notify, tables } = bench(all);
  const virtualIps = [{ networkId: 'front', addr: '10.0.1.200/24' }];
  const backend = { ...running, endpoint: Endpoint.create({ virtualIps }) };
  const results = [
    wait('no backend', undefined, running),
    wait('removed', undefined, backend),
    wait('serving', undefined, backend),
  ];
  const over = async (): Promise<boolean[]> => {
    notify();
    await settle();
    return results.map(({ isOver }) => isOver);
  };
  assert.deepEqual(await over(), [true, false, false]);
  all.push(front);
  tables.isConnected = true;
  assert.deepEqual(await over(), [true, true, false]);
  drained.add('serving');
  assert.deepEqual(await over(), [true, true, true]);
});

test('draining: cancelled → stops waiting at once', async () => {
  const { clock, wait } = bench();
  const abort = new AbortController();
  const result = wait('serving', abort.signal);
  abort.abort();
  await settle();
  assert.ok(result.isOver);
  assert.equal(clock.pendingCount, 0);
});

test('connect: the container is detached meanwhile → nothing of it stays', async () => {
  const { networks, kernel, clock } = bench([gateway, overlay]);
  await networks.start();
  const id = 'c'.repeat(64);
  await networks.attach(id, { taskId: '', kind: 'own', networks: [], isInternal: false });
  const network = { networkId: 'back', networkName: 'back', addresses: ['10.0.2.2'] };
  await Promise.all([networks.connect(id, network), networks.detach(id)]);
  assert.equal(networks.isConnected(id, 'back'), false);
  assert.equal(networks.has(id), false);
  assert.equal(kernel.namespaces.has(overlayNamespace('test-', 'back')), false);
  const stopped = networks.stop();
  await clock.advanceAsync(10_000);
  await stopped;
});

test('periodic check: an idle node → reads only containers; neighbours are deleted → repaired', async () => {
  const { networks, kernel, clock } = bench([gateway, overlay]);
  await networks.start();
  const back = { networkId: 'back', networkName: 'back', addresses: ['10.0.2.2'] };
  const id = 'c'.repeat(64);
  await networks.attach(id, { taskId: 't', kind: 'own', networks: [back], isInternal: false });
  const readsInPeriod = async (): Promise<number> => {
    kernel.readCount = 0;
    for (let ms = 0; ms < idleCheckPeriodMs; ms += checkPeriodMs)
      await clock.advanceAsync(checkPeriodMs);
    return kernel.readCount;
  };
  await readsInPeriod();
  await readsInPeriod();
  // Once for each of the container's two networks.
  assert.equal(await readsInPeriod(), 2);
  const sandboxes = ['test-gw', overlayNamespace('test-', 'back')].map((name) =>
    kernel.namespace(name),
  );
  const neighbours = (): string[][] =>
    sandboxes.map(({ state }) => [...state.neighbours.keys()].sort());
  const before = neighbours();
  for (const each of sandboxes)
    for (const key of each.state.neighbours.keys()) each.deleteNeighbour(key);
  assert.notDeepEqual(neighbours(), before);
  await readsInPeriod();
  assert.deepEqual(neighbours(), before);
  await readsInPeriod();
  // Nothing reports this loss.
  for (const each of sandboxes) each.state = { ...each.state, neighbours: new Map() };
  for (let ms = 0; ms < fullCheckPeriodMs; ms += idleCheckPeriodMs) await readsInPeriod();
  assert.deepEqual(neighbours(), before);
  await networks.stop();
});

test('sysctls: the system turns forwarding off → on again soon, and only for containers', async () => {
  const { networks, kernel, clock } = bench([gateway, overlay]);
  const key = 'net.ipv4.ip_forward';
  kernel.sysctls.set(key, '1');
  await networks.start();
  const back = { networkId: 'back', networkName: 'back', addresses: ['10.0.2.2'] };
  await networks.attach('c', { taskId: 't', kind: 'own', networks: [back], isInternal: false });
  const isGuarded = () =>
    kernel.namespace(undefined).hasTable({ family: 'ip', name: forwardingTable });
  for (let ms = 0; ms < 2 * idleCheckPeriodMs; ms += checkPeriodMs)
    await clock.advanceAsync(checkPeriodMs);
  assert.equal(isGuarded(), false);
  for (const name of [undefined, undefined, 'test-gw', overlayNamespace('test-', 'back')]) {
    kernel.namespace(name).sysctls.set(key, '0');
    for (let ms = 0; ms < sysctlPeriodMs + 5_000; ms += 500) await clock.advanceAsync(500);
    assert.equal(await kernel.readSysctl(name, key), '1', name ?? 'node');
  }
  assert.equal(isGuarded(), true);
  await networks.stop();
});

test('restart: a container has the interfaces of 0.3.0 → it keeps names and prefixes', async () => {
  const { networks, kernel } = bench([gateway, overlay]);
  const back = { networkId: 'back', networkName: 'back', addresses: ['10.0.2.2'] };
  const networking = { taskId: 't', kind: 'own', networks: [back], isInternal: false } as const;
  await networks.start();
  await networks.attach('old', { ...networking, gatewayDevice: 'eth0' });
  await networks.stop();
  const inside = kernel.namespace('test-c-old');
  for (const { device, address } of inside.state.addresses.values()) {
    inside.apply({ kind: 'delete-address', device, address });
    inside.apply({ kind: 'replace-address', device, address: address.replace('/24', '/32') });
  }
  const before = [...inside.state.addresses.keys()];

  const next = bench([gateway, overlay], { kernel }).networks;
  await next.start();
  await next.attach('old', networking);
  assert.equal([...(await next.verify()).values()].join(''), '');
  assert.deepEqual([...inside.state.addresses.keys()], before);
  await next.stop();
});
