import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { after, describe, it } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError, ShoalError } from '#lib/errors';
import { TlsCredentials } from '../channel-tls.ts';
import { createClient } from '../client.ts';
import type { CallChannel } from '../client-call.ts';
import { channelTo, EchoService, startServer, TestAuthority, until } from '../testing/echo.ts';
import type { Client } from '../types.ts';
import { DirectCall } from './direct-call.ts';
import { FrameKind, Frames } from './frames.ts';

describe('direct call: frames', () => {
  it('any cuts, a reader that asks late → the same frames, then the end', async () => {
    const bodies = fc.array(fc.uint8Array({ maxLength: 20 }), { maxLength: 8 });
    const steps = fc.array(fc.tuple(fc.integer({ min: 1, max: 30 }), fc.boolean()));
    const property = fc.property(bodies, steps, (sent, cuts) => {
      const socket = new PassThrough();
      const written: Buffer[] = [];
      socket.write = (frame: Buffer) => written.push(frame) > 0;
      const got: (Uint8Array | 'end')[] = [];
      const frames = new Frames(socket, 20, {
        onFrame: (_, body) => got.push(Uint8Array.from(body)),
        onClose: () => got.push('end'),
      });
      for (const body of sent) frames.write(FrameKind.message, body);
      let rest = Buffer.concat(written);
      let asked = 0;
      for (const [size, asks] of cuts) {
        if (rest.length > 0) socket.emit('data', rest.subarray(0, size));
        rest = rest.subarray(size);
        if (asks) frames.read();
        if (asks) asked++;
        assert.ok(got.length <= asked);
      }
      if (rest.length > 0) socket.emit('data', rest);
      socket.emit('close');
      for (const _ of sent) frames.read();
      assert.deepEqual(got, [...sent, 'end']);
    });
    await fc.assert(property, { numRuns: 50, seed: 1 });
  });
});

describe('direct call', async () => {
  const chat = { ...EchoService.methods.chat, roles: ['manager'], isDirect: true } as const;
  const service = { name: 'test.Echo', methods: { chat } } as const;
  const authority = new TestAuthority();
  const manager = authority.issue();
  const signals: AbortSignal[] = [];
  const { server, address } = await startServer(
    authority,
    (each) =>
      each.handle(service, {
        async *chat(requests, { peer, signal }) {
          signals.push(signal);
          for await (const { text } of requests) {
            if (text === 'fail') throw new ShoalError('not_found', 'no', { details: { a: 'b' } });
            yield { text: `${peer.nodeId} ${text}` };
          }
        },
      }),
    { messageBytesMax: 100_000 },
  );
  after(() => server.stop(0));

  function directOnly(identity = manager): CallChannel {
    const channel = channelTo(address, authority, identity);
    after(() => channel.close());
    channel.createCall = () => assert.fail('the call went over gRPC');
    return channel;
  }

  async function talk(client: Client<typeof service>, ...texts: string[]): Promise<string[]> {
    const call = client.chat();
    for (const text of texts) call.send({ text }).catch(() => undefined);
    call.end();
    const answers: string[] = [];
    for await (const { text } of call.responses) answers.push(text);
    return answers;
  }

  it('many messages, one of them large → answered in order, without gRPC', async () => {
    const texts = ['x'.repeat(90_000), ...Array.from({ length: 100 }, (_, at) => `${at}`)];
    const expected = texts.map((text) => `node1 ${text}`);
    assert.deepEqual(await talk(createClient(service, directOnly()), ...texts), expected);
  });

  it('handler fails, or a message is too large → the caller gets the error', async () => {
    const client = createClient(service, directOnly());
    await assert.rejects(talk(client, 'fail'), { code: 'not_found', details: { a: 'b' } });
    await assert.rejects(talk(client, 'x'.repeat(100_000)), { code: 'resource_exhausted' });
  });

  it('wrong role, root, protocol or method → refused before the handler runs', async () => {
    const before = signals.length;
    const other = { ...service, methods: { chat: { ...chat, path: '/test.Echo/Other' } } };
    const worker = authority.issue({ unit: 'swarm-worker' });
    for (const [client, code] of [
      [createClient(service, directOnly(worker)), 'permission_denied'],
      [createClient(service, directOnly(new TestAuthority().issue())), 'unauthenticated'],
      [createClient(service, directOnly(), { 'shoal-protocol': '9-9' }), 'failed_precondition'],
      [createClient(other, directOnly()), 'unimplemented'],
    ] as const) {
      await assert.rejects(talk(client, 'a'), (error) => isShoalError(error, code));
    }
    assert.equal(signals.length, before);
  });

  it('caller cancels → the signal of the handler aborts', async () => {
    const before = signals.length;
    const abort = new AbortController();
    createClient(service, directOnly()).chat({ signal: abort.signal });
    await until(() => signals.length > before);
    abort.abort();
    await until(() => signals[before]?.aborted === true);
  });

  it('handshake ends with HTTP/2, as with an older server → the call goes over gRPC', async () => {
    const channel = channelTo(address, authority, manager);
    after(() => channel.close());
    const tls = new TlsCredentials(() => authority.clientTls(manager));
    channel.createDirectCall = (path) =>
      new DirectCall({
        address,
        path,
        messageBytesMax: 100,
        secure: (socket, protocols) => tls.secure(socket, protocols.slice(1)),
        overGrpc: () => channel.createCall(path, Number.POSITIVE_INFINITY),
      });
    assert.deepEqual(await talk(createClient(service, channel), 'a', 'b'), ['node1 a', 'node1 b']);
  });
});
