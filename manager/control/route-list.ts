/** Answers `shoal route ls` and `shoal route ca`. */

import {
  ensureRouteAuthority,
  renewRouteAuthority,
} from '#manager/traffic/certificates/route-authority';
import { listRoutes } from '#manager/traffic/edge/route-status';
import { routeAuthorityOf } from '#model/edge/certificates';
import { systemActor } from '#model/events/actor';
import { statusOf } from './service/status.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

type RouteMethods = 'listRoutes' | 'getRouteAuthority' | 'renewRouteAuthority';

export function routeListHandlers({
  store,
  clock,
  random,
  edge,
}: ControlDeps): Pick<ControlHandlers, RouteMethods> {
  return {
    listRoutes: async () => {
      const { view } = store;
      return listRoutes({
        view,
        nowMs: clock.now(),
        observed: edge?.(),
        desiredTasks: ({ id }) => statusOf(view, id).desiredTasks,
      });
    },
    getRouteAuthority: async () => {
      const { certPem } =
        routeAuthorityOf(store.view) ??
        (await store.update(
          (tx) => ensureRouteAuthority(tx, clock.now(), random),
          systemActor('certificates'),
        ));
      return { certificate: certPem };
    },
    renewRouteAuthority: async () => {
      const { certPem } = await store.update((tx) => renewRouteAuthority(tx, clock.now(), random));
      return { certificate: certPem };
    },
  };
}
