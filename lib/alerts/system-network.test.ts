import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { createServer as createTlsServer, TLSSocket } from 'node:tls';
import { systemClock } from '#lib/clock';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import type { HookAnswer, Mailbox } from './network.ts';
import { SystemAlertNetwork } from './system-network.ts';

// OpenSSL checks certificates against the real time.
const issued = serverCertificate(['hidden.test'], systemClock.now() + 86_400_000);
const identity = { key: issued.key, cert: issued.leaf + issued.intermediate };
const { signal } = new AbortController();

function networkWith(roots: readonly string[] = [issued.root]): SystemAlertNetwork {
  return new SystemAlertNetwork({
    proxyFor: () => '',
    roots: async () => roots,
    lookup: (_, { all }, done) =>
      done(null, all ? [{ address: '127.0.0.1', family: 4 }] : '127.0.0.1', 4),
  });
}

async function listen(t: TestContext, server: Server): Promise<number> {
  server.on('connection', (socket) => t.after(() => socket.destroy()));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

function call(url: string, network = networkWith()): Promise<HookAnswer> {
  return network.call({ url, method: 'POST', headers: {}, body: 'hello' }, signal);
}

/** A mail server that offers STARTTLS if `mayStartTls`, and knows one password. */
function serveMail(socket: Socket, lines: string[], mayStartTls: boolean, greets = true): void {
  const reader = createInterface({ input: socket }).on('error', () => undefined);
  const say = (text: string): void => void socket.write(`${text}\r\n`);
  let isData = false;
  socket.on('error', () => undefined);
  if (greets) say('220 ready');
  reader.on('line', (line) => {
    lines.push(line);
    if (isData && line !== '.') return;
    isData = line === 'DATA';
    if (isData) return say('354 go on');
    if (line.startsWith('EHLO'))
      return say(`250-hi\r\n${mayStartTls ? '250-STARTTLS\r\n' : ''}250 AUTH PLAIN`);
    if (line.startsWith('AUTH'))
      return say(line.endsWith(btoa('\0me\0right')) ? '235 ok' : `535 ${line}`);
    if (line !== 'STARTTLS') return say('250 ok');
    if (!mayStartTls) return say('502 unknown');
    reader.close();
    say('220 go on');
    serveMail(new TLSSocket(socket, { isServer: true, ...identity }), lines, false, false);
  });
}

function mail(box: Partial<Mailbox>, network = networkWith(), until = signal): Promise<void> {
  const mailbox: Mailbox = {
    ...{ host: 'hidden.test', port: 1, tls: 'required', login: { user: 'me', pass: 'right' } },
    ...{ from: 'a@a.test', to: ['b@b.test', 'c@b.test'], ...box },
  };
  const content = { id: 'id', dateMs: 0, subject: '=?UTF-8?B?w6k=?=', text: 'one\n.\ntwo\n' };
  return network.mail(mailbox, content, until);
}

test('call: a redirect whose body never ends → its status, and no second request', async (t) => {
  const paths: unknown[] = [];
  const server = createHttpServer(({ url }, response) => {
    paths.push(url);
    response.writeHead(307, { location: '/next', 'retry-after': '7' }).write('…');
  });
  const answer = await call(`http://hidden.test:${await listen(t, server)}/a?b`);
  assert.deepEqual([answer, paths], [{ status: 307, retryAfter: '7' }, ['/a?b']]);
});

test('call: no server, no TLS, a bad certificate → a reason without the host', async (t) => {
  const [plain, closed] = [createHttpServer(), createServer()];
  const [plainPort, closedPort] = [await listen(t, plain), await listen(t, closed)];
  const port = await listen(t, createTlsServer(identity));
  await once(closed.close(), 'close');
  const fails = (answer: Promise<unknown>, message: string): Promise<void> =>
    assert.rejects(answer, { message });
  await fails(call(`http://hidden.test:${closedPort}`), 'the connection is refused');
  await fails(mail({ port: closedPort }), 'the connection is refused');
  await fails(call(`https://hidden.test:${plainPort}`), 'it does not speak TLS on that port');
  await fails(call(`https://other.test:${port}`), 'its certificate is for another name');
  await fails(
    call(`https://hidden.test:${port}`, networkWith([])),
    'the managers do not trust the authority of its certificate',
  );
});

test('mail: STARTTLS, TLS, or a relay with any certificate → the whole mail for each recipient', async (t) => {
  const lines: string[] = [];
  const starting = await listen(
    t,
    createServer((socket) => serveMail(socket, lines, true)),
  );
  const secure = await listen(
    t,
    createTlsServer(identity, (socket) => serveMail(socket, lines, false)),
  );
  await mail({ port: starting });
  assert.match(
    lines.join('\n'),
    /STARTTLS\n.*AUTH .*TO:<b@b.test>.*TO:<c@b.test>.*\nSubject: =\?UTF-8\?B\?w6k=\?=\n.*\n\none\n\.\.\ntwo\n\./s,
  );
  await mail({ port: secure, tls: 'implicit' });
  await mail({ port: starting, tls: 'optional', login: undefined }, networkWith([]));
  assert.equal(lines.filter((line) => line === 'Message-ID: <id@a.test>').length, 3);
});

test('mail: no trusted TLS → the password is not sent; a wrong one → not quoted', async (t) => {
  const lines: string[] = [];
  const plain = await listen(
    t,
    createServer((socket) => serveMail(socket, lines, false)),
  );
  const port = await listen(
    t,
    createServer((socket) => serveMail(socket, lines, true)),
  );
  await assert.rejects(mail({ port: plain }), /offers no STARTTLS/);
  await assert.rejects(mail({ port }, networkWith([])), /do not trust/);
  await assert.rejects(mail({ port, host: 'other.test' }), /for another name/);
  assert.ok(!lines.some((line) => line.startsWith('AUTH')));
  const message = 'the mail server refuses the login (reply 535 to AUTH)';
  await assert.rejects(mail({ port, login: { user: 'me', pass: 'wrong' } }), { message });
});

test('mail: the greeting is refused → it had the domain of the sender, and the step is named', async (t) => {
  let greeting = '';
  const server = createServer((socket) => {
    socket.on('error', () => undefined).write('220 ready\r\n');
    createInterface({ input: socket })
      .on('error', () => undefined)
      .once('line', (line) => {
        greeting = line;
        socket.end('421 later\r\n');
      });
  });
  const message = 'it closes the connection (reply 421 to EHLO)';
  await assert.rejects(mail({ port: await listen(t, server) }), { message });
  assert.equal(greeting, 'EHLO a.test');
});

test('mail: a server that hangs, and an abort → its reason, and the connection ends', async (t) => {
  const [server, abort] = [createServer(), new AbortController()];
  const sent = assert.rejects(
    mail({ port: await listen(t, server) }, undefined, abort.signal),
    /late/,
  );
  const [socket] = await once(server, 'connection');
  abort.abort(new Error('late'));
  await Promise.all([sent, once(socket.resume(), 'close')]);
});
