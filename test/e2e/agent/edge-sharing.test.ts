/** POSTs share young connections on busy routes, and run once. Needs root and the program haproxy. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { Agent, createServer } from 'node:http';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { programPaths } from '#machine/edge/program';
import { showUnshared } from '#machine/edge/sharing';
import { backendOf, desiredOf, routeOf } from '#machine/edge/testing/samples';
import type { EdgeBackend, EdgeDesired, EdgeRoute } from '#machine/edge/types';
import { sumOf } from '#model/edge/traffic-counts';
import { RouteOptions } from '#proto/gen/shoal';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { clientsOf, Edge, listen, startApp } from './edge-fixture.ts';

const options = { skip: process.getuid?.() === 0 ? false : 'needs root', timeout: 240_000 };
const method = 'POST';
/** No request may fail against a server that keeps its idle connections for this long. */
const idleMsMin = 1_000;
/** A slow machine reaches this rate, too. */
const quietPerSecondMax = 8;

interface Arrival {
  readonly path: string;
  readonly isShared: boolean;
  /** The connection was at least this old when the client sent the request. */
  readonly ageMs: number;
}

interface Task {
  readonly backend: EdgeBackend;
  readonly arrivals: Arrival[];
  readonly sockets: Set<Socket>;
  /** The open connections of requests for a path that ends with `hang`. */
  readonly hanging: Set<Socket>;
  /** The number of requests that came on a used connection. */
  shared(): number;
  /** Ends at once, like a program that does not handle its stop signal. */
  kill(): void;
}

/**
 * Answers with the size of the body, and closes a connection after `idleMs`. The last part of a path
 * may name a way to fail, which applies only to a used connection.
 */
async function startTask(t: TestContext, taskId: string, idleMs = 0): Promise<Task> {
  const firstUses = new Map<Socket, number>();
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    const { url: path = '', socket, headers } = request;
    const isShared = firstUses.has(socket);
    const ageMs = Number(headers['x-sent']) - firstUses.getOrInsert(socket, performance.now());
    arrivals.push({ path, isShared, ageMs });
    if (path.endsWith('/hang'))
      return void hanging.add(socket.on('close', () => hanging.delete(socket)));
    if (path === '/own-502') response.statusCode = 502;
    const failure = isShared ? path.split('/').at(-1) : undefined;
    if (failure === 'drop-unread') socket.destroy();
    let bytes = 0;
    request.on('data', ({ length }: Buffer) => (bytes += length));
    request.on('end', () => {
      if (failure === 'drop') socket.destroy();
      else if (failure === 'reset') socket.resetAndDestroy();
      else if (failure !== 'hint-and-drop') response.end(`${bytes}`);
      else response.writeEarlyHints({ link: '</a>; rel=preload' }, () => socket.destroy());
    });
  });
  const [arrivals, sockets] = [[] as Arrival[], new Set<Socket>()];
  const hanging = new Set<Socket>();
  server.setTimeout(idleMs).on('connection', (socket) => {
    sockets.add(socket.on('close', () => sockets.delete(socket)));
  });
  const kill = (): void => {
    server.close();
    for (const socket of sockets) socket.resetAndDestroy();
  };
  t.after(kill);
  const shared = (): number => arrivals.filter(({ isShared }) => isShared).length;
  const backend = backendOf(taskId, { port: await listen(server) });
  return { backend, arrivals, sockets, hanging, shared, kill };
}

function routeTo(
  host: string,
  backends: readonly EdgeBackend[],
  rest?: Partial<EdgeRoute>,
): EdgeRoute {
  return routeOf(host, backends, { allowsHttp: true, ...rest });
}

function serving(backends: readonly EdgeBackend[], rest?: Partial<EdgeRoute>): EdgeDesired {
  return desiredOf([routeTo('a.test', backends, rest)]);
}

/** Sends POSTs, each with a path of its own. */
class Orders {
  /** The status or the error of each request, by path. */
  readonly outcomes = new Map<string, unknown>();
  readonly #edge: Edge;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #open = new Set<Promise<unknown>>();
  #count = 0;

