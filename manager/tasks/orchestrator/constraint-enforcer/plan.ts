/**
 * Finds the tasks that a node can no longer run, because constraints or reserved resources do not
 * match. Resources are assigned from the oldest task on, so the youngest tasks must leave.
 */

import { addCount } from '#lib/collections';
import { isOneOff } from '#model/service/one-off';
import { isOnNode } from '#model/volumes/drain';
import type { GenericResource, Node, Placement, Resources, Task } from '#proto/gen/swarm';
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
  const capacity = node.description?.resources;
  // A node reports its resources with its first session. Until then, keep its tasks.
  const stock = capacity && stockOf(capacity);
  const judged = tasks.filter((task) => isJudged(task) && !isOneOff(task)).sort(compareAge);
  const ids = new Set(judged.map(({ id }) => id));
  return judged.flatMap((task) => {
    // A held replacement needs its resources only after the old task has stopped.
    const sharesRoom = ids.has(task.replacement?.oldTaskId ?? '');
    const unmet = unmetConstraint(placementOf(task), node);
    const reason = unmet ?? (stock && !sharesRoom ? draw(stock, task) : undefined);
    return reason === undefined ? [] : { task, reason };
  });
}

/** The scheduler decides whether a task that is not assigned yet can run here. */
function isJudged(task: Task): boolean {
  return task.eviction === '' && isOnNode(task) && isActive(task);
}

function unmetConstraint(placement: Placement | undefined, node: Node): string | undefined {
  const unmet = placement?.constraints.find(
    (constraint) => !placementCheck({ ...placement, constraints: [constraint] })(node),
  );
  return unmet && `it does not satisfy ${unmet}`;
}

/** An amount of any resource. Each named resource is an item of its own, with the amount 1. */
interface Share {
  readonly item: string;
  readonly amount: number;
  /** Completes "it does not have …". */
  readonly text: string;
  readonly isNamed?: boolean;
}

function sharesOf(basic: Resources | undefined, generic: readonly GenericResource[]): Share[] {
  return [
    { item: 'cpus', amount: basic?.nanoCpus ?? 0, text: 'the reserved CPUs' },
    { item: 'memory', amount: basic?.memoryBytes ?? 0, text: 'the reserved memory' },
    ...generic.flatMap(({ namedResourceSpec: named, discreteResourceSpec: discrete }) => {
      const kind = (named ?? discrete)?.kind;
      if (kind === undefined) return [];
      const item = JSON.stringify([kind, named?.value]);
      const text = `the generic resource ${kind}`;
      return { item, amount: discrete?.value ?? 1, text, isNamed: named !== undefined };
    }),
  ];
}

/** Amounts by item. A name that the node lists twice is still one resource. */
function stockOf(capacity: Resources): Map<string, number> {
  const stock = new Map<string, number>();
  for (const { item, amount, isNamed } of sharesOf(capacity, capacity.generic)) {
    if (!(isNamed && stock.has(item))) addCount(stock, item, amount);
  }
  return stock;
}

/** Takes the task's shares from the stock. If one is missing, takes none and returns the reason. */
function draw(stock: Map<string, number>, task: Task): string | undefined {
  const shares = sharesOf(task.spec?.resources?.reservations, task.assignedGenericResources);
  const missing = shares.find(({ item, amount }) => amount > (stock.get(item) ?? 0));
  if (missing !== undefined) return `it does not have ${missing.text}`;
  for (const { item, amount } of shares) addCount(stock, item, -amount);
  return undefined;
}
