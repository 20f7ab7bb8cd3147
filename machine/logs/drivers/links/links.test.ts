import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { closeSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, createServer, type LookupFunction, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { call, tryCall } from '#lib/linux/native';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { sharedLookup } from './shared-lookup.ts';
import { StreamLink } from './stream-link.ts';
import { UdpLink } from './udp-link.ts';
import { UnixLink } from './unix-datagrams.ts';

/** Only servers of this file, which listen on loopback. */
const lookup: LookupFunction = (_name, { all }, callback) => {
  const address = '127.0.0.1';
  if (all === true) callback(null, [{ address, family: 4 }]);
  else callback(null, address, 4);
};

/** A server on a free port that collects what each connection sends. */
async function listen() {
  const received: string[] = [];
  const sockets: Socket[] = [];
  let changed = Promise.withResolvers<void>();
  const server = createServer((socket) => {
    const index = received.push('') - 1;
    sockets.push(socket);
    socket.on('error', () => {});
    socket.on('data', (data) => {
      received[index] += data.toString();
      changed.resolve();
      changed = Promise.withResolvers();
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    received,
    sockets,
    target: { kind: 'tcp', host: 'logs.test', port } as const,
    until: async (isDone: (received: readonly string[]) => boolean): Promise<void> => {
      while (!isDone(received)) await changed.promise;
    },
    close: (): void => {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}

test('tcp: the server closes the connection → the next messages use a new one', async () => {
  const server = await listen();
  const link = new StreamLink({ target: server.target }, { clock: new FakeClock(), lookup });
  await link.send([Buffer.from('one\n'), Buffer.from('two\n')]);
  await server.until(([first]) => first === 'one\ntwo\n');
  server.sockets[0]?.destroy();
  // The first attempts may still go to the old connection.
  while (server.sockets.length < 2) await link.send([Buffer.from('x')]).catch(() => {});
  await link.send([Buffer.from('y')]);
  await server.until((received) => /^x+y$/.test(received[1] ?? ''));
  link.close();
  await assert.rejects(link.send([Buffer.from('late')]), /connection to log server logs\.test:/);
  server.close();
});

test('tcp: the server takes nothing → the link is given up after its limit', async () => {
  const server = await listen();
  const clock = new FakeClock();
  const link = new StreamLink({ target: server.target, writeMsMax: 500 }, { clock, lookup });
  await link.send([Buffer.from('one')]);
  await server.until(([first]) => first === 'one');
  server.sockets[0]?.pause();
  const much = Buffer.alloc(32 * 1024 * 1024);
  const stuck = assert.rejects(link.send([much]), ({ cause }: Error) => {
    return /no answer within 500 ms/.test(String(cause));
  });
  await clock.advanceAsync(500);
  await stuck;
  link.close();
  server.close();
});

test('udp: datagrams arrive one by one; the port is closed → a later send fails', async () => {
  const server = createSocket('udp4');
  const received: string[] = [];
  server.bind(0, '127.0.0.1');
  await once(server, 'listening');
  const link = new UdpLink({ kind: 'udp', host: 'logs.test', port: server.address().port }, lookup);
  const two = Promise.withResolvers<void>();
  server.on('message', (data) => {
    if (received.push(data.toString()) === 2) two.resolve();
  });
  await link.send([Buffer.from('one'), Buffer.from('two')]);
  await two.promise;
  assert.deepEqual(received, ['one', 'two']);
  server.close();
  await once(server, 'close');
  const send = async (): Promise<void> => {
    for (let turn = 0; turn < 1_000; turn++) await link.send([Buffer.from('x'), Buffer.from('y')]);
  };
  await assert.rejects(send(), /datagrams to log server/);
  link.close();
  await assert.rejects(link.send([Buffer.from('late')]), /datagrams to log server/);
});

test('names: many links ask for the same one → one lookup, and an answer for each', () => {
  const asked: string[] = [];
  const answers: (() => void)[] = [];
  const shared = sharedLookup((name, _options, callback) => {
    asked.push(name);
    answers.push(() => callback(null, `address of ${name}`, 4));
  });
  const got: string[] = [];
  const ask = (name: string): void => {
    shared(name, {}, (_error, address) => got.push(String(address)));
  };
  for (const name of ['a', 'a', 'b', 'a']) ask(name);
  assert.deepEqual(asked, ['a', 'b']);
  for (const answer of answers.splice(0)) answer();
  assert.deepEqual(got, [...Array(3).fill('address of a'), 'address of b']);
  ask('a');
  assert.equal(asked.length, 3);
});

test('unix datagrams: no socket, a slow reader, a closed link → an error, no loss, an error', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-datagrams-'));
  t.after(() => rm(folder, { recursive: true }));
  const path = join(folder, 'log');
  const link = new UnixLink(path);
  t.after(() => link.close());
  await assert.rejects(link.send([Buffer.from('x')]), (error: Error) =>
    /No such file or directory/.test(String(error.cause)),
  );
  const [unixFamily, datagramsWithoutWaiting] = [1, 0x802];
  const reader = call('open a socket', 'socket', unixFamily, datagramsWithoutWaiting, 0);
  t.after(() => closeSync(reader));
  const address = Buffer.from(`\x01\0${path}\0`);
  call('bind', 'bind', reader, address, address.length);
  // Together they exceed the socket's buffer.
  const texts = Array.from({ length: 600 }, (_, index) => `${index}`.padEnd(20_000));
  const datagrams = ['', ...texts].map((text) => Buffer.from(text));
  const sent = link.send(datagrams);
  await settle();
  const buffer = Buffer.alloc(65_536);
  for (let index = 0; index < texts.length;) {
    const length = tryCall('recv', reader, buffer, buffer.length, 0);
    if (length < 0) await settle();
    else assert.equal(buffer.toString('utf8', 0, length), texts[index++]);
  }
  await sent;
  const blocked = link.send(datagrams);
  await settle();
  link.close();
  await assert.rejects(blocked, /datagrams to socket/);
  await assert.rejects(link.send(datagrams), /datagrams to socket/);
});
