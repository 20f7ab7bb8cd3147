/** The file of the network tables after damage. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createNetworkTable,
  createTableComposeNames,
  createTableEndpoint,
  createTableFloating,
  createTableRelease,
  createTableRoute,
  createTableService,
} from '#proto/gen/shoal';
import { parseTables, renderTables } from './table-file.ts';

const endpoints = [createTableEndpoint({ taskId: 'task1', addresses: ['10.0.1.5'] })];
const table = createNetworkTable({ networkId: 'net1', version: 7, endpoints });
const tables = new Map([['net1', table]]);

test('saved tables: any flipped bit → refused, or read as they were written', () => {
  const bytes = Buffer.from(renderTables(tables));
  assert.deepEqual(parseTables(bytes.toString()), tables);
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    const damaged = bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte));
    let read = tables as ReturnType<typeof parseTables>;
    try {
      read = parseTables(Buffer.from(damaged).toString());
    } catch (error) {
      assert.ok(error instanceof SyntaxError || error instanceof TypeError);
    }
    assert.deepEqual(read, tables, `bit ${bit}`);
  }
});

test('saved tables: routes and a release → kept', () => {
  const routed = createTableEndpoint({ routePorts: { 'shop.test/api': 80 }, isEncrypted: true });
  const routes = [createTableRoute({ host: 'shop.test', path: '/api', isH2c: true })];
  const release = createTableRelease({ canaryPercent: 10, previewToken: 'token' });
  const services = [createTableService({ routes, release, drainMs: 5 }), createTableService()];
  const saved = new Map([['net1', { ...table, endpoints: [routed], services }]]);
  assert.deepEqual(parseTables(renderTables(saved)), saved);
});

test('saved tables: rows of version 0.2.0 → without routes and releases', () => {
  const old = { networkId: 'net1', endpoints: [{ taskId: 't' }], services: [{ serviceId: 's' }] };
  const read = parseTables(JSON.stringify({ version: 1, tables: [old] })).get('net1');
  assert.deepEqual(read?.endpoints, [createTableEndpoint({ taskId: 't' })]);
  assert.deepEqual(read?.services, [createTableService({ serviceId: 's' })]);
});

test('saved tables: nested messages of version 0.5.0 → with the fields of later versions', () => {
  const [floating, compose] = [{ routerId: 3 }, { stack: 'shop', links: [] }];
  const old = { networkId: 'net1', nodes: [{ floating }], services: [{ compose }] };
  const read = parseTables(JSON.stringify({ version: 1, tables: [old] })).get('net1');
  assert.deepEqual(read?.nodes[0]?.floating, createTableFloating(floating));
  assert.deepEqual(read?.services[0]?.compose, createTableComposeNames(compose));
});

test('saved tables: no checksum, as version 0.2.0 writes them → read', () => {
  assert.deepEqual(parseTables(JSON.stringify({ version: 1, tables: [table] })), tables);
});
