/** The real client, against servers on loopback. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer as createPlainServer } from 'node:http';
import { createSecureServer } from 'node:http2';
import { createServer } from 'node:https';
import { type AddressInfo, connect, type LookupFunction, type Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { createSecureContext } from 'node:tls';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { type ConnectionOptions, directFetch, HttpClient } from './client.ts';

const { leaf, intermediate, key } = serverCertificate(['127.0.0.1'], 2e12);
const identity = { cert: leaf + intermediate, key };

async function listen(t: TestContext, server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function get(url: string, options: ConnectionOptions): Promise<string> {
  return HttpClient.once(options, async (client) => {
    const { body } = await client.send(new URL(url), { method: 'GET' }, AbortSignal.any([]));
    return text(body);
  });
}

function tunnel({ url = '' }: { readonly url?: string }, client: Duplex): void {
  const server = connect(Number(url.split(':')[1]), '127.0.0.1');
  server.on('error', () => client.destroy());
  client.on('error', () => undefined).on('close', () => server.destroy());
  client.write('HTTP/1.1 200 OK\r\n\r\n');
  client.pipe(server).pipe(client);
}

test('HTTP client: a server that prefers HTTP/2 → HTTP/1.1, also through a proxy', async (t) => {
  const server = createSecureServer({ ...identity, allowHTTP1: true }, (request, response) =>
    response.end(request.httpVersion),
  );
  const url = `https://${await listen(t, server)}`;
  const proxy = `http://${await listen(t, createPlainServer().on('connect', tunnel))}`;
  assert.equal(await get(url, { insecure: true }), '1.1');
  assert.equal(await get(url, { insecure: true, proxy }), '1.1');
});

test('HTTP client: plain HTTP through a proxy → forwarded, or tunnelled if the proxy has TLS', async (t) => {
  const answering =
    (name: string) =>
    (_request: unknown, response: { end(text: string): unknown }): void =>
      void response.end(name);
  const url = `http://${await listen(t, createPlainServer(answering('server')))}`;
  const plain = await listen(t, createPlainServer(answering('proxy')).on('connect', tunnel));
  const now = serverCertificate(['proxy.test'], performance.timeOrigin + 86_400_000);
  const secure = await listen(
    t,
    createServer({ cert: now.leaf + now.intermediate, key: now.key }, answering('proxy')).on(
      'connect',
      tunnel,
    ),
  );
  const trust = createSecureContext({ ca: now.root });
  const lookup: LookupFunction = (_name, _options, done) =>
    done(null, [{ address: '127.0.0.1', family: 4 }]);
  const proxy = `https://${secure.replace('127.0.0.1', 'proxy.test')}`;
  assert.equal(await get(url, { proxy: `http://${plain}` }), 'proxy');
  assert.equal(await get(url, { proxy, lookup, trust }), 'server');
  await assert.rejects(get(url, { proxy, lookup, insecure: true }), /certificate/);
});

test('directFetch: a form, and a redirect → the body arrives, and the status returns', async (t) => {
  const server = createPlainServer(async (request, response) =>
    response.writeHead(302, { location: '/other', connection: 'close' }).end(await text(request)),
  );
  const init = {
    method: 'POST',
    body: new URLSearchParams({ a: 'b c' }),
    redirect: 'manual',
  } as const;
  const response = await directFetch(`http://${await listen(t, server)}`, init);
  assert.deepEqual([response.status, await response.text()], [302, 'a=b+c']);
});
