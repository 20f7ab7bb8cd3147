/** Finds what may explain an application's failing requests, such as its lost database. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { hasEnded, reportedAtMs } from '#manager/tasks/orchestrator/task';
import { isReady } from '#manager/traffic/edge/readiness';
import { isJob } from '#model/service/iteration';
import type { Service } from '#proto/gen/swarm';
import { ids, ofService } from './symptom.ts';

export interface StackState {
  /** The ids that the symptoms of its services without a ready task would have. */
  readonly absent: readonly string[];
  /** The nodes that have its tasks. */
  readonly nodeIds: readonly string[];
  /** The shortest time for which one of the services has had a ready task. */
  readonly upMs: number;
}

function stateOf(view: ReadTx, nowMs: number, services: readonly Service[]): StackState {
  const absent: string[] = [];
  const nodeIds = new Set<string>();
  let upMs = Number.POSITIVE_INFINITY;
  for (const { id } of services.filter(({ spec }) => !isJob(spec))) {
    const tasks = view.task.where('service', id);
    const ages = tasks.flatMap((task) => (isReady(view, task) ? nowMs - reportedAtMs(task) : []));
    const ageMs = Math.max(...ages);
    if (ageMs >= 0) upMs = Math.min(upMs, ageMs);
    if (ages.length === 0) absent.push(ids.tasks(id), ids.primary(id));
    for (const task of tasks) if (!hasEnded(task)) nodeIds.add(task.nodeId);
  }
  return { absent, nodeIds: [...nodeIds], upMs };
}

/** Reads each stack once, and only on demand. A service outside stacks stands alone. */
export function stackStates(view: ReadTx, nowMs: number): (service: Service) => StackState {
  const keyOf = (service: Service): string | Service => ofService(service).stack || service;
  let stacks: ReadonlyMap<string | Service, readonly Service[]> | undefined;
  const states = new Map<string | Service, StackState>();
  return (service) => {
    stacks ??= Map.groupBy(view.service.all(), keyOf);
    const key = keyOf(service);
    return states.getOrInsertComputed(key, () => stateOf(view, nowMs, stacks?.get(key) ?? []));
  };
}
