/** `ForceUpdate`: a number that clients change to replace tasks whose spec is otherwise the same. */
import type { TaskSpec } from '#proto/gen/swarm';

export const forceCountMax = 2n ** 64n - 1n;
const keptDigits = 15n;

/**
 * The number to store. Docker takes 64 bits, and Ansible sends the digits of the time. A client in
 * JavaScript would round such a number: each of its updates would replace the tasks, or its `--force`
 * would not. Only a change of the number matters, so a large one keeps its last digits.
 */
export function storedForceCount(count: bigint): number {
  return Number(count <= Number.MAX_SAFE_INTEGER ? count : count % 10n ** keptDigits);
}

/**
 * Whether an update asks for new tasks. Ansible's numbers also fall. But a client that leaves the field
 * out does not ask for that, and neither does a rollback to the spec before a forced update.
 */
export function isForced(
  before: TaskSpec | undefined,
  after: TaskSpec | undefined,
  isRollback = false,
): boolean {
  const [from, to] = [before?.forceUpdate ?? 0, after?.forceUpdate ?? 0];
  return to > from || (to < from && to !== 0 && !isRollback);
}
