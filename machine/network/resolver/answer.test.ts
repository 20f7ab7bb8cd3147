import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { seededRandom } from '#lib/random';
import {
  EndpointRole,
  EndpointState,
  type NetworkTable,
  TableEndpoint,
  TableRelease,
  TableService,
} from '#proto/gen/shoal';
import { resolve } from './answer.ts';
import {
  ENDPOINT_READY,
  ENDPOINT_STARTING,
  makeClient,
  makeTable,
  makeTables,
  webTask,
} from './testing/tables.ts';
import type { DnsClient, Resolution } from './types.ts';

function ask(
  name: string,
  type = 'A',
  asker: Partial<DnsClient> = {},
  tables: readonly NetworkTable[] = [makeTable()],
): Resolution {
  return resolve({ name, type }, makeClient(asker), makeTables(...tables), seededRandom(1));
}

/** The data of an answer, sorted; for other results their kind. */
function resultOf(resolution: Resolution): readonly string[] | string {
  if (resolution.kind !== 'answer') return resolution.kind;
  const texts = resolution.records.map(({ data }) =>
    typeof data === 'string' ? data : `${data.target}:${data.port}`,
  );
  return texts.sort();
}

describe('resolve', () => {
  test('replicas without a primary → they have their names, and none takes itself for the service', () => {
    const replica = { started: true, role: EndpointRole.ROLE_REPLICA };
    const endpoints = [1, 2].map((slot) => ({ ...webTask(slot, ENDPOINT_STARTING), ...replica }));
    const asker = { taskId: 't1', service: { id: 'web-id', stack: '', checkedNames: [] } };
    const answers = ['web', 'only-2', 'tasks.web'].map((name) =>
      resultOf(ask(name, 'A', asker, [makeTable({ endpoints })])),
    );
    assert.deepEqual(answers, [['10.0.1.2'], ['10.0.1.12'], ['10.0.1.11', '10.0.1.12']]);
  });

  test('round-robin name during a release → the canary comes first in its share', () => {
    const release = TableRelease.create({ canaryPercent: 10 });
    const table = makeTable({
      services: [TableService.create({ serviceId: 'web-id', name: 'web', release })],
      endpoints: [
        webTask(1),
        { ...webTask(2), isCanary: true },
        webTask(3, EndpointState.ENDPOINT_STANDBY),
      ],
    });
    const random = seededRandom(1);
    for (const name of ['web', 'tasks.web']) {
      const firsts = Array.from({ length: 500 }, () => {
        const found = resolve({ name, type: 'A' }, makeClient(), makeTables(table), random);
        assert.deepEqual(resultOf(found), ['10.0.1.11', '10.0.1.12']);
        return found.kind === 'answer' && found.records[0]?.data;
      });
      const count = firsts.filter((address) => address === '10.0.1.12').length;
      assert.ok(count > 30 && count < 70, `${count} of 500`);
    }
  });

  test('a task in its grace period → its own name leads to it until its successor starts', () => {
    const old = { ...webTask(1, EndpointState.ENDPOINT_DRAINING), started: true };
    const next = { ...webTask(2, ENDPOINT_STARTING), names: ['only-1'] };
    const find = (name: string, ...endpoints: TableEndpoint[]): unknown =>
      resultOf(ask(name, 'A', {}, [makeTable({ endpoints })]));
    assert.deepEqual(find('only-1', old, next), ['10.0.1.11']);
    assert.deepEqual(find('only-1', old, { ...next, started: true }), ['10.0.1.12']);
    assert.deepEqual(find('only-1', { ...old, isGivenUp: true }), []);
    assert.deepEqual(find('tasks.web', old), []);
  });

  test('reverse lookup of a container with an invalid name → the start of its id', () => {
    for (const name of ['x'.repeat(64), 'a..b', 'a.']) {
      const container = TableEndpoint.create({
        taskId: 'c1',
        addresses: ['10.0.1.60'],
        names: [name, 'abcdef012345'],
        state: ENDPOINT_READY,
      });
      const table = makeTable({ endpoints: [container] });
      const found = ask('60.1.0.10.in-addr.arpa', 'PTR', {}, [table]);
      assert.deepEqual(resultOf(found), ['abcdef012345.backend']);
    }
  });

  const cases: readonly (readonly [string, string, string, readonly string[] | string])[] = [
    ['a service', 'web', 'A', ['10.0.1.2']],
    ['any case', 'WEB', 'A', ['10.0.1.2']],
    ['with the network’s name', 'web.Backend', 'A', ['10.0.1.2']],
    ['an alias of the service', 'front', 'A', ['10.0.1.2']],
    ['tasks of a service', 'tasks.web', 'A', ['10.0.1.11', '10.0.1.12']],
    ['tasks of an alias', 'tasks.front', 'A', ['10.0.1.11', '10.0.1.12']],
    ['tasks, with the network', 'tasks.web.backend', 'A', ['10.0.1.11', '10.0.1.12']],
    ['a service without virtual address', 'db', 'A', ['10.0.1.50']],
    ['its IPv6 address', 'db', 'AAAA', ['fd00::50']],
    ['both families', 'db', 'ANY', ['10.0.1.50', 'fd00::50']],
    ['a missing family', 'web', 'AAAA', []],
    ['a type without records', 'web', 'TXT', []],
    ['an unknown type', 'web', 'UNKNOWN_65', []],
    ['a service without tasks', 'gone', 'A', []],
    ['a container', 'web.1.t1', 'A', ['10.0.1.11']],
    ['a slot', 'web.2', 'A', ['10.0.1.12']],
    ['an alias of a task', 'only-2', 'A', ['10.0.1.12']],
    ['a task that starts', 'web.3', 'A', []],
    ['a task that drains before its start', 'web.4.t4', 'A', []],
    ['another name', 'example.com', 'A', 'forward'],
    ['tasks of an unknown service', 'tasks.other', 'A', 'forward'],
    ['the address of a task', '11.1.0.10.in-addr.arpa', 'PTR', ['web.1.t1.backend']],
    ['a virtual address', '2.1.0.10.in-addr.arpa', 'PTR', ['Web.backend']],
    ['an unused address', '99.1.0.10.in-addr.arpa', 'PTR', 'no such name'],
    ['an address of another network', '8.8.8.8.in-addr.arpa', 'PTR', 'forward'],
    ['ports of a service', '_80._tcp.web', 'SRV', ['web.1.t1.backend:80', 'web.2.t2.backend:80']],
    ['ports by a service name', '_http._tcp.web', 'SRV', []],
    ['ports of an unknown service', '_80._tcp.other', 'SRV', 'forward'],
  ];
  for (const [what, name, type, expected] of cases) {
    test(`${what}: ${type} ${name} → ${String(expected) || 'no data'}`, () => {
      assert.deepEqual(resultOf(ask(name, type)), expected);
    });
  }

  test('reverse lookup of an IPv6 address → its name', () => {
    const nibbles = [...'fd000000000000000000000000000050'].reverse().join('.');
    assert.deepEqual(resultOf(ask(`${nibbles}.ip6.arpa`, 'PTR')), ['db.1.d1.backend']);
  });

  test('container asks for itself while it starts → its address', () => {
    const asker = { taskId: 't3', aliases: ['My-Host'] };
    assert.deepEqual(resultOf(ask('my-host', 'A', asker)), ['10.0.1.13']);
    assert.deepEqual(resultOf(ask('web.3.t3', 'A', asker)), ['10.0.1.13']);
    assert.deepEqual(resultOf(ask('only-3', 'A', asker)), [], 'an alias may belong to others, too');
  });

  test('two networks know the name → first network by name that has an address', () => {
    const other = makeTable({
      networkId: 'net2',
      name: 'aside',
      endpoints: [webTask(7)],
      services: makeTable().services.map((service) => ({ ...service, virtualIps: [] })),
    });
    const both = [makeTable(), other];
    for (const networkIds of [
      ['net1', 'net2'],
      ['net2', 'net1'],
    ]) {
      assert.deepEqual(resultOf(ask('web', 'A', { networkIds }, both)), ['10.0.1.17']);
      assert.deepEqual(resultOf(ask('db', 'A', { networkIds }, both)), ['10.0.1.50']);
      assert.deepEqual(resultOf(ask('web.backend', 'A', { networkIds }, both)), ['10.0.1.2']);
    }
  });

  test('network that the client is not on → its names are unknown', () => {
    assert.equal(resultOf(ask('web', 'A', { networkIds: [] })), 'forward');
  });

  test('gateway network → has no names', () => {
    assert.equal(resultOf(ask('web', 'A', {}, [makeTable({ gateway: true })])), 'forward');
  });

  test('internal networks only → nothing is forwarded', () => {
    assert.equal(
      resultOf(ask('example.com', 'A', {}, [makeTable({ internal: true })])),
      'no such name',
    );
    const open = makeTable({ networkId: 'net2' });
    const asker = { networkIds: ['net1', 'net2'] };
    assert.equal(
      resultOf(ask('example.com', 'A', asker, [makeTable({ internal: true }), open])),
      'forward',
    );
  });

  test('an isolated task → nothing is forwarded, also without a network', () => {
    for (const networkIds of [[], ['net1']]) {
      const answer = ask('example.com', 'A', { isIsolated: true, networkIds }, [makeTable({})]);
      assert.equal(resultOf(answer), 'no such name');
    }
  });

  test('table missing → names without a dot must wait, others are forwarded', () => {
    assert.equal(resultOf(ask('later', 'A', {}, [])), 'not known yet');
    assert.equal(resultOf(ask('example.com', 'A', {}, [])), 'forward');
  });

  test('slot replaced start-first → only the ready task', () => {
    const next = { ...webTask(1, ENDPOINT_STARTING), taskId: 't9', names: ['web.1.t9'] };
    const table = makeTable({ endpoints: [webTask(1), next] });
    assert.deepEqual(resultOf(ask('web.1', 'A', {}, [table])), ['10.0.1.11']);
  });

  test('running tasks that are not healthy yet → found by task names, not by the service’s name', () => {
    const starting = { ...webTask(3, ENDPOINT_STARTING), started: true };
    const table = makeTable({ endpoints: [webTask(1), starting, webTask(4, ENDPOINT_STARTING)] });
    assert.deepEqual(resultOf(ask('tasks.web', 'A', {}, [table])), ['10.0.1.11', '10.0.1.13']);
    assert.deepEqual(resultOf(ask('web.3', 'A', {}, [table])), ['10.0.1.13']);
    assert.deepEqual(resultOf(ask('web.4', 'A', {}, [table])), []);
    const [web] = table.services;
    const byTurns = { ...table, services: web === undefined ? [] : [{ ...web, virtualIps: [] }] };
    assert.deepEqual(resultOf(ask('web', 'A', {}, [byTurns])), ['10.0.1.11']);
  });

  test('hostname equals the service’s name → each healthy task once', () => {
    const named = (state: EndpointState, slot: number): TableEndpoint => {
      const task = webTask(slot, state);
      return { ...task, started: true, names: [...task.names, 'web'] };
    };
    const services = makeTable().services.map((service) => ({ ...service, virtualIps: [] }));
    const toldBy = (endpoints: TableEndpoint[], name: string, type: string) =>
      resultOf(ask(name, type, {}, [makeTable({ services, endpoints })]));
    const ready = named(ENDPOINT_READY, 1);
    const starting = named(ENDPOINT_STARTING, 2);
    assert.deepEqual(toldBy([ready, starting], '_80._tcp.web', 'SRV'), ['web.1.t1.backend:80']);
    assert.deepEqual(toldBy([starting], 'web', 'A'), []);
  });

  test('many queries → each task comes first equally often', () => {
    const random = seededRandom(3);
    const firsts = new Map<string, number>();
    const rounds = 2_000;
    for (let round = 0; round < rounds; round++) {
      const question = { name: 'tasks.web', type: 'A' };
      const resolution = resolve(question, makeClient(), makeTables(makeTable()), random);
      assert.equal(resolution.kind, 'answer');
      const first = String(resolution.kind === 'answer' ? resolution.records[0]?.data : '');
      firsts.set(first, (firsts.get(first) ?? 0) + 1);
    }
    assert.equal(firsts.size, 2);
    for (const count of firsts.values()) assert.ok(count > rounds * 0.45, `${count}`);
  });

  test('known name, any type, any case → never forwarded', async () => {
    const names = ['web', 'tasks.web', 'front', 'db', 'gone', 'web.1.t1', 'web.1', 'web.3.t3'];
    const types = ['A', 'AAAA', 'MX', 'TXT', 'SRV', 'PTR', 'CNAME', 'UNKNOWN_65', 'ANY'];
    await fc.assert(
      fc.property(
        fc.constantFrom(...names),
        fc.constantFrom('', '.backend'),
        fc.constantFrom(...types),
        fc.array(fc.boolean(), { minLength: 24, maxLength: 24 }),
        (name, suffix, type, upper) => {
          const cased = [...(name + suffix)]
            .map((letter, at) => (upper[at] === true ? letter.toUpperCase() : letter))
            .join('');
          assert.equal(ask(cased, type).kind, 'answer');
        },
      ),
    );
  });
});
