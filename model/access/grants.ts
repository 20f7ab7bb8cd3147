/**
 * Since when a user has each of their stacks. The name of a removed stack can be given to another
 * team, which must not see what the first one has left behind.
 */
import type { User, UserSpec } from '#proto/gen/swarm';
import type { ResourceView } from '../stored/stored-kind.ts';
import type { Caller } from './callers.ts';
import { coversStack } from './roles.ts';
import { type UserView, userOf, users } from './users.ts';

type Granted = Pick<User, 'spec' | 'grantedAtMs' | 'createdAtMs'>;

/** Infinite if the user does not have the stack. */
function sinceMsOf({ spec, grantedAtMs, createdAtMs }: Granted, stack: string): number {
  if (spec === undefined) return Number.POSITIVE_INFINITY;
  if (spec.stacks.length === 0) return 0;
  const entries = spec.stacks.filter((entry) => coversStack({ ...spec, stacks: [entry] }, stack));
  const timeOf = (entry: string): number | undefined =>
    Object.hasOwn(grantedAtMs, entry) ? grantedAtMs[entry] : undefined;
  return Math.min(...entries.map((entry) => timeOf(entry) ?? createdAtMs));
}

/** Returns `User.grantedAtMs` for a user who gets a new spec. */
export function grantsAfter(
  user: Granted,
  { stacks }: UserSpec,
  nowMs: number,
): User['grantedAtMs'] {
  const timeOf = (entry: string): number => Math.floor(Math.min(nowMs, sinceMsOf(user, entry)));
  return Object.fromEntries(stacks.map((entry) => [entry, timeOf(entry)]));
}

/** The time from which on the caller may see what removed services of this stack have written. */
export function grantedSinceMs(
  view: UserView & ResourceView,
  caller: Caller,
  stack: string,
): number {
  if (!coversStack(caller, stack)) return Number.POSITIVE_INFINITY;
  // The certificates of another authority state their stacks themselves.
  if (caller.principal === undefined || caller.stacks.length === 0) return 0;
  const resource = view.resource.get(caller.principal.userId);
  const isUser = resource?.kind === users.kind;
  return isUser ? sinceMsOf(userOf(view, resource), stack) : Number.POSITIVE_INFINITY;
}
