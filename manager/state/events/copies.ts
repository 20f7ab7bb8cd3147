/** The events of copies of stacks. */

import { stackCopies } from '#manager/model/stack-copies';
import { rfc3339 } from '#model/base/time';
import { StackCopyPhase as Phase, type StoreRecord } from '#proto/gen/swarm';
import type { ResourceChange } from './storage.ts';

const actions = {
  [Phase.CLONING]: 'create',
  [Phase.RESTORING]: 'restore',
  [Phase.STARTING]: 'start',
  [Phase.READY]: 'ready',
  [Phase.REMOVING]: 'end',
} as const;

export function copyEvent({ kind, object, previous }: ResourceChange): StoreRecord | undefined {
  const { stack, source, phase, expiresAt } = stackCopies.of(object);
  const before = kind === 'update' ? previous && stackCopies.of(previous) : undefined;
  const isSame = before?.phase === phase;
  if (isSame && rfc3339(before.expiresAt) === rfc3339(expiresAt)) return undefined;
  const action = kind === 'remove' ? kind : isSame ? 'renew' : actions[phase];
  const attributes = { name: stack, source, expires: rfc3339(expiresAt) };
  return { type: 'copy', action, id: stack, attributes, stack };
}
