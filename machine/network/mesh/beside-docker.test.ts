import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import {
  createNetworkTable,
  createTableNode,
  createTablePort,
  createTableService,
} from '#proto/gen/shoal';
import { NetworkExecutor } from '../executor.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import type { GatewayMesh } from '../types.ts';
import { NodeMesh } from './mesh.ts';

const gateway = createNetworkTable({
  networkId: 'gw',
  vni: 9000,
  gateway: true,
  mtu: 1450,
  nodes: [createTableNode({ nodeId: 'a', number: 1, address: '192.0.2.1' })],
  services: [
    createTableService({
      serviceId: 'web',
      ports: [createTablePort({ protocol: 6, published: 8080, target: 80 })],
    }),
  ],
});

/** A node on which an Engine listens on the published port. */
async function node() {
  const [clock, kernel] = [new FakeClock(), new ModelKernel()];
  await kernel.apply(undefined, [{ kind: 'add-namespace', name: 'shoal-gw' }]);
  const state = { tables: [gateway], tcp: 'header\n 0: 00000000:1F90 00000000:0000 0A 0\n' };
  const written: GatewayMesh[] = [];
  const features = { hasConntrack: false, hasEgressHook: false, hasIpv6: false };
  const mesh = new NodeMesh(
    { nodeId: 'a', namespacePrefix: 'shoal-', tunnelPort: 4789, ...features },
    {
      ...{ clock, kernel, executor: new NetworkExecutor({ kernel }), log: nullLogger },
      network: { setMesh: async (each) => void written.push(each), setBlock: () => undefined },
      tables: { table: () => undefined, tables: () => state.tables, onChange: () => () => {} },
      readProcNet: async (name) => (name === 'tcp' ? state.tcp : undefined),
      silentNodes: () => new Set(),
      dockerFirewall: { isPresent: true },
    },
  );
  await mesh.reconciler.change();
  return { clock, mesh, state, written };
}

test('mesh beside Docker: the Engine closes a port → noticed at the next look', async () => {
  const { mesh, state } = await node();
  assert.equal(await mesh.hasOtherListeners(), false);
  assert.equal(mesh.eagerPeriodMs, 250);
  state.tcp = '';
  assert.equal(await mesh.hasOtherListeners(), true);
});

test('mesh beside Docker: a port stays in use → the frequent looks end', async () => {
  const { clock, mesh } = await node();
  clock.advance(30_000);
  await mesh.reconciler.change();
  assert.equal(mesh.eagerPeriodMs, undefined);
});

test('mesh beside Docker: a new overlay → its id is closed to strangers, too', async () => {
  const { mesh, state, written } = await node();
  assert.equal(mesh.isOutdated, false);
  state.tables = [gateway, createNetworkTable({ networkId: 'app', vni: 8999 })];
  assert.equal(mesh.isOutdated, true);
  await mesh.reconciler.change();
  assert.deepEqual(written.at(-1)?.ownVnis, [8999, 9000]);
});
