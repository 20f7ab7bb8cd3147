/** Counts the work for one endpoint, from the commit on the leader to the copy on a node. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyMessage, type Tables as Copies } from '#agent/tables/apply';
import { must } from '#lib/assert';
import { StreamWaiter } from '#lib/rpc/stream-waiter';
import { digestsOf } from '#model/network/table-digests';
import { diffTables, findEndpoint } from '#model/network/table-rows';
import { TablesMessage, WatchTablesRequest } from '#proto/gen/shoal';
import { TaskState } from '#proto/gen/swarm';
import { NodeReports } from './node-reports.ts';
import { sharedTablesService } from './shared-encoding.ts';
import { Tables } from './tables.ts';
import { TablesBench } from './testing/tables-bench.ts';
import { Watcher } from './watcher.ts';

const encodeParts = must(sharedTablesService.methods.watch.response.encodeParts, 'it is shared');
const nodeIds = ['n1', 'n2', 'n3'];

/** The store and the tables keep their rows in maps. A loop over a map counts as its size. */
function mapAccessesOf(work: () => void): number {
  const { prototype } = Map;
  const originals = Object.getOwnPropertyDescriptors(prototype);
  let accesses = 0;
  for (const name of ['get', 'set', 'keys', 'values', 'entries', 'forEach', Symbol.iterator]) {
    const original = Reflect.get(prototype, name);
    Reflect.set(prototype, name, function (this: typeof prototype, ...parameters: unknown[]) {
      accesses += name === 'get' || name === 'set' ? 1 : this.size;
      return Reflect.apply(original, this, parameters);
    });
  }
  try {
    work();
  } finally {
    Object.defineProperties(prototype, originals);
  }
  return accesses;
}

async function benchWith(taskCount: number): Promise<TablesBench> {
  const bench = new TablesBench();
  for (const [at, id] of nodeIds.entries()) await bench.addNode(id, at + 1);
  await bench.addNetwork('a', 4097);
  await bench.addService('web', ['a']);
  await bench.addTask('t0', 'web', 'n1', '10.0.1.3');
  const first = must(bench.store.view.task.get('t0'), 'it was added');
  await bench.store.update((tx) => {
    for (let at = 1; at < taskCount; at++) {
      tx.create('task', { ...first, id: `t${at}`, nodeId: `n${1 + (at % nodeIds.length)}` });
    }
  });
  return bench;
}

/** The costs of an endpoint that comes, becomes ready, drains and goes. */
async function costsAmong(taskCount: number): Promise<object[]> {
  const bench = await benchWith(taskCount);
  const tables = new Tables(bench.store, new NodeReports(), 1);
  tables.markAllStale();
  tables.refresh();
  bench.store.watch((commit) => tables.follow(commit));
  const table = must(tables.get('a'), 'the network has a table');
  let copies: Copies = new Map([['a', table.toMessage()]]);
  const request = WatchTablesRequest.create({ digests: { a: digestsOf(table.toMessage()) } });
  const watchers = nodeIds.map(
    (id) =>
      new Watcher(
        id,
        request,
        new StreamWaiter(new AbortController().signal, () => {}),
        bench.clock,
      ),
  );
  const send = (): Uint8Array[] => {
    tables.refresh();
    return watchers.flatMap((watcher) => {
      watcher.markChanged(['a']);
      return watcher
        .messages((id) => tables.get(id), [])
        .flatMap(encodeParts)
        .filter(({ length }) => length > 0);
    });
  };
  send();
  // The first look-up builds the index of the copy.
  findEndpoint(table.toMessage(), 't0');
  const costs: object[] = [];
  const count = (): void => {
    let sent: Uint8Array[] = [];
    const leader = mapAccessesOf(() => {
      sent = send();
    });
    const bytes = must(sent[0], 'the endpoint has changed');
    assert.deepEqual(
      sent.map((each) => each === bytes),
      [true, true, true],
      'all nodes get one buffer',
    );
    const node = mapAccessesOf(() => {
      const result = applyMessage(copies, TablesMessage.decode(bytes));
      assert.equal(result.kind, 'applied');
      assert.equal(diffTables(copies.get('a'), result.tables.get('a')).endpoints.length, 1);
      copies = result.tables;
    });
    costs.push({ leader, bytes: bytes.length, node });
  };
  await bench.addTask('new', 'web', 'n2', '10.0.1.4');
  count();
  const { RUNNING, SHUTDOWN } = TaskState;
  for (const step of [{ state: RUNNING }, { desired: SHUTDOWN }, { state: SHUTDOWN }]) {
    await bench.setTask('new', step);
    count();
  }
  return costs;
}

test('network tables: an endpoint comes and goes → the same work and bytes among 10 and 5,000', async () => {
  assert.deepEqual(await costsAmong(5_000), await costsAmong(10));
});
