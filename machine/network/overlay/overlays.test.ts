import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { createNetworkTable, createTableNode, type NetworkTable } from '#proto/gen/shoal';
import { NetworkExecutor } from '../executor.ts';
import { loopbackUp } from '../kernel/operations.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { overlayNamespace } from '../names.ts';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import type { NetworkStep } from '../types.ts';
import { Overlays } from './overlays.ts';

const prefix = 's-';
const tableOf = (networkId: string) =>
  createNetworkTable({
    networkId,
    vni: 4098,
    subnets: ['10.0.2.0/24'],
    mtu: 1450,
    nodes: [createTableNode({ nodeId: 'a', number: 1, address: '192.0.2.1' })],
  });

/** Runs `story` while the cleanup of two networks of an earlier run is paused at the first. */
async function duringTidying(
  story: (bench: {
    readonly submitted: readonly string[];
    readonly joined: (networkId: string) => Promise<void>;
    readonly second: string;
    readonly goOn: () => Promise<void>;
  }) => Promise<void>,
): Promise<void> {
  const ids = ['one', 'two'];
  const submitted: string[] = [];
  const begun = Promise.withResolvers<string>();
  const held = Promise.withResolvers<void>();
  const executor = {
    submit: async (sandbox: string, steps: readonly NetworkStep[]) => {
      begun.resolve(sandbox);
      if (sandbox === (await begun.promise)) await held.promise;
      submitted.push(renderSteps(steps));
    },
  };
  const kernel = new ModelKernel();
  for (const id of ids)
    await kernel.apply(undefined, [{ kind: 'add-namespace', name: overlayNamespace(prefix, id) }]);
  const tables = new Map<string, NetworkTable>();
  const options = { nodeId: 'a', tunnelPort: 4789, namespacePrefix: prefix };
  const overlays = new Overlays(
    { ...options, hasConntrack: false },
    {
      kernel,
      executor: executor as unknown as NetworkExecutor,
      tables: {
        table: (id) => tables.get(id),
        tables: () => [...tables.values()],
        onChange: () => () => undefined,
      },
      clock: new FakeClock(),
      silentNodes: () => new Set(),
      wireguard: { ready: async () => undefined },
    },
  );
  await overlays.recover();
  await overlays.start();
  const tidied = overlays.retain([]);
  const name = await begun.promise;
  const first = ids.find((id) => overlayNamespace(prefix, id) === name) ?? '';
  await story({
    submitted,
    second: ids.find((id) => id !== first) ?? '',
    joined: (networkId) => {
      tables.set(networkId, tableOf(networkId));
      const containerId = 'c'.repeat(64);
      const port = { containerId, namespace: 'c1', device: 'eth1', addresses: ['10.0.2.2'] };
      return overlays.attach({ networkId, networkName: networkId, ...port });
    },
    goOn: async () => {
      held.resolve();
      await tidied;
    },
  });
}

test('overlays: container joins a network during its cleanup → namespace stays', () =>
  duringTidying(async ({ submitted, joined, second, goOn }) => {
    await joined(second);
    const { length } = submitted;
    await goOn();
    const later = submitted.slice(length).join('\n');
    assert.ok(!later.includes(`netns delete ${overlayNamespace(prefix, second)}`), later);
  }));

test('overlays: table of a found namespace arrives late → applied only after the write', async () => {
  const kernel = new ModelKernel();
  await kernel.apply(undefined, [{ kind: 'add-namespace', name: overlayNamespace(prefix, 'one') }]);
  const tables: NetworkTable[] = [];
  const overlays = new Overlays(
    { nodeId: 'a', tunnelPort: 4789, namespacePrefix: prefix, hasConntrack: false },
    {
      kernel,
      executor: new NetworkExecutor({ kernel }),
      tables: { table: () => tables[0], tables: () => tables, onChange: () => () => undefined },
      clock: new FakeClock(),
      silentNodes: () => new Set(),
      wireguard: { ready: async () => undefined },
    },
  );
  await overlays.recover();
  await overlays.start();
  tables.push({ ...tableOf('one'), version: 7 });
  overlays.changed(['one']);
  assert.equal(overlays.applied().get('one'), undefined);
  await overlays.applyChanges();
  assert.equal(overlays.applied().get('one'), 7);
});

