/**
 * Sends the first task of each replica that arrives from Docker to the node on which it ran there.
 * That node has its bind-mounted files, its host port, and perhaps the only copy of its image.
 */
import { type ReadTx, slotKey } from '#manager/state/store/types';
import { takeoverGroups } from '#model/takeover/records';
import { type TakeoverPlace, type Task, TaskState } from '#proto/gen/swarm';
import { assign, type Decision } from './decision.ts';
import type { NodeSet } from './node-set.ts';
import type { Pipeline } from './pipeline.ts';

/** Returns the id of the node that a task prefers, if there is one. */
export type FormerNodes = (task: Task) => string | undefined;

/** Valid as long as the view. */
export function readFormerNodes(view: ReadTx): FormerNodes {
  let byService: ReadonlyMap<string, readonly TakeoverPlace[]> | undefined;
  return ({ serviceId, slot }) => {
    byService ??= Map.groupBy(
      takeoverGroups.all(view).flatMap(({ places }) => places),
      (place) => place.serviceId,
    );
    const nodeId = byService.get(serviceId)?.find((place) => place.slot === slot)?.nodeId;
    if (nodeId === undefined) return undefined;
    // The hold has removed the tasks of an earlier stay in Shoal.
    const hasRun = view.task
      .where('slot', slotKey(serviceId, slot))
      .some((other) => other.nodeId !== '' && other.desiredState < TaskState.REMOVE);
    return hasRun ? undefined : nodeId;
  };
}

/** Assigns the tasks whose former nodes can take them, and returns the others in `left`. */
export function planByFormerNodes(
  tasks: readonly Task[],
  formerNodes: FormerNodes,
  pipeline: Pipeline,
  nodes: NodeSet,
): { readonly decisions: readonly Decision[]; readonly left: readonly Task[] } {
  const decisions: Decision[] = [];
  const left: Task[] = [];
  for (const task of tasks) {
    const info = nodes.get(formerNodes(task) ?? '');
    if (info !== undefined && pipeline.allows(info)) decisions.push(assign(task, info, nodes));
    else left.push(task);
  }
  return { decisions, left };
}
