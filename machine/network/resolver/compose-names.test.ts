import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { seededRandom } from '#lib/random';
import { stackLabel } from '#model/access/roles';
import { composeNamesOf, containerNameLabel, linksLabel } from '#model/network/compose-names';
import { EndpointState, type NetworkTable, TableEndpoint, TableService } from '#proto/gen/shoal';
import { Annotations, ContainerSpec, HealthConfig } from '#proto/gen/swarm';
import { resolve } from './answer.ts';
import { checkedNamesOf } from './directory/checked-names.ts';
import {
  ENDPOINT_READY,
  ENDPOINT_STARTING,
  makeClient,
  makeTable,
  makeTables,
} from './testing/tables.ts';

/** `name` is `STACK_KEY`, and also the id. */
function service(name: string, vip: string, containerName = '', links = ''): TableService {
  const [stack = '', key = ''] = name.split('_');
  const labels = { [stackLabel]: stack, [containerNameLabel]: containerName, [linksLabel]: links };
  return TableService.create({
    serviceId: name,
    name,
    aliases: [key],
    virtualIps: vip === '' ? [] : [vip],
    compose: composeNamesOf(Annotations.create({ labels })),
  });
}

function task(slot: number, state: EndpointState): TableEndpoint {
  const addresses = [`10.0.1.${slot}`, `fd00::${slot}`];
  return TableEndpoint.create({ taskId: `t${slot}`, serviceId: 'a_db', addresses, state });
}

interface Asker {
  readonly of: string;
  readonly taskId?: string;
  readonly checks?: readonly string[];
}

function ask(
  name: string,
  { of, taskId = 'x', checks = [] }: Asker,
  ...tables: NetworkTable[]
): unknown {
  const client = makeClient({
    taskId,
    networkIds: tables.map(({ networkId }) => networkId),
    service: { id: of, stack: of.split('_')[0] ?? '', checkedNames: checks },
  });
  const found = resolve({ name, type: 'ANY' }, client, makeTables(...tables), seededRandom(1));
  return found.kind === 'answer' ? found.records.map(({ data }) => data).sort() : found.kind;
}

describe('the names of its own service', () => {
  const names = ['db', 'a_db', 'db.backend', 'shop-db'];
  const first = { of: 'a_db', taskId: 't1' };
  const itself = ['10.0.1.1', 'fd00::1'];
  const tableOf = (vip: string, ...endpoints: TableEndpoint[]): NetworkTable =>
    makeTable({ services: [service('a_db', vip, 'Shop-DB')], endpoints });

  test('no task is healthy → each task gets itself, with and without a service address', () => {
    for (const vip of ['10.0.1.99', '']) {
      const table = tableOf(vip, task(1, ENDPOINT_STARTING), task(2, ENDPOINT_STARTING));
      for (const name of names) assert.deepEqual(ask(name, first, table), itself, name);
    }
  });

  test('a new member whose check does not dial the name → the healthy tasks, to join them', () => {
    const table = tableOf('', task(1, ENDPOINT_STARTING), task(2, ENDPOINT_READY));
    assert.deepEqual(ask('db', first, table), ['10.0.1.2', 'fd00::2']);
  });

  test('the table lacks the task so far → its check gets no other task', () => {
    const table = tableOf('10.0.1.99', task(2, ENDPOINT_READY));
    assert.deepEqual(ask('db', { ...first, checks: ['db'] }, table), []);
  });

  test('any states → a check reaches only its own task, and others only healthy ones', async () => {
    const { ENDPOINT_DRAINING, ENDPOINT_STANDBY } = EndpointState;
    const state = fc.constantFrom(
      ENDPOINT_STARTING,
      ENDPOINT_READY,
      ENDPOINT_DRAINING,
      ENDPOINT_STANDBY,
    );
    const states = fc.array(state, { minLength: 1, maxLength: 4 });
    const vips = fc.constantFrom('10.0.1.99', '');
    const always = fc.property(states, vips, fc.constantFrom(...names), (all, vip, name) => {
      const tasks = all.map((one, at) => task(at + 1, one));
      const table = tableOf(vip, ...tasks);
      assert.deepEqual(ask(name, { ...first, checks: [name] }, table), itself);
      const ready = tasks.filter((one) => one.state === ENDPOINT_READY);
      const usual = vip === '' ? ready.flatMap(({ addresses }) => addresses).sort() : [vip];
      assert.deepEqual(ask(name, { of: 'a_web', checks: [name] }, table), usual);
      // A task of `service run` has the service's settings, but is not one of its tasks.
      const oneOff = { ...task(9, ENDPOINT_STARTING), serviceId: '' };
      assert.deepEqual(
        ask(name, { of: 'a_db', taskId: 't9' }, tableOf(vip, ...tasks, oneOff)),
        usual,
      );
    });
    await fc.assert(always, { seed: 1, numRuns: 50 });
  });
});

