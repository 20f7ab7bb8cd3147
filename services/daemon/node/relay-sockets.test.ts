import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, before, test } from 'node:test';
import { Relay } from '#agent/calls/relay';
import { systemClock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import type { Channel } from '#lib/rpc/channel';
import { createClient } from '#lib/rpc/client';
import type { RpcServer } from '#lib/rpc/server';
import { channelTo, EchoService, startServer, TestAuthority, until } from '#lib/rpc/testing/echo';
import type { Client, Handlers } from '#lib/rpc/types';
import { Listeners } from '#manager/nodes/relay/listeners';
import { NodeCalls } from '#manager/nodes/relay/node-calls';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { RelayService } from '#proto/gen/shoal';
import { Node } from '#proto/gen/swarm';

const chunk = 'x'.repeat(64 * 1024);
const chunkCount = 64;
let aborted = 0;

const handlers: Handlers<typeof EchoService> = {
  async *list() {
    for (let index = 0; index < chunkCount; index++) yield { text: `${index}${chunk}` };
  },
  async sum(requests, { signal }) {
    signal.addEventListener('abort', () => aborted++);
    const hash = createHash('sha256');
    for await (const { text } of requests) {
      if (text === 'stop reading') await new Promise(() => undefined);
      hash.update(text);
    }
    return { text: hash.digest('hex') };
  },
};

let server: RpcServer;
let channel: Channel;
let relay: Relay<typeof EchoService>;
let node: Client<typeof EchoService>;

before(async () => {
  const authority = new TestAuthority();
  const store = createTestStore();
  await store.update((tx) => tx.create('node', Node.create({ id: 'node1' })));
  const listeners = new Listeners({ store });
  const calls = new NodeCalls({
    nodeId: 'manager1',
    address: '',
    clock: systemClock,
    random: seededRandom(1),
    store,
    notify: async (request) => listeners.notify(request, 'manager1'),
    notifyOwnAgent: () => assert.fail('the manager has no agent'),
  });
  const started = await startServer(authority, (created) => {
    created.handle(RelayService, { ...listeners.handlers, ...calls.handlers });
  });
  server = started.server;
  channel = channelTo(started.address, authority, authority.issue({ nodeId: 'node1' }));
  const client = createClient(RelayService, channel);
  relay = new Relay({
    clock: systemClock,
    random: seededRandom(2),
    log: nullLogger,
    service: EchoService,
    handlers,
    leader: () => client,
    connect: () => client,
  });
  relay.start();
  node = createClient(EchoService, calls.channel('node1'));
});

after(async () => {
  await relay.stop();
  channel.close();
  await server.stop(0);
});

test('calls to nodes over TLS: megabytes in both directions → arrive unchanged', async () => {
  let received = 0;
  for await (const { text } of node.list({ text: '' })) {
    assert.equal(text, `${received++}${chunk}`);
  }
  assert.equal(received, chunkCount);
  const sum = node.sum();
  const hash = createHash('sha256');
  for (let index = 0; index < chunkCount; index++) {
    await sum.send({ text: `${index}${chunk}` });
    hash.update(`${index}${chunk}`);
  }
  sum.end();
  assert.deepEqual(await sum.response, { text: hash.digest('hex') });
});

test('calls to nodes over TLS: cancelled while the node reads nothing → ends there, too', async () => {
  const abort = new AbortController();
  const sum = node.sum({ signal: abort.signal });
  let sent = 0;
  const sending = (async () => {
    for (; ; sent++) await sum.send({ text: sent === 0 ? 'stop reading' : chunk });
  })();
  await until(() => sent >= 16);
  abort.abort(new ShoalError('cancelled', 'enough'));
  await assert.rejects(sending, /enough/);
  await until(() => aborted === 1 && relay.size === 0);
});
