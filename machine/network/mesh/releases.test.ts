/** What a release and routes change in the balancers of published ports and service addresses. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import {
  createNetworkTable,
  createTableEndpoint,
  createTableNode,
  createTablePort,
  createTableRelease,
  createTableService,
  EndpointState,
  type NetworkTable,
  type TableEndpoint,
} from '#proto/gen/shoal';
import { desiredOverlay } from '../overlay/desired.ts';
import { backendsOf } from '../rows/backends.ts';
import type { DesiredSandbox } from '../sandbox/desired.ts';
import { desiredMesh } from './desired.ts';

const own = createTableNode({ nodeId: 'a', number: 1, address: '192.0.2.1' });
const ports = [createTablePort({ protocol: 6, published: 8080, target: 80 })];
const options = { nodeId: 'a', tunnelPort: 4789, hasEgressHook: true, hasIpv6: true };

function task(last: number, more: Partial<TableEndpoint> = {}): TableEndpoint {
  const addresses = [`10.0.0.${last}`, `fd00::${last}`];
  const state = EndpointState.ENDPOINT_READY;
  return createTableEndpoint({ serviceId: 'web', nodeId: 'a', addresses, state, ports, ...more });
}

function tableOf(...endpoints: readonly TableEndpoint[]): NetworkTable {
  const release = createTableRelease({ canaryPercent: 10 });
  const virtualIps = ['10.0.0.200', 'fd00::200'];
  const services = [createTableService({ serviceId: 'web', ports, virtualIps, release })];
  return createNetworkTable({ vni: 1, nodes: [own], services, endpoints });
}

/** For each chain: the stable backends, those of the canary, and the canary's lots. */
function sidesIn({ tables }: DesiredSandbox): unknown[] {
  return tables.flatMap(({ targets }) =>
    [...targets.values()].map(({ balancer }) => [
      balancer?.backends.map(({ address }) => address).join(),
      balancer?.canary?.backends.map(({ address }) => address).join(),
      balancer?.canary?.lots.length,
    ]),
  );
}

const builders = {
  'published port': (table: NetworkTable, silent: ReadonlySet<string>) =>
    desiredMesh(table, own, silent, options),
  'service address': (table: NetworkTable, silent: ReadonlySet<string>) =>
    must(desiredOverlay(table, [], silent, options), 'the node is in the table'),
};
const standby = task(3, { state: EndpointState.ENDPOINT_STANDBY, nodeId: 'b' });

for (const [title, build] of Object.entries(builders)) {
  const table = tableOf(task(1), task(2, { isCanary: true, nodeId: 'b' }), standby);

  test(`${title}: a release → both families are split, without tasks on standby`, () => {
    assert.deepEqual(sidesIn(build(table, new Set())), [
      ['10.0.0.1', '10.0.0.2', 20],
      ['fd00::1', 'fd00::2', 20],
    ]);
  });

  test(`${title}: the canary’s node is silent → the stable side gets everything`, () => {
    assert.deepEqual(sidesIn(build(table, new Set(['b']))), [
      ['10.0.0.1', undefined, undefined],
      ['fd00::1', undefined, undefined],
    ]);
  });
}

test('connections: a task on standby → kept, also while its node is silent', () => {
  assert.deepEqual([...backendsOf(tableOf(standby), new Set())], standby.addresses);
  assert.equal(backendsOf(tableOf(standby), new Set(['b'])).size, 2);
});

test('published port: a routed task from before the port → it gets no connections', () => {
  const table = tableOf(task(1, { ports: [], routePorts: { 'shop.test': 80 } }));
  assert.deepEqual(sidesIn(desiredMesh(table, own, new Set(), options)), []);
});

test('published port: a route has its number → the edge is not sent to the target port', () => {
  const redirects = (port: number): number | undefined => {
    const table = tableOf(task(1, { routePorts: { 'shop.test': port } }));
    return desiredMesh(table, own, new Set(), options).tables[0]?.maps.get('task_redirects')
      ?.elements.size;
  };
  assert.deepEqual([redirects(80), redirects(8080)], [1, 0]);
});
