import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { describe, type TestContext, test } from 'node:test';
import { type Answer, decode, encode, type OptAnswer } from 'dns-packet';
import * as fc from 'fast-check';
import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { frame, readFrames } from './frames.ts';
import { withoutHopOptions } from './packet.ts';
import { ListeningResolver, openHere } from './testing/listening-resolver.ts';
import { makeClient, makeTable, makeTables } from './testing/tables.ts';

const address = '127.0.0.1';
const [clientSubnet, cookie, extendedError, unknown] = [8, 10, 15, 65_001];
const questions = [{ name: 'outside.test', type: 'A' as const }];
const record: Answer = { name: 'outside.test', type: 'A', data: '192.0.2.7' };

interface Option {
  readonly code: number;
  readonly data: Buffer;
}

function option(code: number): Option {
  return { code, data: Buffer.from('00011800c0000201', 'hex') };
}

function edns(options: readonly Option[]): Answer {
  return { type: 'OPT', name: '.', udpPayloadSize: 1232, flags: 0x8000, options } as OptAnswer;
}

function codesOf(message: Buffer): number[] | undefined {
  const found = decode(message).additionals?.find((each) => each.type === 'OPT');
  return found?.options.map(({ code }) => code);
}

/** A resolver whose upstream adds these options to its answers. */
async function start(t: TestContext, added: readonly Option[]) {
  const received: Buffer[] = [];
  const answerTo = (query: Buffer): Buffer => {
    received.push(query);
    const additionals = [edns(added)];
    return encode({ ...decode(query), type: 'response', answers: [record], additionals });
  };
  const { udp, tcp } = await openHere(address, 0);
  udp.on('message', (query, from) => udp.send(answerTo(query), from.port, from.address));
  tcp.on('connection', async (socket: Socket) => {
    const { value } = await readFrames(socket).next();
    socket.end(frame(answerTo(value)));
  });
  const resolver = new ListeningResolver(
    { address, port: 0, upstreamPort: udp.address().port },
    {
      clock: systemClock,
      random: systemRandom,
      log: nullLogger,
      lookupContainer: () => makeClient({ upstreams: [address] }),
      tables: makeTables(makeTable()),
    },
  );
  await resolver.start();
  t.after(async () => {
    udp.close();
    tcp.close();
    await resolver.stop();
  });
  return { port: resolver.port, received };
}

const clients = {
  async UDP(query: Buffer, port: number): Promise<Buffer> {
    await using socket = createSocket('udp4');
    socket.send(query, port, address);
    const [answer] = await once(socket, 'message');
    return answer;
  },
  async TCP(query: Buffer, port: number): Promise<Buffer> {
    const socket = connect({ host: address, port });
    socket.write(frame(query));
    for await (const answer of readFrames(socket)) return answer;
    assert.fail('no answer');
  },
};

describe('EDNS options', { timeout: 60_000 }, () => {
  for (const [transport, ask] of Object.entries(clients)) {
    test(`cookies and unknown options over ${transport} → pass in neither direction`, async (t) => {
      const { port, received } = await start(t, [cookie, extendedError, unknown].map(option));
      const additionals = [edns([cookie, clientSubnet, unknown].map(option))];
      const answer = await ask(encode({ type: 'query', id: 5, questions, additionals }), port);
      assert.deepEqual(received.map(codesOf), [[clientSubnet]]);
      assert.deepEqual(codesOf(answer), [extendedError]);
      assert.partialDeepStrictEqual(decode(answer).answers, [record]);
    });
  }

  test('records around the options → those before stay, and those after go', () => {
    const message = (...additionals: Answer[]) =>
      encode({ type: 'response', id: 5, questions, answers: [record], additionals });
    const cleaned = withoutHopOptions(message(record, edns([option(cookie)]), record));
    assert.deepEqual(cleaned, message(record, edns([])));
    const clean = message(edns([option(extendedError)]), record);
    assert.deepEqual(withoutHopOptions(clean), clean);
  });

  test('signed message → unchanged', () => {
    const signature = { name: 'key', type: 'TSIG', data: Buffer.alloc(20) } as unknown as Answer;
    const additionals = [edns([option(cookie)]), signature];
    const signed = encode({ type: 'query', id: 5, questions, additionals });
    assert.deepEqual(withoutHopOptions(signed), signed);
  });

  test('damaged or cut message → never an error, and never longer', async () => {
    const additionals = [edns([cookie, extendedError].map(option))];
    const whole = encode({ type: 'response', id: 5, questions, answers: [record], additionals });
    const offset = fc.integer({ min: 0, max: whole.length - 1 });
    const length = fc.integer({ min: 12, max: whole.length + 30 });
    const property = fc.property(fc.array(fc.tuple(offset, fc.nat(255))), length, (damage, end) => {
      const bytes = Buffer.from(whole);
      for (const [at, value] of damage) bytes[at] = value;
      const cut = bytes.subarray(0, end);
      assert.ok(withoutHopOptions(cut).length <= cut.length);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });
});