  constructor(t: TestContext, edge: Edge) {
    this.#edge = edge;
    t.after(() => this.#agent.destroy());
  }

  async send(count: number, host = 'a.test'): Promise<void> {
    const sendOne = async (): Promise<void> => {
      const [path, headers] = [`/order-${this.#count++}`, { 'x-sent': performance.now() }];
      const call = { method, headers, isPlain: true, agent: this.#agent };
      this.outcomes.set(path, await this.#edge.who(host + path, call).catch(String));
    };
    await Promise.all(Array.from({ length: count }, sendOne));
  }

  /** Sends 500 a second during `work`, or fewer while 200 have no answer. */
  async during(work: () => Promise<unknown>): Promise<void> {
    const timer = setInterval(() => {
      if (this.#open.size >= 20) return;
      const sent = this.send(10).finally(() => this.#open.delete(sent));
      this.#open.add(sent);
    }, 20);
    try {
      await work();
    } finally {
      clearInterval(timer);
      await Promise.all(this.#open);
    }
  }

  assertAllRanOnce(...tasks: readonly Task[]): void {
    assert.deepEqual(new Set(this.outcomes.values()), new Set([200]));
    const paths = tasks.flatMap(({ arrivals }) => arrivals.map(({ path }) => path));
    assert.deepEqual(
      paths.filter((path) => path.startsWith('/order-')).sort(),
      [...this.outcomes.keys()].sort(),
    );
  }
}

/** Resolves when further requests have reached the task on used connections. */
function untilSharing(task: Task): Promise<unknown> {
  const before = task.shared();
  return waitFor('shared connections', 60_000, async () => task.shared() > before + 20);
}

function untilArrival(task: Task, path: string): Promise<unknown> {
  return waitFor(path, 60_000, async () => task.arrivals.some((one) => one.path === path));
}

/** Sends enough for a busy route, and resolves to the number of those requests that have shared. */
async function sharedOf(orders: Orders, task: Task, host = 'a.test'): Promise<number> {
  const before = task.shared();
  for (let round = 0; round < 4; round++) await orders.send(2 * quietPerSecondMax, host);
  return task.shared() - before;
}

test(
  'sharing: a task fails on a used connection → 502, one run, and no more sharing',
  options,
  async (t) => {
    const edge = await Edge.open(t, { quietPerSecondMax });
    const upload = 'x'.repeat(2e6);
    const cases = [
      ...(['fresh', 'keptAlive', 'http2'] as const).flatMap((client) => [
        ...['drop', 'reset', 'hint-and-drop'].map((end) => ({ client, end, body: 'data' })),
        ...['drop', 'whole'].map((end) => ({ client, end, body: upload })),
      ]),
      { client: 'http2' as const, end: 'drop-unread', body: upload },
    ];
    for (const [at, { client, end, body }] of cases.entries()) {
      const [task, orders] = [await startTask(t, `app${at}`), new Orders(t, edge)];
      await edge.proxy.apply(serving([task.backend], { owner: `service${at}` }));
      await orders.during(async () => {
        await untilSharing(task);
        const call = clientsOf(t, edge)[client];
        for (let count = 0, isShared = false; !isShared; count++) {
          assert.ok(count < 200, `case ${at} gets no used connection`);
          const path = `/${count}/${end}`;
          const answer = await call(`a.test${path}`, { method, body });
          const runs = task.arrivals.filter((one) => one.path === path);
          isShared = runs.some((one) => one.isShared);
          const expected = isShared && end !== 'whole' ? 502 : `${body.length}`;
          const outcome = answer.status === 200 ? answer.body : answer.status;
          assert.deepEqual([at, outcome, runs.length], [at, expected, 1]);
        }
      });
      if (end !== 'whole') assert.equal(await sharedOf(orders, task), 0, `case ${at}`);
      orders.assertAllRanOnce(task);
    }
    // HAProxy 2.6 does not count a drop after an interim answer.
    const counted = cases.filter(({ end }) => end !== 'whole' && end !== 'hint-and-drop');
    const { errors } = sumOf(await edge.proxy.takeTraffic());
    assert.ok(errors >= counted.length, `${errors} errors`);
  },
);

test(
  'sharing: a drop → it ends for all routes of that service only, and stays off',
  options,
  async (t) => {
    const edge = await Edge.open(t, { quietPerSecondMax });
    const [task, other] = await Promise.all([startTask(t, 'app'), startTask(t, 'other')]);
    const routes = [
      ...['a.test', 'b.test'].map((host) => routeTo(host, [task.backend])),
      routeTo('other.test', [other.backend], { owner: 'other' }),
    ];
    await edge.proxy.apply(desiredOf(routes));
    const orders = new Orders(t, edge);
    await orders.during(async () => {
      await untilSharing(task);
      while ((await edge.who('a.test/drop', { method })) !== 502);
    });
    assert.equal(await sharedOf(orders, task, 'b.test'), 0);
    await edge.restartDaemon();
    await edge.proxy.apply(desiredOf(routes, { trustedProxies: ['10.0.0.0/8'] }));
    assert.deepEqual([await sharedOf(orders, task), edge.reloads], [0, 1]);
    while (other.shared() === 0) await orders.send(20, 'other.test');
  },
);

test("sharing: clients leave, or get the task's own 502 → it goes on", options, async (t) => {
  const [edge, task] = await Promise.all([
    Edge.open(t, { quietPerSecondMax }),
    startTask(t, 'app'),
  ]);
  await edge.proxy.apply(serving([task.backend]));
  const [orders, agent] = [new Orders(t, edge), new Agent({ keepAlive: true })];
  t.after(() => agent.destroy());
  await orders.during(async () => {
    await untilSharing(task);
    await edge.call('a.test/', { isPlain: true, agent });
    const kept = { isPlain: true, agent };
    for (const [at, how] of [{}, kept].entries()) {
      assert.equal(await edge.who('a.test/own-502', { method, ...how }), 502);
      const [path, left] = [`/${at}/hang`, new AbortController()];
      const gone = assert.rejects(
        edge.call(`a.test${path}`, { method, ...how, signal: left.signal }),
      );
      await untilArrival(task, path);
      left.abort();
      await gone;
    }
    const session = edge.http2('a.test');
    const stream = session.request({ ':method': method, ':path': '/h2/hang' }).end('data');
    await untilArrival(task, '/h2/hang');
    stream.close(8);
    session.close();
    await waitFor('their end', 60_000, async () => task.hanging.size === 0);
  });
  assert.equal((await edge.ask(showUnshared)).trim(), '');
});

test('sharing: steady POSTs → none gets an old connection', options, async (t) => {
  const [edge, task] = await Promise.all([
    Edge.open(t, { quietPerSecondMax }),
    startTask(t, 'app', idleMsMin),
  ]);
  // A server that is added at run time has other defaults than one in the configuration.
  await edge.proxy.apply(desiredOf([routeOf('first.test')]));
  const compressing = { options: RouteOptions.create({ compress: true }) };
  await edge.proxy.apply(serving([task.backend], compressing));
  const orders = new Orders(t, edge);
  await orders.during(async () => {
    await untilSharing(task);
    await sleep(1.5 * idleMsMin);
  });
  orders.assertAllRanOnce(task);
  assert.deepEqual(
    task.arrivals.filter(({ ageMs }) => ageMs >= idleMsMin),
    [],
  );
  assert.equal(edge.reloads, 0);
});

test('sharing: a busy route → none for its neighbors that must not share', options, async (t) => {
  const edge = await Edge.open(t, { quietPerSecondMax });
  const [busy, quiet, never, h2c] = await Promise.all([
    startTask(t, 'busy'),
    startTask(t, 'quiet'),
    startTask(t, 'never'),
    startApp(t, 'h2c'),
  ]);
  await edge.proxy.apply(
    desiredOf([
      routeTo('a.test', [busy.backend]),
      routeTo('quiet.test', [quiet.backend]),
      routeTo('never.test', [never.backend], { mayRepeat: false }),
      routeTo('h2c.test', [h2c.backend], { isH2c: true }),
    ]),
  );
  const orders = new Orders(t, edge);
  while (busy.shared() < 50) {
    await Promise.all(['a', 'never', 'h2c'].map((name) => orders.send(10, `${name}.test`)));
  }
  for (let n = 0; n < quietPerSecondMax; n++) await orders.send(1, 'quiet.test');
  assert.deepEqual(new Set(orders.outcomes.values()), new Set([200, 'h2c']));
  assert.deepEqual([quiet.shared(), never.shared(), h2c.connections], [0, 0, h2c.seen.length]);
  await waitFor('all are closed', 60_000, async () => busy.sockets.size + quiet.sockets.size === 0);
});

test('sharing: an HAProxy without filters → a connection each', options, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-haproxy-'));
  t.after(() => rm(folder, { recursive: true }));
  const real = (process.env.SHOAL_TEST_HAPROXY?.split(':') ?? programPaths()).find(existsSync);
  const script = `#!/bin/sh\n[ "$1" = -vv ] && exec ${real} -v\nexec ${real} "$@"\n`;
  const program = join(folder, 'haproxy');
  await writeFile(program, script, { mode: 0o755 });
  const [edge, task] = [
    await Edge.open(t, { quietPerSecondMax, programPaths: [program] }),
    await startTask(t, 'app'),
  ];
  await edge.proxy.apply(serving([task.backend]));
  const orders = new Orders(t, edge);
  while (orders.outcomes.size < 100) await orders.send(20);
  orders.assertAllRanOnce(task);
  assert.equal(task.shared(), 0);
});

test('sharing: an update, a reload and a hold under load → no POST fails', options, async (t) => {
  const edge = await Edge.open(t, { quietPerSecondMax });
  const start = (taskId: string): Promise<Task> => startTask(t, taskId);
  const [first, second, third] = await Promise.all([start('one'), start('two'), start('three')]);
  const stop = async ({ backend, kill }: Task): Promise<void> => {
    while ((await edge.proxy.busyTasks([backend.taskId])).length > 0);
    kill();
  };
  const draining = ({ backend }: Task): EdgeBackend => ({ ...backend, weight: 0 });
  const apply = (...given: Parameters<typeof serving>): Promise<unknown> =>
    edge.proxy.apply({ ...serving(...given), trustedProxies: ['10.0.0.0/8'] });
  await edge.proxy.apply(serving([first.backend]));
  const orders = new Orders(t, edge);
  await orders.during(async () => {
    await untilSharing(first);
    await edge.proxy.apply(serving([draining(first), second.backend]));
    await stop(first);
    await untilSharing(second);
    await apply([second.backend]);
    await untilSharing(second);
    await apply([draining(second)], {
      hold: { taskId: 'two', waitMs: 300_000, awaitedIds: ['db'] },
    });
    await stop(second);
    await waitFor('waiting requests', 60_000, async () =>
      /conn_cur=\d{3}/.test(await edge.ask('show table holds')),
    );
    await apply([third.backend]);
    await untilSharing(third);
  });
  orders.assertAllRanOnce(first, second, third);
  assert.equal(edge.reloads, 1);
});

test('sharing: a worker without such slots is adopted → one reload', options, async (t) => {
  const [edge, task] = await Promise.all([
    Edge.open(t, { quietPerSecondMax }),
    startTask(t, 'app'),
  ]);
  await edge.proxy.apply(serving([task.backend], { mayRepeat: false }));
  await edge.restartDaemon();
  const file = join(edge.directory, 'served.json');
  const record = JSON.parse(await readFile(file, 'utf8'), (key, value) =>
    key.startsWith('young-') ? undefined : value,
  );
  await writeFile(file, JSON.stringify(record));
  const orders = new Orders(t, edge);
  await orders.during(async () => {
    await edge.proxy.apply(serving([task.backend]));
    await untilSharing(task);
  });
  orders.assertAllRanOnce(task);
  assert.equal(edge.reloads, 1);
});

for (const idleMs of [20, idleMsMin]) {
  const outcome = idleMs < idleMsMin ? 'no POST runs twice' : 'no POST fails';
  const title = `sharing: bursts as a task closes connections after ${idleMs} ms → ${outcome}`;
  test(title, { ...options, ...long }, async (t) => {
    const [edge, task] = await Promise.all([
      Edge.open(t, { quietPerSecondMax }),
      startTask(t, 'app', idleMs),
    ]);
    await edge.proxy.apply(serving([task.backend]));
    const orders = new Orders(t, edge);
    for (let round = 0; round < 20 || task.shared() === 0; round++) {
      for (let n = 0; n < 10; n++) await orders.send(30);
      await sleep(idleMs - (round % 10));
    }
    if (idleMs >= idleMsMin) return orders.assertAllRanOnce(task);
    const paths = new Set(task.arrivals.map(({ path }) => path));
    assert.equal(paths.size, task.arrivals.length);
    for (const [path, status] of orders.outcomes) {
      assert.ok(status === 502 || (status === 200 && paths.has(path)), `${path}: ${status}`);
    }
  });
}
