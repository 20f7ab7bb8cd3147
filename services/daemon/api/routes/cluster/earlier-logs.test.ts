import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { historyCalls } from '#agent/logs/history-calls';
import { LogNode } from '#agent/logs/testing/log-node';
import { must } from '#lib/assert';
import { HistoryNode } from '#machine/logs/testing/history-node';
import { ownLevel } from '#model/levels/table';
import { AgentService } from '#proto/gen/shoal';
import { BlacklistedCertificate, NodeStatus, NodeStatusState, TaskState } from '#proto/gen/swarm';
import { ArchiveNode } from '#services/daemon/nats/testing/archive-node';
import { lineMessage, webTask } from '#services/daemon/nats/testing/fixtures';
import { MemoryServer } from '#services/daemon/nats/testing/memory-server';
import { Site, serviceOf } from '../../access/testing/site.ts';
import { makeTask, managerId, workerId } from '../../testing/objects.ts';

const dayMs = 24 * 3_600_000;
const logs = (path: string, query = ''): string =>
  `${path}/logs?stdout=1&stderr=1&earlier=1${query}`;
const shop = (query = ''): string => logs('/shoal/v1/stacks/shop', query);
const linesIn = (text: string): string => text.match(/(?<=<)\w+(?=>)/g)?.join(' ') ?? '';

/** The worker has real logs, and the manager none. */
async function startWorld(t: TestContext) {
  const site = await Site.start();
  const node = await HistoryNode.open(site.clock);
  t.after(() => Promise.all([site.stop(), node[Symbol.asyncDispose]()]));
  await site.setLevel(ownLevel);
  const { agents, store } = site.api.backend;
  const { link } = new LogNode(site.clock);
  agents.set(workerId, link.client(AgentService, historyCalls(node.history)));
  agents.set(managerId, link.client(AgentService, historyCalls(undefined)));
  /** Lets an earlier task of a service write a line. */
  const ran = async (taskId: string, serviceId: string, serviceName: string, stack: string) => {
    await node.start(taskId, serviceId, { serviceName, stack });
    await node.write(taskId, `<${taskId}>\n`);
    await node.remove(taskId);
    site.clock.advance(1_000);
  };
  const setWorker = (state: NodeStatusState): Promise<unknown> =>
    store.update((tx) => {
      const worker = must(tx.node.get(workerId), 'the harness has it');
      return tx.update('node', { ...worker, status: NodeStatus.create({ state }) });
    });
  const text = async (path: string): Promise<string> => (await site.api.call('GET', path)).text;
  return { site, node, store, ran, setWorker, text };
}

test('earlier tasks → by stack, by name and by id, with their names; only on request', async (t) => {
  const { site, ran, text } = await startWorld(t);
  const { ID } = await site.post('/services/create', serviceOf('shop', 'web'));
  await ran('first0000000000', 'gone', 'shop_web', 'shop');
  await ran('job', 'cron', 'shop_job', 'shop');
  await ran('second', ID, 'shop_web', 'shop');
  await ran('foreign', 'bank', 'bank_web', 'bank');
  assert.equal(linesIn(await text(shop())), 'first0000000000 job second');
  assert.doesNotMatch(await text(shop()), /warning/);
  assert.equal(linesIn(await text(shop('&grep=SEC&ignore-case=1'))), 'second');
  assert.equal(linesIn(await text(logs('/services/shop_web'))), 'first0000000000 second');
  assert.equal(linesIn(await text(logs('/services/first0000000'))), 'first0000000000');
  assert.match(await text(logs('/services/shop_job', '&details=1')), /name=shop_job,\S+ <job>/);
  assert.equal(await text('/services/shop_web/logs?stdout=1&stderr=1'), '');
  const statusOf = async (path: string) => (await site.api.call('GET', path)).status;
  const refused = [logs('/shoal/v1/stacks/none'), logs('/services/none'), shop('&grep=(&regexp=1')];
  assert.deepEqual(await Promise.all(refused.map(statusOf)), [404, 404, 400]);
});

