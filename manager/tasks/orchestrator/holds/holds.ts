/** Decides which routes hold their requests, and for which stopped task. Pure. */
import { contentKeyOf } from '#manager/state/store/store';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { holdsRoutes, isMarkedDatabase, isRoutedService } from '#model/edge/routes';
import { frontsOf } from '#model/edge/upstreams';
import { attachmentsOf } from '#model/network/network';
import { specInForce } from '#model/service/depends-on';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { TableHold } from '#proto/gen/shoal';
import type { Service, Task } from '#proto/gen/swarm';
import { plannedStopsOf } from './planned-stops.ts';

/** How long the requests of the service's routes wait at most. */
export function waitMsOf(service: Service): number {
  if (!isRoutedService(service)) return 0;
  return Math.round(readStored(service.spec?.annotations?.labels, settings.routeWait));
}

export function networksOf(service: Service | undefined): string[] {
  const spec = service && specInForce(service);
  return attachmentsOf(spec?.task, spec).map(({ target }) => target);
}

/** Other stacks do not count: a user who may change one stack must not delay the requests of another. */
function uses(user: Service, database: Service): boolean {
  if (frontsOf(database.upstream).includes(user.spec?.annotations?.name ?? '')) return true;
  if (user.id === database.id || !isMarkedDatabase(database)) return false;
  if (stackOf(user.spec?.annotations) !== stackOf(database.spec?.annotations)) return false;
  const shared = networksOf(database);
  return networksOf(user).some((id) => shared.includes(id));
}

/** The services whose requests wait for the database. */
export function usersOf(view: ReadTx, database: Service): Service[] {
  return view.service.all().filter((user) => waitMsOf(user) > 0 && uses(user, database));
}

/** How long requests wait at most while the service is stopped. 0 if none do. */
export function longestWaitMsOf(all: readonly Service[], service: Service): number {
  const users = holdsRoutes(service) ? all.filter((user) => uses(user, service)) : [];
  return Math.max(...[service, ...users].map(waitMsOf));
}

/** Each change of a routed task asks for them, and the search reads all services. */
const databases = new WeakMap<object, readonly Service[]>();

function databasesIn(view: ReadTx): readonly Service[] {
  const key = contentKeyOf(view);
  const found = databases.get(key) ?? view.service.all().filter(holdsRoutes);
  databases.set(key, found);
  return found;
}

/** The planned stops for which the users of the service wait. Empty unless it holds their routes. */
export function stopsOfDatabase(view: ReadTx, service: Service): Task[] {
  const stops = holdsRoutes(service) ? plannedStopsOf(view, service) : [];
  return stops.length > 0 && usersOf(view, service).length > 0 ? stops : [];
}

/**
 * Undefined if the requests of the service's routes need not wait. `lingering` names the task for which
 * the holds of a database go on although it is back.
 */
export function holdOf(
  view: ReadTx,
  service: Service,
  lingering?: (database: Service) => string | undefined,
): TableHold | undefined {
  const waitMs = waitMsOf(service);
  if (waitMs === 0) return undefined;
  const used = databasesIn(view).filter((database) => uses(service, database));
  const stops = [service, ...used].flatMap((one) => {
    const taskId =
      plannedStopsOf(view, one)[0]?.id ?? (one === service ? undefined : lingering?.(one));
    return taskId === undefined ? [] : { taskId, serviceId: one.id };
  });
  const awaitedIds = stops.map(({ serviceId }) => serviceId);
  return stops[0] && { taskId: stops[0].taskId, waitMs, awaitedIds };
}
