/**
 * The stream of the overview for one client. It reads this manager's copy of the state, so it
 * continues through elections, and says so while the copy may be outdated.
 */
import { type Clock, sleep, within } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { ignoreRejection, Wakeup } from '#lib/signal';
import { nextTurn } from '#lib/slices';
import { floatingOf } from '#model/edge/floating';
import {
  ListNodesRequestFilters,
  NodeRole,
  RaftMemberStatusReachability as Reachability,
} from '#proto/gen/swarm';
import type { ManagersStatus, OverviewMessage } from '#services/dashboard/overview';
import type { Swarm } from '../backend.ts';
import { Backlog } from './backlog.ts';
import type { StackFilter } from './rows.ts';

/** Keeps the work for one message at a few milliseconds. */
export const rowsPerMessageMax = 50;
/** Changes within this time share a message. */
export const coalesceMs = 100;
/** Leadership and reachability are not in the store, so the feed asks for them at this interval. */
export const managersMs = 2_000;
/** Longer than an election. */
const leaderDeadlineMs = 4_000;

export interface FeedDeps {
  readonly swarm: Pick<Swarm, 'localStore' | 'control' | 'membership'>;
  readonly clock: Clock;
}

async function managersStatus({ swarm, clock }: FeedDeps): Promise<ManagersStatus> {
  const filters = ListNodesRequestFilters.create({ roles: [NodeRole.MANAGER] });
  const call = new AbortController();
  const without = (Problem: string): ManagersStatus => ({ Leader: '', Unreachable: [], Problem });
  try {
    const listing = swarm.control().listNodes({ filters }, { signal: call.signal });
    const { nodes } = (await within(clock, leaderDeadlineMs, listing)) ?? {};
    if (nodes === undefined)
      return without(swarm.membership().error || 'The leader does not answer.');
    const lost = nodes.filter(
      (node) => node.managerStatus?.reachability === Reachability.UNREACHABLE,
    );
    const floating = floatingOf(swarm.localStore().view);
    return {
      ...(floating && {
        Floating: { Addresses: floating.addresses, Holders: floating.holders.map(({ id }) => id) },
      }),
      Leader: nodes.find((node) => node.managerStatus?.leader)?.id ?? '',
      Unreachable: lost.map(({ id }) => id),
      Problem: '',
    };
  } catch (error) {
    if (!isShoalError(error)) throw error;
    return without(error.message);
  } finally {
    call.abort();
  }
}

/** Runs until `signal` aborts, or this node stops being the manager that it was at the start. */
export async function* overviewFeed(
  deps: FeedDeps,
  sees: StackFilter,
  signal: AbortSignal,
): AsyncGenerator<OverviewMessage> {
  const { swarm, clock } = deps;
  const store = swarm.localStore();
  const backlog = new Backlog(store.view, sees);
  const wakeup = new Wakeup();
  const unwatch = store.watch((commit) => {
    backlog.add(commit, store.view);
    wakeup.signal();
  });
  const done = new AbortController();
  let status: ManagersStatus | undefined;
  async function askManagers(): Promise<void> {
    try {
      while (swarm.localStore() === store) {
        status = await managersStatus(deps);
        wakeup.signal();
        await sleep(clock, managersMs, done.signal);
      }
    } finally {
      done.abort();
      wakeup.signal();
    }
  }
  const asking = ignoreRejection(askManagers());
  try {
    while (!backlog.hasSentFirstPicture) yield* nextMessages();
    yield { Synced: true };
    while (!done.signal.aborted) {
      if (backlog.size < rowsPerMessageMax) await sleep(clock, coalesceMs, signal);
      if (backlog.size === 0) await wakeup.wait(signal);
      yield* nextMessages();
    }
    await asking;
  } finally {
    unwatch();
    done.abort();
  }

  async function* nextMessages(): AsyncGenerator<OverviewMessage> {
    await nextTurn();
    const Managers = status;
    status = undefined;
    if (Managers !== undefined) yield { Managers, Now: clock.now() };
    const Rows = backlog.take(store.view, rowsPerMessageMax);
    if (Rows !== undefined) yield { Rows };
  }
}
