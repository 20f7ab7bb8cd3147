import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import * as fc from 'fast-check';
import { ShoalError } from '#lib/errors';
import type { EchoService } from '#lib/rpc/testing/echo';
import type { Client, Handlers } from '#lib/rpc/types';
import { settle } from '#lib/testing/fake-clock';
import { callsPerNodeMax } from '#manager/nodes/relay/limits';
import { NodeStatusState } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { RelayWorld } from './testing/relay-world.ts';

const handlers: Handlers<typeof EchoService> = {
  async unary({ text }, { peer }) {
    if (text === 'fail') throw new ShoalError('failed_precondition', 'no', { details: { a: 'b' } });
    return { text: `${text} from ${peer.nodeId}` };
  },
  async *list({ text }) {
    for (let index = 0; index < 100; index++) yield { text: `${text}${index}` };
  },
  async sum(requests) {
    let total = 0;
    for await (const { text } of requests) total += Number(text);
    return { text: String(total) };
  },
  async *chat(requests) {
    for await (const request of requests) yield request;
  },
};

/** Asserts that no call and no stream is left at either end, but for the streams of notices. */
function assertIdle(world: RelayWorld, listening: number): void {
  for (const calls of world.managers.values()) assert.equal(calls.size, 0);
  for (const { relay, links } of world.nodes.values()) {
    assert.equal(relay.size, 0);
    for (const [name, link] of links) assert.equal(link.size, name === 'leader' ? listening : 0);
  }
}

async function withNode(run: (world: RelayWorld) => Promise<void>): Promise<void> {
  const world = new RelayWorld();
  await world.elect('m1');
  await world.addNode('n1', handlers);
  try {
    await run(world);
  } finally {
    await world.stop();
  }
  await settle();
  assertIdle(world, 0);
}

/** Lets time pass until the call has ended, and returns its error. */
async function errorOf(world: RelayWorld, call: Promise<unknown>): Promise<ShoalError> {
  const ended = call.then(
    () => assert.fail('the call succeeded'),
    (error: unknown) => error as ShoalError,
  );
  await world.clock.advanceAsync(20_000);
  return ended;
}

