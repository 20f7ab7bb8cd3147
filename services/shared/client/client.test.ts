import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { Client } from './client.ts';

test('client: an upload is refused early → the reason, and the rest is not sent', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-client-'));
  const server = createServer((_, response) => {
    response.writeHead(409).end('{"message":"not empty"}');
  });
  await new Promise<void>((resolve) => server.listen(join(folder, 's'), resolve));
  const ended = Promise.withResolvers<void>();
  const endless = async function* (): AsyncGenerator<Uint8Array> {
    try {
      for (;;) yield Buffer.alloc(64 * 1024);
    } finally {
      ended.resolve();
    }
  };
  try {
    const client = new Client(`unix://${join(folder, 's')}`);
    await assert.rejects(client.put('/volume', { stream: endless() }), /^ApiError: not empty$/);
    await ended.promise;
  } finally {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    await rm(folder, { recursive: true });
  }
});

test("client: an older daemon lacks one of Shoal's paths → the error says to upgrade it", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-client-'));
  const server = createServer(({ url }, response) => {
    const coded = { 'shoal-refused': 'reason=unknown-path' };
    if (url?.endsWith('/coded')) response.writeHead(404, coded).end('any words');
    else response.writeHead(404).end('{"message":"page not found"}');
  });
  await new Promise<void>((resolve) => server.listen(join(folder, 's'), resolve));
  try {
    const client = new Client(`unix://${join(folder, 's')}`);
    await assert.rejects(client.post('/shoal/v1/volumes/db/abandon'), /too old.*upgrade it/);
    await assert.rejects(client.get('/shoal/v1/coded'), /too old/);
    await assert.rejects(client.get('/nodes/a/b'), /^ApiError: page not found$/);
  } finally {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    await rm(folder, { recursive: true });
  }
});

test('client: a slow request after the timeout → fails only when the daemon is silent', {
  timeout: 30_000,
}, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-client-'));
  let pings = 0;
  const server = createServer(({ url }, response) => {
    if (url === '/_ping' && ++pings === 1) response.end('OK');
  });
  t.after(() => {
    server.close().closeAllConnections();
    return rm(folder, { recursive: true });
  });
  await once(server.listen(join(folder, 's')), 'listening');
  const clock = new FakeClock();
  const client = new Client(`unix://${join(folder, 's')}`);
  const slow = assert.rejects(client.post('/build'), /the daemon does not answer/);
  const watching = client.failIfSilent(clock, 60_000, t.signal);
  await clock.advanceAsync(60_000);
  for (let round = 0; pings < 2 && round < 1_000; round++) {
    await clock.advanceAsync(10);
    await settle();
  }
  assert.equal(pings, 2);
  await clock.advanceAsync(10_000);
  await Promise.all([watching, slow]);
  await assert.rejects(client.get('/services'), /the daemon does not answer/);
});
