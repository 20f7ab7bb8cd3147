/** The records of copies of stacks, and the objects that they own. */

import { ShoalError } from '#lib/errors';
import { stackOf } from '#model/access/roles';
import { refusedAs } from '#model/reasons/refusals';
import { type ResourceLookup, type ResourceView, StoredKind } from '#model/stored/stored-kind';
import { type Annotations, StackCopy, StackCopyPhase } from '#proto/gen/swarm';

/** The key is the name of the copy. */
export const stackCopies = new StoredKind('shoal.stack-copy', StackCopy);

/** Whether the volumes with this id may stay. */
export function isLiveCopy(view: ResourceView, id: string): boolean {
  return stackCopies.all(view).some((one) => one.id === id && !isBeingRemoved(one));
}

export function isBeingRemoved({ phase }: StackCopy): boolean {
  return phase === StackCopyPhase.REMOVING;
}

export function removalRefusal({ stack }: StackCopy): ShoalError {
  const message = `the copy ${stack} is being removed: try again when "shoal stack ls" no longer lists it`;
  return new ShoalError('failed_precondition', message, { details: refusedAs('being-removed') });
}

/**
 * The copy that an object with these labels joins, if any. Throws `failed_precondition` while that
 * takes no changes.
 */
export function joinedCopy(
  view: ResourceLookup,
  annotations: Annotations | undefined,
): StackCopy | undefined {
  const copy = stackCopies.get(view, stackOf(annotations));
  if (copy === undefined) return undefined;
  if (isBeingRemoved(copy)) throw removalRefusal(copy);
  if (copy.phase >= StackCopyPhase.STARTING) return copy;
  const message = `the copy ${copy.stack} is still restoring its volumes: wait for "shoal stack copy" to end`;
  throw new ShoalError('failed_precondition', message);
}

/**
 * Throws if new labels would take an object out of a copy, or bring one in. The first would open the
 * copy, and the second would have another stack's object removed with it.
 */
export function requireSameCopy(
  view: ResourceLookup,
  kind: string,
  stored: { readonly copyId: string },
  annotations: Annotations | undefined,
): void {
  const copy = joinedCopy(view, annotations);
  if ((copy?.id ?? '') === stored.copyId) return;
  const why = copy
    ? `cannot become a part of the copy ${copy.stack}: create another ${kind} for it`
    : 'belongs to a copy, and cannot leave its stack';
  throw new ShoalError('failed_precondition', `${kind} ${annotations?.name} ${why}`);
}
