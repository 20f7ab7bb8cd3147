/** What the parts of a forecast know, and what they say. */
import { countsForQuorum, type Voter } from '#manager/model/voters';
import type { ReadTx } from '#manager/state/store/types';
import {
  type LossEffect,
  LossEffectOutcome,
  type Node,
  type Task,
  type VolumeBackupStatus,
} from '#proto/gen/swarm';

export interface Loss {
  /** A committed state, in which the node is not down yet. */
  readonly view: ReadTx;
  readonly node: Node;
  readonly voters: readonly Voter[];
  /** By the id of a service that has no running task on another node, and may lack an image there. */
  readonly imageGaps: ReadonlyMap<string, Verdict>;
  /** The volumes of all nodes, with the worst backups first. */
  readonly backups: readonly VolumeBackupStatus[];
  readonly nowMs: number;
  /** Makes the task of `service run`, or throws why there is none. */
  planRun(view: ReadTx, serviceId: string): Task;
}

export type Verdict = Pick<LossEffect, 'outcome' | 'detail'>;

const { CONTINUES, PAUSES, UNKNOWN, STOPS } = LossEffectOutcome;

/** Higher is worse. */
export function rankOf({ outcome }: Verdict): number {
  return [CONTINUES, PAUSES, UNKNOWN, STOPS].indexOf(outcome);
}

export function isWorse(a: Verdict, b: Verdict): boolean {
  return rankOf(a) > rankOf(b);
}

/** The first of the worst. */
export function worstOf(first: Verdict, ...others: readonly (Verdict | undefined)[]): Verdict {
  return others.reduce<Verdict>((worst, one) => (one && isWorse(one, worst) ? one : worst), first);
}

export function unknown(detail: string): Verdict {
  return { outcome: UNKNOWN, detail };
}

export function votersLeft({ voters, node }: Loss): number {
  return voters.filter((voter) => countsForQuorum(voter) && voter.nodeId !== node.id).length;
}

export function keepsQuorum(loss: Loss): boolean {
  return votersLeft(loss) > loss.voters.length / 2;
}
