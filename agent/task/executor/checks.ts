/** Starts the checks of a healthy task that never end it. */
import type { ProbeDeps } from '#machine/containers/prober';
import type { Task } from '#proto/gen/swarm';
import { checkOf } from '#proto/model/checks';
import type { ReadyObserver } from '../types.ts';
import { followPrimaryCheck } from './primary-check.ts';
import { followReadyCheck } from './ready-check.ts';

interface Observers {
  readonly ready: ReadyObserver | undefined;
  onPrimaryCheck(taskId: string, passes: boolean | undefined): void;
}

/** Each promise rejects when the signal aborts. */
export function followChecks(
  { id, spec }: Task,
  deps: ProbeDeps,
  observers: Observers,
  signal: AbortSignal,
): Promise<never>[] {
  const [primary, ready] = [checkOf('primary', spec), checkOf('ready', spec)];
  const onResult = (passes: boolean | undefined): void => observers.onPrimaryCheck(id, passes);
  return [
    primary && followPrimaryCheck(primary, deps, onResult, signal),
    ready && observers.ready && followReadyCheck(ready, deps, observers.ready, signal),
  ].filter((following) => following !== undefined);
}
