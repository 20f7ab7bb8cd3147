/** Keeps tasks with swap settings away from older nodes and Docker Engines, which would ignore them. */
import type { Task } from '#proto/gen/swarm';
import { hasSwapSettings, isTooOldForSwap } from '#proto/model/node/swap';
import { countNodes, type Filter } from './filter.ts';

export function swapFilter({ spec }: Task): Filter | undefined {
  if (!hasSwapSettings(spec)) return undefined;
  return {
    lacks: ({ node: { description } }) =>
      description !== undefined && isTooOldForSwap(spec, description) ? '' : undefined,
    explain: (nodes) => `swap settings need a newer shoald on ${countNodes(nodes)}`,
  };
}