suite('calls to nodes', () => {
  test('a manager that does not lead calls a node → the node answers', () =>
    withNode(async (world) => {
      assert.deepEqual(await world.client('m2', 'n1').unary({ text: 'a' }), { text: 'a from m2' });
    }));

  test('the leader calls a node → the node answers', () =>
    withNode(async (world) => {
      assert.deepEqual(await world.client('m1', 'n1').unary({ text: 'a' }), { text: 'a from m1' });
    }));

  test('a manager calls its own node without a leader → the node answers', () =>
    withNode(async (world) => {
      await world.addNode('m1', handlers);
      await world.elect();
      assert.deepEqual(await world.client('m1', 'm1').unary({ text: 'a' }), { text: 'a from m1' });
    }));

  test('the handler refuses → the caller gets code, message and details', () =>
    withNode(async (world) => {
      await assert.rejects(world.client('m2', 'n1').unary({ text: 'fail' }), {
        code: 'failed_precondition',
        message: 'no',
        details: { a: 'b' },
      });
    }));

  test('many messages in both directions → all arrive, in order', () =>
    withNode(async (world) => {
      const node = world.client('m2', 'n1');
      const listed: string[] = [];
      for await (const { text } of node.list({ text: 'x' })) listed.push(text);
      assert.deepEqual(
        listed,
        Array.from({ length: 100 }, (_, index) => `x${index}`),
      );
      const sum = node.sum();
      for (let index = 0; index < 100; index++) await sum.send({ text: '2' });
      sum.end();
      assert.deepEqual(await sum.response, { text: '200' });
      const chat = node.chat();
      await chat.send({ text: 'one' });
      chat.end();
      const echoed: string[] = [];
      for await (const { text } of chat.responses) echoed.push(text);
      assert.deepEqual(echoed, ['one']);
    }));

  test('the caller does not read → the handler waits after a few messages', () =>
    withNode(async (world) => {
      const call = world.client('m2', 'n1').chat();
      const sent = { count: 0 };
      const sending = (async () => {
        for (; sent.count < 1_000; sent.count++) await call.send({ text: 'x' });
      })();
      await settle();
      assert.ok(sent.count < 200, `${sent.count} messages were taken`);
      let received = 0;
      for await (const _ of call.responses) if (++received === 1_000) break;
      await sending.catch(() => undefined);
      assert.equal(received, 1_000);
    }));

  test('a message is too large → the call fails with the limit', () =>
    withNode(async (world) => {
      const call = world.client('m2', 'n1').unary({ text: 'x'.repeat(2_000_000) });
      await assert.rejects(call, { code: 'resource_exhausted', message: /at most 1048576/ });
    }));

  test('the caller cancels, though the handler does not read → the handler’s signal aborts', () =>
    withNode(async (world) => {
      const { promise: aborted, resolve } = Promise.withResolvers<void>();
      await world.addNode('deaf', {
        sum: (_requests, { signal }) => {
          signal.addEventListener('abort', () => resolve());
          return new Promise(() => undefined);
        },
      });
      const abort = new AbortController();
      const call = world.client('m2', 'deaf').sum({ signal: abort.signal });
      const sending = (async () => {
        for (;;) await call.send({ text: '1' });
      })();
      await settle();
      abort.abort(new ShoalError('cancelled', 'enough'));
      await assert.rejects(sending, /enough/);
      await aborted;
    }));

  test('the leader changes during a call → the call goes on', () =>
    withNode(async (world) => {
      const call = world.client('m2', 'n1').chat();
      await call.send({ text: 'before' });
      await world.elect('m2');
      await call.send({ text: 'after' });
      call.end();
      const echoed: string[] = [];
      for await (const { text } of call.responses) echoed.push(text);
      assert.deepEqual(echoed, ['before', 'after']);
    }));

  test('no leader at first → the node answers after the election', () =>
    withNode(async (world) => {
      await world.elect();
      const answer = world.client('m2', 'n1').unary({ text: 'a' });
      await world.clock.advanceAsync(2_000);
      await world.elect('m2');
      await world.clock.advanceAsync(1_000);
      assert.deepEqual(await answer, { text: 'a from m2' });
    }));
});

