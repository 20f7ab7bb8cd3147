/** Keeps the secrets of followed stacks usable. */
import { ShoalError } from '#lib/errors';
import { checkReplacement } from '#manager/sources/git/access';
import type { ReadTx } from '#manager/state/store/types';
import { stacksUsing } from '#model/git/followed';
import type { Secret } from '#proto/gen/swarm';

export function refuseBadGitSecret(view: ReadTx, next: Secret): void {
  for (const one of stacksUsing(view, next.spec?.annotations?.name ?? ''))
    checkReplacement(one, next);
}

/** Throws `invalid_argument`, as for a secret that tasks use. */
export function refuseUsedForGit(view: ReadTx, { spec }: Secret): void {
  const name = spec?.annotations?.name ?? '';
  const [user] = stacksUsing(view, name);
  if (user === undefined) return;
  const message = `secret '${name}' is in use for a repository: first run "shoal stack unfollow ${user.stack}"`;
  throw new ShoalError('invalid_argument', message);
}
