import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import type { SwarmNode } from '../swarm-node.ts';
import { awaitActive } from './await-active.ts';

/** A new manager, which has the state after 30 s. */
async function join(leader: object | undefined): Promise<string> {
  const clock = new FakeClock();
  const status = { raftId: 2, leader, applied: 0, members: [{ raftId: 2, learner: false }] };
  const node = {
    ...{ settled: async () => {}, problem: '', isManager: true },
    localManager: { manager: { raft: { status: () => status } } },
    agent: { session: { manager: 'm1' } },
  } as unknown as SwarmNode;
  const outcome = awaitActive(node, clock).then(
    () => 'active',
    (error: Error) => error.message,
  );
  await clock.advanceAsync(30_000);
  status.applied = 1;
  await clock.advanceAsync(100);
  return outcome;
}

test('join of a manager: the state takes long → it waits only while it hears the leader', async () => {
  assert.equal(await join({ raftId: 1 }), 'active');
  assert.match(await join(undefined), /waited 20 s for becoming a voter/);
});
