import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer as createHttp2Server } from 'node:http2';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { answersGreeting } from './greeting.ts';

const neverMs = 600_000;

async function listen(context: TestContext, server: Server): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-greeting-'));
  const path = join(folder, 'socket');
  context.after(async () => {
    server.close();
    await rm(folder, { recursive: true });
  });
  await once(server.listen(path), 'listening');
  return path;
}

it('greeting: an HTTP/2 server → answers, until its socket is deleted', async (context) => {
  const path = await listen(context, createHttp2Server());
  assert.equal(await answersGreeting(path, neverMs), true);
  await rm(path);
  assert.equal(await answersGreeting(path, neverMs), false);
});

it('greeting: the server accepts and says nothing → no answer', async (context) => {
  const silent = createServer((socket) => socket.resume());
  assert.equal(await answersGreeting(await listen(context, silent), 1), false);
});

it('greeting: the server closes the connection → no answer', async (context) => {
  const closing = createServer((socket) => socket.resume().end());
  assert.equal(await answersGreeting(await listen(context, closing), neverMs), false);
});
