/**
 * Turns a manager into a worker. Each step is durable before the next one starts, and every start
 * of a worker repeats all steps, so a crash leaves nothing behind.
 */

export interface DemotionSteps {
  /** Stops the manager, if it runs. */
  stopManager(): Promise<void>;
  /** Saves that this node has no Raft id, unless that is on disk already. */
  clearRaftId(): Promise<void>;
  /** Removes the manager's state from disk. */
  removeManagerState(): Promise<void>;
  /** Writes the secrets in clear and removes the lock. */
  removeLock(): Promise<void>;
}

export async function demote(node: DemotionSteps): Promise<void> {
  await node.stopManager();
  // Clear the Raft id before its state: otherwise a crash in between leaves an id without a log,
  // and a node that is promoted again could not start.
  await node.clearRaftId();
  await node.removeManagerState();
  await node.removeLock();
}
