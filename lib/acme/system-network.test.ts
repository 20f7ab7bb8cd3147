/** The real network code, against servers on loopback. */

import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { TLSSocket } from 'node:tls';
import { type Answer, decode, encode } from 'dns-packet';
import { withDeadline } from '#lib/http/web';
import { FakeClock } from '#lib/testing/fake-clock';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { SystemNetwork } from './system-network.ts';

const { signal } = new AbortController();

function networkWith(proxy = '', resolvers: readonly string[] = []): SystemNetwork {
  const lookup = (): never => assert.fail('no name is to be looked up');
  return new SystemNetwork({ proxyFor: () => proxy, roots: async () => [], lookup, resolvers });
}

async function listen(t: TestContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return (server.address() as AddressInfo).port;
}

const echo: RequestListener = ({ url, headers }, response) => {
  response.writeHead(302, { location: '/elsewhere' }).end(`${headers.host} ${url}`);
};

test('ACME network: a proxy → takes requests, but not the check of a name', async (t) => {
  const port = await listen(t, createServer(echo));
  const network = networkWith(`http://127.0.0.1:${port}`);
  const proxied = await network.fetch({ url: 'http://hook.test/x', method: 'GET', ca: '' }, signal);
  assert.deepEqual([proxied.status, proxied.body], [302, 'hook.test http://hook.test/x']);
  const direct = await network.getFrom('127.0.0.1', `http://shop.test:${port}/token`, signal);
  assert.equal(direct.body, `shop.test:${port} /token`);
});

test('ACME network: a huge answer, no TLS, or no answer → the cause', async (t) => {
  const clock = new FakeClock();
  const server = createServer(({ url }, response) => {
    if (url === '/huge') response.end(Buffer.alloc(300_000));
    else clock.advance(30_000);
  });
  const address = `127.0.0.1:${await listen(t, server)}`;
  const get = (url: string): Promise<unknown> =>
    withDeadline({ clock, limitMs: 30_000, peer: 'ca' }, signal, (limited) =>
      networkWith().fetch({ url, method: 'GET', ca: '' }, limited),
    );
  await assert.rejects(get(`http://${address}/huge`), /has over 262144 bytes/);
  await assert.rejects(get(`https://${address}/`), /does not speak TLS/);
  await assert.rejects(get(`http://${address}/silent`), /ca did not answer within 30 s/);
});

test('ACME network: a DNS server answers, or closes early → the message, or the cause', async (t) => {
  const server = createTcpServer((socket) =>
    socket.once('data', (bytes: Buffer) =>
      socket.end(bytes.includes('cut') ? bytes.subarray(0, 3) : bytes),
    ),
  );
  const peer = { host: '127.0.0.1', port: await listen(t, server) };
  assert.equal(`${await networkWith().exchange(peer, Buffer.from('whole'), signal)}`, 'whole');
  await assert.rejects(networkWith().exchange(peer, Buffer.from('cut'), signal), /closed/);
});

test('ACME network: the check of a name over TLS, or of an address → the right server name', async (t) => {
  const { leaf: cert, key } = serverCertificate(['other.test'], 2e12);
  const server = createTlsServer({ cert, key }, ({ socket }, response) => {
    response.end(`${(socket as TLSSocket).servername}`);
  });
  const port = await listen(t, server);
  const nameFor = async (host: string): Promise<string> =>
    (await networkWith().getFrom('127.0.0.1', `https://${host}:${port}/`, signal)).body;
  assert.deepEqual(
    [await nameFor('shop.test'), await nameFor('127.0.0.1')],
    ['shop.test', 'false'],
  );
});

test("ACME network: a name is an alias → the servers of its own zone are sought, not the target's", async (t) => {
  const asked: string[] = [];
  const server = createSocket('udp4', (bytes, { port, address }) => {
    const { id, questions = [] } = decode(bytes);
    const { name = '', type } = questions[0] ?? {};
    const isAlias = name === '_acme-challenge.shop.test';
    const zone = isAlias ? 'cloud.test' : name;
    const answers: Answer[] = isAlias ? [{ type: 'CNAME', name, data: zone }] : [];
    if (type === 'NS') answers.push({ type, name: zone, data: `ns.${zone}` });
    if (type === 'A') asked.push(name);
    server.send(encode({ id, type: 'response', questions, answers }), port, address);
  });
  await once(server.bind(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  await networkWith('', [`127.0.0.1:${server.address().port}`]).textsOf(
    '_acme-challenge.shop.test',
  );
  assert.deepEqual(asked, ['ns.shop.test']);
});