test('roles → no lines of other stacks, nor of an earlier team with the same names', async (t) => {
  const { site, ran } = await startWorld(t);
  const [early, widened] = [
    await site.user('early', 'viewer', ['shop']),
    await site.user('widened', 'viewer', ['blog']),
  ];
  await ran('theirs', 'first', 'shop_web', 'shop');
  await ran('bank', 'second', 'shop_web', 'bank');
  const late = await site.user('late', 'viewer', ['sho*']);
  const { Version } = await site.api.get('/shoal/v1/users/widened');
  await site.post(`/shoal/v1/users/widened/update?version=${Version.Index}`, {
    Role: 'viewer',
    Stacks: ['blog', 'shop'],
  });
  const { ID } = await site.post('/services/create', serviceOf('shop', 'web'));
  await ran('ours', ID, 'shop_web', 'shop');
  const { ID: moved } = await site.post('/services/create', serviceOf('bank', 'moved'));
  await ran('moved', moved, 'bank_moved', 'shop');
  for (const path of [shop(), logs('/services/shop_web')]) {
    assert.equal(linesIn((await early.call(`GET ${path}`)).text), 'theirs ours');
    for (const user of [late, widened]) {
      const { text } = await user.call(`GET ${path}`);
      assert.equal(linesIn(text), 'ours');
      assert.match(text, /not covered: removed services before/);
    }
  }
  for (const name of ['second', moved])
    await early.refused(404, /not found/, `GET ${logs(`/services/${name}`)}`);
  await early.refused(403, /erase logs/, 'DELETE /shoal/v1/services/shop_web/logs');
});

test('an old time, a removed node, a node that is down or older → each is named', async (t) => {
  const { site, store, ran, setWorker, text } = await startWorld(t);
  await ran('old', 'web', 'shop_web', 'shop');
  site.clock.advance(13 * dayMs);
  assert.equal(linesIn(await text(shop())), 'old');
  await ran('new', 'web', 'shop_web', 'shop');
  site.clock.advance(2 * dayMs);
  assert.match(await text(shop()), /not covered: the time before [^<]*for 14d[^<]*<new>/);
  const recent = shop(`&since=${(site.clock.now() - 14 * dayMs) / 1000 - 1}`);
  assert.doesNotMatch(await text(recent), /warning/);
  await store.update((tx) => {
    const gone = BlacklistedCertificate.create({ hostname: 'w9', removedAtMs: site.clock.now() });
    const cluster = must(tx.cluster.all()[0], 'the harness has it');
    tx.update('cluster', { ...cluster, blacklistedCertificates: { gone } });
  });
  assert.match(await text(recent), /not covered: node w9, which was removed/);
  const erased = await site.api.call('DELETE', '/shoal/v1/services/shop_web/logs');
  assert.match(erased.text, /"node w1","State":"erased".*"node w9","State":"removed"/);
  const unknown = await site.api.call('DELETE', '/shoal/v1/services/only_on_w9/logs');
  assert.match(unknown.text, /no such service.*; not asked: node w9, because it was removed/);
  await setWorker(NodeStatusState.DOWN);
  assert.match(
    await text(recent),
    /nothing found in stack: shop; not covered: node w1, which is down/,
  );
  const typo = await site.api.call('DELETE', '/shoal/v1/services/typo/logs');
  assert.match(typo.text, /"node m1","State":"empty".*"node w1","State":"pending"/);
});

test('erase: a prefix of an id → taken if it is as long as in lists', async (t) => {
  const { site, ran, text } = await startWorld(t);
  const { ID } = await site.post('/services/create', serviceOf('shop', 'web'));
  await ran('secret', ID, 'shop_web', 'shop');
  const erase = (length: number) =>
    site.api.call('DELETE', `/shoal/v1/services/${ID.slice(0, length)}/logs`);
  assert.equal((await erase(3)).status, 404);
  assert.equal(linesIn(await text(shop())), 'secret');
  assert.match((await erase(12)).text, /"Service":"shop_web".*"node w1","State":"erased"/);
  assert.equal(linesIn(await text(shop())), '');
});

