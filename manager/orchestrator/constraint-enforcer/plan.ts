/**
 * Finds the tasks that a node can no longer run, because constraints or reserved resources do not
 * match. Resources are assigned from the oldest task on, so the youngest tasks must leave.
 */
import { addCount, SetMap } from '#lib/collections';
import {
  type GenericResource,
  type Node,
  type Placement,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { isTerminal, observedState } from '#proto/model/task-state';
import { placementCheck } from '../placement.ts';
import { compareAge } from '../slot.ts';
import { isActive } from '../task.ts';

export interface Violation {
  readonly task: Task;
  readonly reason: string;
}

/**
 * `placementOf` returns the placement to check. That is the one in the service's current spec or,
 * while an update is still replacing tasks, the one in the task's own spec.
 */
export function planEviction(
  node: Node,
  tasks: readonly Task[],
  placementOf: (task: Task) => Placement | undefined,
): Violation[] {
  const free = new FreeResources(node);
  const violations: Violation[] = [];
  for (const task of [...tasks].sort(compareAge)) {
    if (!isActive(task) || isTerminal(observedState(task)) || task.eviction !== '') continue;
    // The scheduler decides whether a task that is not assigned yet can run here.
    if (observedState(task) < TaskState.ASSIGNED) continue;
    const reason = unmetConstraint(placementOf(task), node) ?? free.take(task);
    if (reason !== undefined) violations.push({ task, reason });
  }
  return violations;
}

function unmetConstraint(placement: Placement | undefined, node: Node): string | undefined {
  const unmet = placement?.constraints.find(
    (constraint) => !placementCheck({ ...placement, constraints: [constraint] })(node),
  );
  return unmet && `it does not satisfy ${unmet}`;
}

/** The resources of a node that are still free. */
class FreeResources {
  #nanoCpus: number;
  #memoryBytes: number;
  /** Generic resources by kind: the number of discrete ones, the values of named ones. */
  readonly #counts = new Map<string, number>();
  readonly #named = new SetMap<string, string>();
  readonly #isKnown: boolean;

  constructor({ description }: Node) {
    const resources = description?.resources;
    this.#isKnown = resources !== undefined;
    this.#nanoCpus = resources?.nanoCpus ?? 0;
    this.#memoryBytes = resources?.memoryBytes ?? 0;
    for (const resource of resources?.generic ?? []) this.#add(resource);
  }

  /** Reserves the task's resources. If some are missing, reserves none and returns the reason. */
  take(task: Task): string | undefined {
    // A node reports its resources with its first session. Until then, keep its tasks.
    if (!this.#isKnown) return undefined;
    const wanted = task.spec?.resources?.reservations;
    const nanoCpus = wanted?.nanoCpus ?? 0;
    const memoryBytes = wanted?.memoryBytes ?? 0;
    if (nanoCpus > this.#nanoCpus) return 'it does not have the reserved CPUs';
    if (memoryBytes > this.#memoryBytes) return 'it does not have the reserved memory';
    const missing = task.assignedGenericResources.find((resource) => !this.#has(resource));
    if (missing !== undefined) return `it does not have the generic resource ${kindOf(missing)}`;
    this.#nanoCpus -= nanoCpus;
    this.#memoryBytes -= memoryBytes;
    for (const resource of task.assignedGenericResources) this.#subtract(resource);
    return undefined;
  }

  #add({ namedResourceSpec: named, discreteResourceSpec: discrete }: GenericResource): void {
    if (named !== undefined) this.#named.add(named.kind, named.value);
    if (discrete !== undefined) addCount(this.#counts, discrete.kind, discrete.value);
  }

  #has({ namedResourceSpec: named, discreteResourceSpec: discrete }: GenericResource): boolean {
    if (named !== undefined) return this.#named.get(named.kind).has(named.value);
    if (discrete !== undefined) return (this.#counts.get(discrete.kind) ?? 0) >= discrete.value;
    return true;
  }

  #subtract({ namedResourceSpec: named, discreteResourceSpec: discrete }: GenericResource): void {
    if (named !== undefined) this.#named.delete(named.kind, named.value);
    if (discrete !== undefined) addCount(this.#counts, discrete.kind, -discrete.value);
  }
}

function kindOf(resource: GenericResource): string {
  return resource.namedResourceSpec?.kind ?? resource.discreteResourceSpec?.kind ?? '';
}
