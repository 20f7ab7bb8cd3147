/** Gives the tasks that continue the routes of their service, so a change of routes restarts none. */
import { portFor, routePortsOf, routesOf } from '#proto/model/edge/routes';
import { deepEqual } from '#proto/model/equal';
import type { Draft } from '../draft.ts';
import { activeTasks } from '../slot.ts';
import { hasEnded } from '../task.ts';
import { isDirty } from './dirty.ts';

/**
 * An outdated task keeps its ports, because its program may listen elsewhere than the new one. It
 * also serves a new route to a port that it already serves.
 */
export function adoptRoutes(draft: Draft): void {
  const wanted = routePortsOf(draft.service.spec);
  if (draft.info.tasks.every(({ routePorts }) => deepEqual(routePorts, wanted))) return;
  const routes = routesOf(draft.service.spec);
  for (const task of draft.slots().flatMap(activeTasks)) {
    if (hasEnded(task) || deepEqual(task.routePorts, wanted)) continue;
    if (!isDirty(draft, task)) {
      draft.adopt(task, { routePorts: wanted });
      continue;
    }
    const served = new Set(Object.values(task.routePorts));
    const added = routes.filter(
      ({ key, port }) => served.has(port) && portFor(task, key) === undefined,
    );
    if (added.length === 0) continue;
    const ports = Object.fromEntries(added.map(({ key, port }) => [key, port]));
    draft.adopt(task, { routePorts: { ...task.routePorts, ...ports } });
  }
}
