/** Which nodes apply the swap settings of a task. */
import type { NodeDescription, TaskSpec } from '#proto/gen/swarm';

/** The first release of the Docker Engine that reads the settings. */
const engineReleaseMin = 29;

/** Undefined if the task has the node's swappiness. */
export function swappinessOf(spec: TaskSpec | undefined): number | undefined {
  const value = spec?.resources?.memorySwappiness?.value ?? -1;
  return value < 0 ? undefined : value;
}

/** Swap in addition to the memory limit. Undefined without a memory limit, where it has no effect. */
export function swapBytesOf(spec: TaskSpec | undefined): number | undefined {
  const { limits, swapBytes } = spec?.resources ?? {};
  return (limits?.memoryBytes ?? 0) === 0 ? undefined : swapBytes?.value;
}

export function hasSwapSettings(spec: TaskSpec | undefined): boolean {
  return swappinessOf(spec) !== undefined || swapBytesOf(spec) !== undefined;
}

/** Whether the node's program would start the task and leave out one of its swap settings. */
export function isTooOldForSwap(spec: TaskSpec | undefined, node: NodeDescription): boolean {
  // Every shoald has the tables and limits swap.
  if (node.networkTables) return swappinessOf(spec) !== undefined && node.cgroupVersion === 0;
  const release = Number.parseInt(node.engine?.engineVersion ?? '', 10) || 0;
  return hasSwapSettings(spec) && release < engineReleaseMin;
}
