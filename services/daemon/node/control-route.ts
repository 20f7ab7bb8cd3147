/**
 * The Control service behind the API of every manager. The leader answers locally; followers
 * forward to the leader, which their Raft member knows, so they need not ask other managers for it.
 * During an election a request waits; without a majority it fails at once and says which managers
 * are unreachable.
 */
import { type Clock, sleep } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { callKnownLeader, hadNoEffect } from '#lib/rpc/leader-client';
import type { CallOptions, Client, Handlers, Peer } from '#lib/rpc/types';
import type { RaftStatus } from '#manager/state/raft/types';
import { asLeaderLost } from '#model/reasons/refusals';
import { ControlService } from '#proto/gen/swarm';
import type { ClusterCallOptions } from '#services/daemon/api/backend';
import {
  explainNoLeader,
  type HostnameOf,
  isQuorumLost,
  staleNote,
} from './membership/no-leader.ts';

/** An election takes up to 2.4 s, a split vote twice that. Longer means there is no majority. */
export const leaderWaitMs = 5_000;
/** How often a waiting request checks the state of the election. */
const electionPollMs = 25;
/** The leader answers within milliseconds, or about a second for a long list of tasks. */
const leaderDeadlineMs = 20_000;
const doubt =
  'the request was under way: it may or may not have been carried out; look, then try again';

type ControlClient = Client<typeof ControlService>;
type MethodName = keyof ControlClient;
type AnyCall = (request: unknown, options?: CallOptions) => Promise<unknown>;
type AnyHandler = (request: unknown, context: unknown) => Promise<unknown>;

export interface ControlRouteDeps {
  readonly clock: Clock;
  readonly status: () => RaftStatus;
  /** This manager's handlers, from `manager/control/control.ts`. Only called while it leads. */
  readonly handlers: Handlers<typeof ControlService>;
  /** Handlers that answer reads from this manager's own copy, even without a leader. */
  readonly ownCopy: Handlers<typeof ControlService>;
  /** A client for the Control service of another manager. */
  readonly connect: (address: string) => ControlClient;
  /** The identity of this node, as the caller of its own handlers. */
  readonly self: Peer;
  readonly hostnameOf?: HostnameOf;
  /** Why the other managers refuse this one's certificate; undefined while it is valid. */
  readonly certificateProblem?: () => string | undefined;
}

/**
 * Waits until a leader is known and returns the status then. Throws `unavailable` with the reason
 * if there is none.
 */
async function awaitLeader(deps: ControlRouteDeps): Promise<RaftStatus> {
  const { clock } = deps;
  const end = clock.monotonic() + leaderWaitMs;
  for (;;) {
    const status = deps.status();
    if (status.condition === 'running') {
      if (status.isLeader) return status;
      // If the leader is this node and `isLeader` is false, it has yet to apply earlier entries.
      if (status.leader !== undefined && status.leader.raftId !== status.raftId) return status;
    }
    const nowMs = clock.monotonic();
    const sinceMs = nowMs - (status.noLeaderSinceMs ?? nowMs);
    const isHopeless = isQuorumLost(status, nowMs) || status.condition === 'failed';
    if (nowMs >= end || sinceMs > leaderWaitMs || isHopeless) {
      const problem = deps.certificateProblem?.();
      const message = problem
        ? `this manager reaches no leader: ${problem}`
        : explainNoLeader(status, nowMs, deps.hostnameOf);
      throw asLeaderLost(new ShoalError('unavailable', message));
    }
    await sleep(clock, electionPollMs);
  }
}

/** Whether this manager takes part in the Raft group and knows a leader. */
function hasLeader({ condition, leader }: RaftStatus): boolean {
  return condition === 'running' && leader !== undefined;
}

/**
 * Aborts the call when the called leader loses the lead, so that the caller does not wait for a
 * dead node.
 */
