/**
 * When a node changes, marks its tasks that may no longer run there. The orchestrators stop and
 * replace them as on a drained node, and the scheduler places the new ones elsewhere.
 */

import { checkCost, type Planner, type RandomLoopDeps } from '#manager/state/loop/leader-loop';
import type { Commit, WriteTx } from '#manager/state/store/types';
import { isLost } from '#model/node/basics';
import { NodeSpecAvailability, type Placement, type Service, type Task } from '#proto/gen/swarm';
import { changedNodes } from '../relevance.ts';
import { specVersionOf } from '../task.ts';
import { isPaused, isUnderWay } from '../update/status.ts';
import { planEviction, type Violation } from './plan.ts';

export class ConstraintEnforcer implements Planner {
  readonly #deps: RandomLoopDeps;
  readonly #nodes = new Set<string>();

  constructor(deps: RandomLoopDeps) {
    this.#deps = deps;
  }

  follow(commit: Commit): boolean {
    for (const node of changedNodes(commit)) this.#nodes.add(node.id);
    return this.hasWork;
  }

  collect(_nowMs: number, isFull: boolean): void {
    if (isFull) for (const node of this.#deps.store.view.node.all()) this.#nodes.add(node.id);
  }

  get hasWork(): boolean {
    return this.#nodes.size > 0;
  }

  /** Checks nodes until the transaction is full. */
  fill(tx: WriteTx, changesMax: number): void {
    let room = changesMax;
    for (const nodeId of this.#nodes) {
      if (room <= 0) return;
      const tasks = tx.task.where('node', nodeId);
      const violations = this.#violations(tx, nodeId, tasks);
      for (const violation of violations.slice(0, room)) this.#evict(tx, violation);
      room -= violations.length;
      if (room >= 0) this.#nodes.delete(nodeId);
      room -= checkCost + tasks.length;
    }
  }

  /** Skips nodes that are down, paused or drained: the orchestrators handle those. */
  #violations(tx: WriteTx, nodeId: string, tasks: readonly Task[]): Violation[] {
    const node = tx.node.get(nodeId);
    if (node === undefined || isLost(node)) return [];
    if (node.spec?.availability !== NodeSpecAvailability.ACTIVE) return [];
    const placementOf = (task: Task): Placement | undefined => {
      const service = tx.service.get(task.serviceId);
      if (service === undefined || awaitsUpdate(task, service)) return task.spec?.placement;
      return (service.spec?.task ?? task.spec)?.placement;
    };
    return planEviction(node, tasks, placementOf);
  }

  #evict(tx: WriteTx, { task, reason }: Violation): void {
    this.#deps.log.info('task evicted', { taskId: task.id, nodeId: task.nodeId, reason });
    tx.update('task', { ...task, eviction: reason });
  }
}

/** Whether the task has an older spec and a running or paused update will replace it. */
function awaitsUpdate(task: Task, service: Service): boolean {
  const isUnfinished = isUnderWay(service) || isPaused(service) || !!service.earlierRevision;
  return isUnfinished && specVersionOf(task) !== specVersionOf(service);
}
