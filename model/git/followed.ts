/** The stored settings and results of the stacks that follow a repository. */

import { FollowedStack, GitStatus, GitStatusState } from '#proto/gen/swarm';
import { type ResourceView, StoredKind } from '../stored/stored-kind.ts';
import { secretNamesOf } from './spec.ts';

/** The key is the stack's name. */
export const followedStacks = new StoredKind('shoal.followed-stack', FollowedStack);

/** The names of secrets are unique ignoring case. */
export function stacksUsing(view: ResourceView, secretName: string): FollowedStack[] {
  const isNamed = (name: string): boolean => name.toLowerCase() === secretName.toLowerCase();
  return followedStacks.all(view).filter(({ spec }) => secretNamesOf(spec).some(isNamed));
}

export function paused(followed: FollowedStack, reason: string): FollowedStack {
  const status = GitStatus.create({ state: GitStatusState.PAUSED, error: reason });
  return { ...followed, status, obstacle: '', openId: '', answered: followed.asked };
}
