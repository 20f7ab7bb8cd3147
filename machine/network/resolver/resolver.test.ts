import assert from 'node:assert/strict';
import { createSocket, type RemoteInfo, Socket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import { after, before, describe, test } from 'node:test';
import { type DecodedPacket, decode, encode, type RecordType } from 'dns-packet';
import { systemClock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { frame, readFrames } from './frames.ts';
import { ListeningResolver } from './testing/listening-resolver.ts';
import { makeClient, makeTable, makeTables, webTask } from './testing/tables.ts';

const address = '127.0.0.1';
/** So many tasks that their addresses do not fit one datagram. */
const tasks = Array.from({ length: 200 }, (_, slot) => webTask(slot));
const deps = { clock: systemClock, random: systemRandom, log: nullLogger };

/** An upstream server that knows one name. */
const outside = new ListeningResolver(
  { address, port: 0 },
  {
    ...deps,
    lookupContainer: () => makeClient(),
    tables: makeTables(makeTable({ subnets: [], endpoints: [], internal: true })),
  },
);
const client = makeClient({ upstreams: ['127.0.0.1'] });
const table = makeTable({ endpoints: tasks, services: makeTable().services.slice(0, 1) });
let currentTable = table;
let resolver: ListeningResolver;

function questionBytes(name: string, type: RecordType = 'A'): Buffer {
  return encode({ type: 'query', id: 99, flags: 0x100, questions: [{ name, type }] });
}

function askUdp(message: Buffer, source = address, port = resolver.port): Promise<DecodedPacket> {
  const socket = createSocket('udp4');
  const reply = new Promise<DecodedPacket>((resolve, reject) => {
    socket.once('message', (bytes) => resolve(decode(bytes)));
    socket.once('error', reject);
    socket.bind({ address: source }, () => socket.send(message, port, address));
  });
  return reply.finally(() => socket.close());
}

async function askTcp(...names: readonly string[]): Promise<DecodedPacket[]> {
  const socket = connect({ host: address, port: resolver.port });
  const answers: DecodedPacket[] = [];
  socket.write(Buffer.concat(names.map((name) => frame(questionBytes(name)))));
  for await (const bytes of readFrames(socket)) {
    answers.push(decode(bytes));
    if (answers.length === names.length) break;
  }
  socket.destroy();
  return answers;
}

function dataOf({ answers = [] }: DecodedPacket): unknown[] {
  return answers.map((record) => ('data' in record ? record.data : undefined));
}

before(async () => {
  await outside.start();
  resolver = new ListeningResolver(
    { address, port: 0, upstreamPort: outside.port },
    {
      ...deps,
      lookupContainer: (from) => (from === address ? client : undefined),
      tables: { table: () => currentTable },
    },
  );
  await resolver.start();
});

after(async () => {
  await resolver.stop();
  await outside.stop();
});

describe('Resolver', { timeout: 20_000 }, () => {
  test('known name over UDP → its address', async () => {
    const packet = await askUdp(questionBytes('Web'));
    assert.deepEqual(dataOf(packet), ['10.0.1.2']);
    assert.equal(packet.id, 99);
  });

  test('repeated query → follows the table, and several addresses change their order', async (t) => {
    t.after(() => {
      currentTable = table;
    });
    const ask = async (name: string) => dataOf(await askUdp(questionBytes(name)));
    assert.deepEqual([await ask('web'), await ask('web')], [['10.0.1.2'], ['10.0.1.2']]);
    const services = table.services.map((each) => ({ ...each, virtualIps: ['10.0.1.3'] }));
    currentTable = { ...table, services, endpoints: tasks.slice(0, 8) };
    assert.deepEqual(await ask('web'), ['10.0.1.3']);
    const orders = new Set<string>();
    for (let count = 0; count < 4; count++) orders.add((await ask('tasks.web')).join());
    assert.ok(orders.size > 1);
  });

  test('more addresses than fit → truncated on UDP, complete on TCP', async () => {
    const packet = await askUdp(questionBytes('tasks.web'));
    assert.equal(packet.flag_tc, true);
    const [whole] = await askTcp('tasks.web');
    assert.equal(whole?.answers?.length, tasks.length);
    assert.equal(whole?.flag_tc, false);
  });

  test('two queries on one connection → two answers in order', async () => {
    const answers = await askTcp('web', 'web.1.t1');
    assert.deepEqual(answers.map(dataOf), [['10.0.1.2'], ['10.0.1.11']]);
  });

  test('unknown name → answer of the upstream, over UDP and TCP', async () => {
    const forwarded = resolver.counters.forwarded;
    assert.deepEqual(dataOf(await askUdp(questionBytes('front.backend'))), ['10.0.1.2']);
    assert.equal(resolver.counters.forwarded, forwarded, 'known names are not forwarded');
    const packet = await askUdp(questionBytes('gone.backend'));
    assert.equal(packet.id, 99);
    assert.equal((packet.flags ?? 0) & 0xf, 0, 'the upstream knows this name');
    const [byTcp] = await askTcp('unknown.example');
    assert.equal((byTcp?.flags ?? 0) & 0xf, 3);
    assert.equal(resolver.counters.forwarded, forwarded + 2);
  });

  test('invalid message, unknown client address → dropped and counted', async () => {
    const { malformed, strangers } = resolver.counters;
    const socket = createSocket('udp4');
    const bind = (from: string): Promise<void> =>
      new Promise((resolve) => socket.bind({ address: from }, resolve));
    await bind('127.0.0.2');
    socket.on('message', () => assert.fail('an unknown client gets no answer'));
    socket.send(questionBytes('web'), resolver.port, address);
    const rubbish = createSocket('udp4');
    await new Promise<void>((resolve) => rubbish.bind({ address }, resolve));
    rubbish.on('message', () => assert.fail('an invalid message gets no answer'));
    rubbish.send(Buffer.from('rubbish'), resolver.port, address);
    // Datagrams on loopback keep their order, so this answer comes after both.
    await askUdp(questionBytes('web'));
    assert.equal(resolver.counters.strangers, strangers + 1);
    assert.equal(resolver.counters.malformed, malformed + 1);
    socket.close();
    rubbish.close();
  });

  test('unreachable upstream → failure for the client', async () => {
    // The kernel refuses broadcasts from sockets that did not enable them.
    const upstreams = ['255.255.255.255', 'fe80::1%nothing'];
    const isolated = new ListeningResolver(
      { address, port: 0 },
      {
        ...deps,
        lookupContainer: () => makeClient({ upstreams }),
        tables: makeTables(makeTable()),
      },
    );
    await isolated.start();
    const packet = await askUdp(questionBytes('example.com'), address, isolated.port);
    assert.equal((packet.flags ?? 0) & 0xf, 2);
    await isolated.stop();
  });

  test('query from port 0 → dropped and counted', async (t) => {
    const sockets: Socket[] = [];
    const bind = Socket.prototype.bind;
    t.mock.method(
      Socket.prototype,
      'bind',
      function (this: Socket, ...args: Parameters<typeof bind>) {
        sockets.push(this);
        return bind.apply(this, args);
      },
    );
    const asked = new ListeningResolver(
      { address, port: 0 },
      { ...deps, lookupContainer: () => makeClient(), tables: makeTables(makeTable()) },
    );
    await asked.start();
    const bytes = questionBytes('web');
    sockets[0]?.emit('message', bytes, { address, port: 0, family: 'IPv4', size: bytes.length });
    await askUdp(bytes, address, asked.port);
    assert.equal(asked.counters.malformed, 1);
    await asked.stop();
  });

  test('hand-over while a query waits for its upstream → the answer is passed on', async (t) => {
    const upstream = createSocket('udp4');
    await new Promise<void>((resolve) => upstream.bind({ address }, resolve));
    t.after(() => upstream.close());
    const old = new ListeningResolver(
      { address, port: 0, upstreamPort: upstream.address().port },
      {
        ...deps,
        clock: new FakeClock(),
        lookupContainer: () => makeClient(),
        nodeServers: () => [address],
        tables: makeTables(table),
      },
    );
    await old.start();
    const reply = askUdp(questionBytes('example.com'), address, old.port);
    const [query, from] = (await once(upstream, 'message')) as [Buffer, RemoteInfo];
    const released = old.release(async (answer) => resolver.sendLate(answer));
    const answers = [{ name: 'example.com', type: 'A', data: '192.0.2.7' }] as const;
    const answer = encode({ ...decode(query), type: 'response', answers: [...answers] });
    upstream.send(answer, from.port, address);
    assert.deepEqual(dataOf(await reply), ['192.0.2.7']);
    await released;
  });

  test('start on a missing address → unavailable, can be repeated', async () => {
    const early = new ListeningResolver(
      { address: '192.0.2.1', port: 0 },
      { ...deps, lookupContainer: () => undefined, tables: makeTables() },
    );
    for (let attempt = 0; attempt < 2; attempt++) {
      await assert.rejects(early.start(), (error) => isShoalError(error, 'unavailable'));
    }
    await early.stop();
  });
});
