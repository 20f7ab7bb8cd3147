/** What Shoal reads from the folder `swarm` of a Docker Engine. It exists only in memory. */
import type { StoreSnapshot } from '#proto/gen/swarm';

/** One Engine as a member of its swarm. */
export interface DockerMember {
  readonly nodeId: string;
  readonly clusterId: string;
  readonly isManager: boolean;
  readonly rootCaPem: string;
  readonly certPem: string;
  /** Not encrypted, and without Docker's headers. */
  readonly keyPem: string;
  /** Hosts without ports; each is empty if the Engine has not saved it. */
  readonly listenHost: string;
  readonly advertiseHost: string;
  readonly dataPathHost: string;
}

export interface DockerState {
  readonly member: DockerMember;
  /** The objects as Docker stores them. `version` is the index of the last entry of the log. */
  readonly store: StoreSnapshot;
  /** The log ends in an incomplete record, as during a write, after a crash or in a partial copy. */
  readonly isCut?: boolean;
}