describe('container_name and links', () => {
  const tableOf = (...services: TableService[]): NetworkTable =>
    makeTable({ services, endpoints: [] });

  test('two stacks with one container_name on a shared network → each gets its own', () => {
    const table = tableOf(service('a_db', '10.0.1.2', 'pg'), service('b_db', '10.0.1.3', 'pg'));
    assert.deepEqual(ask('pg', { of: 'a_web' }, table), ['10.0.1.2']);
    assert.deepEqual(ask('pg', { of: 'b_web' }, table), ['10.0.1.3']);
    assert.deepEqual(ask('pg', { of: 'c_web' }, table), ['10.0.1.2', '10.0.1.3']);
  });

  test('a container_name is the name of a service of another stack → only its own stack gets it', () => {
    const shared = { ...tableOf(service('a_db', '10.0.1.2', 'pg')), name: 'a', networkId: 'n2' };
    const own = tableOf(service('b_pg', '10.0.1.3'));
    assert.deepEqual(ask('pg', { of: 'b_web' }, shared, own), ['10.0.1.3']);
    assert.deepEqual(ask('pg', { of: 'a_web' }, shared, own), ['10.0.1.2']);
  });

  test('two services link one alias to different targets → each gets its own, and others none', () => {
    const table = tableOf(
      service('a_one', '10.0.1.2'),
      service('a_two', '10.0.1.3'),
      service('b_one', '10.0.1.4'),
      service('a_x', '', '', 'Store=a_one,one=a_one'),
      service('a_y', '', '', 'store=a_two,a b=a_two,gone=a_gone,,=,a=b=c'),
    );
    assert.deepEqual(ask('store', { of: 'a_x' }, table), ['10.0.1.2']);
    assert.deepEqual(ask('one', { of: 'a_x' }, table), ['10.0.1.2']);
    assert.deepEqual(ask('store', { of: 'a_y' }, table), ['10.0.1.3']);
    assert.equal(ask('store', { of: 'a_one' }, table), 'forward');
    for (const name of ['a b', 'gone', 'a'])
      assert.equal(ask(name, { of: 'a_y' }, table), 'forward');
  });
});

test('checkedNamesOf: a name as a host → found; as a program or in a path → not', () => {
  const has = (...test: string[]): boolean => {
    const healthcheck = HealthConfig.create({ test });
    const env = ['HOST=db', 'URL=http://DB:80/', 'DB=other'];
    return checkedNamesOf(ContainerSpec.create({ healthcheck, env })).includes('db');
  };
  const dialling = ['pg_isready -h db', 'mysqladmin -hdb ping', 'x --host=db', 'nc -z "db" 80'];
  dialling.push('wget http://db:5000/', 'psql postgres://u:p@db/x', ': </dev/tcp/db/80');
  dialling.push('x -h $HOST', 'curl "$URL"', `x -h \${NONE:-db}`, `node -e "fetch('http://db')"`);
  for (const command of dialling) assert.ok(has('CMD-SHELL', command), command);
  assert.ok(has('CMD', 'pg_isready', '-h', 'db'));
  const others = ['db members', 'true && db status', '/bin/db x', 'db-cli ping', 'test -f /run/db'];
  others.push('curl http://localhost/db', 'x --db y', 'x -d $DB', 'x -h db2', 'sh -c db');
  for (const command of others) assert.ok(!has('CMD-SHELL', command), command);
});
