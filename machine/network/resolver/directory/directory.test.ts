import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { changeRows } from '#model/network/table-rows';
import type { NetworkTable } from '#proto/gen/shoal';
import { makeClient, makeTable, makeTables, webTask } from '../testing/tables.ts';
import type { DnsClient } from '../types.ts';
import type { NodeClients } from './clients.ts';
import { Directory, type DirectoryUpdate } from './directory.ts';
import { NameServer } from './name-server.ts';
import { DirectoryUpdates } from './updates.ts';

function nodeWith(clients: Record<string, DnsClient>, unknown: string[] = []): NodeClients {
  const addresses = [...Object.keys(clients), ...unknown];
  return { addresses, clients: new Map(Object.entries(clients)), localTables: new Map() };
}

function withTasks(table: NetworkTable, set: number[], removed: number[]): NetworkTable {
  const rows = set.map((slot) => webTask(slot));
  const keys = removed.map((slot) => `t${slot}`);
  return { ...table, endpoints: changeRows(table.endpoints, rows, keys, ({ taskId }) => taskId) };
}

const sent = (update: DirectoryUpdate): DirectoryUpdate => JSON.parse(JSON.stringify(update));

test('directory: any changes, restarts and hand-overs → it has what the agent has, and no more', async () => {
  const slots = fc.array(fc.nat(9), { maxLength: 4 });
  const networkId = fc.constantFrom('n1', 'n2');
  const step = fc.record({
    change: fc.tuple(networkId, slots, slots),
    clients: fc.option(fc.dictionary(fc.constantFrom('a', 'b', 'c'), networkId)),
    event: fc.constantFrom('none', 'none', 'agent restarts', 'hand-over'),
  });
  const property = fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
    const tables = new Map(['n1', 'n2'].map((id) => [id, makeTable({ networkId: id })]));
    let [directory, updates, node] = [new Directory(), new DirectoryUpdates(), nodeWith({})];
    for (const { change, clients, event } of steps) {
      const [id, set, removed] = change;
      tables.set(id, withTasks(tables.get(id) ?? makeTable(), set, removed));
      const entries = Object.entries(clients ?? {}).map(([address, network]) => [
        address,
        makeClient({ networkIds: [network] }),
      ]);
      if (clients !== null) node = nodeWith(Object.fromEntries(entries));
      if (event === 'agent restarts') updates = new DirectoryUpdates();
      directory.apply(sent(updates.next(node, makeTables(...tables.values()))));
      if (event === 'hand-over') {
        const snapshot = sent(directory.snapshot());
        directory = new Directory();
        directory.apply(snapshot);
      }
      for (const each of ['a', 'b', 'c'])
        assert.deepEqual(directory.client(each), node.clients.get(each));
      for (const [each, table] of tables) {
        const isUsed = [...node.clients.values()].some(({ networkIds }) => networkIds[0] === each);
        // JSON omits fields that are undefined.
        assert.deepEqual(
          directory.table(each),
          isUsed ? JSON.parse(JSON.stringify(table)) : undefined,
        );
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('directory: a restarted agent does not know a container or a table yet → both stay', () => {
  const directory = new Directory();
  const clients = { a: makeClient(), b: makeClient({ taskId: '' }) };
  directory.apply(new DirectoryUpdates().next(nodeWith(clients), makeTables(makeTable())));
  directory.apply(new DirectoryUpdates().next(nodeWith({ a: clients.a }, ['b']), makeTables()));
  assert.deepEqual([directory.client('b'), directory.table('net1')], [clients.b, makeTable()]);
});

test('directory: one endpoint of a thousand is replaced → the update has at most two rows', () => {
  const node = nodeWith({ a: makeClient() });
  const table = makeTable({ endpoints: Array.from({ length: 1_000 }, (_, at) => webTask(at)) });
  const updates = new DirectoryUpdates();
  updates.next(node, makeTables(table));
  assert.deepEqual(updates.next(node, makeTables(table)), { clients: [], tables: [] });
  const { tables } = updates.next(node, makeTables(withTasks(table, [1_000], [7])));
  assert.deepEqual(
    tables.map(({ endpoints, services }) => [endpoints.rows.length, services.rows.length]),
    [[2, 0]],
  );
});

test('name server: resolv.conf of the node changes or is missing → new or last known servers', () => {
  const clock = new FakeClock();
  let text: string | undefined;
  const readResolvConf = (): string => text ?? assert.fail('no such file');
  const server = new NameServer({
    clock,
    random: seededRandom(1),
    log: nullLogger,
    readResolvConf,
  });
  const seen = [undefined, 'nameserver 127.0.0.53', undefined, 'nameserver 10.0.0.1'].map((now) => {
    text = now;
    clock.advance(1_001);
    return server.nodeServers().join();
  });
  assert.deepEqual(seen, ['', '127.0.0.53', '127.0.0.53', '10.0.0.1']);
});
