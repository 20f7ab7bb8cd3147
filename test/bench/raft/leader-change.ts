/** Measures the time without a leader, after a crash and during a transfer of leadership. */

import { msPerSecond } from '#lib/time-units';
import { monotonicMs } from '../processes/monotonic.ts';
import { pause } from '../until.ts';
import type { EtcdGroup, EtcdMember } from './etcd-group.ts';
import type { Measurement } from './measurement.ts';
import type { MemberProcess, OwnGroup } from './own-group.ts';

/** More frequent attempts would slow the survivors down. */
const etcdRetryMs = 20;
const acceptMs = 60_000;
/** Number of transfers per round, of which the median and the maximum are reported. */
const handoverTries = 5;

/** Proposes on all these members. Returns the time at which the first proposal was accepted. */
async function firstAccepted(members: readonly MemberProcess[]): Promise<number> {
  const tries = members.map(({ worker }) => worker.call('proposeUntilAccepted'));
  const first = await Promise.any(tries);
  await Promise.all(members.map(({ worker }) => worker.call('stopProposing')));
  await Promise.all(tries);
  return first;
}

function others(group: OwnGroup, leader: MemberProcess): readonly MemberProcess[] {
  return group.members.filter((member) => member !== leader);
}

/**
 * Sends a new put to every survivor every few milliseconds, because etcd does not refuse puts
 * without a leader but lets them time out. Returns the time of the first acknowledgement.
 */
async function etcdAccepted(group: EtcdGroup, members: readonly EtcdMember[]): Promise<number> {
  const limitMs = monotonicMs() + acceptMs;
  const tries: Promise<void>[] = [];
  let first: number | undefined;
  let last = 'no answer';
  const attempt = async (member: EtcdMember): Promise<void> => {
    try {
      await group.put(member);
      first ??= monotonicMs();
    } catch (error) {
      last = error instanceof Error ? error.message : String(error);
    }
  };
  while (first === undefined && monotonicMs() < limitMs) {
    tries.push(...members.map(attempt));
    await pause(etcdRetryMs);
  }
  await Promise.all(tries);
  if (first === undefined) throw new Error(`etcd accepted no put any more; last answer: ${last}`);
  return first;
}

export const failover: Measurement = {
  name: 'failover',
  own: async (group) => {
    const leader = await group.settled();
    const began = monotonicMs();
    await leader.worker.kill();
    const accepted = await firstAccepted(others(group, leader));
    await group.restart(leader);
    return { failover: (accepted - began) / msPerSecond };
  },
  peer: async (group) => {
    const leader = await group.settled();
    const survivors = group.members.filter((member) => member !== leader);
    const began = monotonicMs();
    await group.kill(leader);
    const accepted = await etcdAccepted(group, survivors);
    group.restart(leader);
    return { failover: (accepted - began) / msPerSecond };
  },
};

async function handoverGapMs(group: OwnGroup): Promise<number> {
  const leader = await group.settled();
  const accepted = firstAccepted(others(group, leader));
  const [last, first] = await Promise.all([leader.worker.call('transferLeadership'), accepted]);
  return first - last;
}

export const handover: Measurement = {
  name: 'handover',
  own: async (group) => {
    const gaps: number[] = [];
    for (let at = 0; at < handoverTries; at++) gaps.push(await handoverGapMs(group));
    const sorted = gaps.sort((a, b) => a - b);
    return { handover: sorted[Math.floor(handoverTries / 2)] ?? 0, handoverMax: Math.max(...gaps) };
  },
};
