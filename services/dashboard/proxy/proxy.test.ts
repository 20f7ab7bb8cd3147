import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { json, text } from 'node:stream/consumers';
import { after, before, beforeEach, describe, it } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import { seededRandom } from '#lib/random';
import { claimHeader } from '#model/events/actor';
import { sessionPath, socketProtocol, tokenFragment } from '../protocol.ts';
import { DashboardProxy } from './proxy.ts';

describe('dashboard proxy', () => {
  let daemon: Server;
  let proxy: DashboardProxy;
  let seen: IncomingMessage[] = [];
  let address: URL;
  let session = '';

  const bearer = (secret: string): Record<string, string> => ({
    authorization: `Bearer ${secret}`,
  });
  const newToken = (): string => proxy.newLink().split(tokenFragment)[1] ?? '';
  async function call(
    method: string,
    path: string,
    headers: Record<string, string> = {},
    body = '',
  ): Promise<IncomingMessage> {
    return (
      await once(request(address, { method, path, headers, agent: false }).end(body), 'response')
    )[0];
  }
  const status = async (...args: Parameters<typeof call>): Promise<number | undefined> =>
    (await call(...args)).resume().statusCode;
  const socketOf = (secret: string, origin = address.origin): WebSocket =>
    new WebSocket(`ws://${address.host}/ws`, [socketProtocol, secret], { origin });

  before(async () => {
    daemon = createServer((message, response) => {
      seen.push(message);
      if (message.url === '/stream') response.write('first');
      else if (message.url === '/crash') response.destroy();
      else message.pipe(response);
    });
    new WebSocketServer({ server: daemon }).on('connection', (socket, message) => {
      seen.push(message);
      socket.on('message', (data) => socket.send(data));
    });
    await once(daemon.listen(0, '127.0.0.1'), 'listening');
    const { port } = daemon.address() as AddressInfo;
    proxy = new DashboardProxy({
      random: seededRandom(1),
      connect: () => connect(port, '127.0.0.1'),
      claim: { [claimHeader]: 'ana' },
      onSignIn: () => {},
    });
    await proxy.listen(0);
    address = new URL(proxy.newLink());
    ({ Session: session } = (await json(await call('POST', sessionPath, bearer(newToken())))) as {
      Session: string;
    });
  });
  beforeEach(() => {
    seen = [];
  });
  after(async () => {
    await proxy.close();
    await once(daemon.close(), 'close');
  });

  it('the token of a link → signs in once, and is not a session itself', async () => {
    const headers = bearer(newToken());
    assert.equal(await status('GET', '/nodes', headers), 401);
    assert.equal(await status('POST', sessionPath, headers), 200);
    assert.equal(await status('POST', sessionPath, headers), 401);
  });

  it("a request → names the client's user, whatever the browser says", async () => {
    await status('GET', '/nodes', { ...bearer(session), [claimHeader]: 'bob' });
    assert.equal(seen[0]?.headers[claimHeader], 'ana');
  });

  it('no session → only the files of the page', async () => {
    for (const path of [
      '/nodes',
      '/dashboard/../nodes',
      '/dashboard/..%2Fnodes',
      '/nodes?/dashboard/',
    ])
      assert.equal(await status('GET', path), 401, path);
    assert.equal(await status('POST', '/dashboard/'), 401);
    assert.equal(seen.length, 0);
    const page = await call('GET', '/dashboard/', { 'content-length': '4' }, 'body');
    assert.match(String(page.headers['content-security-policy']), /default-src 'none'/);
    assert.equal(await text(page), '');
  });

  it('another host name or origin → refused even with a session', async () => {
    for (const other of [
      { host: 'localhost.example.test' },
      { origin: 'null' },
      { origin: 'http://127.0.0.1:1' },
    ]) {
      assert.equal(await status('GET', '/nodes', { ...bearer(session), ...other }), 403);
    }
    assert.equal(seen.length, 0);
  });

  it('a session → the daemon gets the body, without the secrets of the browser', async () => {
    const headers = { ...bearer(session), origin: address.origin, cookie: 'a=b' };
    assert.equal(await text(await call('POST', '/echo', headers, 'größe')), 'größe');
    assert.deepEqual(Object.keys(seen[0]?.headers ?? {}).sort(), [
      'connection',
      'content-length',
      'host',
      claimHeader,
    ]);
  });

  it('the browser leaves a stream → the connection to the daemon closes', async () => {
    const answer = await call('GET', '/stream', bearer(session));
    assert.equal(String(await once(answer, 'data')), 'first');
    answer.destroy();
    await new Promise((resolve) => seen[0]?.socket.on('close', resolve));
  });

  it('the daemon breaks the connection → 502, or a broken stream', async () => {
    assert.equal(await status('GET', '/crash', bearer(session)), 502);
    const answer = await call('GET', '/stream', bearer(session));
    seen.at(-1)?.socket.destroy();
    await assert.rejects(text(answer), /aborted/);
  });

  it('a WebSocket → needs session and origin, carries data, ends with the browser', async () => {
    await assert.rejects(once(socketOf('wrong'), 'open'), /401/);
    await assert.rejects(once(socketOf(session, 'http://example.test'), 'open'), /403/);
    const socket = socketOf(session);
    await once(socket, 'open');
    socket.send('keys');
    assert.equal(String((await once(socket, 'message'))[0]), 'keys');
    assert.deepEqual(
      seen.map(({ headers }) => headers['sec-websocket-protocol']),
      [socketProtocol],
    );
    socket.terminate();
    await new Promise((resolve) => seen[0]?.socket.on('close', resolve));
  });
});
