import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { EndpointRole, EndpointState, NetworkTable, TableEndpoint } from '#proto/gen/shoal';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { patienceMs, planConnections, Silences } from './silences.ts';

test('silence: short, long, over → datagrams move; connections end; they are checked', async () => {
  const { ENDPOINT_READY: ready, ENDPOINT_DRAINING: draining } = EndpointState;
  const rows = [
    ['a', 'dns', ready],
    ['down', 'dns', draining],
    ['down', 'db', draining],
    ['up', 'cache', ready],
  ] as const;
  const endpoints = rows.map(([nodeId, serviceId, state]) =>
    TableEndpoint.create({ nodeId, serviceId, state, addresses: [`${serviceId}@${nodeId}`] }),
  );
  const [clock, kernel] = [new FakeClock(), new ModelKernel()];
  await kernel.apply(undefined, [{ kind: 'add-namespace', name: 'gw' }]);
  const tables = { tables: () => [NetworkTable.create({ gateway: true, endpoints })] };
  const deps = { clock, kernel, tables, log: nullLogger };
  const silences = new Silences({ nodeId: 'a', namespacePrefix: '', hasConntrack: true }, deps);
  const during = async (ms: number): Promise<string[]> => {
    kernel.applied.length = 0;
    await clock.advanceAsync(ms);
    return [...new Set(kernel.applied)];
  };
  silences.follow(new Set(['down', 'up']));
  assert.deepEqual(await during(patienceMs - 1), ['rebalance connections of dns@down']);
  assert.deepEqual(await during(1), ['end connections of dns@down db@down']);
  silences.follow(new Set(['up']));
  assert.deepEqual(await during(patienceMs), ['check connections of dns@down db@down']);
  assert.deepEqual(await during(10 * patienceMs), []);
  silences.setConnected(true);
  assert.deepEqual(await during(patienceMs), ['check connections of dns@a']);
  silences.setConnected(true);
  assert.deepEqual(await during(patienceMs), []);
  silences.stop();
});

test('silence of a primary without a successor → attempts are forgotten, and later all connections end', () => {
  const [state, role] = [EndpointState.ENDPOINT_READY, EndpointRole.ROLE_PRIMARY];
  const row = TableEndpoint.create({ nodeId: 'b', serviceId: 'db', state, role, addresses: ['x'] });
  const [table, silent] = [NetworkTable.create({ endpoints: [row] }), new Set(['b'])];
  const kinds = [0, patienceMs].map((ms) => planConnections(table, silent, silent, ms)[0]?.kind);
  assert.deepEqual(kinds, ['rebalance-flows', 'end-connections']);
});
