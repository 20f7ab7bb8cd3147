/** The real transport against servers of the test, and the programs that work on plugins' paths. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { systemPluginHost as host } from './system-host.ts';

const { signal } = new AbortController();
let root: string;
let server: Server | undefined;

async function serve(listener: RequestListener): Promise<{ socket: string }> {
  const socket = join(root, 'plugin.sock');
  server = createServer(listener).listen(socket);
  await once(server, 'listening');
  return { socket };
}

describe('plugins of the machine', () => {
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'plugin-host-'));
  });

  afterEach(async () => {
    server?.closeAllConnections();
    server?.close();
    await rm(root, { recursive: true });
  });

  test('send: an answer, too much, silence, no listener → tells whether the plugin saw it', async () => {
    const late = new AbortController();
    const address = await serve((request, response) => {
      if (request.url === '/Hang') late.abort();
      else if (request.url === '/Flood') response.end(Buffer.alloc(5 * 1024 * 1024));
      else
        void text(request).then((body) => response.end(`${request.method} ${request.url} ${body}`));
    });
    assert.deepEqual(await host.send(address, 'A.B', '{}', signal), {
      status: 200,
      body: 'POST /A.B {}',
    });
    const outcomes = [
      await host.send(address, 'Flood', '{}', signal),
      await host.send(address, 'Hang', '{}', late.signal),
      await host.send({ socket: join(root, 'none.sock') }, 'A.B', '{}', signal),
    ].map((reply) => ('failure' in reply ? `${reply.isUnsent} ${reply.failure}` : 'answered'));
    assert.match(outcomes.join('\n'), /^false .*larger than.*\nfalse .*\ntrue nothing listens on /);
  });

  test('watch: a parent of the directory appears → the listener is called', async () => {
    const changed = Promise.withResolvers<void>();
    const unwatch = host.watch([join(root, 'docker/plugins')], changed.resolve);
    await serve(() => undefined);
    await mkdir(join(root, 'docker'));
    await changed.promise.finally(unwatch);
  });

  test('paths: fill → all or nothing, and never over files; probe → the real directory', async () => {
    const [source = '', empty = '', full = ''] = ['-a b', 'empty', 'full'].map((n) =>
      join(root, n),
    );
    for (const path of [source, empty, full]) await mkdir(path);
    for (const path of [`${source}/.hidden`, `${source}/-f`, `${full}/own`])
      await writeFile(path, '');
    await assert.rejects(host.paths.fill(join(root, 'none'), empty, signal), /No such file/);
    assert.deepEqual(await readdir(empty), []);
    assert.equal(await host.paths.isEmpty(empty, signal), true);
    for (const target of [empty, full]) await host.paths.fill(source, target, signal);
    assert.deepEqual([await readdir(empty), await readdir(full)], [['-f', '.hidden'], ['own']]);
    assert.equal(await host.paths.isEmpty(empty, signal), false);
    await symlink(full, join(root, 'link'));
    const probe = (name: string) => host.paths.probe(join(root, name), signal);
    assert.deepEqual(await probe('link'), { kind: 'directory', realPath: full });
    assert.equal((await probe('full/own')).kind, 'failed');
  });
});
