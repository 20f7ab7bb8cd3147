/** What a move reads and changes. Any call may fail, also after it has taken effect. */
import type { Finding as SharedFinding } from '#model/base/finding';
import type { Finding } from '#services/daemon/takeover/finding';
import type { Comparison, Inventory, NodeSteps } from '#services/daemon/takeover/steps';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { Group } from '../plan/types.ts';
import type { GroupRecord, Homes, Versioned } from '../record.ts';
import type { TakeoverState } from '../shoal.ts';

export interface Service extends ServiceJson {
  /** The spec with all digits of its numbers, which `Spec` may have rounded. */
  readonly specJson: string;
}

export interface Network {
  readonly Id: string;
  readonly Name: string;
  readonly Ingress?: boolean;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string }[] | null };
}

/** The swarm of Docker or of Shoal, through its API. */
export interface Swarm {
  /** The services with these names, or all. */
  services(names?: readonly string[]): Promise<readonly Service[]>;
  tasks(serviceIds: readonly string[]): Promise<readonly TaskJson[]>;
  nodes(): Promise<readonly NodeJson[]>;
  networks(): Promise<readonly Network[]>;
}

/** A write fails if the object has changed since it was read. */
export interface DockerSwarm extends Swarm {
  update(service: Service, specJson: string): Promise<void>;
  setAvailability(node: NodeJson, availability: 'active' | 'pause'): Promise<void>;
}

/** Shoal's store. A group's services run in Shoal in the phases entering-shoal and shoal only. */
export interface Records {
  read(): Promise<TakeoverState>;
  saveGroup(value: GroupRecord, version: number): Promise<Versioned<GroupRecord>>;
  removeGroup(name: string, version: number): Promise<unknown>;
}

/** Docker's state and the inventories of its nodes at one moment. */
export interface Survey {
  /** In the order in which to move them. */
  readonly groups: readonly Group[];
  /** By node id, for the nodes that have answered. */
  readonly inventories: ReadonlyMap<string, Inventory>;
  /** By node id: why the node has not answered. */
  readonly silent: ReadonlyMap<string, string>;
  /** By service id. */
  readonly versions: ReadonlyMap<string, number>;
  readonly completedTaskIds: ReadonlySet<string>;
  readonly findings: readonly Finding[];
  blockersOf(group: Group): readonly Finding[];
  /** The ids of the nodes on which stand-alone containers use the group's networks. */
  attachedNodesOf(group: Group): readonly string[];
  /**
   * Brings this state into Shoal, and returns the objects that Shoal cannot take. `homes` is by
   * service id, and overrides the tasks of Docker.
   */
  sync(homes: Readonly<Record<string, Homes>>): Promise<readonly Comparison[]>;
  /** Compares secrets, configs, networks and nodes with Shoal's. */
  compare(): Promise<readonly Comparison[]>;
}

export interface Systems {
  readonly docker: DockerSwarm;
  readonly shoal: Swarm;
  readonly records: Records;
  node(nodeId: string): NodeSteps;
  /** The groups in `fixed` keep their names and members. */
  survey(fixed: readonly Group[]): Promise<Survey>;
  /** Wall time, to compare with the times of tasks. */
  nowMs(): number;
  monotonicMs(): number;
  sleep(ms: number): Promise<void>;
  /** Prints one line of progress. */
  say(line: string): void;
  /** Shows each finding once, while nothing has stopped. Throws unless the operator agrees to its harm. */
  consent(findings: readonly SharedFinding[]): Promise<void>;
  /** Runs `work` with a signal that Ctrl-C aborts. At other times Ctrl-C ends the command. */
  withInterrupt<T>(work: (interrupted: AbortSignal) => Promise<T>): Promise<T>;
}
