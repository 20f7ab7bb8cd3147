/** The file of the network tables after damage. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deepEqual } from '#model/base/equal';
import {
  createNetworkTable,
  createTableEndpoint,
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
  assert.ok(deepEqual([...parseTables(renderTables(saved))], [...saved]));
});
