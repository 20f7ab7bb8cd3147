/** Finds what may explain an application's failures, such as its lost database. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { hasEnded, reportedAtMs } from '#manager/tasks/orchestrator/task';
import { isReady } from '#manager/traffic/edge/readiness';
import { isMarkedDatabase } from '#model/edge/routes';
import { isUnneeded } from '#model/edge/upstreams';
import { dependenciesOf } from '#model/service/depends-on';
import { isJob } from '#model/service/iteration';
import type { Service } from '#proto/gen/swarm';
import { ids, ofService } from './symptom.ts';

export interface Needs {
  /** The ids that the symptoms of the services without a ready task would have. */
  readonly absent: readonly string[];
  /** The nodes that have tasks of the services. */
  readonly nodeIds: readonly string[];
}

export interface StackState extends Needs {
  /** The shortest time for which one of the stack's services has had a ready task. */
  readonly upMs: number;
}

/** The services of its stack that it depends on, also through other services and jobs; nearest first. */
function neededBy(view: ReadTx, service: Service): Service[] {
  const { stack } = ofService(service);
  const reached = new Set([service]);
  for (const { spec } of reached) {
    for (const { service: name } of dependenciesOf(spec)) {
      const [next] = view.service.where('name', name.toLowerCase());
      if (next !== undefined && ofService(next).stack === stack) reached.add(next);
    }
  }
  return [...reached].slice(1);
}

function needsAmong(view: ReadTx, services: readonly Service[]): Needs {
  const absent: string[] = [];
  const nodeIds = new Set<string>();
  for (const { id } of services.filter(({ spec }) => !isJob(spec))) {
    const tasks = view.task.where('service', id);
    if (!tasks.some((task) => isReady(view, task))) absent.push(ids.tasks(id), ids.primary(id));
    for (const task of tasks) if (!hasEnded(task)) nodeIds.add(task.nodeId);
  }
  return { absent, nodeIds: [...nodeIds] };
}

/** What may explain that the service's program fails. */
export function needsOf(view: ReadTx, service: Service): Needs {
  return needsAmong(view, neededBy(view, service));
}

/**
 * Whether requests may need a service to which no `depends_on` leads: files often lack that line, and
 * `docker` drops it. One that names its own dependencies, and is not named itself, is a worker.
 */
function mayBeNeeded(service: Service): boolean {
  if (isUnneeded(service.spec?.annotations?.labels)) return false;
  return isMarkedDatabase(service) || dependenciesOf(service.spec).length === 0;
}

function upMsOf(view: ReadTx, nowMs: number, services: readonly Service[]): number {
  const ages = services
    .filter(({ spec }) => !isJob(spec))
    .map(({ id }) => view.task.where('service', id).filter((task) => isReady(view, task)))
    .map((ready) => Math.max(...ready.map((task) => nowMs - reportedAtMs(task))));
  return Math.min(...ages.filter((ageMs) => ageMs >= 0));
}

/** The states for the requests of routed services, each read once and on demand. */
export function stackStates(view: ReadTx, nowMs: number): (service: Service) => StackState {
  const keyOf = (service: Service): string | Service => ofService(service).stack || service;
  let stacks: ReadonlyMap<string | Service, readonly Service[]> | undefined;
  const states = new Map<Service, StackState>();
  const stateOf = (service: Service): StackState => {
    stacks ??= Map.groupBy(view.service.all(), keyOf);
    const stack = stacks.get(keyOf(service)) ?? [];
    const named = [service, ...neededBy(view, service)];
    const hasNames = named.length > 1;
    const others = stack.filter((one) => !hasNames || mayBeNeeded(one));
    const upMs = upMsOf(view, nowMs, [...named, ...stack]);
    return { ...needsAmong(view, [...new Set([...named, ...others])]), upMs };
  };
  return (service) => states.getOrInsertComputed(service, stateOf);
}
