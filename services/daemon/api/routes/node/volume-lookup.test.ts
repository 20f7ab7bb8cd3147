import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { LocalLink } from '#lib/rpc/testing/local-link';
import { FakeClock } from '#lib/testing/fake-clock';
import { ownLevel } from '#model/levels/table';
import { AgentService } from '#proto/gen/shoal';
import { NodeDescription, NodeVolume } from '#proto/gen/swarm';
import { Site } from '../../access/testing/site.ts';
import { Harness } from '../../testing/harness.ts';
import { workerId } from '../../testing/objects.ts';
import { inspectionCalls } from './volume-facts.ts';

const path = (name: string): string => `/shoal/v1/volumes/${name}`;

async function report({ backend }: Harness, names: readonly string[]): Promise<void> {
  await backend.store.update((tx) => {
    const node = must(tx.node.get(workerId), 'the worker exists');
    const volumes = names.map((name) => NodeVolume.create({ name }));
    const description = NodeDescription.create({ ...node.description, volumes, level: ownLevel });
    tx.update('node', { ...node, description });
  });
}

/** The worker has the volumes `shop_db` and `blog_db`, and has not reported them yet. */
async function start(t: TestContext): Promise<{ site: Site; manager: Harness; worker: Harness }> {
  const [site, worker] = [await Site.start(), await Harness.start(new FakeClock(), 'worker')];
  t.after(() => Promise.all([site.stop(), worker.stop()]));
  const manager = site.api;
  const peer = { role: 'manager', nodeId: 'm1', organization: '', address: '' } as const;
  const calls = inspectionCalls(() => worker.backend);
  const agent = new LocalLink(peer, manager.clock).client(AgentService, calls);
  manager.backend.agents.set(workerId, agent);
  await report(manager, []);
  for (const Name of ['shop_db', 'blog_db']) {
    const body = { Name, DriverOpts: { o: 'password=swordfish' } };
    await worker.call('POST', '/volumes/create', { body });
  }
  return { site, manager, worker };
}

test("volume lookup: a new volume of another node → read there, never removed, and not in Docker's API", async (t) => {
  const { manager, worker } = await start(t);
  assert.match((await manager.call('GET', path('shop_db'))).text, /swordfish.*"Hostname":"w1"/);
  for (const query of ['', '?force=1']) {
    const { status, text } = await manager.call('DELETE', path(`shop_db${query}`));
    assert.deepEqual(
      [status, text],
      [404, '{"message":"volume shop_db is on w1: add --node w1"}\n'],
    );
  }
  assert.equal((await manager.call('GET', '/volumes/shop_db')).status, 404);
  assert.match((await manager.call('GET', path('none'))).text, /no such volume/);
  assert.match((await worker.call('GET', path('none'))).text, /run the command on a manager/);
});

test('volume lookup: two nodes have the name → each request needs a node', async (t) => {
  const { manager } = await start(t);
  await manager.call('POST', '/volumes/create', { body: { Name: 'shop_db' } });
  for (const line of ['GET ', 'DELETE ', 'GET /archive', 'PUT /archive']) {
    const [verb = '', rest] = line.split(' ');
    const { status, text } = await manager.call(verb, path(`shop_db${rest}`));
    assert.equal(status, 409, line);
    assert.match(text, /several nodes .*\(this node and w1\).*--node self/);
  }
  assert.doesNotMatch((await manager.call('GET', path('shop_db?node=self'))).text, /Hostname/);
});

test('volume lookup: a node does not answer → its report counts, and proves no absence', async (t) => {
  const { manager } = await start(t);
  manager.backend.agents.delete(workerId);
  await report(manager, ['shop_db']);
  assert.match((await manager.call('DELETE', path('shop_db'))).text, /is on w1/);
  for (const verb of ['GET', 'DELETE']) {
    const { status, text } = await manager.call(verb, path('blog_db'));
    assert.equal(status, 503);
    assert.match(text, /cannot tell where volume blog_db is: no answer from w1/);
  }
  await manager.call('POST', '/volumes/create', { body: { Name: 'own' } });
  assert.equal((await manager.call('DELETE', path('own'))).status, 204);
});

test("volume lookup: a viewer of one stack → only that stack's volumes, without options", async (t) => {
  const { site } = await start(t);
  const vera = await site.user('vera', 'viewer', ['shop']);
  const { Hostname, Options } = await vera.ok(`GET ${path('shop_db')}`);
  assert.deepEqual([Hostname, Options], ['w1', null]);
  for (const name of ['blog_db', 'blog_db?node=w1']) {
    await vera.refused(404, /get blog_db: no such volume/, `GET ${path(name)}`);
  }
});
