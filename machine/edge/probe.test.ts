import assert from 'node:assert/strict';
import { once } from 'node:events';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import * as https from 'node:https';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { type TestContext, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { probeDeadlineMs, probeTask } from './probe.ts';
import type { ProbeTarget } from './types.ts';

const clock = new FakeClock();

async function targetOf(t: TestContext, server: Server): Promise<ProbeTarget> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const { address, port } = server.address() as AddressInfo;
  return {
    address,
    port,
    source: '',
    host: '*.a.test',
    isH2c: false,
    isTls: false,
    isPlain: false,
  };
}

test('probe: a server of HTTP, with any status, or of h2c → it answers', async (t) => {
  for (const status of [200, 400, 500]) {
    const server = http.createServer((_, response) => response.writeHead(status).end());
    assert.equal(await probeTask(await targetOf(t, server), clock), 'answers');
  }
  const target = await targetOf(t, http2.createServer());
  assert.equal(await probeTask({ ...target, isH2c: true }, clock), 'answers');
});

test('probe: a server of HTTPS → tls', async (t) => {
  const { leaf: cert, key } = serverCertificate(['b.test'], 2e12);
  const target = await targetOf(t, https.createServer({ cert, key }));
  assert.equal(await probeTask(target, clock), 'tls');
  assert.equal(await probeTask({ ...target, isH2c: true }, clock), 'tls');
});

test('probe: no answer → silent; a closed port → unreachable', async (t) => {
  const server = createServer((socket) => socket.on('data', () => clock.advance(probeDeadlineMs)));
  const target = await targetOf(t, server);
  assert.equal(await probeTask(target, clock), 'silent');
  await once(server.close(), 'close');
  assert.equal(await probeTask(target, clock), 'unreachable');
});
