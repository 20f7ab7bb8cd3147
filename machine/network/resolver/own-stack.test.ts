import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { seededRandom } from '#lib/random';
import { stackLabel } from '#model/access/roles';
import { composeNamesOf, containerNameLabel, linksLabel } from '#model/network/compose-names';
import { EndpointState, type NetworkTable, TableEndpoint, TableService } from '#proto/gen/shoal';
import { Annotations } from '#proto/gen/swarm';
import { resolve } from './answer.ts';
import { Directory, patchOf } from './directory/directory.ts';
import { ENDPOINT_READY, makeClient, makeTable, makeTables } from './testing/tables.ts';
import type { TablesView } from './types.ts';

/** The name of one begins with that of the other. The index is the third byte of their addresses. */
const stacks = ['shop', 'shop_staging', 'other'];
const networkNames = ['a-proxy', 'default', 'z-proxy'];

/** The service `my.api` of one stack. */
interface Api {
  readonly stack: string;
  readonly networks: readonly string[];
  readonly hasVip: boolean;
  readonly states: readonly EndpointState[];
}

function rowsOf(api: Api, network: string): Partial<NetworkTable> {
  const { stack, hasVip, states } = api;
  const name = `${stack}_my-api`;
  const prefix = `10.${networkNames.indexOf(network)}.${stacks.indexOf(stack)}`;
  const labels = { [stackLabel]: stack, [containerNameLabel]: 'the-api' };
  const ofTasks = ['Box', 'api2-{{ .Task.Slot }}'];
  const service = TableService.create({
    serviceId: name,
    name,
    aliases: ['backend', 'my.api'],
    virtualIps: hasVip ? [`${prefix}.99`] : [],
    compose: composeNamesOf(Annotations.create({ labels }), ofTasks),
  });
  const endpoints = states.map((state, at) =>
    TableEndpoint.create({
      taskId: `${name}${at}`,
      serviceId: name,
      addresses: [`${prefix}.${at + 1}`],
      names: [`${name}.${at + 1}.${name}${at}`, 'box', `api2-${at + 1}`],
      started: true,
      state,
    }),
  );
  return { services: [service], endpoints };
}

function tablesOf(apis: readonly Api[]): NetworkTable[] {
  return networkNames.map((name) => {
    const present = apis.filter(({ networks }) => networks.includes(name));
    const rows = present.map((api) => rowsOf(api, name));
    const services = rows.flatMap((one) => one.services ?? []);
    const endpoints = rows.flatMap((one) => one.endpoints ?? []);
    return makeTable({ networkId: name, name, services, endpoints });
  });
}

/** The addresses in the answer, or why there is none. */
function ask(name: string, stack: string, tables: TablesView): string[] | string {
  const service = { id: `${stack}_app`, stack, checkedNames: [] };
  const client = makeClient({ networkIds: networkNames, service });
  const found = resolve({ name, type: 'ANY' }, client, tables, seededRandom(1));
  if (found.kind !== 'answer') return found.kind;
  return found.records.flatMap((one) => (one.type === 'SRV' ? one.addresses : one.data)).sort();
}

function apiOf(stack: string): fc.Arbitrary<Api> {
  return fc.record({
    stack: fc.constant(stack),
    networks: fc.subarray(networkNames, { minLength: 1 }),
    hasVip: fc.boolean(),
    states: fc.array(fc.constantFrom(...Object.values(EndpointState)), { maxLength: 2 }),
  });
}

const allApis = fc.tuple(...stacks.map(apiOf));
const plain = [
  ...['my.api', 'backend', 'tasks.my.api', '_80._tcp.backend'],
  ...['the-api', 'box', 'api2-1', 'api2-2'],
];

function running(stack: string, ...networks: string[]): Api {
  return { stack, networks, hasVip: true, states: [ENDPOINT_READY] };
}

