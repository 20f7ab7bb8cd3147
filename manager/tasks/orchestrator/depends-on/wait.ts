/**
 * Decides whether a service must wait for the services that it depends on. It waits once: after
 * its dependencies were met, its tasks are restarted and moved whatever state the others are in. A
 * migration waits before each run (`runs.ts`), and an update until jobs have completed.
 */

import { observedState } from '#model/base/task-state';
import type { Reason } from '#model/reasons/sentences';
import { isScheduled } from '#model/schedule/status';
import { dependenciesOf } from '#model/service/depends-on';
import { isOfIteration } from '#model/service/iteration';
import { settings } from '#model/settings/table';
import type { Dependency } from '#model/settings/types/dependencies';
import { type Service, type Task, TaskState } from '#proto/gen/swarm';
import { isActive, type NodeLookup } from '../task.ts';
import { hasUnknownResult, isMet, type Target } from './conditions.ts';

export interface ServiceLookup {
  /** Names are compared without regard to case. */
  readonly named: (name: string) => Service | undefined;
  readonly all: () => readonly Service[];
  readonly tasksOf: (serviceId: string) => readonly Task[];
  readonly nodeOf: NodeLookup;
}

/** Whether the dependencies were met before, for a job before its current run. */
export function wasReleased({ dependenciesMet, jobStatus }: Service): boolean {
  if (dependenciesMet === undefined) return false;
  const run = jobStatus?.jobIteration?.index ?? 0;
  return (dependenciesMet.jobIteration?.index ?? 0) === run;
}

/**
 * Whether tasks of the service were started already. This matters when a service gets its first
 * dependencies while it runs.
 */
export function hasStarted(service: Service, tasks: readonly Task[]): boolean {
  return tasks.some((task) => {
    if (!isOfIteration(service, task) || task.desiredState >= TaskState.REMOVE) return false;
    const state = observedState(task);
    const { STARTING, COMPLETE, FAILED, READY } = TaskState;
    if ((state >= STARTING && state <= COMPLETE) || state === FAILED) return true;
    return isActive(task) && task.desiredState > READY;
  });
}

/** What the first tasks of the service wait for, if anything. */
export function awaitedBy(service: Service, others: ServiceLookup): Reason | undefined {
  const [first] = unmetDependencies(service, others);
  if (first === undefined) return undefined;
  const cycle = findCycle(service, others);
  if (cycle === undefined) return reasonFor(first, others);
  const names = cycle.map(nameOf).join(' → ');
  const detail = `${names}: change the label ${settings.dependsOn.name} of one of them`;
  return { code: 'service-cycle', detail };
}

/**
 * What an update of the service waits for before it replaces tasks, if anything. This can be a
 * migration whose job was updated, too. Services that should run do not count, so that a failed one
 * does not block the update that mends it, nor does the next run of a schedule.
 */
export function awaitedByUpdate(service: Service, others: ServiceLookup): Reason | undefined {
  const open = unmetDependencies(service, others).find((dependency) => {
    const target = targetOf(dependency, others);
    return dependency.condition === 'completed' && target && !isScheduled(target.service);
  });
  return open && reasonFor(open, others);
}

/** Whether tasks of an awaited service fit on no node, perhaps for lack of free resources. */
export function isStarvingOthers(service: Service, others: ServiceLookup): boolean {
  return unmetDependencies(service, others).some((dependency) =>
    targetOf(dependency, others)?.tasks.some(
      (task) =>
        isActive(task) &&
        observedState(task) === TaskState.PENDING &&
        task.status?.err !== '' &&
        reservesResources(task),
    ),
  );
}

export function reservesResources({ spec }: Task): boolean {
  const reserved = spec?.resources?.reservations;
  if (reserved === undefined) return false;
  return reserved.nanoCpus > 0 || reserved.memoryBytes > 0 || reserved.generic.length > 0;
}

function unmetDependencies(service: Service, others: ServiceLookup): Dependency[] {
  return dependenciesOf(service.spec).filter(
    (dependency) => !isMet(dependency, targetOf(dependency, others), others.nodeOf),
  );
}

function targetOf(dependency: Dependency, others: ServiceLookup): Target | undefined {
  const service = others.named(dependency.service);
  if (service === undefined || service.pendingDelete) return undefined;
  return { service, tasks: others.tasksOf(service.id) };
}

function reasonFor(dependency: Dependency, others: ServiceLookup): Reason {
  const { service } = dependency;
  const target = targetOf(dependency, others);
  if (target === undefined) return { code: 'service-missing', service };
  if (dependency.condition === 'completed' && hasUnknownResult(target)) {
    return { code: 'service-result-unknown', service };
  }
  const goals = { started: 'start', healthy: 'be healthy', completed: 'complete' };
  return { code: 'service-awaited', service, detail: goals[dependency.condition] };
}

/** Finds services that wait for one another, from `start` back to it. */
function findCycle(start: Service, others: ServiceLookup): readonly Service[] | undefined {
  /** For each service that was found, the one that waits for it. */
  const reachedFrom = new Map<string, Service>();
  const open = [start];
  for (let waiting = open.pop(); waiting !== undefined; waiting = open.pop()) {
    for (const dependency of unmetDependencies(waiting, others)) {
      const next = targetOf(dependency, others)?.service;
      if (next === undefined || reachedFrom.has(next.id) || !isWaiting(next, others)) continue;
      reachedFrom.set(next.id, waiting);
      if (next.id === start.id) return pathTo(start, reachedFrom);
      open.push(next);
    }
  }
  return undefined;
}

function pathTo(end: Service, reachedFrom: ReadonlyMap<string, Service>): readonly Service[] {
  const path = [end];
  let at = reachedFrom.get(end.id);
  for (; at !== undefined && at.id !== end.id; at = reachedFrom.get(at.id)) path.unshift(at);
  return [end, ...path];
}

function isWaiting(service: Service, others: ServiceLookup): boolean {
  return !wasReleased(service) && !hasStarted(service, others.tasksOf(service.id));
}

function nameOf({ id, spec }: Service): string {
  return spec?.annotations?.name ?? id;
}
