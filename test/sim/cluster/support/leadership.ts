/** Follows which manager leads, and since when nothing has kept it from its work. */
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';

/** These faults may delay a leader's writes without ending its term. */
const delayingFaults = ['slow link', 'slow disk', 'hung disk', 'full disk', 'read-only disk'];

export class Leadership {
  readonly #cluster: SimCluster;
  #term = 0;
  host: SimHost | undefined;
  /** The last sample before the present leader took office. */
  sinceMs = 0;
  /** The last sample at which it did not lead, was paused, or may have been slow. */
  steadySinceMs = 0;
  #sampledMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /** Call this in `check`, and before reading the fields at any other time. */
  sample(): void {
    const cluster = this.#cluster;
    const { leader, nowMs } = cluster;
    const term = leader?.daemon?.manager?.raft.status().term ?? 0;
    const isNew = leader === undefined || leader !== this.host || term !== this.#term;
    if (isNew) this.sinceMs = this.#sampledMs;
    const isSlow = cluster
      .faultsSince(this.#sampledMs)
      .some(
        ({ kind, hosts }) =>
          delayingFaults.includes(kind) && hosts.some((host) => host.daemon?.manager !== undefined),
      );
    if (isNew || isSlow || leader.daemon?.process.isFrozen === true) this.steadySinceMs = nowMs;
    [this.host, this.#term, this.#sampledMs] = [leader, term, nowMs];
  }
}
