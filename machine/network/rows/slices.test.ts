/** Overlays and the mesh write slices; these tests hold them to the state of the whole table. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { isShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { changeTable } from '#model/network/table-rows';
import {
  createNetworkTable,
  createTableEndpoint,
  createTableNode,
  createTablePort,
  createTableRelease,
  createTableService,
  EndpointState,
  type NetworkTable,
  type TableChange,
  type TableEndpoint,
} from '#proto/gen/shoal';
import { runs } from '#test/support/runs';
import { NetworkExecutor } from '../executor.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { NodeMesh } from '../mesh/mesh.ts';
import { OverlayNetwork } from '../overlay/overlay.ts';
import type { NftTable } from '../sandbox/nft-table.ts';
import { describeVerification } from '../sandbox/reconciler.ts';
import { backendsOf } from './backends.ts';

const node = (number: number, last = number) =>
  createTableNode({
    nodeId: `n${number}`,
    number,
    address: `192.0.2.${last}`,
    gatewaySubnet: `10.255.${number}.0/24`,
  });
const port = (published: number, target = 80) =>
  createTablePort({ protocol: 6, published, target });
const container = (id: number, address: string) => ({
  containerId: `${id}`.padEnd(64, 'a'),
  namespace: `c${id}`,
  device: 'eth1',
  addresses: [address],
});
const balancer = { family: 'inet', name: 'balancer' };
const empty = createNetworkTable({
  vni: 4097,
  gateway: true,
  mtu: 1450,
  subnets: ['10.0.0.0/16', 'fd00::/64'],
  nodes: [node(1), node(2)],
});

/** An overlay in the namespace `o` and the mesh in `gw`, which follow the same table. */
async function open(table: NetworkTable, silent = new Set<string>()) {
  const kernel = new ModelKernel();
  for (const name of ['gw', 'c0', 'c1', 'c2', 'c3'])
    await kernel.apply(undefined, [{ kind: 'add-namespace', name }]);
  /** `failures` says of each of the next operations whether it fails after taking effect. */
  const state = { table, silent, announcements: 0, failures: [] as boolean[] };
  const forgotten: string[] = [];
  kernel.onApplied = (operation) => {
    if (operation.kind === 'end-connections' || operation.kind === 'end-balanced')
      forgotten.push(...operation.addresses);
    if (state.failures.shift()) throw new Error('no memory');
  };
  const deps = { kernel, executor: new NetworkExecutor({ kernel }) };
  const options = { nodeId: 'n1', tunnelPort: 4789, hasConntrack: true };
  const silentNodes = () => state.silent;
  const overlay = new OverlayNetwork(
    { ...options, networkId: '', sandbox: 'o' },
    { table: () => state.table, silentNodes, awaitsContainers: () => false, keepLink: () => false },
    false,
    deps,
  );
  const mesh = new NodeMesh(
    { ...options, namespacePrefix: '', hasEgressHook: true, hasIpv6: true },
    {
      ...{ ...deps, silentNodes, clock: new FakeClock(), log: nullLogger },
      network: { setBlock: () => undefined, setMesh: async () => void state.announcements++ },
      tables: { table: () => state.table, tables: () => [state.table], onChange: () => () => {} },
      readProcNet: async () => '',
    },
  );
  await overlay.attach(container(0, '10.0.200.1'));
  await mesh.reconciler.change();
  const write = async (change: Partial<TableChange>): Promise<void> => {
    state.table = changeTable(state.table, change);
    await overlay.reconciler.change();
    await mesh.reconciler.change();
  };
  return { kernel, state, forgotten, overlay, mesh, write };
}

