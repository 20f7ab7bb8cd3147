/** Changes, reloads and restarts of a real HAProxy. Needs root and the program haproxy. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { Agent } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { systemClock } from '#lib/clock';
import { retiredKeepMs } from '#machine/edge/haproxy';
import { Master } from '#machine/edge/master';
import { programPaths } from '#machine/edge/program';
import { slotsMin } from '#machine/edge/slots';
import { certificateFor, desiredOf, routeOf } from '#machine/edge/testing/samples';
import type { EdgeDesired } from '#machine/edge/types';
import { type App, Edge, listen, startApp } from './edge-fixture.ts';

const options = { skip: process.getuid?.() === 0 ? false : 'needs root', timeout: 120_000 };
const isPlain = true;

/** Another number of trusted proxies forces a reload. */
function serving(apps: readonly App[], proxies = 0): EdgeDesired {
  const backends = apps.map(({ backend }) => backend);
  const trustedProxies = Array.from({ length: proxies }, (_, n) => `10.0.${n}.0/24`);
  return desiredOf([routeOf('a.test', backends, { allowsHttp: true })], { trustedProxies });
}

async function requestsOf(edge: Edge): Promise<Record<string, number>> {
  const traffic = await edge.proxy.takeTraffic();
  return Object.fromEntries(traffic.map(({ taskId, requests }) => [taskId, requests]));
}

test(
  'edge: the node leaves → only the health check fails, without a reload',
  options,
  async (t) => {
    const edge = await Edge.open(t);
    const app = await startApp(t, 'app');
    const agent = new Agent({ keepAlive: true });
    t.after(() => agent.destroy());
    for (const isLeaving of [true, false, true, false]) {
      await edge.proxy.apply({ ...serving([app]), isLeaving });
      assert.equal(await edge.who('any/.shoal/health'), isLeaving ? 503 : 200);
      const { status, headers } = await edge.call('a.test/', { isPlain, agent });
      assert.deepEqual([status, headers.connection === 'close'], [200, isLeaving]);
      assert.equal(await (await edge.webSocket(t, 'a.test'))('hello'), 'hello');
      await edge.restartDaemon();
    }
    assert.equal(edge.reloads, 0);
  },
);

test('edge: a task is removed → busy until it has answered, then deleted', options, async (t) => {
  const edge = await Edge.open(t);
  const [old, next] = await Promise.all([startApp(t, 'old'), startApp(t, 'next')]);
  await edge.proxy.apply(serving([]));
  await edge.proxy.apply(serving([old]));
  const slow = edge.who('a.test/hold');
  const answer = await old.held();
  await edge.proxy.apply(serving([next]));
  assert.equal(await edge.who('a.test/'), 'next');
  assert.deepEqual(await edge.proxy.busyTasks(['old', 'next']), ['old']);
  answer();
  assert.equal(await slow, 'old');
  assert.deepEqual(await edge.proxy.busyTasks(['old', 'next']), []);
  assert.deepEqual(await requestsOf(edge), { old: 1, next: 1 });
  const master = new Master(edge.directory, systemClock);
  while ((await master.askWorker('show servers state')).includes(' old:')) {
    edge.skippedMs += retiredKeepMs;
    assert.deepEqual(await requestsOf(edge), {});
  }
  // One task comes back after its server was deleted, the other before.
  for (const app of [old, next]) {
    await edge.proxy.apply(serving([app]));
    assert.equal(await edge.who('a.test/'), app.backend.taskId);
  }
  assert.deepEqual(await requestsOf(edge), { old: 1, next: 1 });
  assert.equal(edge.reloads, 0);
});

