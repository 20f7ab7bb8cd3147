import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { type TestContext, test } from 'node:test';
import { routeLogCalls } from '#agent/logs/route-log-calls';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { LocalLink } from '#lib/rpc/testing/local-link';
import { settle } from '#lib/testing/fake-clock';
import type { AccessLogs } from '#machine/logs/access-logs';
import { openAccessLogs, sentLine } from '#machine/logs/testing/access-logs';
import { stackLabel } from '#model/access/roles';
import { ownLevel } from '#model/levels/table';
import { AgentService } from '#proto/gen/shoal';
import { Annotations, NodeDescription, NodeRole, ServiceSpec } from '#proto/gen/swarm';
import { Site, serviceOf } from '../../access/testing/site.ts';
import type { Loose } from '../../testing/harness.ts';
import { makeNode } from '../../testing/objects.ts';

const path = '/shoal/v1/routes/logs';
const peer = { role: 'manager', nodeId: 'm1', organization: '', address: '' } as const;

interface LoggingNode {
  readonly link: LocalLink;
  /** How many lines the node has sent. */
  sent(): number;
  log(serviceId: string, target: string, taskId?: string): Promise<void>;
  /** Logs a request for `shop.test/STATUS-DURATION`. */
  answer(serviceId: string, status: number, durationMs: number): Promise<void>;
}

/** The harness's own nodes are Docker Engines. */
class Swarm {
  readonly site: Site;
  /** By service id: its lines are not found until this resolves. */
  readonly delays = new Map<string, Promise<void>>();
  readonly #t: TestContext;
  /** Readers that have not reached the end of their log. Time stands still for them. */
  readonly #reading = new Set<object>();

  constructor(t: TestContext, site: Site) {
    this.#t = t;
    this.site = site;
    t.after(() => site.stop());
  }

  async addSilentNode(name: string): Promise<void> {
    const node = makeNode(`${name}id`, name, NodeRole.WORKER);
    const description = NodeDescription.create({ ...node.description, level: ownLevel });
    await this.site.api.backend.store.update((tx) => tx.create('node', { ...node, description }));
  }

