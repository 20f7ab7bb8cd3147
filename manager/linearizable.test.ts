import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import type { Method } from '#lib/rpc/service';
import type { Handlers } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import {
  ControlService,
  CreateServiceRequest,
  CreateServiceResponse,
  ListNodesRequest,
  ListNodesResponse,
} from '#proto/gen/swarm';
import { delegate, notLeader } from './leader-only.ts';
import { confirmDeadlineMs, linearizableReads } from './linearizable.ts';

const peer = { role: 'manager', nodeId: 'm', organization: 'c', address: '' } as const;
const context = { peer, signal: new AbortController().signal };

function setUp(readIndex: (signal: AbortSignal) => Promise<void>) {
  const calls: string[] = [];
  const plain: Handlers<typeof ControlService> = {
    listNodes: async () => {
      calls.push('list');
      return ListNodesResponse.create();
    },
    createService: async () => {
      calls.push('create');
      return CreateServiceResponse.create();
    },
  };
  const clock = new FakeClock();
  const reads = linearizableReads(ControlService, plain, readIndex, clock);
  return { calls, clock, handlers: { ...plain, ...reads } };
}

describe('linearizable reads', () => {
  test('methods of the control API → exactly get…, list… and compare… are declared read-only', () => {
    for (const [name, method] of Object.entries<Method<unknown, unknown>>(ControlService.methods)) {
      assert.equal(method.isReadOnly === true, /^(get|list|compare)/.test(name), name);
    }
  });

  test('a read → waits for the confirmation; a write does not', async () => {
    const confirmed = Promise.withResolvers<void>();
    const { calls, handlers } = setUp(() => confirmed.promise);
    const answer = handlers.listNodes?.(ListNodesRequest.create(), context);
    await handlers.createService?.(CreateServiceRequest.create(), context);
    assert.deepEqual(calls, ['create']);
    confirmed.resolve();
    await answer;
    assert.deepEqual(calls, ['create', 'list']);
  });

  test('the confirmation fails → the read fails with the same error', async () => {
    const { calls, handlers } = setUp(async () => {
      throw new ShoalError('unavailable', 'no leader');
    });
    const answer = handlers.listNodes?.(ListNodesRequest.create(), context);
    await assert.rejects(async () => answer, { code: 'unavailable', message: 'no leader' });
    assert.deepEqual(calls, []);
  });
});

describe('linearizable reads on an isolated leader', () => {
  test('no confirmation in time → unavailable', async () => {
    const never = Promise.withResolvers<void>().promise;
    const { clock, handlers } = setUp((signal) => abortable(never, signal));
    const answer = handlers.listNodes?.(ListNodesRequest.create(), context);
    const refused = assert.rejects(async () => answer, { code: 'unavailable', message: /confirm/ });
    await clock.advanceAsync(confirmDeadlineMs);
    await refused;
  });
});

describe('leader-only services', () => {
  const refuse = () => notLeader('192.0.2.1:2377');

  test('a follower → refuses and names the leader', async () => {
    const { listNodes } = delegate(ControlService, () => undefined, refuse);
    await assert.rejects(async () => listNodes?.(ListNodesRequest.create(), context), {
      code: 'unavailable',
      details: { leader: '192.0.2.1:2377' },
    });
  });

  test('the leader → forwards calls; a missing method is unimplemented', async () => {
    const { calls, handlers } = setUp(async () => {});
    const delegated = delegate(ControlService, () => handlers, refuse);
    await delegated.createService?.(CreateServiceRequest.create(), context);
    assert.deepEqual(calls, ['create']);
    await assert.rejects(async () => delegated.getNode?.({ nodeId: '' }, context), {
      code: 'unimplemented',
    });
  });
});
