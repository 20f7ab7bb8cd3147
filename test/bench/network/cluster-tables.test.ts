import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  far,
  gatewayTable,
  late,
  lateChange,
  overlayTable,
  serviceNames,
} from './cluster-tables.ts';

test('overlay table: 5,000 services → unique addresses within the subnet', () => {
  const table = overlayTable(1, { services: 5_000, replicas: 1, lateReplicas: 10 });
  const addresses = [
    ...table.endpoints.flatMap((endpoint) => endpoint.addresses),
    ...table.services.flatMap((service) => service.virtualIps),
  ];
  assert.equal(table.services.length, 5_000);
  assert.equal(new Set(serviceNames(table)).size, 5_000);
  assert.equal(new Set(addresses).size, addresses.length);
  for (const address of addresses) assert.match(address, /^10\.0\.(\d+)\.([1-9]\d*)$/);
});

test('overlay table: late service → no endpoint until the change adds it', () => {
  const isLate = ({ serviceId }: { readonly serviceId: string }) => serviceId === late.name;
  assert.equal(overlayTable(1).endpoints.some(isLate), false);
  const coming = lateChange(4, true);
  assert.deepEqual([coming.fromVersion, coming.toVersion], [4, 5]);
  assert.equal(coming.setEndpoints.every(isLate), true);
  assert.deepEqual(
    lateChange(5, false).removedEndpoints,
    coming.setEndpoints.map(({ taskId }) => taskId),
  );
});

test('gateway table: container without a gateway address → no endpoint', () => {
  assert.deepEqual(gatewayTable(1, new Map()).endpoints, []);
  const [endpoint, ...others] = gatewayTable(2, new Map([[far.name, '10.255.2.7']])).endpoints;
  assert.deepEqual(endpoint?.addresses, ['10.255.2.7']);
  assert.deepEqual(others, []);
});
