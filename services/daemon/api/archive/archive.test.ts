import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { type Task, TaskState } from '#proto/gen/swarm';
import { encodeEvent } from '#services/daemon/nats/event-message';
import { ArchiveNode } from '#services/daemon/nats/testing/archive-node';
import { collect, lineMessage, webTask } from '#services/daemon/nats/testing/fixtures';
import { MemoryServer } from '#services/daemon/nats/testing/memory-server';
import { Site } from '../access/testing/site.ts';
import { stamp } from '../events/event.ts';
import { ClusterLogs } from '../logs/cluster-logs.ts';
import { forgottenTasksMax } from '../logs/limits.ts';
import { Harness, type Loose } from '../testing/harness.ts';
import { makeTask, webSpec, workerId } from '../testing/objects.ts';
import type { ArchivedTask } from './types.ts';

interface World {
  readonly clock: FakeClock;
  readonly server: MemoryServer;
  readonly node: ArchiveNode;
  readonly harness: Harness;
  /** Of the service `web`. It has written `<a>` and `<b>`, and its node does not answer. */
  readonly task: Task;
  /** Archives a line of an earlier task. */
  addOld(id: string, fields?: Partial<ArchivedTask>): void;
  text(path: string): Promise<string>;
}

async function startWorld(t: TestContext): Promise<World> {
  const clock = new FakeClock();
  const server = new MemoryServer(clock);
  const node = new ArchiveNode(server, clock, { 'stats-interval': '1s' });
  const harness = await Harness.start(clock);
  t.after(() => harness.stop());
  Object.assign(harness.backend, { archive: node.archive });
  const { value } = await harness.call('POST', '/services/create', { body: webSpec() });
  const task = await harness.backend.store.update((tx) => {
    const service = must(tx.service.get((value as Loose).ID), 'created before');
    return tx.create('task', makeTask(service, 1, TaskState.RUNNING, clock.now()));
  });
  node.run(task, ['<a>\n', '<b>\n']);
  await clock.advanceAsync(3_000);
  return {
    ...{ clock, server, node, harness, task },
    addOld: (ID, fields) => {
      const old = { ...webTask, ID, ServiceID: task.serviceId, ...fields };
      server.store('logs', lineMessage(old, server.messages('logs').length, `<${ID}>\n`));
    },
    text: async (path) => (await harness.call('GET', path)).text,
  };
}

const logs = '/services/web/logs?stdout=1&stderr=1';
const linesIn = (text: string): string => text.match(/(?<=<)\w+(?=>)/g)?.join(' ') ?? '';

test('service logs: the node is away → its lines from the archive; forgotten tasks on request', async (t) => {
  const { addOld, text } = await startWorld(t);
  addOld('lost');
  addOld('pruned', { NodeID: workerId });
  addOld('namesake', { ServiceID: 'earlier' });
  assert.match(await text(logs), /<b>.*incomplete log stream.*had sent to NATS are shown/s);
  assert.equal(linesIn(await text(logs)), 'a b');
  assert.equal(linesIn(await text(`${logs}&archived=lost&tail=1`)), 'lost b');
  assert.equal(linesIn(await text(`${logs}&archived=all`)), 'lost pruned a b');
  assert.match(await text(`${logs}&archived=lost&details=1`), /node.name=w1,.*slot=1 <lost>/);
  assert.match(await text(`${logs}&archived=yes`), /want lost or all/);
});

test('service logs: a removed service → by name, id or task; too many tasks → the last, and a note', async (t) => {
  const { addOld, text } = await startWorld(t);
  for (let count = 0; count <= forgottenTasksMax; count++) {
    addOld(`j${count}`, { Service: 'job', ServiceID: count === 0 ? 's0' : 's1' });
  }
  const of = (name: string): Promise<string> =>
    text(`/services/${name}/logs?stdout=1&archived=lost`);
  assert.match(await of('job'), /only the last 200 of 201 archived tasks[^<]*<j1>.*<j200>/s);
  assert.equal(linesIn(await of('s0')), 'j0');
  addOld('task7task7task7', { Service: 'other-job' });
  assert.equal(linesIn(await of('task7task7ta')), 'task7task7task7');
  assert.match(await of('other'), /service other not found/);
});