/** The ranges are small, so that rows often claim the same address or port. */
const few = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { maxLength: 2 });
const taskId = fc.constantFrom('t0', 't1', 't2', 't3', 't4');
const serviceId = fc.constantFrom('s0', 's1', 's2');
const ports = few(fc.tuple(fc.constantFrom(81, 82), fc.constantFrom(80, 90))).map((pairs) =>
  pairs.map((pair) => port(...pair)),
);
const { ENDPOINT_STARTING, ENDPOINT_READY, ENDPOINT_DRAINING } = EndpointState;
const anyEndpoint = fc.record({
  taskId,
  serviceId,
  nodeId: fc.constantFrom('n1', 'n2', 'n3'),
  addresses: fc.subarray(['10.0.0.1', '10.0.0.2', '10.0.0.3', 'fd00::1'], { maxLength: 2 }),
  state: fc.constantFrom(ENDPOINT_STARTING, ENDPOINT_READY, ENDPOINT_READY, ENDPOINT_DRAINING),
  isCanary: fc.boolean(),
  ports,
});
const anyService = fc.record({
  serviceId,
  virtualIps: fc.subarray(['10.0.9.1', '10.0.9.2', 'fd00::9']),
  release: fc.constantFrom(undefined, createTableRelease({ canaryPercent: 10 })),
  ports,
});
const rarely = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.oneof({ weight: 3, arbitrary: fc.constant(undefined) }, item);
const anyStep = fc.record({
  setEndpoints: few(anyEndpoint.map(createTableEndpoint)),
  removedEndpoints: few(taskId),
  setServices: rarely(few(anyService.map(createTableService))),
  removedServices: rarely(few(serviceId)),
  setNodes: rarely(fc.subarray([node(1, 11), node(2), node(2, 12), node(3)], { maxLength: 1 })),
  removedNodes: rarely(fc.subarray(['n2', 'n3'])),
  silent: rarely(fc.subarray(['n2', 'n3'])),
  own: rarely(fc.tuple(fc.constantFrom(1, 2, 3), fc.constantFrom('', '10.0.0.1', '10.0.0.2'))),
  failures: rarely(fc.array(fc.boolean(), { minLength: 2, maxLength: 6 })),
  drift: rarely(fc.nat()),
});

type Bed = Awaited<ReturnType<typeof open>>;
type Step = typeof anyStep extends fc.Arbitrary<infer T> ? T : never;

/** Resolves to whether all writes have succeeded. */
async function take({ state, overlay, mesh }: Bed, step: Step): Promise<boolean> {
  const { silent, own, failures = [], drift: _, ...rows } = step;
  if (silent !== undefined) state.silent = new Set(silent);
  const change = Object.fromEntries(Object.entries(rows).filter(([, list]) => list));
  state.table = changeTable(state.table, change);
  state.failures = [...failures];
  const writes = [() => overlay.reconciler.change(), () => mesh.reconciler.change()];
  if (own !== undefined) writes.push(() => overlay.detach(container(...own).containerId));
  if (own?.[1]) writes.push(() => overlay.attach(container(...own)));
  let isWritten = true;
  for (const write of writes) {
    await write().catch((error: unknown) => {
      assert.ok(isShoalError(error) && error.message.includes('no memory'), String(error));
      isWritten = false;
    });
  }
  state.failures = [];
  return isWritten;
}

/** Leaves out neighbours and addresses: no write deletes those that are not needed any more. */
function contentOf({ kernel }: Bed): unknown[] {
  const tables = ['ip', 'ip6', 'netdev'].map((family) => ({ family, name: 'mesh' }));
  return ['o', 'gw'].map((name) => {
    const namespace = kernel.namespace(name);
    const { links, routes, tunnels, rules } = namespace.state;
    const listed = [...tables, balancer].map((table) => namespace.table(table));
    const rulesOf = (table: NftTable | undefined) =>
      table && { ...table, targets: new Map([...table.targets].map(([k, t]) => [k, t.rules])) };
    return [new Set(links.keys()), routes, tunnels, rules, listed.map(rulesOf)];
  });
}

test('slices: any changes, partial writes and drift → the kernel equals one written at once', async () => {
  const services = [0, 1].map((at) =>
    createTableService({
      serviceId: `s${at}`,
      virtualIps: [`10.0.9.${at + 1}`],
      ports: [port(81 + at)],
    }),
  );
  const steps = fc.array(anyStep, { minLength: 8, maxLength: 8 });
  const property = fc.property(steps, async (all) => {
    const bed = await open({ ...empty, services });
    const { kernel, state, forgotten, overlay, mesh } = bed;
    const containers = new Map<number, string>();
    let wasWritten = true;
    for (const step of all) {
      const { own, drift } = step;
      const before = backendsOf(state.table, state.silent);
      const routes = [...kernel.namespace('o').state.routes.values()];
      const lost = drift === undefined ? undefined : routes[drift % routes.length];
      if (lost !== undefined) await kernel.apply('o', [{ ...lost, kind: 'delete-route' }]);
      if (own !== undefined) containers.delete(own[0]);
      if (own?.[1]) containers.set(...own);
      forgotten.length = 0;
      const isWritten = await take(bed, step);
      const now = backendsOf(state.table, state.silent);
      if (wasWritten && isWritten)
        assert.deepEqual(new Set(forgotten), new Set([...before].filter((each) => !now.has(each))));
      wasWritten = isWritten;
      if (lost !== undefined) await overlay.reconciler.verify();
      for (const { reconciler } of isWritten ? [overlay, mesh] : [])
        assert.equal(describeVerification(await reconciler.verify()), '');
    }
    await bed.write({});
    const fresh = await open(state.table, state.silent);
    for (const own of containers) await fresh.overlay.attach(container(...own));
    assert.deepEqual(contentOf(bed), contentOf(fresh));
  });
  await fc.assert(property, { seed: 1, numRuns: runs(40) });
});