test('edge: a reload → old connections stay and follow later changes', options, async (t) => {
  const edge = await Edge.open(t);
  const [old, next] = await Promise.all([startApp(t, 'old'), startApp(t, 'next')]);
  const agent = new Agent({ keepAlive: true });
  t.after(() => agent.destroy());
  await edge.proxy.apply(serving([old]));
  const echo = await edge.webSocket(t, 'a.test');
  const call = { isPlain, agent, localAddress: '127.0.0.2', method: 'POST' };
  assert.equal(await edge.who('a.test/', call), 'old');
  await edge.proxy.apply(serving([old], 1));
  assert.equal(edge.reloads, 1);
  await edge.proxy.apply(serving([next], 1));
  const { headers, body } = await edge.call('a.test/', call);
  // Only the old worker closes the connection after its answer.
  assert.deepEqual([headers['x-task'], headers.connection], ['next', 'close']);
  assert.equal(JSON.parse(body)['x-forwarded-for'], '127.0.0.2');
  assert.equal(await echo('still here'), 'still here');
  assert.deepEqual(await edge.proxy.busyTasks(['old', 'next']), ['old']);
  assert.deepEqual(await requestsOf(edge), { old: 2, next: 1 });
});

test('edge: a library is upgraded → one reload, and old connections stay', options, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-libraries-'));
  const installed = programPaths().find(existsSync) ?? assert.fail('HAProxy is missing');
  const [library = ''] = /\/\S*libssl\S*/.exec(String(execFileSync('ldd', [installed]))) ?? [];
  const [copy, program] = [join(folder, basename(library)), join(folder, 'haproxy')];
  await copyFile(library, copy);
  const script = `#!/bin/sh\nLD_LIBRARY_PATH=${folder} exec ${installed} "$@"\n`;
  await writeFile(program, script, { mode: 0o755 });
  const edge = await Edge.open(t, { programPaths: [program] });
  t.after(() => rm(folder, { recursive: true }));
  const desired = serving([await startApp(t, 'app')]);
  await edge.proxy.apply(desired);
  const echo = await edge.webSocket(t, 'a.test');
  await rm(copy);
  await copyFile(library, copy);
  await edge.proxy.apply(desired);
  await edge.proxy.apply(desired);
  assert.equal(edge.reloads, 1);
  assert.equal(await echo('still here'), 'still here');
});

test('edge: updates, reloads and restarts under load → no request fails', options, async (t) => {
  const edge = await Edge.open(t);
  const apps = await Promise.all([startApp(t, 'one'), startApp(t, 'two')]);
  const agent = new Agent({ keepAlive: true });
  t.after(() => agent.destroy());
  await edge.proxy.apply(serving(apps));
  let isLoading = true;
  const outcomes = new Set<unknown>();
  const clients = Array.from({ length: 4 }, async () => {
    while (isLoading) {
      outcomes.add(await edge.who('a.test/', { isPlain, agent, method: 'POST' }).catch(String));
    }
  });
  try {
    for (let round = 0; round < 8; round++) {
      const [kept, removed] = (round % 2 === 0 ? apps : [...apps].reverse()) as [App, App];
      if (round % 3 === 0) await edge.restartDaemon();
      await edge.proxy.apply(serving([kept], Math.floor(round / 2)));
      while ((await edge.proxy.busyTasks([removed.backend.taskId])).length > 0);
      removed.seen.length = 0;
      for (let n = 0; n < 5; n++) await edge.call('a.test/', { isPlain });
      assert.deepEqual(removed.seen, []);
    }
  } finally {
    isLoading = false;
    await Promise.all(clients);
  }
  assert.deepEqual([...outcomes].sort(), ['one', 'two']);
  assert.equal(edge.reloads, 3);
});

test('edge: more routes than slots → one reload, and all are served', options, async (t) => {
  const edge = await Edge.open(t);
  const { backend } = await startApp(t, 'app');
  for (const [count, reloads] of [
    [1, 0],
    [slotsMin['young-plain'] / 2, 0],
    [slotsMin['young-plain'] + 1, 1],
  ] as const) {
    const routes = Array.from({ length: count }, (_, n) => routeOf(`h${n}.test`, [backend]));
    await edge.proxy.apply(desiredOf(routes));
    assert.deepEqual([await edge.who(`h${count - 1}.test/`), edge.reloads], ['app', reloads]);
  }
});

