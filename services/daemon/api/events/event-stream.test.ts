import assert from 'node:assert/strict';
import { once } from 'node:events';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { claimHeader } from '#model/events/actor';
import type { WatchEventsRequest, WatchEventsResponse } from '#proto/gen/shoal';
import { Annotations, Task } from '#proto/gen/swarm';
import { roleCheckPeriodMs } from '../limits.ts';
import { Harness, type Loose } from '../testing/harness.ts';
import { makeContainer, webSpec, workerId } from '../testing/objects.ts';
import { filters, lines, runPending } from '../testing/reading.ts';
import { AuditQueue, auditRetryMs, waitingRecordsMax } from './audit-queue.ts';
import { EventHub } from './hub.ts';
import { serveNodeEvents } from './node-calls.ts';
import { nodeCheckPeriodMs } from './node-events.ts';

let clock: FakeClock;
let harness: Harness;
let startSeconds: number;

function useHarness(): void {
  beforeEach(async () => {
    clock = new FakeClock();
    harness = await Harness.start(clock);
    clock.advance(1_000);
    startSeconds = clock.now() / 1_000;
    await harness.call('POST', '/services/create', { body: webSpec() });
  });
  afterEach(() => harness.stop());
}

async function past(query: string): Promise<Loose[]> {
  const { text } = await harness.call(
    'GET',
    `/events?since=${startSeconds}&until=${clock.now() / 1_000}&${query}`,
  );
  return text === '' ? [] : lines(text);
}

/** Returns a function that waits until the stream has sent so many events in all. */
async function live(query: string): Promise<(count: number) => Promise<Loose[]>> {
  const response = await harness.open('GET', `/events?${query}`);
  const received: Loose[] = [];
  response.on('data', (data) => received.push(...lines(data.toString())));
  return async (count) => {
    while (received.length < count)
      await once(response, 'data', { signal: AbortSignal.timeout(30_000) });
    return received;
  };
}

const kinds = (events: readonly Loose[]): string[] =>
  events.map(({ Type, Action }) => `${Type} ${Action}`);

function addTasks(count: number): Promise<void> {
  const serviceAnnotations = Annotations.create({
    name: 'web',
    labels: { 'com.docker.stack.namespace': 'shop' },
  });
  return harness.backend.store.update((tx) => {
    for (let slot = 1; slot <= count; slot++) {
      tx.create(
        'task',
        Task.create({ id: `t${slot}`, serviceId: 's', slot, nodeId: workerId, serviceAnnotations }),
      );
    }
  }, 'system:orchestrator');
}

describe('events of the cluster', () => {
  useHarness();

  test('a name that a client claims → in the audit log, but no filter takes it for a user', async () => {
    const body = { Name: 'key', Data: 'eQ==' };
    await harness.call('POST', '/secrets/create', { body, headers: { [claimHeader]: 'ana' } });
    const by = async (name: string): Promise<unknown[]> =>
      (await past(`audit=1&${filters({ type: ['secret'], by: [name] })}`)).map((one) => one.by);
    for (const name of ['claimed:ana', 'local:m1', 'local', 'm1']) {
      assert.deepEqual(await by(name), ['local:m1:claimed:ana'], name);
    }
    for (const name of ['ana', 'user:ana']) assert.deepEqual(await by(name), [], name);
  });

  test('tasks → only for clients that ask, also by service, node, stack and actor', async () => {
    await addTasks(1);
    const [service, task] = ['service create', 'task create'];
    const cases: readonly [string, readonly string[]][] = [
      ['', [service]],
      ['after=oldest&all=0', [service]],
      [filters({ service: ['web'] }), [service]],
      [`all=1&${filters({ service: ['web'] })}`, [service, task]],
      [filters({ type: ['task'], node: ['w1'] }), [task]],
      [filters({ type: ['task'], node: ['m1'] }), []],
      [filters({ task: ['web.1'] }), [task]],
      [filters({ stack: ['shop'] }), [task]],
      [filters({ by: ['system'] }), [task]],
      [filters({ by: ['local:m1'] }), [service]],
    ];
    for (const [query, expected] of cases)
      assert.deepEqual(kinds(await past(query)), expected, query);
  });

  test('after: a cursor within a commit → the rest; as a filter, with cursors for docker', async () => {
    await addTasks(300);
    const all = await past('all=1');
    assert.equal(all.length, 301);
    assert.deepEqual(await past(`after=${all[2].cursor}`), all.slice(3));
    const [next] = await past(filters({ after: [all[2].cursor] }));
    assert.equal(next.Actor.Attributes.cursor, all[3].cursor);
  });

  test('after: too old, unknown, malformed or on a worker → 410, 410, 400, 503', async () => {
    const response = await harness.open('GET', '/events?after=now');
    const cursor = response.headers['shoal-cursor'];
    await addTasks(1_000);
    assert.deepEqual(await response.toArray(), [], 'the open stream ends before the gap');
    const status = async (after: unknown): Promise<number> =>
      (await harness.call('GET', `/events?until=1&after=${after}`)).status;
    assert.deepEqual(
      [await status(cursor), await status(999), await status('1-x')],
      [410, 410, 400],
    );
    assert.equal(await status(`${cursor}&${filters({ type: ['service'] })}`), 200);
    harness.backend.swarmRole = 'worker';
    assert.equal(await status('now'), 503);
  });

  test('bookmarks: events that the filter hides → the cursor moves on', async () => {
    const next = await live(
      `bookmarks=1&until=${startSeconds + 5}&${filters({ task: ['web.1'] })}`,
    );
    await addTasks(3);
    await next(1);
    clock.advance(roleCheckPeriodMs);
    assert.equal((await next(2))[1].cursor, harness.backend.events()?.head);
    clock.advance(5_000);
    assert.deepEqual(kinds(await next(3)), ['task create', 'bookmark progress', 'bookmark end']);
  });

  test('bookmarks: events after `until` → the next request gets them', async () => {
    clock.advance(5_000);
    await addTasks(1);
    const { text } = await harness.call('GET', `/events?all=1&bookmarks=1&until=${startSeconds}`);
    assert.deepEqual(kinds(await past(`after=${lines(text).at(-1).cursor}`)), ['task create']);
  });
});

