/** A dispatcher with a store, and sessions of its nodes. */
import assert from 'node:assert/strict';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import type { CallContext } from '#lib/rpc/types';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createHeldStore, createTestStore } from '#manager/state/store/testing/test-store';
import { ownLevel } from '#model/levels/table';
import { Node, NodeDescription, SessionRequest } from '#proto/gen/swarm';
import { Dispatcher } from '../dispatcher.ts';

/** A dispatcher's dependencies in a swarm without other managers and without lost tasks. */
export const alone = {
  log: nullLogger,
  raft: { readIndex: async (): Promise<void> => {} },
  managers: () => [],
  settleLostTasks: () => false,
};

export function setUp() {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const deps = { store, clock, random: seededRandom(1), ...alone };
  const dispatcher = new Dispatcher({ nodeId: 'm1' }, deps);
  const { session, heartbeat, assignments, updateTaskStatus } = dispatcher.handlers;
  assert.ok(session && heartbeat && assignments && updateTaskStatus);
  return { clock, store, dispatcher, session, heartbeat, assignments, updateTaskStatus };
}

/** A registered node, and a store that from then on commits only when told to. */
export async function setUpHeld() {
  const clock = new FakeClock();
  const { store, proposer } = createHeldStore(clock);
  const deps = { store, clock, random: seededRandom(1), ...alone };
  const dispatcher = new Dispatcher({ nodeId: 'm1' }, deps);
  const { session } = dispatcher.handlers;
  assert.ok(session);
  const created = store.update((tx) => tx.create('node', Node.create({ id: 'w1' })));
  await settle();
  proposer.commit();
  await created;
  dispatcher.start();
  const registered = first(session(hello, context('w1')));
  await settle();
  while (proposer.commit() > 0) await settle();
  await registered;
  return { clock, store, proposer, dispatcher, session };
}

export function context(nodeId: string, signal = new AbortController().signal): CallContext {
  const peer = { role: 'worker', nodeId, organization: 'c', address: '10.77.0.21' } as const;
  return { peer, signal };
}

export const description = NodeDescription.create({
  hostname: 'w1',
  level: ownLevel,
});
export const hello = SessionRequest.create({ description });

export async function first<T>(
  stream: AsyncIterable<T>,
): Promise<{ value: T; rest: AsyncIterator<T> }> {
  const rest = stream[Symbol.asyncIterator]();
  const next = await rest.next();
  assert.equal(next.done, false);
  return { value: next.value as T, rest };
}
