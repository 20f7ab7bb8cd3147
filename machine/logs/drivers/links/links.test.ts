import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, createServer, type LookupFunction, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { deferred } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import { sharedLookup } from './shared-lookup.ts';
import { StreamLink } from './stream-link.ts';
import { UdpLink } from './udp-link.ts';
import { UnixDatagrams } from './unix-datagrams.ts';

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
  let changed = deferred<void>();
  const server = createServer((socket) => {
    const index = received.push('') - 1;
    sockets.push(socket);
    socket.on('error', () => {});
    socket.on('data', (data) => {
      received[index] += data.toString();
      changed.resolve();
      changed = deferred();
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
  const two = deferred<void>();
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

/** Node.js cannot receive unix datagrams, so Perl prints them, one a line. */
const receiver = `
use strict; use Socket; $| = 1;
socket(my $s, AF_UNIX, SOCK_DGRAM, 0); bind($s, pack_sockaddr_un($ARGV[0])) or die $!;
print "ready\\n";
while (defined(recv($s, my $data, 65536, 0))) { print length($data), " $data\\n" }
`;

test('unix datagrams: two links share a program; the socket is missing → an error that says so', async () => {
  const { spawn } = await import('node:child_process');
  const folder = await mkdtemp(join(tmpdir(), 'shoal-datagrams-'));
  const path = join(folder, 'log');
  const datagrams = new UnixDatagrams();
  const [first, second] = [datagrams.open(path), datagrams.open(path)];
  await assert.rejects(first.send([Buffer.from('x')]), (error: Error) => {
    return /No such file or directory/.test(String(error.cause));
  });
  const child = spawn('perl', ['-e', receiver, path], { stdio: ['ignore', 'pipe', 'inherit'] });
  const lines = child.stdout.iterator();
  const text = async (length: number): Promise<string> => {
    let all = '';
    while (all.length < length) all += String((await lines.next()).value);
    return all;
  };
  assert.equal(await text(6), 'ready\n');
  const long = 'y'.repeat(20_000);
  await first.send([Buffer.from('one'), Buffer.from(''), Buffer.from(long)]);
  await second.send([Buffer.from('two')]);
  const expected = `3 one\n20000 ${long}\n3 two\n`;
  assert.equal(await text(expected.length), expected);
  first.close();
  await assert.rejects(first.send([Buffer.from('late')]), /datagrams to socket/);
  await second.send([Buffer.from('end')]);
  second.close();
  child.kill();
  await rm(folder, { recursive: true });
});
