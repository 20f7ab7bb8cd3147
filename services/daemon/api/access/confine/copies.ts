/** Which copies of stacks a viewer or operator sees, and an operator may make. */

import { coversStack, isSharedWith } from '#model/access/roles';
import type {
  CopyStackRequest,
  ListStackCopiesResponse,
  StackCopyStatus,
  UserSpec,
} from '#proto/gen/swarm';
import { refusal } from '../refusal.ts';
import { shownOperation } from './backups.ts';
import type { MaskedSpecs } from './masked-specs.ts';

export function shownCopy(status: StackCopyStatus): StackCopyStatus {
  return { ...status, operations: status.operations.map(shownOperation) };
}

export function ownCopies(
  user: UserSpec,
  specs: MaskedSpecs,
  { copies }: ListStackCopiesResponse,
): ListStackCopiesResponse {
  const own = copies.filter(({ copy }) => copy && coversStack(user, copy.stack));
  return { copies: own.map((status) => specs.copy(shownCopy(status))) };
}

/** A copy has the data and the secrets of its source, so no role but that of an admin is enough. */
export function checkCopy(user: UserSpec, { source, stack }: CopyStackRequest): void {
  const action = `copy stack ${source} to ${stack}`;
  if (!isSharedWith(user, 'copy-of', source)) {
    const holder = user.name.split('/')[0];
    const command = `shoal user update ${holder} --share-add copy-of:${source}`;
    throw refusal(
      user,
      action,
      `a copy has its data and secrets; ask an admin to run "${command}"`,
    );
  }
  if (!coversStack(user, stack))
    throw refusal(user, action, `the name must be one of ${user.stacks.join(', ')}`);
}
