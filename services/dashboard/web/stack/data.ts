/** Polls the repositories and the deployments of stacks, because a new phase causes no event. */
import type { DeploymentsJson } from '#services/shared/api-types/deployments';
import type { FollowedStackJson, FollowedStacksJson } from '#services/shared/api-types/git';
import type { StackHistoryJson } from '#services/shared/api-types/stacks';
import type { History } from '../../model/deployments.ts';
import type { ServiceRow } from '../../overview.ts';
import { get, hasStatus } from '../data/api.ts';
import { type Loaded, useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';

export interface Stack {
  readonly name: string;
  readonly followed: FollowedStackJson | undefined;
  readonly history: History;
}

export interface OfStack {
  readonly stack: Stack;
}

export interface OfFollowed {
  readonly followed: FollowedStackJson;
}

type ByStack = ReadonlyMap<string, FollowedStackJson>;

export function stackPath(stack: string): string {
  return `/shoal/v1/stacks/${encodeURIComponent(stack)}`;
}

async function loadFollowed(path: string, signal: AbortSignal): Promise<ByStack> {
  const { Stacks } = await get<FollowedStacksJson>(path, signal);
  return new Map(Stacks.map((one) => [one.Stack, one]));
}

export function useFollowed(): Loaded<ByStack> {
  return useLoad(loadFollowed, '/shoal/v1/followed-stacks?brief=1', [useLive().cluster.managers]);
}

function loadHistory(path: string, signal: AbortSignal): Promise<StackHistoryJson> {
  return get<StackHistoryJson>(path, signal).catch((error: unknown) => {
    if (!hasStatus(error, 404)) throw error;
    return { Deployments: [], RollbackTarget: undefined };
  });
}

/** The history costs a call for each service, so only the records are polled. */
export function useHistory(
  stack: string,
  services: readonly ServiceRow[],
): Loaded<StackHistoryJson> {
  const path = stackPath(stack);
  const { managers } = useLive().cluster;
  const records = useLoad(get<DeploymentsJson>, `${path}/deployments?all=1`, [managers]);
  return useLoad(loadHistory, `${path}/history?all=1`, [
    JSON.stringify(records.value),
    services.map(({ Version }) => Version).join(),
  ]);
}
