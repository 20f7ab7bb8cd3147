/** Managers stay behind, or go back to old disks. The seed chooses the story. */
import { must } from '#lib/assert';
import { runStory } from '../losses/run.ts';
import type { RunOptions, RunResult } from '../run.ts';
import { tellChoice, tellCorrection, tellReturn } from './all-managers.ts';
import { tellDivergence, tellLag } from './one-of-three.ts';

const stories = [
  { nodes: 4, tell: tellDivergence },
  { nodes: 3, tell: tellReturn },
  { nodes: 3, tell: tellLag },
  { nodes: 5, tell: tellChoice },
  { nodes: 5, tell: tellReturn },
  { nodes: 3, tell: tellCorrection },
];

export const storyCount = stories.length;

export const mustBeSeen: readonly string[] = [
  'a node returns late',
  'fault: hung disk',
  'repair: demote',
  'repair: demote and promote at once',
  'repair: force',
];

export function runOldDisks(seed: number, options: RunOptions = {}): Promise<RunResult> {
  const { nodes, tell } = must(stories[seed % storyCount], 'it is in range');
  return runStory(
    seed,
    options,
    () => nodes,
    (cluster) => tell(cluster, Math.floor(seed / storyCount)),
  );
}
