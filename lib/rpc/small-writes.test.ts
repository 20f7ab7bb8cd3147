import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { seededRandom } from '#lib/random';
import { createClient } from './client.ts';
import { channelTo, EchoService, startServer, TestAuthority, type Text } from './testing/echo.ts';

/** The request lists the lengths of the parts. The response is `text`, cut into such parts. */
const text = Buffer.from(seededRandom(1).bytes(100_000)).toString('hex');
const lengthsOf = (request: Text): number[] => JSON.parse(request.text);
const { list } = EchoService.methods;
const response = {
  ...list.response,
  encodeParts: (request: Text): Buffer[] => {
    let end = 0;
    return lengthsOf(request).map((length) => {
      end += length;
      return Buffer.from(text.slice(end - length, end));
    });
  },
  decode: (bytes: Uint8Array): Text => ({ text: Buffer.from(bytes).toString() }),
};
const service = { ...EchoService, methods: { list: { ...list, response, isFannedOut: true } } };

test('property: streams send messages of any parts at once → each arrives whole', async (t) => {
  const authority = new TestAuthority();
  const { server, address } = await startServer(authority, (it) =>
    it.handle(service, {
      list: async function* (request) {
        yield* [request, request];
      },
    }),
  );
  const channel = channelTo(address, authority, authority.issue());
  t.after(() => {
    channel.close();
    return server.stop(0);
  });
  const length = fc.oneof(fc.constantFrom(0, 14_995, 15_000), fc.nat(40_000));
  const check = async (lengths: number[]): Promise<void> => {
    const total = lengths.reduce((sum, each) => sum + each, 0);
    const results: boolean[] = [];
    const request = { text: JSON.stringify(lengths) };
    for await (const message of createClient(service, channel).list(request)) {
      results.push(message.text === text.slice(0, total));
    }
    assert.deepEqual(results, [true, true]);
  };
  const streams = fc.array(fc.array(length, { maxLength: 5 }), { minLength: 2, maxLength: 4 });
  await fc.assert(
    fc.property(streams, async (all) => void (await Promise.all(all.map(check)))),
    { seed: 1, numRuns: 15 },
  );
});
