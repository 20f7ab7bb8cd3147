/** Which nodes apply the swap settings of a task. */
import type { Node, TaskSpec } from '#proto/gen/swarm';
import { isDockerEngine } from '../levels/nodes.ts';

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

/** Whether the node is a Docker Engine that would start the task without one of its swap settings. */
export function isTooOldForSwap(spec: TaskSpec | undefined, node: Node): boolean {
  if (!isDockerEngine(node)) return false;
  const release = Number.parseInt(node.description?.engine?.engineVersion ?? '', 10) || 0;
  return hasSwapSettings(spec) && release < engineReleaseMin;
}
