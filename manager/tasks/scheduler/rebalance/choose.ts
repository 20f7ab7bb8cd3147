/**
 * Chooses tasks to move, by the scheduler's own order: placement preferences, then tasks of the service
 * per node, then all tasks per node. A move makes one of these more even and none before it less so.
 * Hence no series of moves goes in a circle, not even one of several services.
 */

import { observedState } from '#model/base/task-state';
import { awaitedFoldersOf } from '#model/volumes/folders';
import { type Service, type Task, TaskMove, TaskState } from '#proto/gen/swarm';
import { assign } from '../decision.ts';
import { readyFilter } from '../filters/ready.ts';
import { failuresMax, type NodeInfo } from '../node-info.ts';
import type { NodeSet } from '../node-set.ts';
import { Pipeline } from '../pipeline.ts';
import { revisionOf } from '../plan.ts';
import { spreadLevels } from '../spread.ts';

/** Nodes whose numbers of tasks differ by at most this fraction are equally loaded. */
const loadSlack = 0.2;

export interface MovesInput {
  readonly service: Service;
  /** All tasks of the service. */
  readonly tasks: readonly Task[];
  /** The moves of all services that have not ended. */
  readonly underWay: readonly TaskMove[];
  /** Ids of nodes that must get no tasks. */
  readonly avoided: readonly string[];
  readonly nowMs: number;
}

interface Place {
  readonly info: NodeInfo;
  /** The node's label for each placement preference, then its id. */
  readonly path: readonly string[];
  /** For each part of the path, the tasks of the service on all nodes that share it. */
  readonly branches: readonly { tasks: number }[];
  /** The tasks that may leave. */
  readonly movable: Task[];
  hasRoom: boolean;
}

/** Returns up to `count` moves that can run at the same time. Leaves `nodes` as they were. */
export function chooseMoves(input: MovesInput, nodes: NodeSet, count: number): TaskMove[] {
  const undo = input.underWay.map((move) => assume(move, nodes));
  const movable = movableTasks(input);
  const [example] = movable;
  const moves: TaskMove[] = [];
  if (example !== undefined) {
    const accepts = acceptance(input, example);
    const places = placesOf(input.service, movable, nodes, accepts);
    while (moves.length < count) {
      const [from, to] = findPair(places, 0) ?? [];
      const task = from?.movable.sort((a, b) => a.slot - b.slot).pop();
      if (from === undefined || to === undefined || task === undefined) break;
      const { id: taskId, slot, nodeId: fromNodeId } = task;
      const move = TaskMove.create({ taskId, slot, fromNodeId, toNodeId: to.info.id });
      moves.push(move);
      undo.push(assume(move, nodes));
      for (const branch of from.branches) branch.tasks--;
      for (const branch of to.branches) branch.tasks++;
      to.hasRoom = accepts(to.info);
    }
  }
  for (const step of undo.reverse()) step();
  return moves;
}

/**
 * Tasks that run, are the only active one of their slot, and have no data in a folder. Moving a
 * primary would cost a failover.
 */
function movableTasks({ service, tasks, underWay }: MovesInput): Task[] {
  const runs = (task: Task): boolean =>
    task.desiredState === TaskState.RUNNING && observedState(task) === TaskState.RUNNING;
  const active = new Map<number, number>();
  for (const { slot, desiredState } of tasks) {
    if (desiredState <= TaskState.RUNNING) active.set(slot, (active.get(slot) ?? 0) + 1);
  }
  const moving = new Set(underWay.map(({ taskId }) => taskId));
  return tasks
    .filter(({ id }) => id !== service.primary?.taskId)
    .filter((task) => awaitedFoldersOf(task, service.spec).length === 0)
    .filter((task) => runs(task) && active.get(task.slot) === 1 && !moving.has(task.id));
}

