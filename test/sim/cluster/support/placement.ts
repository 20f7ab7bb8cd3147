/** Where a task may run, by the manual's rules and without the scheduler's code. */
import type { ReadTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { type Node, NodeRole, type Task, type TaskSpec, TaskState } from '#proto/gen/swarm';
import { hasEnded, isWanted } from './task-log.ts';

function valueAt(key: string, node: Node): string {
  const label = /^node\.labels\.(.+)/.exec(key)?.[1];
  if (label !== undefined) return node.spec?.annotations?.labels[label] ?? '';
  if (key === 'node.id') return node.id;
  if (key === 'node.hostname') return node.description?.hostname ?? '';
  if (key === 'node.role') return node.role === NodeRole.MANAGER ? 'manager' : 'worker';
  throw new Error(`the simulator cannot judge a constraint on ${key}`);
}

export function unmetConstraint(spec: TaskSpec | undefined, node: Node): string | undefined {
  return spec?.placement?.constraints.find((constraint) => {
    const [key = '', operator, value] = constraint.split(/\s*([=!]=)\s*/);
    return (valueAt(key, node) === value) !== (operator === '==');
  });
}

const replicasMaxOf = ({ spec }: Task): number => spec?.placement?.maxReplicas || Infinity;

/**
 * Why the task does not fit on the node beside the others there; undefined if it does. `together`
 * are the tasks that the same commit has assigned. Those with a higher limit of replicas do not
 * count against this task's limit, because the scheduler may have placed them after it. The new task
 * of a stop-first update may have the room of its old one.
 */
export function objectionTo(
  view: ReadTx,
  task: Task,
  node: Node,
  together: readonly Task[] = [],
): string | undefined {
  const unmet = unmetConstraint(task.spec, node);
  if (unmet !== undefined) return `it does not meet ${unmet}`;
  const present = view.task
    .where('node', node.id)
    .filter((it) => it.id !== task.id && observedState(it) >= TaskState.ASSIGNED && !hasEnded(it));
  const sharesRoom = ({ id, replacement }: Task): boolean =>
    together.some((it) => it.id === id) && present.some((it) => it.id === replacement?.oldTaskId);
  const others = present.filter((it) => it.id !== task.replacement?.oldTaskId && !sharesRoom(it));
  const replicasMax = replicasMaxOf(task);
  const later = together.filter((it) => replicasMaxOf(it) > replicasMax).map(({ id }) => id);
  const replicas = others.filter(
    (it) => it.serviceId === task.serviceId && isWanted(it) && !later.includes(it.id),
  ).length;
  if (replicas >= replicasMax) return `it has ${replicas} replicas, and ${replicasMax} are allowed`;
  for (const kind of ['nanoCpus', 'memoryBytes'] as const) {
    const amountOf = ({ spec }: Task): number => spec?.resources?.reservations?.[kind] ?? 0;
    const taken = others.reduce((sum, it) => sum + amountOf(it), 0);
    const free = (node.description?.resources?.[kind] ?? 0) - taken;
    if (amountOf(task) > Math.max(0, free)) return `it has only ${free} ${kind} free`;
  }
  return undefined;
}
