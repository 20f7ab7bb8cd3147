/** Derives `Service.upstream` from the dependencies of routed services, and from what tasks report. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { isRunning } from '#model/base/task-state';
import { isMarkedDatabase, isRoutedService } from '#model/edge/routes';
import { findUpstreams, type Member } from '#model/edge/upstreams';
import { isJob } from '#model/service/iteration';
import { type Service, type Task, TaskUpstream, UpstreamStatus } from '#proto/gen/swarm';
import { compareAge } from '../slot.ts';
import { hasEnded, isActive } from '../task.ts';

export function memberOf(service: Service): Member & { readonly id: string } {
  const { name = '', labels = {} } = service.spec?.annotations ?? {};
  const isRouted = isRoutedService(service);
  return { id: service.id, name, labels, isRouted, isJob: isJob(service.spec) };
}

/** The part of the status that follows from the specs. */
export type Place = Pick<UpstreamStatus, 'fronts' | 'isLast'>;

/** By the id of each service that is to have the status. A marked database has it for its listeners. */
export function placesOf(services: readonly Service[]): Map<string, Place> {
  const places = new Map<string, Place>();
  for (const { id } of services.filter(isMarkedDatabase))
    places.set(id, { fronts: [], isLast: true });
  for (const [{ id }, { fronts, isLast }] of findUpstreams(services.map(memberOf))) {
    places.set(id, { fronts: fronts.map((front) => front.name).sort(), isLast });
  }
  return places;
}

/** The addresses of the other tasks through which the requests of the service's fronts may pass. */
export function callersOf(
  view: ReadTx,
  places: ReadonlyMap<string, Place>,
  serviceId: string,
): string[] {
  const isFront = (name = ''): boolean => places.get(serviceId)?.fronts.includes(name) === true;
  return view.service
    .all()
    .filter(
      ({ id, spec }) => isFront(spec?.annotations?.name) || places.get(id)?.fronts.some(isFront),
    )
    .flatMap(({ id }) => (id === serviceId ? [] : view.task.where('service', id)))
    .flatMap(({ networks }) => networks.flatMap(({ addresses }) => addresses))
    .map((address) => address.replace(/\/\d+$/, ''));
}

/** The newest task that has reported counts. What is known lasts while no task runs. */
export function statusOf(
  before: UpstreamStatus | undefined,
  place: Place,
  tasks: readonly Task[],
  callers: () => readonly string[],
): UpstreamStatus {
  const reports = tasks
    .filter((task) => isActive(task) && isRunning(task))
    .sort(compareAge)
    .flatMap(({ status }) => (status?.container?.listeners ? status.container : []));
  const newest = reports.at(-1);
  if (newest === undefined) return UpstreamStatus.create({ ...before, ...place });
  const listeners = newest.listeners?.names ?? [];
  const clients = reports.flatMap((one) => one.listeners?.clients ?? []);
  const isCalled =
    before?.isCalled || (clients.length > 0 && callers().some((one) => clients.includes(one)));
  return UpstreamStatus.create({
    ...place,
    listeners,
    hasAnonymousVolumes: newest.anonymousPaths.length > 0,
    isCalled: isCalled && listeners.length > 0,
  });
}

/** The tasks from before their service was an upstream, with the mark that makes their nodes report. */
export function tasksToMark(tasks: readonly Task[]): Task[] {
  return tasks
    .filter((task) => task.upstream === undefined && isActive(task) && !hasEnded(task))
    .map((task) => ({ ...task, upstream: TaskUpstream.create() }));
}
