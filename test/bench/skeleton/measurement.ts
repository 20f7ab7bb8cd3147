/** A measurement runs on a settled cluster and returns one value for each of its metrics. */
import type { Cluster } from '../cluster/cluster.ts';
import type { HttpClient } from '../http.ts';
import type { NomadCluster } from '../nomad/nomad-cluster.ts';

export interface Setting {
  readonly cluster: Cluster;
  /** The host that leads when the measurement starts. */
  readonly leader: string;
  /** Connected to the leader's socket. */
  readonly client: HttpClient;
  /** Measures briefly, for a smoke test. */
  readonly quick: boolean;
}

export interface NomadSetting extends Pick<Setting, 'leader' | 'quick'> {
  readonly cluster: NomadCluster;
}

/** Values by metric id, see metrics.ts. */
export type Values = Readonly<Record<string, number>>;

export interface Measurement {
  readonly name: string;
  /**
   * Makes this a measurement that only watches: each cluster is prepared once, and then each round
   * runs on all clusters at the same time.
   */
  prepare?(setting: Setting): Promise<unknown>;
  /** These systems run only one round, because it takes long and no goal is a ratio. */
  readonly once?: 'peers' | 'all';
  run(setting: Setting): Promise<Values>;
  /** Absent if Nomad has nothing comparable. */
  nomad?(setting: NomadSetting): Promise<Values>;
}

/** A step that takes longer has failed; Docker Swarm never needs more. */
export const stepMs = 90_000;

export function secondsSince(began: number): number {
  return (performance.now() - began) / 1000;
}
