/**
 * The JSON lines of `GET /shoal/v1/overview`: a short row for each object of the cluster, then the
 * rows that change. Rows contain no environment, credentials or data. Times are in milliseconds
 * since 1970.
 */
import type { ReleaseJson } from '#services/shared/api-types/edge';
import type { AutoscaleStatusJson } from '#services/shared/api-types/scaling';

export interface NamedRow {
  readonly ID: string;
  readonly Name: string;
}

export interface NodeRow extends NamedRow {
  readonly Role: 'manager' | 'worker';
  readonly State: string;
  readonly Availability: string;
  readonly Message: string;
  /** What is wrong on the node, such as `disk full: /var/lib/shoal`. */
  readonly Conditions?: readonly string[];
  readonly Address: string;
  readonly Platform: string;
  readonly Engine: string;
  readonly Cpus: number;
  readonly Memory: number;
  readonly Labels: Readonly<Record<string, string>>;
}

export interface StackedRow extends NamedRow {
  /** Empty for an object outside of any stack. */
  readonly Stack: string;
  readonly CreatedAt: number;
}

export interface ServiceRow extends StackedRow {
  /** Changes with every write of the service. */
  readonly Version: number;
  readonly Image: string;
  readonly Mode: 'replicated' | 'global' | 'replicated-job' | 'global-job';
  /** Tasks that should run or, for a job, complete. Null in the global modes. */
  readonly Replicas: number | null;
  /** Null unless the leader chooses `Replicas`. */
  readonly Autoscale: AutoscaleStatusJson | null;
  readonly Schedule: string;
  /** Of a schedule. It is in the past while a run waits for the one before. */
  readonly NextRun?: number;
  readonly Ports: readonly string[];
  /** The names of the volumes in the spec, except templates. */
  readonly Volumes?: readonly string[];
  /** Ids of the networks, secrets and configs in the spec. */
  readonly Uses: readonly string[];
  readonly UpdateState: string;
  readonly UpdateMessage: string;
  /** `HOST` or `HOST/PATH`. Absent without routes. */
  readonly Routes?: readonly string[];
  /** The current or last release, without its preview token. */
  readonly Release?: ReleaseJson;
  /** The task that the service's address leads to, if it has a primary. */
  readonly PrimaryID?: string;
  /** Why the service does not follow the tag of its image, if it should. */
  readonly FollowProblem?: string;
  /** Its stack is a copy of another. */
  readonly InCopy?: true;
  /** The job gets no task: each run is a drill in a copy of its stack. */
  readonly IsDrill?: true;
  /** Set while a takeover has not moved the service to Shoal. */
  readonly RunsInDocker?: true;
}

export interface TaskRow {
  readonly ID: string;
  readonly ServiceID: string;
  /** Empty until the task is assigned. */
  readonly NodeID: string;
  readonly Slot: number;
  /** Without the digest. */
  readonly Image: string;
  readonly State: string;
  readonly DesiredState: string;
  readonly Since: number;
  /** Orders tasks whatever the clocks said. Absent if a manager of version 0.2.0 wrote the task. */
  readonly CreatedVersion?: number;
  readonly Error?: string;
  /** The names of the volumes that the spec gives as templates. */
  readonly Volumes?: readonly string[];
  /** The task has an earlier spec of its service, or belongs to an earlier run of its job. */
  readonly Outdated?: true;
  /** It has exited with 0, and its restart policy asks for no other task. */
  readonly Finished?: true;
  /** It runs, but does not pass its ready check. */
  readonly Unready?: true;
}

export interface NetworkRow extends StackedRow {
  readonly Driver: string;
  readonly Subnets: readonly string[];
  /** Those of `ingress`, `encrypted`, `internal` and `attachable` that apply. */
  readonly Traits: readonly string[];
}

export interface Rows {
  readonly node: NodeRow;
  readonly service: ServiceRow;
  readonly network: NetworkRow;
  readonly secret: StackedRow;
  readonly config: StackedRow;
  readonly task: TaskRow;
}

export type Kind = keyof Rows;

/** Tasks are last, because they refer to the others. */
export const kinds: readonly Kind[] = ['node', 'service', 'network', 'secret', 'config', 'task'];

export interface ManagersStatus {
  /** A node id; empty while the cluster has no leader. */
  readonly Leader: string;
  readonly Unreachable: readonly string[];
  /** Absent if the swarm has no floating address. `Holders` are node ids. */
  readonly Floating?: {
    readonly Addresses: readonly string[];
    readonly Holders: readonly string[];
  };
  /** Why the rows may be outdated; empty if the leader answers. */
  readonly Problem: string;
}

export interface OverviewMessage {
  /** By kind and id. Null removes a row. */
  readonly Rows?: { readonly [K in Kind]?: Readonly<Record<string, Rows[K] | null>> };
  /** Sent once: the client now has a row for every object. */
  readonly Synced?: true;
  /** Sent every few seconds, so that clients can tell a quiet cluster from a broken connection. */
  readonly Managers?: ManagersStatus;
  /** The manager's time, sent with `Managers`. */
  readonly Now?: number;
}
