/**
 * Finds the pending tasks that lack only the resources of the task that they replace, and says so in their
 * reasons. `manager/tasks/orchestrator/update/make-room.ts` may then stop the old task.
 */

import type { Homes } from '#manager/state/places/homes';
import { isActive } from '#model/node/occupancy';
import type { Reason } from '#model/reasons/sentences';
import { reasonOf } from '#model/reasons/task';
import { NodeStatusState, type Task, TaskState } from '#proto/gen/swarm';
import type { Decision } from './decision.ts';
import { NodeInfo } from './node-info.ts';
import type { NodeSet } from './node-set.ts';
import { Pipeline } from './pipeline.ts';
import { activeOldTask, findSwaps } from './swaps.ts';
import { volumesAllow } from './volumes/volume-plan.ts';

/** Whether the task is placed before others, which would take what was freed for it. */
export function inheritsRoom(task: Task): boolean {
  return Boolean(reasonOf(task)?.oldTask);
}

function slotOf({ serviceId, slot, nodeId }: Task): string {
  return `${serviceId}/${slot || nodeId}`;
}

/** The node without some of its tasks. Unless it is down, it counts as ready: it will be soon. */
export function without(info: NodeInfo, leaves: (task: Task) => boolean): NodeInfo {
  const { node } = info;
  const { DOWN, READY } = NodeStatusState;
  const status =
    node.status && node.status.state !== DOWN ? { ...node.status, state: READY } : node.status;
  const copy = new NodeInfo({ ...node, status }, info.swarm);
  for (const task of info.tasks()) if (!leaves(task)) copy.set(task);
  return copy;
}

/** Judges the pending tasks of one revision. */
class Predecessors {
  readonly #nodes: NodeSet;
  readonly #homes: Homes;
  /** The active tasks of the service that have a node, by slot. */
  readonly #slots: ReadonlyMap<string, readonly Task[]>;
  /** Two old tasks of a node may make room for only one new task, so they take turns. */
  readonly #claimed = new Set<NodeInfo>();
  #isRoomComing: boolean | undefined;

  constructor(serviceId: string, nodes: NodeSet, homes: Homes) {
    this.#nodes = nodes;
    this.#homes = homes;
    const tasks = [...nodes.withService(serviceId)].flatMap((info) => [...info.tasks()]);
    this.#slots = Map.groupBy(
      tasks.filter((it) => it.serviceId === serviceId && isActive(it)),
      slotOf,
    );
  }

  /** The active task that has the slot of this one, and a node. */
  of(task: Task): Task | undefined {
    return this.#slots.get(slotOf(task))?.[0];
  }

  /** What to add to the reason for which the task has no node. */
  noteFor(task: Task, reason: Reason): NonNullable<Reason['oldTask']> {
    const old = this.of(task);
    if (old === undefined) return inheritsRoom(task) ? 'stopping' : '';
    const isMove = task.nodeId !== '' && task.nodeId !== old.nodeId;
    const info = isMove ? undefined : this.#nodes.get(old.nodeId);
    if (info?.node.status?.state !== NodeStatusState.READY || this.#claimed.has(info)) return '';
    if (!volumesAllow(reason, info)) return '';
    const pipeline = new Pipeline(task, { blocked: this.#homes.blocked });
    if (!pipeline.allows(without(info, (other) => other === old))) return '';
    const getsRoom = (one: NodeInfo): boolean =>
      pipeline.allows(without(one, (other) => this.#leaves(other)));
    const isBound = task.nodeId !== '' || reason.volume !== undefined;
    if (!isBound) this.#isRoomComing ??= [...this.#nodes.all()].some(getsRoom);
    if (isBound ? getsRoom(info) : this.#isRoomComing) return '';
    this.#claimed.add(info);
    return 'in-the-way';
  }

  /** Whether the task is stopping, or will be once its successor runs. */
  #leaves(task: Task): boolean {
    const isShared = (this.#slots.get(slotOf(task))?.length ?? 0) > 1;
    return !isActive(task) || (isShared && task.status?.state === TaskState.RUNNING);
  }
}

/** False also for a task that the cluster's policy refuses, which it does on every node. */
function lacksNode(decision: Decision): decision is Extract<Decision, { kind: 'explain' }> {
  return decision.kind === 'explain' && decision.reason.code !== 'policy';
}

/** `nodes` must count the assignments among `decisions`. */
export function notePredecessors(
  decisions: readonly Decision[],
  nodes: NodeSet,
  homes: Homes,
): Decision[] {
  const byRevision = new Map<string, Predecessors>();
  const predecessorsOf = ({ serviceId, specVersion }: Task): Predecessors =>
    byRevision.getOrInsertComputed(
      `${serviceId}@${specVersion?.index}`,
      () => new Predecessors(serviceId, nodes, homes),
    );
  const swaps = findSwaps(decisions.filter(lacksNode), nodes, homes, (task) =>
    predecessorsOf(task).of(task),
  );
  return decisions.map((decision) => {
    if (!lacksNode(decision)) return decision;
    const { task, reason } = decision;
    if (swaps.has(task)) return { ...decision, reason: { ...reason, oldTask: 'in-the-way' } };
    // The room of its old task has been counted already.
    if (activeOldTask(task, nodes) !== undefined) return decision;
    return {
      ...decision,
      reason: { ...reason, oldTask: predecessorsOf(task).noteFor(task, reason) },
    };
  });
}
