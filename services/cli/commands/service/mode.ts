/** The mode of a service: `--mode`, `--replicas`, `--max-concurrent` and `service scale`. */

import { parseInteger } from '#lib/text/units';
import type { ModeJson } from '#services/shared/api-types/specs';
import type { ServiceFlags } from './flags.ts';

const replicasNeedMode = 'replicas can only be used with replicated or replicated-job mode';
const concurrencyNeedsMode = 'max-concurrent can only be used with replicated-job mode';

/** The mode after the flags. Counts that a new job leaves out are filled in by the manager. */
export function modeAfter(
  before: ModeJson | undefined,
  { mode, replicas, maxConcurrent }: ServiceFlags,
): ModeJson | undefined {
  let after = mode === undefined ? before : newMode(mode);
  if (replicas !== undefined) {
    const count = parseInteger(replicas, 'number of replicas');
    after = withReplicas(after, count);
    // All tasks of a new job run at the same time, unless --max-concurrent says otherwise.
    if (mode === 'replicated-job') after = withConcurrency(after, count);
  }
  if (maxConcurrent === undefined) return after;
  return withConcurrency(after, parseInteger(maxConcurrent, 'number of concurrent tasks'));
}

/** For a job, the number of replicas is the number of completions. */
export function withReplicas(mode: ModeJson | undefined, count: number): ModeJson {
  if (mode?.ReplicatedJob !== undefined) {
    return { ReplicatedJob: { ...mode.ReplicatedJob, TotalCompletions: count } };
  }
  if (mode?.Global !== undefined || mode?.GlobalJob !== undefined)
    throw new Error(replicasNeedMode);
  return { Replicated: { Replicas: count } };
}

function withConcurrency(mode: ModeJson | undefined, count: number): ModeJson {
  if (mode?.ReplicatedJob === undefined) throw new Error(concurrencyNeedsMode);
  return { ReplicatedJob: { ...mode.ReplicatedJob, MaxConcurrent: count } };
}

function newMode(name: string): ModeJson {
  switch (name) {
    case 'replicated':
      return { Replicated: { Replicas: 1 } };
    case 'global':
      return { Global: {} };
    case 'replicated-job':
      return { ReplicatedJob: {} };
    case 'global-job':
      return { GlobalJob: {} };
    default:
      throw new Error(`unknown mode ${name}: use replicated, global, replicated-job or global-job`);
  }
}
