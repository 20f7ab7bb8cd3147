/** The scheduler's decision about one task. */

import type { Reason } from '#model/reasons/sentences';
import { type GenericResource, type Task, TaskState } from '#proto/gen/swarm';
import { assignGenericResources } from './generic-resources.ts';
import { assignGpus } from './gpus.ts';
import type { NodeInfo } from './node-info.ts';
import type { NodeSet } from './node-set.ts';

export type Decision =
  | {
      readonly kind: 'assign';
      readonly task: Task;
      readonly nodeId: string;
      readonly generic: readonly GenericResource[];
      readonly gpus: readonly string[];
    }
  /** No node is suitable. The task stays pending, and its status gets the reason. */
  | { readonly kind: 'explain'; readonly task: Task; readonly reason: Reason };

/** Assigns the task and counts it in the node set, so that the next decision sees it. */
export function assign(task: Task, info: NodeInfo, nodes: NodeSet): Decision {
  const generic = assignGenericResources(info, task);
  const gpus = assignGpus(info, task, generic);
  const status =
    task.status === undefined ? undefined : { ...task.status, state: TaskState.ASSIGNED };
  const assigned = { assignedGenericResources: generic, assignedGpus: gpus };
  nodes.setTask({ ...task, ...assigned, nodeId: info.id, status });
  return { kind: 'assign', task, nodeId: info.id, generic, gpus };
}
