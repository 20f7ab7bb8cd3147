/** Gives the tasks that continue the routes of their service, so a change of routes restarts none. */

import { deepEqual } from '#model/base/equal';
import { portFor, routePortsOf, routesOf } from '#model/edge/routes';
import type { ServiceSpec, Task } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { activeTasks } from '../slot.ts';
import { hasEnded } from '../task.ts';
import { isDirty } from './dirty.ts';

export function adoptRoutes(draft: Draft): void {
  const { spec } = draft.service;
  const wanted = routePortsOf(spec);
  if (draft.info.tasks.every(({ routePorts }) => deepEqual(routePorts, wanted))) return;
  for (const task of draft.slots().flatMap(activeTasks)) {
    if (hasEnded(task) || deepEqual(task.routePorts, wanted)) continue;
    if (isDirty(draft, task)) extendRoutes(draft, task, spec);
    else draft.adopt(task, { routePorts: wanted });
  }
}

/**
 * An outdated task keeps its ports, because its program may listen elsewhere than that of `spec`. It
 * also serves a new route to a port that it already serves.
 */
export function extendRoutes(draft: Draft, task: Task, spec: ServiceSpec | undefined): void {
  const served = new Set(Object.values(task.routePorts));
  const added = routesOf(spec).filter(
    ({ key, port }) => served.has(port) && portFor(task, key) === undefined,
  );
  if (added.length === 0) return;
  const ports = Object.fromEntries(added.map(({ key, port }) => [key, port]));
  draft.adopt(task, { routePorts: { ...task.routePorts, ...ports } });
}
