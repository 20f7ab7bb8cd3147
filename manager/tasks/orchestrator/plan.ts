/**
 * A plan for one service: the steps to write and when to plan again. Each step is written
 * completely or not at all, so that no task is retired without its replacement.
 */

import type { Reason } from '#model/reasons/sentences';
import type { Cluster, Node, Service, Task, TaskDeparture, TaskState } from '#proto/gen/swarm';
import type { ServiceLookup } from './depends-on/wait.ts';
import type { NodeLookup } from './task.ts';
import type { RunTimes } from './update/run-times.ts';
import type { SpecComparer } from './update/spec-comparer.ts';

/** The input of a plan. Apart from the ids of new tasks, equal inputs give equal plans. */
export interface PlanInput {
  readonly service: Service;
  /** All tasks of the service, except those of omitted slots. */
  readonly tasks: readonly Task[];
  /** The number of filled slots that this plan does not see; see `quiet-slots.ts`. */
  readonly omittedSlots: number;
  readonly nodeOf: NodeLookup;
  /** Other services, which this one may depend on. */
  readonly others: ServiceLookup;
  /** The tasks of all services on a node. */
  readonly tasksOn: (nodeId: string) => readonly Task[];
  /** The node on which the task's replica has data in the task's mounts. */
  readonly dataNodeOf: (task: Task) => string | undefined;
  /** All nodes. For a global service, those of omitted slots are left out. */
  readonly nodes: () => readonly Node[];
  readonly cluster: Cluster | undefined;
  readonly nowMs: number;
  /** When this manager became the leader. */
  readonly leadsSinceMs: number;
  readonly newId: () => string;
  readonly runTimes: RunTimes;
  readonly comparer: SpecComparer;
}

/** The fields of a service that orchestrators may write. */
export type ServicePatch = Partial<
  Pick<
    Service,
    | 'spec'
    | 'specVersion'
    | 'previousSpec'
    | 'previousSpecVersion'
    | 'updateStatus'
    | 'jobStatus'
    | 'autoscale'
    | 'rebalance'
    | 'release'
    | 'dependenciesMet'
    | 'earlierRevision'
    | 'wayBack'
  >
>;

export type Adoption = Partial<
  Pick<Task, 'spec' | 'endpoint' | 'routePorts' | 'replacement' | 'probation' | 'vacancy'>
>;

export type Change =
  | { readonly kind: 'create-task'; readonly task: Task }
  /**
   * Moves the desired state forward. `task` is the task as the plan saw it. `isLost` says that its
   * node is down, so that `restart/returned-node.ts` may resume it.
   */
  | {
      readonly kind: 'set-desired';
      readonly task: Task;
      readonly desired: TaskState;
      readonly isLost: boolean;
    }
  /** Gives a task that continues parts of its service's current spec. */
  | { readonly kind: 'adopt'; readonly task: Task; readonly adoption: Adoption }
  /** Notes how far the task is in leaving its drained node; undefined if it stays. */
  | { readonly kind: 'depart'; readonly task: Task; readonly departure: TaskDeparture | undefined }
  /** Tells the user why a prepared task does not start; an empty reason removes the last one. */
  | { readonly kind: 'explain'; readonly task: Task; readonly reason: Reason | undefined }
  | { readonly kind: 'patch-service'; readonly patch: ServicePatch };

export type Step = readonly Change[];

export interface Plan {
  readonly steps: readonly Step[];
  /** When to plan again without an event; may be Infinity. */
  readonly wakeAtMs: number;
  /** The names of services whose changes may let this one start, or restart it. */
  readonly waitsFor: readonly string[];
  /** Whether the plan scales or changes the service. That is valid only if it saw all slots. */
  readonly spansSlots: boolean;
}
