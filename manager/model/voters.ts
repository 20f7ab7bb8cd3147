/** Which managers a promise about the quorum may count. */

/** A member of the Raft group that has a vote, as the leader sees it. */
export interface Voter {
  readonly nodeId: string;
  readonly reachable: boolean;
  /** It lacks entries that were committed a while ago. */
  readonly isBehind?: boolean | undefined;
  /** It has been behind for a minute. */
  readonly isLagging?: boolean | undefined;
}

/** A manager that answers but stores nothing helps to elect a leader, and to commit no change. */
export function countsForQuorum({ reachable, isLagging }: Voter): boolean {
  return reachable && isLagging !== true;
}