test('followed logs: the node comes back → it continues after the archived lines', async (t) => {
  const { clock, node, task, server } = await startWorld(t);
  let isBack = false;
  const agentOf = (): ArchiveNode['logs']['client'] => {
    if (isBack) return node.logs.client;
    throw new ShoalError('unavailable', 'down');
  };
  const followed = new ClusterLogs(
    { selection: { stdout: true, follow: true }, tail: 1, serviceId: task.serviceId },
    { clock, random: seededRandom(1), archive: node.archive, agentOf },
  );
  followed.start([task]);
  const stop = new AbortController();
  const reading = collect(followed.entries(stop.signal));
  await clock.advanceAsync(5_000);
  server.setUp(false);
  for (const line of ['<c>', '<d>']) node.logs.containers.get(task.id)?.write('stdout', line);
  isBack = true;
  await clock.advanceAsync(15_000);
  stop.abort();
  assert.equal(
    linesIn(String((await reading).flat().map(({ data }) => Buffer.from(data)))),
    'b c d',
  );
});

test('NATS is away → info warns, logs come from the nodes, the archive says why not', async (t) => {
  const { server, harness, node, text } = await startWorld(t);
  harness.backend.agents.set(workerId, node.logs.client);
  server.setUp(false);
  await settle();
  const { NATS, Warnings } = await harness.get('/info');
  assert.equal(NATS.State, 'disconnected');
  assert.match(Warnings.join('\n'), /^WARNING: no connection to NATS since/m);
  assert.match(await text(`${logs}&archived=lost`), /no connection to NATS.*<a>.*<b>/s);
  assert.equal((await harness.call('GET', `${logs}&archived=all`)).status, 503);
  Object.assign(harness.backend, { archive: undefined });
  assert.doesNotMatch(await text(`${logs}&archived=lost`), /warning/);
  assert.match(await text('/shoal/v1/archive/events'), /start shoald with --nats-url/);
});

test('stats history: a service, a slot, a time → its samples, also after its removal', async (t) => {
  const { harness, clock, text } = await startWorld(t);
  const of = (name: string, query = ''): Promise<string> =>
    text(`/shoal/v1/services/${name}/stats/history${query}`);
  assert.equal((await of('web.1')).match(/"Usage"/g)?.length, 2);
  assert.equal(
    (await of('web', `?since=${clock.now() / 1000 - 0.5}`)).match(/"Usage"/g)?.length,
    1,
  );
  assert.equal(await of('web.2'), '');
  await harness.call('DELETE', '/services/web');
  assert.equal((await of('web')).match(/"Usage"/g)?.length, 2);
  assert.match(await of('db'), /no such task or service: db/);
});

test('archived events: cluster and nodes → merged by time; filters never hide a gap', async (t) => {
  const { server, text } = await startWorld(t);
  for (const [index, type] of ['image', 'service', 'container', 'archive', 'volume'].entries()) {
    const scope = index % 2 === 0 ? 'local' : 'swarm';
    const event = stamp(
      { type, action: 'x', id: '', attributes: { name: `<${type}>` }, scope },
      index * 1000,
    );
    server.store(scope === 'local' ? 'local' : 'events', encodeEvent(event, type));
  }
  const of = async (query: string): Promise<string> =>
    linesIn(await text(`/shoal/v1/archive/events?${encodeURI(query)}`));
  assert.equal(await of(''), 'image service container archive volume');
  assert.equal(await of('since=1&until=2'), 'service container');
  assert.equal(await of('filters={"type":["image"]}'), 'image archive');
  assert.equal(await of('audit=1'), '');
});

test('a user of one stack → reads its removed services, but no others, none from before, and no events', async (t) => {
  const site = await Site.start();
  t.after(() => site.api.stop());
  const server = new MemoryServer(site.clock);
  Object.assign(site.api.backend, { archive: new ArchiveNode(server, site.clock).archive });
  const ann = await site.user('ann', 'viewer', ['shop']);
  const CreatedAt = new Date(site.clock.now()).toISOString();
  for (const Stack of ['shop', 'bank']) {
    const task = { ...webTask, ID: Stack, Service: `${Stack}_web`, Stack, CreatedAt };
    const message = lineMessage(task, 1, '<line>');
    server.store('logs', message);
    const body = JSON.stringify({ Time: task.CreatedAt, Task: task, Usage: {} });
    server.store('stats', { ...message, body });
  }
  site.clock.advance(1_000);
  const late = await site.user('late', 'viewer', ['shop']);
  for (const path of [
    '/services/X/logs?stdout=1&archived=all',
    '/shoal/v1/services/X/stats/history',
  ]) {
    assert.match((await ann.call(`GET ${path.replace('X', 'shop_web')}`)).text, /<line>|Usage/);
    await late.refused(404, /not found|no such/, `GET ${path.replace('X', 'shop_web')}`);
    for (const name of ['bank_web', 'bank']) {
      await ann.refused(404, /not found|no such/, `GET ${path.replace('X', name)}`);
    }
  }
  await ann.refused(403, /admin/, 'GET /shoal/v1/archive/events');
});
