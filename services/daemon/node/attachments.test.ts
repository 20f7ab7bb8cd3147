import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import type {
  AttachNetworkRequest,
  DetachNetworkRequest,
  ResourceAllocatorService,
} from '#proto/gen/swarm';
import { networkAttachments } from './attachments.ts';

const follower = (leader: string) => () =>
  new ShoalError('unavailable', `ask ${leader}`, { details: { leader } });
const unreachable = () =>
  new ShoalError('unavailable', 'cannot reach', { details: { sent: 'no' } });

/** Managers by address, with the error that each one returns, if any. */
function setUp(addresses: readonly string[], errors: Readonly<Record<string, () => ShoalError>>) {
  const asked: string[] = [];
  const requests: (AttachNetworkRequest | DetachNetworkRequest)[] = [];
  const connect = (address: string) => {
    const answer = async (request: AttachNetworkRequest | DetachNetworkRequest) => {
      asked.push(address);
      requests.push(request);
      const error = errors[address]?.();
      if (error !== undefined) throw error;
      return { attachmentId: 'x' };
    };
    return { attachNetwork: answer, detachNetwork: answer } as unknown as Client<
      typeof ResourceAllocatorService
    >;
  };
  return {
    asked,
    requests,
    attachments: networkAttachments({ addresses: () => addresses, connect }),
  };
}

const requested = { containerId: 'c1', target: 'extra', aliases: ['db'], addresses: ['10.9.0.7'] };

describe('network attachments of a node', () => {
  test('attach: the first manager leads → one call, with the whole request', async () => {
    const { asked, requests, attachments } = setUp(['m1', 'm2'], {});
    await attachments.attach(requested);
    await attachments.detach('x');
    assert.deepEqual(asked, ['m1', 'm1']);
    assert.deepEqual(requests, [
      {
        containerId: 'c1',
        containerName: '',
        config: {
          target: 'extra',
          aliases: ['db'],
          addresses: ['10.9.0.7'],
          driverAttachmentOpts: {},
        },
      },
      { attachmentId: 'x' },
    ]);
  });

  test('attach: a follower → redirects to the leader; an unreachable manager → the next one is called', async () => {
    const { asked, attachments } = setUp(['m1', 'm2'], { m1: unreachable, m2: follower('m3') });
    await attachments.attach(requested);
    assert.deepEqual(asked, ['m1', 'm2', 'm3']);
  });

  test('attach: refused, or of unknown outcome → the error is returned, no other manager is called', async () => {
    const refused = () => new ShoalError('already_exists', 'endpoint already exists');
    const open = () => new ShoalError('unavailable', 'this manager no longer leads');
    for (const error of [refused, open]) {
      const { asked, attachments } = setUp(['m1', 'm2'], { m1: error });
      await assert.rejects(attachments.attach(requested), error());
      assert.deepEqual(asked, ['m1']);
    }
  });

  test('attach: no known manager, or followers in a circle → gives up', async () => {
    await assert.rejects(setUp([], {}).attachments.detach('x'), /no manager is known to this node/);
    const circle = setUp(['m1'], { m1: follower('m2'), m2: follower('m1') });
    await assert.rejects(circle.attachments.detach('x'), /ask m/);
    assert.equal(circle.asked.length, 4);
  });
});