/** The network `one` with a container in the namespace `c1`. */
async function withContainer(addresses = ['10.0.2.2'], losesTable = false) {
  const kernel = new ModelKernel();
  await kernel.apply(undefined, [{ kind: 'add-namespace', name: 'c1' }]);
  await kernel.apply('c1', [loopbackUp]);
  const tables = [{ ...tableOf('one'), subnets: ['10.0.2.0/24', 'fd00::/64'] }];
  if (losesTable) kernel.onApplied = () => void tables.pop();
  const overlays = new Overlays(
    { nodeId: 'a', tunnelPort: 4789, namespacePrefix: prefix, hasConntrack: false },
    {
      kernel,
      executor: new NetworkExecutor({ kernel }),
      tables: { table: () => tables[0], tables: () => tables, onChange: () => () => undefined },
      clock: new FakeClock(),
      silentNodes: () => new Set(),
      wireguard: { ready: async () => undefined },
    },
  );
  const port = { containerId: 'c'.repeat(64), namespace: 'c1', device: 'eth1', addresses };
  await overlays.attach({ networkId: 'one', networkName: 'one', ...port });
  const verify = async () => (await overlays.verify()).get('one');
  return { kernel, overlays, port, verify };
}

test('overlays: the table is withdrawn during an attach → the container gets its route', async () => {
  const { kernel } = await withContainer(['10.0.2.2'], true);
  const { routes = [] } = (await kernel.read('c1')) ?? {};
  assert.ok(routes.some(({ destination }) => destination === '10.0.2.0/24'));
});

test('overlays: the first attach fails halfway, the container leaves → no namespace stays', async () => {
  const { kernel, overlays, port } = await withContainer();
  await overlays.detach(port.containerId);
  const names = () => kernel.listNamespaces(overlayNamespace(prefix, ''));
  kernel.onApplied = ({ kind }) => {
    if (kind === 'add-namespace') throw new ShoalError('unavailable', 'Cannot allocate memory');
  };
  await assert.rejects(overlays.attach({ networkId: 'one', networkName: 'one', ...port }));
  kernel.onApplied = () => undefined;
  assert.equal((await names()).size, 1);
  await overlays.detach(port.containerId);
  assert.equal((await names()).size, 0);
});

test('verify: a neighbour was deleted → reported and restored', async () => {
  const { kernel, verify } = await withContainer();
  const sandbox = kernel.namespace(overlayNamespace(prefix, 'one'));
  const key = '10.0.2.2 dev v-cccccccccccc';
  sandbox.deleteNeighbour(key);
  assert.equal(await verify(), `repaired: missing neighbour ${key}`);
  assert.ok(sandbox.state.neighbours.has(key));
});

test('verify: a container has lost its address and route → reported and restored', async () => {
  const { kernel, verify } = await withContainer();
  const { state } = kernel.namespace('c1');
  await kernel.apply('c1', [
    { kind: 'delete-route', destination: '10.0.2.0/24' },
    { kind: 'delete-address', device: 'eth1', address: '10.0.2.2/24' },
  ]);
  assert.match((await verify()) ?? '', /^repaired: missing address .*\nrepaired: missing route /);
  assert.deepEqual(kernel.namespace('c1').state, state);
  assert.equal(await verify(), '');
});

test('verify: a container has disabled IPv6 → not a fault', async () => {
  const { kernel, verify } = await withContainer(['10.0.2.2', 'fd00::2']);
  await kernel.apply('c1', [
    { kind: 'delete-address', device: 'lo', address: '::1/128' },
    { kind: 'delete-address', device: 'eth1', address: 'fd00::2/64' },
  ]);
  assert.equal(await verify(), '');
});
