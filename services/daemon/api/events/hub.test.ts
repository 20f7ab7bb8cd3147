import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import type { ContainerEvent } from '#machine/runtime/types';
import { Harness, type Loose, type Reply } from '../testing/harness.ts';
import { makeContainer } from '../testing/objects.ts';
import { filters, lines, runPending } from '../testing/reading.ts';
import { imageEvent } from './object-events.ts';

const id = 'c'.repeat(64);
const exit = { code: 137, exitedAt: '2025-12-31T23:55:31Z', oomKilled: false };
const mounts = [
  { type: 'bind' as const, source: '/v', target: '/data', options: ['ro'], volume: 'data' },
];
const plain = makeContainer(id, 'web', { labels: {} });
const info = { ...plain, request: { ...plain.request, mounts } };

describe('events of this node', () => {
  let harness: Harness;
  beforeEach(async () => {
    harness = await Harness.start(new FakeClock(), 'outside');
    const { runtime, agentStatuses } = harness.backend;
    runtime.containerFacts = [info];
    const network = { kind: 'own' as const, address: '', gateway: '', overlays: [], ports: [] };
    agentStatuses.set(id, { health: undefined, network });
  });
  afterEach(() => harness.stop());

  const emit = (...events: readonly ContainerEvent[]): void => {
    for (const event of events) harness.backend.runtime.emit(event);
  };
  const read = async (prefix: string, query = '', accept = '*/*'): Promise<Reply> => {
    await runPending();
    const path = `${prefix}/events?since=1&until=${harness.clock.now() / 1_000}&${query}`;
    return harness.call('GET', path, { headers: { accept } });
  };
  const past = async (query = ''): Promise<Loose[]> => lines((await read('', query)).text);
  const actions = async (): Promise<string[]> =>
    (await past()).map(({ Type, Action }) => `${Type} ${Action}`);

  test("the life of a task's container → Docker's events, order and attributes", async () => {
    emit({ kind: 'create', id }, { kind: 'start', id }, { kind: 'health', id, status: 'healthy' });
    await runPending();
    harness.backend.runtime.containerFacts = [];
    emit({ kind: 'kill', id, signal: 15 }, { kind: 'exit', id, exit }, { kind: 'stop', id });
    emit({ kind: 'remove', id, info });
    const own = { image: 'busybox:latest', name: 'web' };
    const network = { container: id, name: 'bridge', type: 'bridge' };
    const volume = { container: id, driver: 'local' };
    const how = { destination: '/data', 'read/write': 'false', propagation: '' };
    assert.deepEqual(
      (await past()).map(({ Type, Action, Actor }) => [`${Type} ${Action}`, Actor.Attributes]),
      [
        ['container create', own],
        ['network connect', network],
        ['volume mount', { ...volume, ...how }],
        ['container start', own],
        ['container health_status: healthy', own],
        ['container kill', { ...own, signal: '15' }],
        ['container die', { ...own, exitCode: '137', execDuration: '30' }],
        ['network disconnect', network],
        ['volume unmount', volume],
        ['container stop', own],
        ['container destroy', own],
      ],
    );
  });

  test('a container ended before the API started → its exit is reported', async () => {
    const { events } = harness.server;
    events.stop();
    const takeEarlyEvents = (): ContainerEvent[] => [{ kind: 'exit', id, exit }];
    Object.assign(harness.backend.runtime, { takeEarlyEvents });
    events.start();
    assert.deepEqual(await actions(), ['container die', 'network disconnect', 'volume unmount']);
  });

  test('a slow look-up for one event → later events of routes wait for it', async (t) => {
    const found = Promise.withResolvers<typeof info>();
    t.mock.method(harness.backend.runtime.containers, 'inspect', () => found.promise, { times: 1 });
    emit({ kind: 'create', id });
    await harness.call('POST', '/containers/web/resize?h=24&w=80');
    found.resolve(info);
    assert.deepEqual(await actions(), ['container create', 'container resize']);
  });

  test('a renamed container ends → its events have the new name', async () => {
    emit({ kind: 'start', id });
    await runPending();
    harness.server.events.emitContainer('rename', { ...info, name: 'new' });
    emit({ kind: 'exit', id, exit });
    const found = await past(filters({ container: ['new'] }));
    assert.deepEqual(
      found.map(({ Action }) => Action),
      ['rename', 'die'],
    );
  });

  test('commit and prunes → each step has its event', async () => {
    await harness.call('POST', '/commit?container=web&repo=snap');
    for (const type of ['containers', 'networks', 'volumes'])
      await harness.call('POST', `/${type}/prune`);
    assert.deepEqual(await actions(), [
      ...['container pause', 'image create', 'image tag', 'container commit', 'container unpause'],
      ...['container prune', 'network prune', 'volume prune'],
    ]);
  });

  test('versions and Accept → the fields and the framing that the client knows', async () => {
    harness.server.events.emit(imageEvent('create', 'sha256:1', 'sha256:1'));
    harness.server.events.emit(imageEvent('tag', 'sha256:1', 'web:1'));
    const [sequence, ndjson] = ['application/json-seq', 'application/x-ndjson'];
    const cases: readonly [prefix: string, accept: string, type: string, text: RegExp][] = [
      ['/v1.45', '*/*', 'application/json', /^\{"status":"tag".*\r\n$/],
      ['/v1.51', sequence, 'application/json', /^(\{"status".*\r\n){2}$/],
      ['', '*/*', 'application/json', /^(\{"status".*\r\n){2}$/],
      ['/v1.52', '*/*', ndjson, /^(\{"status".*\}\n){2}$/],
      ['/v1.52', `${sequence};q=0.5, ${ndjson}`, ndjson, /^(\{"status".*\}\n){2}$/],
      ['/v1.52', sequence, sequence, /^(RS\{"status".*\}\n){2}$/],
    ];
    for (const [prefix, accept, type, text] of cases) {
      const reply = await read(prefix, '', accept);
      assert.equal(reply.headers['content-type'], type, `${prefix} ${accept}`);
      assert.match(reply.text.replaceAll('\x1e', 'RS'), text, `${prefix} ${accept}`);
    }
  });
});