test('edge: certificates → changed without a reload, bad ones left out', options, async (t) => {
  const edge = await Edge.open(t);
  const apply = async (pairs: Record<string, { chain: string; key: string }>): Promise<unknown> => {
    const certificates = new Map(Object.entries(pairs));
    const omissions = await edge.proxy.apply(desiredOf([routeOf('a.test')], { certificates }));
    return omissions.map(({ message }) => message);
  };
  const names = (): Promise<string[]> =>
    Promise.all(['a.test', 'x.b.test'].map((name) => edge.commonNameFor(name)));
  const none = 'Shoal has no certificate for this name';
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 512 });
  const weakKey = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const weak = certificateFor('weak.test', 'weak', weakKey);
  const refused = /^the certificate of "weak.test" is not served: HAProxy refuses it[^,]*$/;

  assert.match(
    String(await apply({ 'weak.test': weak, 'a.test': certificateFor('a.test') })),
    refused,
  );
  assert.deepEqual(await names(), ['a.test', none]);
  const good = { '*.b.test': certificateFor('*.b.test') };
  assert.deepEqual(await apply({ ...good, 'a.test': certificateFor('a.test', 'renewed') }), []);
  assert.deepEqual(await names(), ['renewed', '*.b.test']);
  await edge.restartDaemon();
  await apply(good);
  assert.deepEqual(await names(), [none, '*.b.test']);
  assert.equal(edge.reloads, 0);
  assert.match(String(await apply({ ...good, 'weak.test': weak })), refused);
  assert.deepEqual(await names(), [none, '*.b.test']);

  const directory = join(edge.directory, 'certificates');
  const modes = readdirSync(directory).map((name) => statSync(join(directory, name)).mode & 0o777);
  assert.deepEqual(modes, [0o600]);
});

test('edge: a new daemon → takes over, repairs, and notices the end', options, async (t) => {
  const edge = await Edge.open(t);
  const [one, two] = await Promise.all([startApp(t, 'one'), startApp(t, 'two')]);
  await edge.proxy.apply(serving([one]));
  await edge.call('a.test/');
  assert.deepEqual(await requestsOf(edge), { one: 1 });
  await edge.restartDaemon();
  assert.equal(await edge.proxy.isRunning(), true);
  await edge.call('a.test/');
  assert.deepEqual(await requestsOf(edge), { one: 1 });

  // As if the daemon was killed in the middle of a change.
  rmSync(join(edge.directory, 'served.json'));
  await edge.restartDaemon();
  await edge.proxy.apply(serving([two]));
  assert.deepEqual([await edge.who('a.test/'), edge.reloads], ['two', 1]);

  const worker = await new Master(edge.directory, systemClock).currentWorker();
  assert.ok(worker !== undefined);
  assert.doesNotMatch(readFileSync(`/proc/${worker}/status`, 'utf8'), /^[UG]id:\s+0\s/m);
  assert.equal(readlinkSync(`/proc/${worker}/root`), join(edge.directory, 'jail'));
  const exit = new Promise<void>((resolve) => edge.proxy.onExit(resolve));
  process.kill(worker, 'SIGKILL');
  await exit;
  assert.equal(await edge.proxy.isRunning(), false);
  await edge.proxy.apply(serving([two]));
  assert.equal(await edge.who('a.test/'), 'two');

  await edge.restartDaemon();
  await edge.proxy.apply(desiredOf([]));
  await assert.rejects(edge.call('a.test/'), { code: 'ECONNREFUSED' });
  assert.equal(existsSync(edge.directory), false);
});

test('edge: a port is taken → the error names the process', options, async (t) => {
  const edge = await Edge.open(t);
  const other = createServer();
  t.after(() => other.close());
  const port = await listen(other, edge.ports.https);
  await assert.rejects(edge.proxy.apply(serving([])), {
    code: 'failed_precondition',
    message: new RegExp(`^port ${port} is taken by .+ \\(process ${process.pid}\\), which listens`),
  });
  await once(other.close(), 'close');
  await edge.proxy.apply(serving([]));
  assert.equal(await edge.who('a.test/'), 503);
});