describe('audit log', () => {
  useHarness();
  const refusal = { actor: 'user:ann', type: 'request', action: 'refuse', id: 'GET /x' };

  test('exec → recorded without its arguments, and in no other stream', async () => {
    const next = await live('audit=1');
    harness.backend.runtime.containerFacts = [makeContainer('c1', 'db')];
    await addTasks(1);
    await harness.call('POST', '/containers/db/exec', { body: { Cmd: ['mysql', '-phidden'] } });
    const [{ Action, Actor, by }] = await next(1);
    assert.deepEqual(
      [Action, Actor.ID, Actor.Attributes.program, by],
      ['exec', 'db', 'mysql', 'local:m1'],
    );
    const audit = await past('audit=1');
    assert.deepEqual(kinds(audit), ['service create', 'container exec']);
    assert.doesNotMatch(JSON.stringify(audit), /hidden/);
    assert.ok(!kinds(await past('all=1')).includes('container exec'));
  });

  test('no leader → records wait, and keep their actors and times', async () => {
    const next = await live('audit=1');
    const { control } = harness.backend;
    harness.backend.control = {
      ...control,
      recordAudit: () => Promise.reject(new ShoalError('unavailable', 'no leader')),
    };
    const at = new Date(clock.now()).toISOString();
    for (const actor of ['user:ann', 'user:bob'])
      harness.server.events.audit({ ...refusal, actor });
    await runPending();
    harness.backend.control = control;
    clock.advance(auditRetryMs);
    assert.deepEqual(
      (await next(2)).map(({ by, Actor }) => [by, Actor.Attributes.at]),
      [
        ['user:ann', at],
        ['user:bob', at],
      ],
    );
  });

  test("too many records wait → the daemon's log has the rest", async () => {
    const { backend } = harness;
    backend.control = {
      ...backend.control,
      recordAudit: () => Promise.reject(new ShoalError('unavailable', 'no leader')),
    };
    let logged = 0;
    const queue = new AuditQueue({
      swarm: backend.swarm,
      clock,
      log: { ...nullLogger, info: () => void logged++ },
    });
    for (let count = 0; count <= waitingRecordsMax; count++) queue.add(refusal);
    assert.equal(logged, 1);
    await runPending();
    assert.equal(logged, 1);
  });
});

describe('events of other nodes', () => {
  useHarness();

  test('call: breaks within a millisecond → announced, and each event comes once', async () => {
    const hub = new EventHub({ backend: harness.backend, clock, log: nullLogger });
    const emit = (action: string, type = 'container'): void =>
      hub.emit({ type, action, id: 'c', attributes: { 'node.name': 'm1' }, scope: 'local' });
    let isCut = true;
    async function* watchEvents(
      request: WatchEventsRequest,
      { signal }: Loose,
    ): AsyncGenerator<WatchEventsResponse> {
      for await (const response of serveNodeEvents({ hub, clock }, request, signal)) {
        if (isCut && response.event?.action === 'die') throw new ShoalError('unavailable', 'cut');
        yield response;
      }
    }
    harness.backend.agents.set(workerId, { watchEvents } as Loose);
    emit('create');
    const next = await live('nodes=w1');
    emit('start');
    emit('remove', 'service');
    emit('die');
    await next(2);
    isCut = false;
    clock.advance(nodeCheckPeriodMs);
    const events = await next(4);
    assert.deepEqual(kinds(events), [
      'container start',
      'node unreachable',
      'node reachable',
      'container die',
    ]);
    assert.equal(events[0].Actor.Attributes['node.name'], 'w1');
  });

  test('nodes: unknown, or silent → 404, or a notice whatever the filter', async () => {
    assert.equal((await harness.call('GET', '/events?nodes=nope')).status, 404);
    assert.deepEqual(kinds(await past(`nodes=all&${filters({ event: ['oom'] })}`)), [
      'node unreachable',
      'node unreachable',
    ]);
  });
});
