import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { deferred } from '#lib/signal';
import { Client } from './client.ts';

test('client: an upload is refused early → the reason, and the rest is not sent', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-client-'));
  const server = createServer((_, response) => {
    response.writeHead(409).end('{"message":"not empty"}');
  });
  await new Promise<void>((resolve) => server.listen(join(folder, 's'), resolve));
  const ended = deferred<void>();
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
