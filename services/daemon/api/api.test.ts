import assert from 'node:assert/strict';
import { once } from 'node:events';
import { stat, unlink, writeFile } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { isShoalError } from '#lib/errors';
import { type Logger, nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { ApiServer, type ApiServerOptions } from './api.ts';
import { runtimeInfoDeadlineMs, stopGraceMs } from './limits.ts';
import { Harness } from './testing/harness.ts';
import { webSpec } from './testing/objects.ts';

/**
 * Writes raw bytes to the socket and returns everything that it receives until the socket closes.
 */
function exchange(path: string, bytes: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const socket = connect(path, () => socket.write(bytes));
    socket.on('data', (chunk) => {
      text += chunk.toString();
    });
    socket.on('end', () => resolve(text));
    socket.on('error', reject);
  });
}

describe('API server', () => {
  let harness: Harness;
  before(async () => {
    harness = await Harness.start();
  });
  after(() => harness.stop());

  test('ping: GET and HEAD → OK, versions and the role of the node', async () => {
    for (const method of ['GET', 'HEAD']) {
      const { status, headers, text } = await harness.call(method, '/_ping');
      assert.equal(status, 200);
      assert.equal(text, method === 'GET' ? 'OK' : '');
      assert.equal(headers['api-version'], '1.52');
      assert.equal(headers.ostype, 'linux');
      assert.equal(headers['docker-experimental'], 'false');
      assert.equal(headers.swarm, 'active/manager');
      assert.match(headers['cache-control'] ?? '', /no-cache/);
      assert.equal(headers['content-type'], 'text/plain; charset=utf-8');
    }
  });

  test('info: any request → lists log and network drivers', async () => {
    const { Plugins } = await harness.get('/info');
    assert.deepEqual(Plugins.Log, ['fluentd', 'gelf', 'journald', 'json-file', 'local', 'syslog']);
    for (const name of ['macvlan', 'overlay']) assert.ok(Plugins.Network.includes(name), name);
  });

  test('errors: unknown path, wrong method, unsupported version → JSON with a message', async () => {
    const notFound = await harness.call('GET', '/v1.40/nowhere');
    assert.deepEqual([notFound.status, notFound.value], [404, { message: 'page not found' }]);
    assert.equal(notFound.headers['shoal-refused'], 'reason=unknown-path');
    const wrongVerb = await harness.call('DELETE', '/info');
    assert.equal(wrongVerb.status, 405);
    assert.equal(wrongVerb.headers.allow, 'GET');
    const tooNew = await harness.call('GET', '/v1.99/info');
    assert.equal(tooNew.status, 400);
    assert.match(tooNew.text, /client version 1.99 is too new/);
  });

  test('body: malformed, missing, wrong content type, too large → refused with the reason', async () => {
    const post = (raw: string | undefined, type = 'application/json') =>
      harness.call('POST', '/services/create', {
        ...(raw === undefined ? {} : { raw }),
        headers: { 'content-type': type },
      });
    const cases: readonly [string | undefined, string, number, RegExp][] = [
      ['{"Name":', 'application/json', 400, /the request body is not JSON/],
      [undefined, 'application/json', 400, /the request has no body/],
      ['{}', 'text/plain', 400, /unsupported Content-Type header \(text\/plain\)/],
      ['['.repeat(600_000), 'application/json', 400, /more than 100 nested lists and objects/],
      ['[]', 'application/json', 400, /the body: want an object, got a list/],
      [`"${'x'.repeat(5_000_000)}"`, 'application/json', 413, /larger than \d+ bytes/],
    ];
    const secret = await post('{"JoinToken":SWMTKN-1-x}');
    assert.ok(!secret.text.includes('JoinTok'), secret.text);
    for (const [raw, type, status, message] of cases) {
      const reply = await post(raw, type);
      assert.equal(reply.status, status, reply.text);
      assert.match(reply.text, message);
    }
  });

  test('body: JSON with a charset → accepted', async () => {
    const reply = await harness.call('POST', '/services/create', {
      raw: JSON.stringify(webSpec({ Name: 'charset' })),
      headers: { 'content-type': 'Application/JSON; charset=utf-8' },
    });
    assert.equal(reply.status, 201, reply.text);
  });

  test('upgrade: /grpc to another protocol → JSON 400; attach → the route’s answer', async () => {
    const upgrade = (path: string): Promise<string> =>
      exchange(
        harness.socketPath,
        `POST ${path} HTTP/1.1\r\nHost: d\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
      );
    assert.match(await upgrade('/v1.47/grpc'), /^HTTP\/1.1 400 .*Upgrade: h2c/s);
    assert.match(await upgrade('/containers/a/attach'), /^HTTP\/1.1 404 [\s\S]*container/);
  });

  test('upgrade: requested for an ordinary route → ignored, the request is answered', async () => {
    const offer = (request: string, body = ''): Promise<string> =>
      exchange(
        harness.socketPath,
        `${request} HTTP/1.1\r\nHost: d\r\nConnection: Upgrade\r\nUpgrade: h2c, TLS/1.2\r\n` +
          `Content-Length: ${body.length}\r\n\r\n${body}`,
      );
    assert.match(await offer('GET /v1.41/services'), /^HTTP\/1.1 200 OK\r\n[\s\S]*\r\n\r\n\[/);
    assert.match(await offer('HEAD /_ping'), /^HTTP\/1.1 200 OK\r\n[\s\S]*\r\n\r\n$/);
    assert.match(await offer('GET /services/nope'), /^HTTP\/1.1 404 [\s\S]*nope not found/);
    assert.match(await offer('POST /services/create'), /^HTTP\/1.1 400 [\s\S]*has no body/);
    const withBody = await offer('POST /services/create', '{}');
    assert.match(withBody, /^HTTP\/1.1 400 [\s\S]*cannot be upgraded/);
  });

  test('filters: hundreds of ids in the query → answered', async () => {
    const ids = Array.from({ length: 2_000 }, (_, i) => [`service${i}`.padEnd(25, 'x'), true]);
    const filters = encodeURIComponent(JSON.stringify({ id: Object.fromEntries(ids) }));
    const { status, text } = await harness.call('GET', `/services?filters=${filters}`);
    assert.equal(status, 200, text);
  });

  test('HEAD: of a stream → its headers, and the subscription ends', async () => {
    const before = (await harness.get('/info')).NEventsListener;
    assert.equal((await harness.call('HEAD', '/events')).status, 200);
    for (let tries = 0; tries < 100; tries++) {
      if ((await harness.get('/info')).NEventsListener === before) return;
    }
    assert.fail('the subscription stays');
  });

  test('malformed request: not HTTP → JSON 400, and the server keeps running', async () => {
    assert.match(await exchange(harness.socketPath, 'what?\r\n\r\n'), /^HTTP\/1.1 400 /);
    assert.equal((await harness.call('GET', '/_ping')).status, 200);
  });

  test('keep-alive: two requests on one connection → two answers', async () => {
    const twice = 'GET /_ping HTTP/1.1\r\nHost: d\r\n\r\n'.repeat(2);
    const text = await exchange(
      harness.socketPath,
      twice.replace(/\r\n\r\n$/, '\r\nConnection: close\r\n\r\n'),
    );
    assert.equal(text.match(/HTTP\/1.1 200 OK/g)?.length, 2);
  });

  test('bug: unexpected error → 500 with an id, the cause only in the log', async () => {
    const lines: string[] = [];
    const log: Logger = {
      ...nullLogger,
      error: (message, fields) => lines.push(`${message} ${JSON.stringify(fields)}`),
      child: () => log,
    };
    const broken = await Harness.start(new FakeClock(), 'manager', log);
    try {
      broken.backend.volumes = () => Promise.reject(new TypeError('secret detail'));
      const { status, text } = await broken.call('GET', '/volumes');
      assert.equal(status, 500);
      assert.doesNotMatch(text, /secret detail|at /);
      const id = /log for ([0-9a-z]{25})/.exec(text)?.[1];
      assert.ok(id);
      assert.match(lines.join(), new RegExp(`${id}.*secret detail`));
    } finally {
      await broken.stop();
    }
  });

  test('unsupported routes: → 501 with an alternative', async () => {
    const cases: readonly [string, string, RegExp][] = [
      ['PUT', '/volumes/x', /cluster volumes are not available yet/],
    ];
    for (const [method, path, message] of cases) {
      const { status, text } = await harness.call(method, path);
      assert.equal(status, 501, `${method} ${path}: ${text}`);
      assert.match(text, message);
    }
  });

  test('socket: created → accessible to owner and group only', async () => {
    assert.equal((await stat(harness.socketPath)).mode & 0o777, 0o660);
  });
});

describe('starting and stopping the API server', () => {
  function second(
    harness: Harness,
    path: string,
    options: Partial<ApiServerOptions> = {},
  ): ApiServer {
    return new ApiServer(
      { hosts: [`unix://${path}`], version: '0', ...options },
      {
        backend: harness.backend,
        clock: harness.clock,
        random: seededRandom(2),
        log: nullLogger,
      },
    );
  }

  test('socket: served by another daemon → start fails, the other daemon keeps it', async () => {
    const harness = await Harness.start();
    try {
      await assert.rejects(second(harness, harness.socketPath).start(), (error) =>
        isShoalError(error, 'failed_precondition'),
      );
      assert.equal((await harness.call('GET', '/_ping')).status, 200);
    } finally {
      await harness.stop();
    }
  });

  test('optional socket: served by another daemon → skipped, the others start', async () => {
    const harness = await Harness.start();
    try {
      const path = join(harness.directory, 'second.sock');
      const server = second(harness, path, { optionalHosts: [`unix://${harness.socketPath}`] });
      await server.start();
      await stat(path);
      await server.stop();
      assert.equal((await harness.call('GET', '/_ping')).status, 200);
    } finally {
      await harness.stop();
    }
  });

  test('socket: a group is configured → all sockets belong to it', async (t) => {
    const { getuid, getgid, getgroups } = process;
    // Users other than root can change the group of a file only to one of their own.
    const groupId = getuid?.() === 0 ? 1 : getgroups?.().find((id) => id !== getgid?.());
    if (groupId === undefined) return t.skip('this user has one group only');
    const harness = await Harness.start();
    const paths = ['first.sock', 'second.sock'].map((name) => join(harness.directory, name));
    const [path = '', optional = ''] = paths;
    const server = second(harness, path, {
      optionalHosts: [`unix://${optional}`],
      socketGroupId: groupId,
    });
    try {
      await server.start();
      for (const each of paths) assert.equal((await stat(each)).gid, groupId);
    } finally {
      await server.stop();
      await harness.stop();
    }
  });

  test('socket: replaced by another engine → stays when this daemon stops', async () => {
    const harness = await Harness.start();
    const engine = createServer();
    try {
      await unlink(harness.socketPath);
      await new Promise<void>((resolve) => engine.listen(harness.socketPath, resolve));
      await harness.server.stop();
      await stat(harness.socketPath);
    } finally {
      await harness.stop();
      engine.close();
    }
  });

  test('socket: of a program too busy to accept → start fails, the socket stays', async () => {
    const harness = await Harness.start();
    const path = join(harness.directory, 'busy.sock');
    const sleeps = `const { parentPort, workerData } = require('node:worker_threads');
    require('node:net').createServer().listen({ path: workerData, backlog: 1 }, () => {
      parentPort.postMessage('listening');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    })`;
    const busy = new Worker(sleeps, { eval: true, workerData: path });
    const server = second(harness, path);
    const waiting: Socket[] = [];
    try {
      await once(busy, 'message');
      // The kernel accepts one connection more than the backlog and refuses the others.
      for (let count = 0; count < 3; count++) {
        waiting.push(connect(path).on('error', () => undefined));
      }
      await assert.rejects(server.start(), /another program serves it/);
      await stat(path);
    } finally {
      for (const socket of waiting) socket.destroy();
      await busy.terminate();
      await server.stop();
      await harness.stop();
    }
  });

  test('socket: left by a dead daemon → replaced; a regular file → start fails', async () => {
    const harness = await Harness.start();
    try {
      const stale = join(harness.directory, 'stale.sock');
      const dead = createServer().listen(stale);
      await new Promise((resolve) => dead.once('listening', resolve));
      // After a rename, closing the server does not remove the socket's file.
      const { rename } = await import('node:fs/promises');
      await rename(stale, `${stale}2`);
      await new Promise((resolve) => dead.close(resolve));
      const server = second(harness, `${stale}2`);
      await server.start();
      await server.stop();
      const file = join(harness.directory, 'file');
      await writeFile(file, 'precious');
      await assert.rejects(second(harness, file).start(), /is not a socket/);
    } finally {
      await harness.stop();
    }
  });

  test('stop: a client follows events → its stream ends and the socket is removed', async () => {
    const harness = await Harness.start();
    const events = await harness.open('GET', '/events');
    assert.equal(events.statusCode, 200);
    events.resume();
    const ended = new Promise((resolve) => events.once('end', resolve));
    await harness.server.stop();
    await ended;
    await assert.rejects(stat(harness.socketPath), /ENOENT/);
    await harness.stop();
  });

  test('stop: a request never ends → its connection is closed after the grace period', async () => {
    const clock = new FakeClock();
    const harness = await Harness.start(clock);
    const started = Promise.withResolvers<void>();
    harness.backend.volumes = () => {
      started.resolve();
      return Promise.withResolvers<never>().promise;
    };
    const hanging = assert.rejects(harness.call('GET', '/volumes'), /socket hang up|ECONNRESET/);
    await started.promise;
    const stopped = harness.server.stop();
    await clock.advanceAsync(stopGraceMs);
    await stopped;
    await hanging;
    await harness.stop();
  });
});

test("info and version → one dotted version, which is Docker's, and Shoal's beside it", async (t) => {
  const harness = await Harness.start();
  t.after(() => harness.stop());
  const own = harness.backend.machine().version;
  const info = JSON.parse((await harness.call('GET', '/info')).text);
  const { Version, ShoalVersion, Platform, Components } = JSON.parse(
    (await harness.call('GET', '/version')).text,
  );
  assert.match(Version, /^29\.0\.0\+shoal-[\w-]+$/);
  assert.deepEqual([info.ServerVersion, Components[0].Version], [Version, Version]);
  assert.deepEqual([info.ShoalVersion, ShoalVersion, Components[1].Version], [own, own, own]);
  assert.equal(Platform.Name, 'Shoal', 'released clients recognise Shoal by this');
});

describe('answers that never wait', () => {
  test('info and version: the runtime hangs → answered without its information', async (t) => {
    const clock = new FakeClock();
    const harness = await Harness.start(clock);
    try {
      const { runtime } = harness.backend;
      const hang = () => Promise.withResolvers<never>().promise;
      for (const call of ['versions', 'devices'] as const) t.mock.method(runtime, call, hang);
      for (const part of [runtime.images, runtime.containers]) t.mock.method(part, 'list', hang);
      for (const path of ['/info', '/version']) {
        const pending = clock.pendingCount;
        const reply = harness.call('GET', path);
        while (clock.pendingCount === pending) {
          await new Promise((resolve) => setImmediate(resolve));
        }
        await clock.advanceAsync(runtimeInfoDeadlineMs);
        const { status, text } = await reply;
        assert.equal(status, 200);
        if (path === '/info') assert.match(text, /container runtime does not answer/);
      }
      assert.equal((await harness.call('GET', '/_ping')).text, 'OK');
    } finally {
      await harness.stop();
    }
  });

  test('ping, info and version: the cluster does not answer → answered anyway', async () => {
    const harness = await Harness.start();
    try {
      const never = (): Promise<never> => Promise.withResolvers<never>().promise;
      harness.backend.control = new Proxy(harness.backend.control, { get: () => never });
      for (const path of ['/_ping', '/info', '/version']) {
        assert.equal((await harness.call('GET', path)).status, 200);
      }
    } finally {
      await harness.stop();
    }
  });

  const swarmRoles = [
    ['worker', /Worker nodes can't be used to view or modify cluster state/, 'active/worker'],
    ['outside', /Use \\"docker swarm init\\" or \\"docker swarm join\\"/, 'inactive'],
  ] as const;
  for (const [swarmRole, message, header] of swarmRoles) {
    test(`${swarmRole}: requests about the cluster → 503 that says what to do`, async () => {
      const harness = await Harness.start(new FakeClock(), swarmRole);
      try {
        const paths = ['/swarm', '/nodes', '/nodes/a', '/services', '/services/a', '/tasks'];
        for (const path of [...paths, '/tasks/a', '/secrets', '/configs', '/swarm/unlockkey']) {
          const { status, text } = await harness.call('GET', path);
          assert.equal(status, 503, path);
          assert.match(text, message);
        }
        assert.equal((await harness.call('GET', '/_ping')).headers.swarm, header);
        const info = await harness.get('/info');
        assert.equal(info.Swarm.ControlAvailable, false);
        assert.equal(info.Swarm.LocalNodeState, swarmRole === 'worker' ? 'active' : 'inactive');
      } finally {
        await harness.stop();
      }
    });
  }
});
