/**
 * Finds the followers that the last commit did not need. In a quick row of writes, the transport
 * gathers their entries for a moment, which saves them and the leader most messages and syncs.
 */
import type { Raft } from '../core/raft.ts';

export class SpareFollowers {
  #committed = 0;
  #ids: readonly number[] = [];

  /** Returns their raft ids. Called in each turn: a later acknowledgement must not count. */
  observe({ role, log, tracker }: Raft): readonly number[] {
    const { committed } = log;
    if (role === 'leader' && committed !== this.#committed) {
      this.#committed = committed;
      this.#ids = tracker.peers.filter(({ match }) => match < committed).map(({ id }) => id);
    }
    return this.#ids;
  }
}
