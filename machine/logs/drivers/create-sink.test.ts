import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type LookupFunction, type Socket } from 'node:net';
import { test } from 'node:test';
import { encode } from '@msgpack/msgpack';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import type { LogOrigin } from '#model/logging/log-origin';
import { createSink, type SinkDeps } from './create-sink.ts';
import { parseMessagePack } from './testing/message-pack.ts';
import type { SentLine } from './types.ts';

const origin: LogOrigin = {
  containerId: 'c'.repeat(64),
  name: 'web',
  imageId: 'sha256:1',
  imageName: 'nginx',
  command: ['nginx'],
  createdAt: '2026-01-01T00:00:00Z',
  env: {},
  labels: { team: 'a' },
  hostname: 'node-1',
};

const lookup: LookupFunction = () => assert.fail('addresses need no name server');

function depsOf(clock: FakeClock): SinkDeps {
  return { clock, random: seededRandom(1), lookup, journalSocket: '/none' };
}

const line: SentLine = {
  stream: 'stdout',
  timeMs: Date.UTC(2026, 0, 2, 3, 4, 5),
  timeNs: 0,
  text: Buffer.from('hello'),
  partial: undefined,
};

/** A server on loopback. `answer` gets each piece of data. */
async function listen(answer: (socket: Socket, data: Buffer) => void) {
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (data: Buffer) => answer(socket, data));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { server, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test('syslog over tcp, gelf over tcp → the lines that are not empty, with tag and labels', async () => {
  const received = new Map<number, string>();
  const { server, address } = await listen((socket, data) => {
    const port = socket.remotePort ?? 0;
    received.set(port, (received.get(port) ?? '') + data.toString());
    if (/[\n\0]$/.test(received.get(port) ?? '')) socket.end();
  });
  const deps = depsOf(new FakeClock());
  const send = async (driver: 'syslog' | 'gelf', options: Record<string, string>) => {
    const { sink } = createSink(driver, options, origin, deps);
    const ended = once(server, 'connection').then(([socket]) => once(socket, 'close'));
    await sink.send([{ ...line, text: Buffer.alloc(0) }, line]);
    await ended;
    sink.close();
    return [...received.values()].at(-1) ?? '';
  };
  const syslog = { 'syslog-address': `tcp://${address}`, 'syslog-format': 'rfc5424' };
  const message = await send('syslog', { ...syslog, tag: '{{.Name}}' });
  assert.match(message, /^<30>1 2026-01-02T03:04:05Z node-1 web \d+ web - hello\n$/);
  const gelf = await send('gelf', { 'gelf-address': `tcp://${address}`, labels: 'team' });
  const { short_message: text, _team: team, _tag: tag } = JSON.parse(gelf.replace(/\0$/, ''));
  assert.deepEqual([text, team, tag], ['hello', 'a', 'c'.repeat(12)]);
  server.close();
});

test('fluentd with acknowledgements → waits for the answer; without one, the connection ends', async () => {
  let isAnswering = true;
  const { server, address } = await listen((socket, data) => {
    const [, , { chunk }] = parseMessagePack(data) as [string, unknown, { chunk: string }];
    const answer = Buffer.from(encode({ ack: chunk }));
    if (!isAnswering) return;
    // In two parts, and after that of an older message.
    socket.write(Buffer.concat([encode({ ack: 'old' }), answer.subarray(0, 3)]));
    setImmediate(() => socket.write(answer.subarray(3)));
  });
  const clock = new FakeClock();
  const options = { 'fluentd-address': address, 'fluentd-request-ack': 'true' };
  const { sink } = createSink('fluentd', options, origin, depsOf(clock));
  await sink.send([line]);
  await sink.send([line, line]);
  isAnswering = false;
  const silent = assert.rejects(sink.send([line]), /connection to log server 127/);
  while (clock.nextDelayMs !== 30_000) await new Promise(setImmediate);
  clock.advance(30_000);
  await silent;
  sink.close();
  server.close();
});
