/**
 * Explains why the swarm has no leader: which managers this one reaches, for how long, and how to
 * recover. Requests fail with this text at once instead of timing out. Pure.
 */

import { printable } from '#lib/text/printable';
import { countsForQuorum } from '#manager/model/voters';
import type { MemberStatus, RaftStatus } from '#manager/state/raft/types';

/** After this time without a leader, an unreachable majority counts as a lost quorum. */
export const quorumLossMs = 2_000;

/**
 * Managers that restart or reboot are back by then. `--force-new-cluster` is not offered earlier,
 * because it splits the swarm if they return.
 */
export const offerForceMs = 300_000;

function noLeaderMs(status: RaftStatus, nowMs: number): number {
  return nowMs - (status.noLeaderSinceMs ?? nowMs);
}

function secondsText(ms: number): string {
  return `${Math.max(1, Math.round(ms / 1000))} s`;
}

function isReached(status: RaftStatus, member: MemberStatus): boolean {
  return countsForQuorum(member) || member.raftId === status.raftId;
}

/** The voters that this manager reaches. */
export interface VoterCount {
  readonly voters: number;
  readonly reached: number;
  readonly needed: number;
  readonly missing: readonly MemberStatus[];
}

export function countVoters(status: RaftStatus): VoterCount {
  const voters = status.members.filter((member) => !member.learner);
  const missing = voters.filter((member) => !isReached(status, member));
  const needed = Math.floor(voters.length / 2) + 1;
  return { voters: voters.length, reached: voters.length - missing.length, needed, missing };
}

/** Whether no election can succeed, because too few voters have been reachable for some time. */
export function isQuorumLost(status: RaftStatus, nowMs: number): boolean {
  if (status.leader !== undefined || noLeaderMs(status, nowMs) < quorumLossMs) return false;
  const { reached, needed } = countVoters(status);
  return reached < needed;
}

export type HostnameOf = (nodeId: string) => string | undefined;

function recovery(
  { reached, needed, missing }: VoterCount,
  sinceMs: number,
  hostnameOf?: HostnameOf,
): string {
  if (reached >= needed) return 'an election is under way: try again in a moment';
  const nameOf = ({ nodeId, address }: MemberStatus): string =>
    `${hostnameOf?.(nodeId) || nodeId} at ${address}`;
  const failed = missing.flatMap((member) =>
    member.failure === undefined
      ? []
      : `${nameOf(member)} has stopped taking part: ${printable(member.failure, 300)}; "shoal info" there says what to do`,
  );
  const silent = missing.filter(({ failure }) => failure === undefined).map(nameOf);
  const away = `not reachable: ${silent.join(', ')}; start them or repair the network between them`;
  const advice = [...failed, ...(silent.length > 0 ? [away] : [])].join('; ');
  if (sinceMs < offerForceMs) return advice;
  return (
    `${advice}; only if they are lost for good, run "docker swarm init --force-new-cluster" on ` +
    'this manager, which then goes on alone with the state that it has'
  );
}

export function explainNoLeader(
  status: RaftStatus,
  nowMs: number,
  hostnameOf?: HostnameOf,
): string {
  if (status.condition === 'failed') {
    return `this manager has stopped taking part: ${status.failure ?? 'its disk failed'}; "docker info" says what to do`;
  }
  const counted = countVoters(status);
  const { voters, reached, needed } = counted;
  const since = secondsText(noLeaderMs(status, nowMs));
  const advice = recovery(counted, noLeaderMs(status, nowMs), hostnameOf);
  return (
    `the swarm has no leader (for ${since} now): ${reached} of ${voters} managers reach each ` +
    `other and ${needed} are needed; ${advice}; containers keep running meanwhile`
  );
}

/** The text of the header that marks an answer from this manager's own, perhaps outdated, copy. */
export function staleNote(status: RaftStatus, nowMs: number): string {
  const { applied } = status;
  const since = secondsText(noLeaderMs(status, nowMs));
  const why =
    status.condition === 'running' ? `no leader for ${since}` : 'this manager takes no part';
  return `${why}; state as of log index ${applied}`;
}