function watchLeader(deps: ControlRouteDeps, raftId: number, abort: AbortController): () => void {
  let done = false;
  const look = (): void => {
    if (done) return;
    const status = deps.status();
    const { leader } = status;
    const nowMs = deps.clock.monotonic();
    const isLost = isQuorumLost(status, nowMs);
    if (isLost || (leader !== undefined && leader.raftId !== raftId)) {
      const message = isLost
        ? `${explainNoLeader(status, nowMs, deps.hostnameOf)}; ${doubt}`
        : `the leader changed while ${doubt}`;
      abort.abort(new ShoalError('unknown', message));
      return;
    }
    deps.clock.schedule(electionPollMs, look);
  };
  deps.clock.schedule(electionPollMs, look);
  return () => {
    done = true;
  };
}

/** Whether a call that began in `term` has failed because of the leader, not of its content. */
function isLeaderLoss(error: ShoalError, term: number, status: RaftStatus): boolean {
  if (error.code === 'unknown' || hadNoEffect(error)) return true;
  const isGone = status.term !== term || !hasLeader(status) || error.details.sent !== undefined;
  return error.code === 'unavailable' && isGone;
}

function callControl(
  deps: ControlRouteDeps,
  name: MethodName,
  request: unknown,
  options: CallOptions,
): Promise<unknown> {
  const stale = (options as ClusterCallOptions).onStale;
  const method = ControlService.methods[name];
  const { term } = deps.status();
  return callKnownLeader(deps.clock, method, async () => {
    if (stale !== undefined && method.isReadOnly === true && !hasLeader(deps.status())) {
      stale(staleNote(deps.status(), deps.clock.monotonic()));
      return () => callLocal({ ...deps, handlers: deps.ownCopy }, name, request, options);
    }
    const status = await awaitLeader(deps);
    return status.isLeader
      ? () => callLocal(deps, name, request, options)
      : () => callRemote(deps, status, name, request, options);
  }).catch((error: unknown) => {
    const isLost = isShoalError(error) && isLeaderLoss(error, term, deps.status());
    throw isLost ? asLeaderLost(error) : error;
  });
}

async function callLocal(
  { handlers, self }: ControlRouteDeps,
  name: MethodName,
  request: unknown,
  { signal, actor }: CallOptions,
): Promise<unknown> {
  const handler = handlers[name] as AnyHandler | undefined;
  if (handler === undefined) {
    throw new ShoalError('unimplemented', `${name} is not offered by this version`);
  }
  return handler(request, { peer: self, actor, signal: signal ?? new AbortController().signal });
}

async function callRemote(
  deps: ControlRouteDeps,
  status: RaftStatus,
  name: MethodName,
  request: unknown,
  options: CallOptions,
): Promise<unknown> {
  const { leader } = status;
  if (leader === undefined) throw new ShoalError('unavailable', 'the swarm has no leader');
  const abort = new AbortController();
  const stopWatching = watchLeader(deps, leader.raftId, abort);
  const signal = options.signal ? AbortSignal.any([options.signal, abort.signal]) : abort.signal;
  try {
    const call = deps.connect(leader.address)[name] as AnyCall;
    // Some calls wait for more than the leader, such as those that open a backup target.
    const deadlineMs = Math.max(leaderDeadlineMs, options.deadlineMs ?? 0);
    return await call(request, { deadlineMs, signal, actor: options.actor });
  } catch (error) {
    // Prefer this manager's advice about its expired certificate, because it names the commands.
    const problem = isShoalError(error, 'unauthenticated') && deps.certificateProblem?.();
    if (problem) throw new ShoalError('unauthenticated', problem);
    // The leader may have stored a write before the connection broke.
    const isBroken = isShoalError(error, 'unavailable') && error.details.sent === 'maybe';
    if (!isBroken || ControlService.methods[name].isReadOnly === true) throw error;
    throw new ShoalError('unknown', `${error.message}; ${doubt}`);
  } finally {
    stopWatching();
  }
}

/** The client that `services/daemon/api` talks to. */
export function routeControl(deps: ControlRouteDeps): ControlClient {
  const names = Object.keys(ControlService.methods) as MethodName[];
  const calls = names.map((name) => [
    name,
    (request: unknown, options: CallOptions = {}) => callControl(deps, name, request, options),
  ]);
  return Object.fromEntries(calls) as ControlClient;
}
