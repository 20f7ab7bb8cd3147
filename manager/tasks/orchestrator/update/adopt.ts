/**
 * The adoption part of a plan. If a new spec would create the same container, the task takes over
 * the spec and its container continues. All other tasks take over the stop grace period, which
 * always applies at once.
 */

import { deepEqual } from '#model/base/equal';
import { observedState } from '#model/base/task-state';
import { hasNoPlace } from '#model/updates/vacancy';
import { Endpoint, type Node, type Service, type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { placementCheck } from '../placement.ts';
import { activeTasks, compareAge } from '../slot.ts';
import { hasEnded, isActive, specVersionOf } from '../task.ts';
import { adoptRoutes } from './adopt-routes.ts';
import { fitsEndpoint } from './dirty.ts';
import type { SpecDifference } from './spec-comparer.ts';

export function adoptSpec(draft: Draft): void {
  adoptTaskSpec(draft);
  adoptRoutes(draft);
}

function adoptTaskSpec(draft: Draft): void {
  const { service, info } = draft;
  const version = specVersionOf(service);
  const older = info.tasks.filter((task) => specVersionOf(task) !== version && !hasEnded(task));
  if (older.length === 0) return;
  const fit = new NodeFit(draft);
  const overtaken = overtakenTasks(draft);
  for (const task of older) {
    const difference = draft.differenceOf(task);
    if (!isActive(task) || overtaken.has(task.id) || !mayKeep(draft, fit, task, difference)) {
      if (difference.withGrace !== task.spec) draft.adopt(task, { spec: difference.withGrace });
      continue;
    }
    if (hasNoPlace(task)) draft.passVacancyTo(task);
    const spec = difference.text ? service.spec?.task : task.spec;
    const endpoint = endpointFor(task, service);
    if (spec !== task.spec || endpoint !== task.endpoint) draft.adopt(task, { spec, endpoint });
  }
}

/**
 * The ids of the tasks that do not run yet and whose slot has a task of the current spec. If they
 * took over that spec, the update could stop the other task while its container starts.
 */
function overtakenTasks(draft: Draft): ReadonlySet<string> {
  const version = specVersionOf(draft.service);
  const tasks = draft
    .slots()
    .map(activeTasks)
    .filter((active) => active.some((task) => specVersionOf(task) === version))
    .flat();
  return new Set(tasks.filter((it) => observedState(it) < TaskState.RUNNING).map(({ id }) => id));
}

function mayKeep(draft: Draft, fit: NodeFit, task: Task, difference: SpecDifference): boolean {
  if (difference.container && !onlyPinsImage(draft, task)) return false;
  if (!fitsEndpoint(draft, task)) return false;
  if (!difference.placement && !difference.reservations) return true;
  // The scheduler may be placing this task by its old spec, and there is no container to keep.
  if (observedState(task) < TaskState.ASSIGNED) return false;
  return fit.admit(task, difference);
}

/** Whether the new spec differs only by naming the digest of the image that the task runs. */
function onlyPinsImage(draft: Draft, task: Task): boolean {
  const { spec, status } = task;
  const digest = status?.container?.imageDigest;
  const image = draft.service.spec?.task?.container?.image ?? '';
  if (!digest || !image.endsWith(`@${digest}`) || spec?.container === undefined) return false;
  const pinned = { ...spec, container: { ...spec.container, image } };
  return !draft.differenceOf({ ...task, spec: pinned }).container;
}

/**
 * The endpoint for a task that continues. The allocator gives new tasks the endpoint of the
 * service; existing tasks get it here, once it is allocated.
 */
function endpointFor(task: Task, { spec, endpoint }: Service): Endpoint | undefined {
  if (task.endpoint === endpoint || observedState(task) < TaskState.PENDING) return task.endpoint;
  if (!deepEqual(endpoint?.spec, spec?.endpoint)) return task.endpoint;
  const isSame =
    deepEqual(task.endpoint?.spec, spec?.endpoint) &&
    deepEqual(task.endpoint?.ports ?? [], endpoint?.ports ?? []);
  return isSame ? task.endpoint : (endpoint ?? Endpoint.create());
}

/** Checks whether tasks may stay on their nodes with the new placement and reservations. */
class NodeFit {
  readonly #draft: Draft;
  readonly #allows: (node: Node) => boolean;
  /** By node: the additional reservations of tasks that this plan has admitted. */
  readonly #added = new Map<string, Amounts>();
  /** The ids of the tasks that may stay under the limit per node. */
  #oldest: ReadonlySet<string> | undefined;

  constructor(draft: Draft) {
    this.#draft = draft;
    this.#allows = placementCheck(draft.service.spec?.task?.placement);
  }

  admit(task: Task, { placement, reservations }: SpecDifference): boolean {
    const node = this.#draft.info.nodeOf(task.nodeId);
    if (node === undefined) return false;
    if (placement && !(this.#allows(node) && this.#isAmongFirst(task))) return false;
    return !reservations || this.#reserve(task, node);
  }

  /** With a limit per node, the oldest tasks stay. */
  #isAmongFirst(task: Task): boolean {
    const max = this.#draft.service.spec?.task?.placement?.maxReplicas ?? 0;
    if (max === 0) return true;
    this.#oldest ??= oldestOfNodes(this.#draft.info.tasks, max);
    return this.#oldest.has(task.id);
  }

  #reserve(task: Task, node: Node): boolean {
    const requested = amountsOf(this.#draft.service.spec?.task);
    const more = minus(requested, amountsOf(task.spec));
    const added = this.#added.get(node.id) ?? nothing;
    const after = plus(added, more);
    if (more.nanoCpus > 0 || more.memoryBytes > 0) {
      const taken = this.#draft.info
        .tasksOn(node.id)
        .filter((other) => !hasEnded(other) && observedState(other) >= TaskState.ASSIGNED)
        .map(({ spec }) => amountsOf(spec))
        .reduce(plus, after);
      const { nanoCpus = 0, memoryBytes = 0 } = node.description?.resources ?? {};
      if (more.nanoCpus > 0 && taken.nanoCpus > nanoCpus) return false;
      if (more.memoryBytes > 0 && taken.memoryBytes > memoryBytes) return false;
    }
    this.#added.set(node.id, after);
    return true;
  }
}

function oldestOfNodes(tasks: readonly Task[], max: number): Set<string> {
  const counts = new Map<string, number>();
  const oldest = new Set<string>();
  for (const { id, nodeId } of tasks.filter(isActive).sort(compareAge)) {
    const count = (counts.get(nodeId) ?? 0) + 1;
    counts.set(nodeId, count);
    if (count <= max) oldest.add(id);
  }
  return oldest;
}

interface Amounts {
  readonly nanoCpus: number;
  readonly memoryBytes: number;
}

const nothing: Amounts = { nanoCpus: 0, memoryBytes: 0 };

function amountsOf(spec: Task['spec']): Amounts {
  return spec?.resources?.reservations ?? nothing;
}

function plus(left: Amounts, right: Amounts): Amounts {
  return {
    nanoCpus: left.nanoCpus + right.nanoCpus,
    memoryBytes: left.memoryBytes + right.memoryBytes,
  };
}

function minus(left: Amounts, right: Amounts): Amounts {
  return {
    nanoCpus: left.nanoCpus - right.nanoCpus,
    memoryBytes: left.memoryBytes - right.memoryBytes,
  };
}