function acceptance(input: MovesInput, example: Task): (info: NodeInfo) => boolean {
  const { service, avoided, nowMs } = input;
  const next = { ...example, spec: service.spec?.task, specVersion: service.specVersion };
  const pipeline = new Pipeline(next);
  const revision = revisionOf(next);
  return (info) =>
    !avoided.includes(info.id) &&
    info.recentFailures(revision, nowMs) < failuresMax &&
    pipeline.allows(info);
}

/**
 * Counts the task on its new node only, but its reservations and ports on both. Returns a function
 * that undoes this.
 */
function assume({ taskId, fromNodeId, toNodeId }: TaskMove, nodes: NodeSet): () => void {
  const task = nodes.get(fromNodeId)?.task(taskId);
  const target = nodes.get(toNodeId);
  if (task === undefined || target === undefined) return () => {};
  const hasArrived = [...target.tasks()].some(
    ({ serviceId, slot, desiredState }) =>
      serviceId === task.serviceId && slot === task.slot && desiredState <= TaskState.RUNNING,
  );
  const id = `${taskId}-moved`;
  nodes.setTask({ ...task, desiredState: TaskState.SHUTDOWN });
  if (!hasArrived) assign({ ...task, id }, target, nodes);
  return () => {
    nodes.deleteTask(id);
    nodes.setTask(task);
  };
}

function placesOf(
  service: Service,
  movable: readonly Task[],
  nodes: NodeSet,
  accepts: (info: NodeInfo) => boolean,
): Place[] {
  const levels = spreadLevels(service.spec?.task?.placement?.preferences ?? []);
  const onNode = Map.groupBy(movable, ({ nodeId }) => nodeId);
  const known = new Map<string, { tasks: number }>();
  return [...nodes.all()].map((info) => {
    const labels = levels.map((level) => level(info));
    const tasks = info.activeOf(service.id);
    const shared = labels.map((_, depth) => {
      const key = JSON.stringify(labels.slice(0, depth + 1));
      const branch = known.get(key) ?? { tasks: 0 };
      known.set(key, branch);
      branch.tasks += tasks;
      return branch;
    });
    // A paused node keeps its tasks.
    const mayGive = readyFilter.lacks(info) === undefined;
    return {
      info,
      path: [...labels, info.id],
      branches: [...shared, { tasks }],
      movable: (mayGive && onNode.get(info.id)) || [],
      hasRoom: accepts(info),
    };
  });
}

/** Finds a move between the branches at this depth, or else within one of them. */
function findPair(places: readonly Place[], depth: number): readonly [Place, Place] | undefined {
  let from: Place | undefined;
  let to: Place | undefined;
  for (const place of places) {
    if (place.movable.length > 0 && (from === undefined || isFuller(place, from))) from = place;
    if (place.hasRoom && (to === undefined || isFuller(to, place))) to = place;
  }
  if (from === undefined || to === undefined) return undefined;
  if (from.path[depth] !== to.path[depth] && improves(from, to, depth)) return [from, to];
  if (depth + 1 === from.path.length) return undefined;
  for (const branch of Map.groupBy(places, ({ path }) => path[depth]).values()) {
    const pair = findPair(branch, depth + 1);
    if (pair !== undefined) return pair;
  }
  return undefined;
}

/** How many more tasks of the service `a` has than `b`, in their branches at this depth. */
function surplus(a: Place, b: Place, depth: number): number {
  return (a.branches[depth]?.tasks ?? 0) - (b.branches[depth]?.tasks ?? 0);
}

function isFuller(a: Place, b: Place): boolean {
  for (let depth = 0; depth < a.path.length; depth++) {
    if (surplus(a, b, depth) !== 0) return surplus(a, b, depth) > 0;
  }
  return a.info.activeCount > b.info.activeCount;
}

/** With a surplus of one, a move only swaps the two numbers, and the next level decides. */
function improves(from: Place, to: Place, partingDepth: number): boolean {
  for (let depth = partingDepth; depth < from.path.length; depth++) {
    if (surplus(from, to, depth) !== 1) return surplus(from, to, depth) > 1;
  }
  const load = from.info.activeCount;
  return load - to.info.activeCount > Math.max(1, load * loadSlack);
}
