import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { applyMessage, withoutPatches } from '#agent/tables/apply';
import { must } from '#lib/assert';
import { digestsOf } from '#model/network/table-digests';
import {
  NetworkTable,
  TableEndpoint,
  TableNode,
  TableService,
  TablesMessage,
} from '#proto/gen/shoal';
import { TaskState } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { Buckets } from './buckets.ts';
import { sharedTablesService } from './shared-encoding.ts';
import { openAgent, withCluster } from './testing/small-cluster.ts';
import { comparable, FakeAgent } from './testing/tables-bench.ts';
import { rowsOfMessage } from './watcher.ts';

const { encode } = sharedTablesService.methods.watch.response;

/** Each number says what a row is like: 0 is absent, 1 lacks its reported value, and so on. */
function tableOf(kinds: readonly number[], head: Partial<NetworkTable>): NetworkTable {
  const rows = kinds
    .map((kind, at) => ({ kind, at, id: `r${at}`, name: kind === 4 ? 'other' : 'name' }))
    .map((row) => ({ ...row, value: row.kind === 1 ? [] : [`value${row.kind}`] }))
    .filter(({ kind }) => kind > 0);
  const third = (rest: number): typeof rows => rows.filter(({ at }) => at % 3 === rest);
  return NetworkTable.create({
    networkId: 'a',
    ...head,
    nodes: third(0).map(({ id, name, value }) =>
      TableNode.create({ nodeId: id, hostname: name, wireguardKey: value.join() }),
    ),
    endpoints: third(1).map(({ id, name, value }) =>
      TableEndpoint.create({ taskId: id, names: [name], addresses: value }),
    ),
    services: third(2).map(({ id, name }) => TableService.create({ serviceId: id, name })),
  });
}

function received(before: NetworkTable, fields: Partial<TablesMessage>): object {
  const tables = new Map([['a', before]]);
  const message = TablesMessage.decode(encode(TablesMessage.create(fields)));
  const result = applyMessage(tables, withoutPatches(tables, message));
  assert.equal(result.kind, 'applied');
  const table = must(result.tables.get('a'), 'it was sent');
  return { ...comparable(table), version: table.version };
}

test('resume: any two tables → a patch gives the node what the whole table gives it', async () => {
  const kinds = fc.array(fc.nat(4), { minLength: 20, maxLength: 200, size: 'max' });
  const edits = fc.array(fc.tuple(fc.nat(199), fc.nat(4)), { maxLength: 6 });
  let patched = 0;
  const property = fc.property(kinds, edits, fc.boolean(), fc.nat(1), (old, all, gateway, mtu) => {
    const edited = new Map(all);
    const before = tableOf(old, { version: 1, gateway, encrypted: true });
    const head = { networkId: 'a', version: 2, gateway, encrypted: true, mtu };
    const now = tableOf(
      old.map((kind, at) => edited.get(at) ?? kind),
      head,
    );
    const buckets = new Buckets([...now.nodes, ...now.services, ...before.endpoints]);
    for (const row of [...before.endpoints, ...now.endpoints]) buckets.toggle(row);
    const patch = buckets.patchFor(digestsOf(before), NetworkTable.create(head));
    if (patch === undefined) return;
    patched++;
    assert.deepEqual(received(before, { patches: [patch] }), received(before, { tables: [now] }));
  });
  await fc.assert(property, { seed: 3, numRuns: runs(100) });
  assert.ok(patched > 10);
});

test('resume: a new leader → no rows for a current node, few for one behind, all for other digests', () =>
  withCluster(async (bench) => {
    for (let at = 0; at < 200; at++) await bench.addTask(`x${at}`, 'web', 'n1', `10.0.1.${at + 9}`);
    const behind = await openAgent(bench, 'n2');
    await behind.close();
    await bench.setTask('x7', { state: TaskState.FAILED });
    const current = await openAgent(bench, 'n1');
    await bench.newLeader();
    const rowsFor = async (agent: FakeAgent, request = {}): Promise<number> => {
      await agent.close();
      agent.messages.length = 0;
      await agent.open({ wireguardKey: `key-${agent.nodeId}`, ...request });
      const ofNetwork = agent.messages.map((message) => ({
        ...message,
        tables: message.tables.filter(({ networkId }) => networkId === 'a'),
        patches: message.patches.filter(({ table }) => table?.networkId === 'a'),
      }));
      return ofNetwork.reduce((sum, message) => sum + rowsOfMessage(message), 0);
    };
    assert.equal(await rowsFor(current), 0);
    const rows = await rowsFor(behind);
    assert.ok(rows > 0 && rows < 50, `${rows} rows`);
    const fresh = new FakeAgent(bench, 'n1');
    assert.equal(await rowsFor(fresh), 204);
    const expected = must(fresh.tables.get('a'), 'it was sent');
    for (const { tables } of [current, behind]) {
      assert.deepEqual(comparable(must(tables.get('a'), 'it was sent')), comparable(expected));
      assert.equal(tables.get('a')?.version, expected.version);
    }
    for (const length of [0, 5, 24, 8_192]) {
      assert.equal(await rowsFor(behind, { digests: { a: new Uint8Array(length) } }), 204);
    }
    assert.equal(
      await rowsFor(behind, { digests: {} }),
      204,
      'a node without tables sends no digests',
    );
  }));