suite('calls to nodes that cannot answer', () => {
  test('the node is unknown → refused at once', () =>
    withNode(async (world) => {
      const call = world.client('m2', 'gone').unary({ text: 'a' });
      await assert.rejects(call, { code: 'not_found', message: /node gone is not part/ });
    }));

  test('the node is down → refused at once, with its name', () =>
    withNode(async (world) => {
      await world.setState('n1', NodeStatusState.DOWN);
      const call = world.client('m2', 'n1').unary({ text: 'a' });
      await assert.rejects(call, { code: 'unavailable', message: /node host-n1 \(n1\) is down/ });
    }));

  test('the node does not listen → says that it may be a Docker Engine', () =>
    withNode(async (world) => {
      const { relay } = await world.addNode('old', handlers);
      await relay.stop();
      const { message } = await errorOf(world, world.client('m2', 'old').unary({ text: 'a' }));
      assert.match(message, /node host-old \(old\) does not take calls.*Docker/);
    }));

  test('the node cannot reach the manager → says where it should connect', () =>
    withNode(async (world) => {
      world.unreachable.add('m2');
      const { message } = await errorOf(world, world.client('m2', 'n1').unary({ text: 'a' }));
      assert.match(message, /node host-n1 \(n1\) did not answer within 10 s.*manager at m2/);
    }));

  test('the node does not know the method → says that it is older', () =>
    withNode(async (world) => {
      await world.addNode('old', {});
      const call = world.client('m2', 'old').unary({ text: 'a' });
      await assert.rejects(call, { code: 'unimplemented', message: /host-old.*upgrade it/ });
    }));

  test('the connection breaks during a call → both ends learn it', () =>
    withNode(async (world) => {
      const call = world.client('m2', 'n1').chat();
      await call.send({ text: 'a' });
      world.nodes.get('n1')?.links.get('m2')?.break();
      const read = call.responses[Symbol.asyncIterator]();
      await read.next().catch(() => undefined);
      await assert.rejects(read.next(), /connection with node host-n1 \(n1\) was lost/);
    }));

  test('the node goes down during a call, without closing connections → the call fails', () =>
    withNode(async (world) => {
      const call = world.client('m2', 'n1').chat();
      await call.send({ text: 'a' });
      world.nodes.get('n1')?.links.get('m2')?.silence();
      await world.setState('n1', NodeStatusState.DOWN);
      const { message } = await errorOf(world, readAll(call.responses));
      assert.match(message, /host-n1 \(n1\) stopped answering during the call/);
    }));

  test('the machine is lost and no leader says so → the call and its repetition fail in 4 s', () =>
    withNode(async (world) => {
      const errors: string[] = [];
      const follow = () =>
        readAll(world.client('m2', 'n1').chat().responses).catch((error: ShoalError) => {
          errors.push(error.message);
        });
      void follow().then(follow);
      await world.clock.advanceAsync(10_000);
      world.nodes.get('n1')?.links.get('m2')?.silence();
      world.areMachinesSilent = true;
      await world.elect();
      await world.clock.advanceAsync(4_000);
      assert.equal(errors.length, 2);
      for (const error of errors) assert.match(error, /host-n1 \(n1\) stopped answering/);
    }));

  test('the node is too busy to answer, but its machine acknowledges → the call goes on', () =>
    withNode(async (world) => {
      await world.client('m2', 'n1').chat().send({ text: 'a' });
      await settle();
      world.nodes.get('n1')?.links.get('m2')?.silence();
      await world.clock.advanceAsync(14_000);
      assert.equal(world.calls('m2').size, 1);
    }));

  test('the connection breaks and the node stays away → the next call fails in 4 s', () =>
    withNode(async (world) => {
      await world.client('m2', 'n1').chat().send({ text: 'a' });
      await settle();
      world.unreachable.add('m2');
      world.nodes.get('n1')?.links.get('m2')?.break();
      await settle();
      const next = world.client('m2', 'n1').unary({ text: 'a' });
      const failed = assert.rejects(next, /node host-n1 \(n1\) stopped answering: check/);
      await world.clock.advanceAsync(4_000);
      assert.equal(world.calls('m2').size, 0);
      await failed;
    }));

  test('the managers lose the node, but the call works → it goes on', () =>
    withNode(async (world) => {
      const call = world.client('m2', 'n1').chat();
      await call.send({ text: 'a' });
      await world.setState('n1', NodeStatusState.DOWN);
      await world.clock.advanceAsync(10_000);
      call.end();
      assert.equal(await readAll(call.responses), 1);
    }));

  test('the node is removed during a call → the call fails', () =>
    withNode(async (world) => {
      const call = world.client('m2', 'n1').chat();
      await call.send({ text: 'a' });
      await world.store.update((tx) => tx.remove('node', 'n1'));
      await assert.rejects(readAll(call.responses), /host-n1 \(n1\) was removed/);
    }));

  test('too many calls to one node → the next one is refused', () =>
    withNode(async (world) => {
      const node = world.client('m2', 'n1');
      for (let index = 0; index < callsPerNodeMax; index++) node.chat();
      assert.throws(() => node.chat(), { code: 'resource_exhausted', message: /host-n1/ });
    }));
});

async function readAll(responses: AsyncIterable<unknown>): Promise<number> {
  let count = 0;
  for await (const _ of responses) count++;
  return count;
}