test('slices: a task and a container come and go → as many rows are read among 200 as among 10', async () => {
  const readsAmong = async (count: number): Promise<number[]> => {
    let reads = 0;
    const counted = <T extends object>(row: T): T =>
      new Proxy(row, {
        get(target, key) {
          reads++;
          return Reflect.get(target, key);
        },
      });
    const task = (at: number, service: number): TableEndpoint =>
      createTableEndpoint({
        ...{ taskId: `t${at}`, serviceId: `s${service}`, nodeId: 'n2', state: ENDPOINT_READY },
        addresses: [`10.0.0.${at + 1}`],
      });
    const range = Array.from({ length: count }, (_, at) => at);
    const serviceOf = (at: number) =>
      createTableService({
        serviceId: `s${at}`,
        virtualIps: [`10.0.9.${at + 1}`],
        ports: [port(at + 1)],
      });
    const { kernel, state, overlay, write } = await open({
      ...empty,
      endpoints: range.map((at) => counted(task(at, at))),
      services: range.map((at) => counted(serviceOf(at))),
    });
    const comeAndGo = async (): Promise<void> => {
      await write({ setEndpoints: [task(count, 0)] });
      await overlay.attach(container(1, '10.0.200.2'));
      await overlay.detach(container(1, '').containerId);
      await write({ removedEndpoints: [`t${count}`] });
    };
    // The first change builds the indexes of the table.
    await comeAndGo();
    [reads, kernel.readCount, kernel.applied.length, state.announcements] = [0, 0, 0, 0];
    await comeAndGo();
    return [reads, kernel.applied.length, kernel.readCount, state.announcements];
  };
  const small = await readsAmong(10);
  assert.deepEqual(await readsAmong(200), small);
  assert.deepEqual(small.slice(2), [0, 0]);
});

test('slices: another program has deleted the table → the next change restores all of it', async () => {
  const services = [1, 2].map((at) =>
    createTableService({ serviceId: `s${at}`, virtualIps: [`10.0.9.${at}`] }),
  );
  const { kernel, write } = await open({ ...empty, services });
  const changes = [{ kind: 'delete-table', table: balancer }] as const;
  await kernel.apply('o', [{ kind: 'change-tables', changes }]);
  const row = { serviceId: 's1', nodeId: 'n2', addresses: ['10.0.0.1'], state: ENDPOINT_READY };
  await write({ setEndpoints: [createTableEndpoint(row)] });
  const sandbox = must(kernel.namespaces.get('o'), 'the overlay has a namespace');
  assert.deepEqual(
    [sandbox.backends('10.0.9.1'), sandbox.elements('empty4')],
    [['10.0.0.1'], ['10.0.9.2']],
  );
});

test('verification: the stamp of the sandbox is that of a sound one → the kernel is not read', async () => {
  const { kernel, overlay } = await open(empty);
  const verify = async (stamp?: number) => {
    kernel.readCount = 0;
    return [
      describeVerification(await overlay.reconciler.verify(stamp)) !== '',
      kernel.readCount > 0,
    ];
  };
  assert.deepEqual(await verify(1), [false, true]);
  assert.deepEqual(await verify(1), [false, false]);
  assert.deepEqual(await verify(), [false, true]);
  await kernel.apply('o', [{ kind: 'delete-route', destination: '10.0.200.1' }]);
  assert.deepEqual(await verify(2), [true, true]);
  assert.deepEqual(await verify(2), [false, true]);
});