test('any copies of a stack, on any networks → each gets the answers that it would get alone', async () => {
  const always = fc.property(allApis, (apis) => {
    const together = makeTables(...tablesOf(apis));
    for (const own of apis) {
      const alone = makeTables(...tablesOf([own]));
      for (const name of [...plain, ...plain.map((one) => `${one}.${own.networks[0]}`)]) {
        const [got, wanted] = [together, alone].map((tables) => ask(name, own.stack, tables));
        // The name of a missing task goes to other servers only if no stack has it.
        assert.deepEqual(got === 'forward' ? [] : got, wanted === 'forward' ? [] : wanted, name);
      }
    }
  });
  await fc.assert(always, { seed: 1, numRuns: 50 });
});

test('any tables are missing → no answer has an address of another stack', async () => {
  const always = fc.property(allApis, fc.subarray(networkNames), (apis, known) => {
    const tables = makeTables(...tablesOf(apis).filter(({ name }) => known.includes(name)));
    for (const name of plain) {
      const got = ask(name, 'shop', tables);
      for (const address of Array.isArray(got) ? got : []) assert.match(address, /^10\.\d\.0\./);
    }
  });
  await fc.assert(always, { seed: 1, numRuns: 50 });
});

test('any changes reach the resolver as JSON → its index answers as a new one does', async () => {
  const always = fc.property(allApis, allApis, (first, second) => {
    const [before, now] = [tablesOf(first), tablesOf(second)];
    const directory = new Directory();
    directory.apply({ clients: [], tables: before.map((table) => patchOf(undefined, table)) });
    ask('backend', 'shop', directory);
    const patches = now.map((table, at) => patchOf(before[at], table));
    directory.apply({ clients: [], tables: JSON.parse(JSON.stringify(patches)) });
    for (const name of plain)
      assert.deepEqual(ask(name, 'shop', directory), ask(name, 'shop', makeTables(...now)), name);
  });
  await fc.assert(always, { seed: 1, numRuns: 30 });
});

test('a full name, a network that the own service lacks, or no own service → the other stack', () => {
  const apis = [running('shop', 'default'), running('shop_staging', 'a-proxy')];
  const tables = makeTables(...tablesOf(apis));
  assert.deepEqual(ask('backend', 'shop', tables), ['10.1.0.99']);
  assert.deepEqual(ask('shop_staging_my-api', 'shop', tables), ['10.0.1.99']);
  assert.deepEqual(ask('backend.a-proxy', 'shop', tables), ['10.0.1.99']);
  for (const stack of ['other', '']) assert.deepEqual(ask('backend', stack, tables), ['10.0.1.99']);
});

test('links → an own one waits for its target; an external one passes the own stack', () => {
  const links = 'box=shop_gone,backend=elsewhere_gone,sql=db';
  const row = (name: string, stack: string, address: string, ...aliases: string[]) => {
    const annotations = Annotations.create({
      labels: { [stackLabel]: stack, [linksLabel]: links },
    });
    const compose = composeNamesOf(annotations);
    return TableService.create({ serviceId: name, name, aliases, virtualIps: [address], compose });
  };
  const [first, ...others] = tablesOf([running('other', 'z-proxy')]);
  const services = [row('shop_app', 'shop', '10.0.0.2', 'db'), row('db', '', '10.0.0.3')];
  const tables = makeTables(makeTable({ ...first, services }), ...others);
  assert.deepEqual(ask('box', 'shop', tables), []);
  assert.deepEqual(ask('backend', 'shop', tables), ['10.2.2.99']);
  assert.deepEqual(ask('sql', 'shop', tables), ['10.0.0.3']);
  assert.deepEqual(ask('db', 'shop', tables), ['10.0.0.2']);
});

test('composeNamesOf: a hostname that could become any name → not reserved', () => {
  const annotations = Annotations.create({ name: 's_db', labels: { [stackLabel]: 's' } });
  const ofTasks = ['', '{{.Node.Hostname}}', '{{.Service.Name}}-{{.Task.Slot}}'];
  assert.deepEqual(composeNamesOf(annotations, ofTasks)?.taskNames, ['s_db-#']);
});