type Step =
  | {
      readonly kind: 'call';
      readonly manager: string;
      readonly node: string;
      readonly what: number;
    }
  | { readonly kind: 'cancel'; readonly index: number }
  | { readonly kind: 'break'; readonly node: string; readonly link: string }
  | { readonly kind: 'elect'; readonly leader: string | undefined }
  | { readonly kind: 'pass'; readonly ms: number };

const manager = fc.constantFrom('m1', 'm2');
const node = fc.constantFrom('n1', 'n2', 'm1');
const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    fc.record({ kind: fc.constant('call' as const), manager, node, what: fc.nat(4) }),
    fc.record({ kind: fc.constant('cancel' as const), index: fc.nat(10) }),
    fc.record({
      kind: fc.constant('break' as const),
      node,
      link: fc.constantFrom('leader', 'm1', 'm2'),
    }),
    fc.record({
      kind: fc.constant('elect' as const),
      leader: fc.option(manager, { nil: undefined }),
    }),
    fc.record({ kind: fc.constant('pass' as const), ms: fc.nat(3_000) }),
  ),
  { minLength: 5, maxLength: 40 },
);

/** Makes one of several kinds of calls, some of which never end by themselves. */
async function makeCall(client: Client<typeof EchoService>, what: number, signal: AbortSignal) {
  if (what === 0) return client.unary({ text: 'a' }, { signal });
  if (what === 1) return readAll(client.list({ text: 'a' }, { signal }));
  const call = client.chat({ signal });
  for (let index = 0; index < 20 * (what - 1); index++) {
    await call.send({ text: String(index) });
    if (what === 3) await call.responses[Symbol.asyncIterator]().next();
  }
  if (what === 4) call.end();
  return readAll(call.responses);
}

test('calls to nodes: any order of calls, cancels, lost connections and leaders → nothing is left', () =>
  fc.assert(
    fc.property(steps, async (sequence) => {
      const world = new RelayWorld();
      await world.elect('m1');
      for (const id of ['n1', 'n2', 'm1']) await world.addNode(id, handlers);
      const calls: { readonly abort: AbortController; readonly ended: Promise<void> }[] = [];
      for (const step of sequence) {
        if (step.kind === 'call') {
          const abort = new AbortController();
          const client = world.client(step.manager, step.node);
          const ended = makeCall(client, step.what, abort.signal).then(
            () => undefined,
            (error: unknown) => assert.ok(error instanceof ShoalError, String(error)),
          );
          calls.push({ abort, ended });
        } else if (step.kind === 'cancel') {
          calls[step.index]?.abort.abort(new ShoalError('cancelled', 'by the test'));
        } else if (step.kind === 'break') {
          world.nodes.get(step.node)?.links.get(step.link)?.break();
        } else if (step.kind === 'elect') {
          await world.elect(step.leader);
        } else {
          await world.clock.advanceAsync(step.ms);
        }
      }
      await world.elect('m2');
      for (const { abort } of calls) abort.abort(new ShoalError('cancelled', 'by the test'));
      await world.clock.advanceAsync(20_000);
      await Promise.all(calls.map(({ ended }) => ended));
      assertIdle(world, 1);
      for (const id of ['n1', 'n2', 'm1']) {
        assert.deepEqual(await world.client('m1', id).unary({ text: 'b' }), { text: 'b from m1' });
      }
      await world.stop();
      await settle();
      assertIdle(world, 0);
    }),
    { seed: 11, numRuns: runs(60) },
  ));

test('relay: the leader asks for the connection of the session → the node opens no other', () =>
  withNode(async (world) => {
    const { text } = await world.client('m1', 'n1', true).unary({ text: 'hello' });
    assert.equal(text, 'hello from m1');
    assert.deepEqual([...(world.nodes.get('n1')?.links.keys() ?? [])], ['leader']);
  }));
