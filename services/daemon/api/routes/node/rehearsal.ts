/** Closes the routes with which a node of a rehearsal would act outside its swarm. */
import { rehearsalRefusal } from '#model/rebuild/refusal';
import { outwardActOf } from '#model/rebuild/rehearsal-routes';
import type { Routes } from '../deps.ts';

export function closedInRehearsal(routes: Routes): Routes {
  return routes.map((route) => {
    const act = outwardActOf(route.verb, route.pattern);
    if (act === undefined) return route;
    return {
      ...route,
      handle: (deps, request) => {
        if (deps.backend.swarm.membership().isRehearsal) throw rehearsalRefusal(act);
        return route.handle(deps, request);
      },
    };
  });
}
