/** The checks of a task. */
import { type HealthCheck, healthCheckOf, mergeHealthcheck } from '#machine/containers/health';
import type { ProbeDeps } from '#machine/containers/prober';
import type { HealthRequest } from '#machine/runtime/types';
import { checkOf } from '#model/probes/common';
import { nodeBoundSources } from '#model/volumes/node-bound';
import type { Task } from '#proto/gen/swarm';
import type { ReadyObserver } from '../types.ts';
import { followPrimaryCheck } from './primary-check.ts';
import { followReadyCheck } from './ready-check.ts';

interface Observers {
  readonly ready: ReadyObserver | undefined;
  onPrimaryCheck(taskId: string, passes: boolean | undefined, hasTimedOut?: boolean): void;
}

/**
 * `known` is the check of the task's container. Clients may be waiting for the new task of a stop-first
 * update, and for one with a volume, which rarely runs beside its predecessor.
 */
export function healthCheckOfTask(
  { spec, replacement }: Task,
  known: HealthRequest | undefined,
): HealthCheck | undefined {
  const check = healthCheckOf(known ?? mergeHealthcheck(spec?.container?.healthcheck, undefined));
  const isAwaited = replacement !== undefined || nodeBoundSources(spec).length > 0;
  return check && { ...check, isAwaited };
}

/** Starts the checks of a healthy task that never end it. Each promise rejects when the signal aborts. */
export function followChecks(
  { id, spec }: Task,
  deps: ProbeDeps,
  observers: Observers,
  signal: AbortSignal,
): Promise<never>[] {
  const [primary, ready] = [checkOf('primary', spec), checkOf('ready', spec)];
  const onResult = observers.onPrimaryCheck.bind(observers, id);
  return [
    primary && followPrimaryCheck(primary, deps, onResult, signal),
    ready && observers.ready && followReadyCheck(ready, deps, observers.ready, signal),
  ].filter((following) => following !== undefined);
}