  async addNode(name: string): Promise<LoggingNode> {
    const { clock, api } = this.site;
    const { delays } = this;
    const { logs } = await openAccessLogs(this.#t, clock);
    let sent = 0;
    async function* counted(id: string, batches: ReturnType<AccessLogs['read']>): typeof batches {
      for await (const lines of batches) {
        for (const { moreLines = 0 } of lines) sent += 1 + moreLines;
        await delays.get(id);
        yield lines;
      }
    }
    const read: AccessLogs['read'] = (id, query, signal) => {
      if (query.follow) this.#reading.add(query);
      const onCaughtUp = (time: string): void => {
        this.#reading.delete(query);
        query.onCaughtUp?.(time);
      };
      return counted(id, logs.read(id, { ...query, onCaughtUp }, signal));
    };
    const link = new LocalLink(peer, clock);
    const handlers = routeLogCalls({ clock, accessLogs: { read } });
    api.backend.agents.set(`${name}id`, link.client(AgentService, handlers));
    await this.addSilentNode(name);
    const add = (line: string): Promise<void> => {
      logs.add([line]);
      clock.advance(1);
      return logs.rest();
    };
    return {
      link,
      sent: () => sent,
      log: (serviceId, target, taskId) => add(sentLine(serviceId, clock.now(), target, taskId)),
      answer: (serviceId, status, durationMs) => {
        const line = sentLine(serviceId, clock.now(), `shop.test/${status}-${durationMs}`);
        return add(line.replace(',200,512,3,', `,${status},512,${durationMs},`));
      },
    };
  }

  async addService(stack: string, route: string, log = 'true'): Promise<string> {
    const taskId = await this.site.run(serviceOf(stack, 'web'));
    const { serviceId } = must(this.site.api.backend.store.view.task.get(taskId), 'it was created');
    await this.relabel(serviceId, { 'shoal.route': route, 'shoal.route.log': log });
    return serviceId;
  }

  async relabel(serviceId: string, changed: Readonly<Record<string, string>>): Promise<void> {
    await this.site.api.backend.store.update((tx) => {
      const service = must(tx.service.get(serviceId), 'it was created');
      const old = service.spec?.annotations;
      const annotations = Annotations.create({ ...old, labels: { ...old?.labels, ...changed } });
      tx.update('service', {
        ...service,
        spec: ServiceSpec.create({ ...service.spec, annotations }),
      });
    });
  }

  async paths(query: string): Promise<string[]> {
    return pathsOf((await this.site.api.call('GET', `${path}?${query}`)).text);
  }

  /** Returns a function that lets time pass until a path has come, and returns all paths so far. */
  follow(response: IncomingMessage): (last: string) => Promise<string[]> {
    let text = '';
    response.on('data', (chunk: Buffer) => (text += chunk.toString()));
    return async (last) => {
      while (!pathsOf(text).includes(last) && !this.#t.signal.aborted) {
        await settle();
        if (this.#reading.size === 0) this.site.clock.advance(10);
      }
      return pathsOf(text);
    };
  }
}

function pathsOf(text: string): string[] {
  const lines = text.split('\n').slice(0, -1);
  return lines.map((line): Loose => JSON.parse(line)).map((each) => each.Path ?? each.Warning);
}

test('route logs: two nodes and services → merged by time; tail, since and host count for all', async (t) => {
  const swarm = new Swarm(t, await Site.start());
  const [a, b] = [await swarm.addNode('a'), await swarm.addNode('b')];
  const shop = await swarm.addService('shop', 'shop.test,www.shop.test');
  const blog = await swarm.addService('blog', '*.blog.test');
  const task = swarm.site.api.backend.store.view.task.all().find((each) => each.serviceId === shop);
  const Time = new Date(swarm.site.clock.now()).toISOString();
  await a.log(shop, 'shop.test/1', task?.id);
  await b.log(blog, 'x.blog.test/2');
  await b.log(shop, 'shop.test/3');
  const since = new Date(swarm.site.clock.now()).toISOString();
  await a.log(blog, 'y.blog.test/4');
  await b.log(shop, 'www.shop.test/5');
  assert.deepEqual(await swarm.paths(''), ['/1', '/2', '/3', '/4', '/5']);
  assert.deepEqual(await swarm.paths('tail=2'), ['/4', '/5']);
  assert.deepEqual(await swarm.paths('tail=0'), []);
  assert.deepEqual(await swarm.paths(`since=${since}`), ['/4', '/5']);
  assert.deepEqual(await swarm.paths('host=SHOP.test.&tail=1'), ['/3']);
  assert.deepEqual(await swarm.paths('host=*.blog.test'), ['/2', '/4']);
  assert.deepEqual(await swarm.paths('host=y.blog.test'), ['/4']);
  assert.deepEqual(
    (await swarm.site.api.call('GET', `${path}?until=${Time}&follow=1`)).text
      .split('\n')
      .map((line) => line && JSON.parse(line)),
    [
      {
        ...{ Time, Node: 'a', NodeID: 'aid', Client: '192.0.2.1', User: '', Method: 'GET' },
        ...{ Host: 'shop.test', Path: '/1', Protocol: 'HTTP/1.1', Status: 200, Bytes: 512 },
        ...{ DurationMs: 3, Service: 'shop_web', ServiceID: shop },
        ...{ Task: `shop_web.1.${task?.id}`, TaskID: task?.id },
      },
      '',
    ],
  );
});

test('route logs: status and slowerThan → the tail counts matches', async (t) => {
  const swarm = new Swarm(t, await Site.start());
  const [a, b] = [await swarm.addNode('a'), await swarm.addNode('b')];
  const shop = await swarm.addService('shop', 'shop.test');
  await a.answer(shop, 500, 1);
  await b.answer(shop, 502, 2000);
  await a.answer(shop, 404, 2000);
  await b.answer(shop, 503, 1000);
  for (const node of [a, b, a, b]) await node.answer(shop, 200, 1);
  assert.deepEqual(await swarm.paths('status=5xx&tail=2'), ['/502-2000', '/503-1000']);
  assert.deepEqual([a.sent(), b.sent()], [1, 2]);
  assert.deepEqual(await swarm.paths('status=404,500'), ['/500-1', '/404-2000']);
  assert.deepEqual(await swarm.paths('slowerThan=1s'), ['/502-2000', '/404-2000']);
  assert.deepEqual(await swarm.paths('status=5xx&slowerThan=1s&host=shop.test'), ['/502-2000']);

  const sam = await swarm.site.user('sam', 'viewer');
  const until = swarm.follow(await sam.open(`GET ${path}?follow=1&tail=1&status=5xx`));
  await until('/503-1000');
  for (const status of [200, 504]) await b.answer(shop, status, 1);
  assert.deepEqual(await until('/504-1'), ['/503-1000', '/504-1']);
});

test('route logs: a search takes 10 s → other nodes wait for it, and the tail has the newest match', async (t) => {
  for (const [isSameNode, tail, expected] of [
    [false, 'all', ['/500-1', '/502-1']],
    [true, '1', ['/502-1']],
  ] as const) {
    const swarm = new Swarm(t, await Site.start());
    const [a, b] = [await swarm.addNode('a'), await swarm.addNode('b')];
    const large = await swarm.addService('shop', 'shop.test');
    await a.answer(large, 500, 1);
    await (isSameNode ? a : b).answer(await swarm.addService('blog', 'blog.test'), 502, 1);
    const search = Promise.withResolvers<void>();
    swarm.delays.set(large, search.promise);
    const paths = swarm.paths(`status=5xx&tail=${tail}`);
    while (a.sent() + b.sent() < 2 && !t.signal.aborted) await settle();
    await swarm.site.clock.advanceAsync(10_000);
    search.resolve();
    assert.deepEqual(await paths, expected);
  }
});

test('route logs: a node is down and one fails → the lines of the others, and warnings', async (t) => {
  const swarm = new Swarm(t, await Site.start());
  const shop = await swarm.addService('shop', 'shop.test');
  await (await swarm.addNode('a')).log(shop, 'shop.test/1');
  await swarm.addSilentNode('down');
  const { link } = await swarm.addNode('old');
  const readRouteLogs = (): never => {
    throw new ShoalError('unimplemented', 'node old cannot do this');
  };
  swarm.site.api.backend.agents.set('oldid', link.client(AgentService, { readRouteLogs }));
  const [first, ...warnings] = (await swarm.paths('tail=5')).sort();
  assert.equal(first, '/1');
  assert.match(
    warnings.join('\n'),
    /^warning: .*node downid is down\nwarning: .*node old cannot.*$/,
  );
});

test('route logs: nothing to show, or a wrong query → an error that says what to do', async (t) => {
  const swarm = new Swarm(t, await Site.start());
  await swarm.addService('shop', 'shop.test', 'false');
  const vera = await swarm.site.user('vera', 'viewer');
  for (const [query, status, reason] of [
    ['', 400, /no route has an access log: run .*--route-log SERVICE/],
    ['host=shop.test', 400, /shop.test has no access log: run .*--route-log shop_web/],
    ['host=other.test', 404, /other.test has no route: .*shoal route ls/],
    ['host=shop.test/api', 400, /without a path or port: ask for shop.test/],
    ['host=https://shop.test', 400, /leave out https:/],
    ['status=5xx,50x', 400, /invalid status .*50x.*: write a code such as 404/],
    ['slowerThan=1', 400, /invalid duration .*1.*: write .* such as 500ms/],
    ['tail=10001', 400, /at most 10000 lines/],
  ] as const) {
    await vera.refused(status, reason, `GET ${path}?${query}`);
  }
});

test('route logs: a host passes to another stack → each user sees the lines of their services', async (t) => {
  const swarm = new Swarm(t, await Site.start());
  const node = await swarm.addNode('a');
  const shop = await swarm.addService('shop', 'a.test');
  await node.log(shop, 'a.test/shop');
  await swarm.relabel(shop, { 'shoal.route': 'b.test' });
  await node.log(await swarm.addService('bank', 'a.test'), 'a.test/bank');
  const sam = await swarm.site.user('sam', 'viewer', ['shop']);
  const bea = await swarm.site.user('bea', 'viewer', ['bank']);
  assert.deepEqual(await swarm.paths('host=a.test'), ['/shop', '/bank']);
  assert.deepEqual(pathsOf((await bea.call(`GET ${path}?host=a.test`)).text), ['/bank']);
  assert.deepEqual(pathsOf((await sam.call(`GET ${path}`)).text), ['/shop']);
  await sam.refused(404, /a.test has no route/, `GET ${path}?host=a.test`);
});

test('route logs: follow → the tail, then new nodes and services, each line once, and only own ones', async (t) => {
  const swarm = new Swarm(t, await Site.start());
  const [a, b] = [await swarm.addNode('a'), await swarm.addNode('b')];
  const shop = await swarm.addService('shop', 'shop.test');
  for (const [at, node] of [a, b, a, b].entries()) await node.log(shop, `shop.test/${at}`);
  const sam = await swarm.site.user('sam', 'viewer', ['shop', 'blog']);
  const until = swarm.follow(await sam.open(`GET ${path}?follow=1&tail=2`));
  assert.deepEqual(await until('/3'), ['/2', '/3']);

  a.link.break();
  await a.log(shop, 'shop.test/resumed');
  await until('/resumed');
  const c = await swarm.addNode('c');
  const blog = await swarm.addService('blog', 'blog.test');
  await c.log(await swarm.addService('bank', 'bank.test'), 'bank.test/foreign');
  await swarm.relabel(shop, { [stackLabel]: 'bank' });
  await c.log(shop, 'shop.test/moved');
  await c.log(blog, 'blog.test/new');
  assert.deepEqual(await until('/new'), ['/2', '/3', '/resumed', '/new']);
});
