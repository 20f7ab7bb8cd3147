/** The JSON of `/shoal/v1/status`. */

export interface SwarmProblemJson {
  /** Stays the same while the problem lasts. */
  readonly ID: string;
  readonly Kind: string;
  readonly Severity: 'advice' | 'warning' | 'critical';
  /** `Type` is `swarm`, `node`, `service`, `route`, `volume` or `backup-target`. */
  readonly Object: { readonly Type: string; readonly Name: string };
  readonly NodeID?: string;
  readonly ServiceID?: string;
  readonly Stack?: string;
  /** Absent for advice, and if it is not known. */
  readonly Since?: string;
  readonly Cause: string;
  readonly Remedy: string;
  readonly Command: string;
  /** The problem that this one follows from. */
  readonly RootID?: string;
}

export interface EdgeAddressJson {
  readonly Addresses: readonly string[];
  /** One of these two is set. */
  readonly Job?: string;
  readonly RouterID?: number;
  /** No node is known to hold them, but some have not reported to a new leader yet. */
  readonly HolderUnknown?: true;
  /** The nodes that should serve routes. */
  readonly Nodes: readonly {
    readonly ID: string;
    readonly Hostname: string;
    readonly Holds: boolean;
    /** Why it could not take the addresses over. */
    readonly Excluded?: string;
    /** Why clients could not rely on it, such as closed ports. */
    readonly Unfit?: string;
  }[];
}

export interface StackCountsJson {
  /** Empty for the services outside of stacks. */
  readonly Name: string;
  readonly Services: number;
  readonly RunningTasks: number;
  readonly DesiredTasks: number;
  /** The desired tasks that have exited with 0 and are not restarted. Absent if there are none. */
  readonly FinishedTasks?: number;
}

export interface StatusJson {
  /** Whether there is no problem. Advice does not count. */
  readonly Healthy: boolean;
  /** Each root is followed by the problems that follow from it. */
  readonly Problems: readonly SwarmProblemJson[];
  readonly Advice: readonly SwarmProblemJson[];
  readonly Stacks: readonly StackCountsJson[];
  /** Absent without a floating address, and whenever `Counts` is. */
  readonly EdgeAddress?: EdgeAddressJson;
  /** Absent without a leader, and with `only=problems`. */
  readonly Counts?: {
    readonly Nodes: number;
    readonly ReadyNodes: number;
    readonly Managers: number;
    readonly ReachableManagers: number;
  };
}

export interface LossEffectJson {
  /** `Type` is `managers`, `address`, `routes` or `service`. */
  readonly Object: { readonly Type: string; readonly Name: string };
  /** What `pauses` returns without a command. */
  readonly Outcome: 'continues' | 'pauses' | 'stops';
  /** It is not known whether it stops. `Outcome` is then `stops`. */
  readonly Unknown?: true;
  readonly Detail: string;
  readonly ServiceID?: string;
  readonly Stack?: string;
  /** Those of the service that have a node in the end. */
  readonly Replicas?: number;
}

/** The JSON of `/shoal/v1/status/without/{node}`. */
export interface ForecastJson {
  /** Whether nothing would stop, and nothing is unknown. */
  readonly Survives: boolean;
  readonly Nodes: readonly {
    readonly ID: string;
    readonly Name: string;
    readonly Effects: readonly LossEffectJson[];
  }[];
}
