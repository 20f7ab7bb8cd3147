/** The progress of a takeover, which Shoal's store keeps, so that every command can be repeated. */
import type { PublishedPort, Replica, SavedContainer } from '#services/daemon/takeover/steps';
import type { Group } from './plan/types.ts';

export interface TakeoverRecord {
  readonly phase: 'moving' | 'finishing' | 'finished';
  /** The node whose Engine and state folder the commands use. */
  readonly nodeId: string;
  /** From the phase `finishing` on: by id, the nodes with an Engine, and the port that each takes. */
  readonly ports?: Readonly<Record<string, number>>;
}

/** Each phase is saved before its work begins. A group without a record runs in Docker. */
export type GroupPhase =
  'leaving-docker' | 'entering-shoal' | 'shoal' | 'leaving-shoal' | 'entering-docker';

/** By slot: the id of the node that has this replica, or its data. */
export type Homes = Readonly<Record<string, string>>;

/** `host`: a writable bind mount or a host port. `image`: only some Engines have the image. */
export type Tie = 'host' | 'image';

/** How a group ran in Docker. A move and an undo are judged against this. */
export interface Baseline {
  /** By service id: how many replicas ran steadily. */
  readonly running: Readonly<Record<string, number>>;
  /** The services that had done their work. They are not parked, because that runs them again. */
  readonly finished: readonly string[];
  /** The nodes that had or could get its containers. */
  readonly nodeIds: readonly string[];
  /** By node id: the ports of its stand-alone containers. */
  readonly containerPorts: Readonly<Record<string, readonly PublishedPort[]>>;
  /** The ports that did not answer, such as `80/tcp`. */
  readonly closedPorts: readonly string[];
}

export interface PlacedReplica extends Replica {
  readonly nodeId: string;
}

export interface GroupRecord {
  readonly group: Group;
  readonly phase: GroupPhase;
  /**
   * By service id: the JSON of the spec that Docker's API showed before the move. In the phase
   * entering-docker, with the images and volumes of `replicas`.
   */
  readonly specs: Readonly<Record<string, string>>;
  /** By node id. */
  readonly containers: Readonly<Record<string, readonly SavedContainer[]>>;
  /**
   * By service id, for the replicated services whose volumes exist on one node only. In the
   * phase entering-docker also for those in `ties`.
   */
  readonly homes: Readonly<Record<string, Homes>>;
  /** By service id, for the other replicated services. Their first tasks in Shoal prefer these. */
  readonly formerNodes: Readonly<Record<string, Homes>>;
  /** By service id, for those of them whose replicas also prefer their nodes in an undo. */
  readonly ties: Readonly<Record<string, Tie>>;
  readonly baseline: Baseline;
  /** Those that ran in Docker. Saved before the services stop; versions before 0.4.0 saved none. */
  readonly replicas?: readonly PlacedReplica[];
}

export interface Versioned<Value> {
  readonly value: Value;
  /** A write names the version that it read, and fails if another command has written since. */
  readonly version: number;
}