test('a listed task of a removed node, or no archive for all tasks → the read is complete', async (t) => {
  const { site, store, ran, text } = await startWorld(t);
  const { ID } = await site.post('/services/create', serviceOf('shop', 'web'));
  await ran('kept', ID, 'shop_web', 'shop');
  await store.update((tx) => {
    const task = makeTask(must(tx.service.get(ID), 'created'), 1, TaskState.COMPLETE, 0);
    tx.create('task', { ...task, nodeId: 'gone' });
  });
  assert.match(await text(shop('&grep=kept')), /^[^<]{8}<kept>\n$/);
  for (const query of ['&running=1', '&tail=0']) {
    assert.equal((await site.api.call('GET', shop(`&archived=all${query}`))).status, 200);
  }
});

test('a Docker Engine → the manager searches its lines', async (t) => {
  const { site, store, text } = await startWorld(t);
  await site.setLevel(0);
  const { ID } = await site.post('/services/create', serviceOf('shop', 'web'));
  const task = await store.update((tx) =>
    tx.create(
      'task',
      makeTask(must(tx.service.get(ID), 'created'), 1, TaskState.RUNNING, site.clock.now()),
    ),
  );
  const old = new LogNode(site.clock);
  old.addTask(task.id, ['<a>\n', '<b>\n', '<c>\n', '<d>\n']);
  site.api.backend.agents.set(workerId, old.client);
  const answer = await text(shop('&grep=<b&context=1&tail=1'));
  assert.equal(linesIn(answer), 'a b c');
  assert.match(answer, /earlier tasks on node w1, which is a Docker Engine/);
});

test('NATS → fills what nodes lack, without a line twice; an erasure empties both', async (t) => {
  const { site, node, store, ran, setWorker, text } = await startWorld(t);
  const server = new MemoryServer(site.clock);
  Object.assign(site.api.backend, { archive: new ArchiveNode(server, site.clock).archive });
  await ran('kept', 'web', 'shop_web', 'shop');
  const ofShop = { ...webTask, ServiceID: 'web', Service: 'shop_web', Stack: 'shop' };
  server.store('logs', lineMessage({ ...ofShop, ID: 'lost', NodeID: 'gone' }, 1, '<lost>\n'));
  server.store('logs', lineMessage({ ...ofShop, ID: 'kept', NodeID: workerId }, 2, '<nats>\n'));
  assert.equal(linesIn(await text(shop('&archived=lost'))), 'lost kept');
  assert.equal(linesIn(await text(shop('&archived=lost&grep=lo'))), 'lost');
  await setWorker(NodeStatusState.DOWN);
  assert.equal(linesIn(await text(shop('&archived=lost'))), 'lost nats');

  const erase = (name: string) => site.api.call('DELETE', `/shoal/v1/services/${name}/logs`);
  assert.match(
    (await erase('shop_web')).text,
    /"node w1","State":"pending".*"NATS","State":"erased"/,
  );
  assert.deepEqual(server.messages('logs'), []);
  assert.match((await erase('mistyped')).text, /"NATS","State":"empty"/);
  node.history.setPolicy({
    retention: '',
    erasures: store.view.cluster.all()[0]?.logErasures ?? [],
  });
  await setWorker(NodeStatusState.READY);
  await node.until(async () => /an admin has erased/.test(await text(shop())), 0);
  assert.equal(linesIn(await text(shop('&archived=all'))), '');
  assert.equal((await erase('typo')).status, 404);
});

test('the manager stops → a followed log breaks, and does not end as if it were whole', async () => {
  const site = await Site.start();
  await site.post('/services/create', serviceOf('shop', 'web'));
  const response = await site.api.open('GET', '/services/shop_web/logs?stdout=1&follow=1');
  await Promise.all([assert.rejects(response.toArray(), /aborted/), site.api.stop()]);
});
