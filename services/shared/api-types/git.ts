/** The JSON of the stacks that follow a Git repository. */
import type { list } from '#services/daemon/api/routes/stack/git';
import type { Item, Result } from './derive.ts';

export type FollowedStacksJson = Result<typeof list>;
export type FollowedStackJson = Item<FollowedStacksJson['Stacks']>;
