import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { changeTable } from '#model/network/table-rows';
import {
  createTableEndpoint,
  createTableService,
  type EndpointState,
  type NetworkTable,
} from '#proto/gen/shoal';
import { type NameEntry, namesOf } from '../network-names.ts';
import { makeTable } from '../testing/tables.ts';
import { Directory, patchOf } from './directory.ts';

const names = ['a', 'b', 'c'];
const addresses = ['10.0.0.1', '10.0.0.2', 'fd00::1'];
const taskIds = ['t0', 't1', 't2', 't3'];

function answersOf(table: NetworkTable): unknown[] {
  const index = namesOf(table);
  const sorted = (entry: NameEntry | undefined) =>
    entry && [
      entry.ttl,
      entry.addresses.toSorted(),
      entry.tasks.map(({ taskId }) => taskId).sort(),
    ];
  return [
    ...names.flatMap((name) => [sorted(index.find(name)), sorted(index.findTasks(name))]),
    ...addresses.map((address) => index.nameOf(address)),
    ...taskIds.map((id) => index.endpointOf(id)),
  ];
}

test('names: any changes of a table → one index follows them, and answers like a new one', async () => {
  const few = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { maxLength: 2 });
  const [taskId, serviceId] = [fc.constantFrom(...taskIds), fc.constantFrom('s0', 's1')];
  const [someNames, someAddresses] = [few(fc.constantFrom(...names)), fc.subarray(addresses)];
  const state = fc.constantFrom<EndpointState>(0, 1, 2);
  const task = {
    taskId,
    serviceId,
    state,
    started: fc.boolean(),
    names: someNames,
    addresses: someAddresses,
  };
  const service = {
    serviceId,
    name: fc.constantFrom(...names),
    aliases: someNames,
    virtualIps: someAddresses,
  };
  const change = fc.record({
    setEndpoints: few(fc.record(task).map(createTableEndpoint)),
    removedEndpoints: few(taskId),
    setServices: few(fc.record(service).map(createTableService)),
    removedServices: few(serviceId),
  });
  const property = fc.property(fc.array(change), (changes) => {
    const directory = new Directory();
    let table = makeTable({ endpoints: [], services: [] });
    const update = (before: NetworkTable | undefined): NetworkTable => {
      directory.apply({ clients: [], tables: [patchOf(before, table)] });
      return must(directory.table(table.networkId), 'the directory has the table');
    };
    const index = namesOf(update(undefined));
    for (const each of changes) {
      const before = table;
      table = changeTable(table, each);
      const followed = update(before);
      assert.equal(namesOf(followed), index);
      assert.deepEqual(answersOf(followed), answersOf(table));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
