/**
 * Records the requests that reach into containers or take data out of the swarm. Changes of the
 * cluster's objects need no entry here: their commits name the actor.
 */
import { isLocalActor } from '#model/events/actor';
import type { Answer } from '../http/answer.ts';
import type { ApiRequest } from '../http/request.ts';
import type { Route } from '../http/router.ts';
import type { RouteDeps, Routes } from '../routes/deps.ts';

type Kind = readonly [type: string, action: string];

export const auditedRoutes: Readonly<Record<string, Kind>> = {
  'POST /containers/{id}/exec': ['container', 'exec'],
  'POST /containers/{id}/attach': ['container', 'attach'],
  'GET /containers/{id}/attach/ws': ['container', 'attach'],
  'GET /containers/{id}/archive': ['container', 'copy-from'],
  'PUT /containers/{id}/archive': ['container', 'copy-to'],
  'GET /containers/{id}/export': ['container', 'export'],
  'POST /shoal/v1/services/{id}/exec': ['service', 'exec'],
  'POST /shoal/v1/services/{id}/run': ['service', 'run'],
  'DELETE /shoal/v1/services/{id}/run': ['service', 'end-commands'],
  'POST /shoal/v1/services/{id}/debug': ['service', 'debug'],
  'POST /shoal/v1/services/{id}/connect': ['service', 'port-forward'],
  'GET /shoal/v1/services/{id}/archive': ['service', 'copy-from'],
  'PUT /shoal/v1/services/{id}/archive': ['service', 'copy-to'],
  'DELETE /shoal/v1/volumes/{name}': ['volume', 'remove'],
  'GET /shoal/v1/volumes/{name}/archive': ['volume', 'backup'],
  'PUT /shoal/v1/volumes/{name}/archive': ['volume', 'restore'],
  'GET /shoal/v1/volumes/{name}/backup/archive': ['volume', 'copy-from-backup'],
  'POST /shoal/v1/cluster/backup': ['cluster', 'backup'],
  'POST /shoal/v1/cluster/restore': ['cluster', 'restore'],
  'POST /shoal/v1/routes/ca/renew': ['cluster', 'renew-route-ca'],
  'GET /shoal/v1/takeover': ['takeover', 'read'],
  'POST /shoal/v1/takeover/sync': ['takeover', 'sync'],
  'POST /shoal/v1/takeover/compare': ['takeover', 'compare'],
  'POST /shoal/v1/plugins/adopt': ['takeover', 'adopt-plugin'],
  'GET /swarm/unlockkey': ['cluster', 'read-unlock-key'],
};

/** These make no commit. They are recorded for users only: local tools make them all day. */
function changesNode({ verb, pattern }: Route): boolean {
  if (verb === 'GET' || verb === 'HEAD' || /\/(wait|resize)$/.test(pattern)) return false;
  if (/^\/shoal\/v1\/takeover\/(containers|networks|port|settings|steps)\b/.test(pattern))
    return true;
  return /^\/(containers|images|volumes|plugins|build|grpc|session|commit|swarm\/leave)\b/.test(
    pattern,
  );
}

function record(deps: RouteDeps, route: Route, request: ApiRequest): void {
  const { actor } = request;
  const kind = auditedRoutes[`${route.verb} ${route.pattern}`];
  const isLocal = actor === undefined || isLocalActor(actor);
  if (kind === undefined && isLocal) return;
  const [type, action] = kind ?? ['request', 'allow'];
  const object =
    request.param('id') || request.param('name') || deps.backend.swarm.membership().clusterId;
  const attributes = {
    via: isLocal ? '' : deps.backend.machine().hostname,
    path: request.text('path'),
    node: request.text('node'),
    ...request.audited,
  };
  const id = kind === undefined ? `${route.verb} ${request.path}` : object;
  deps.events.audit({ actor, type, action, id, attributes });
}

/** A request is recorded once its route has accepted it. */
export function withAudit(routes: Routes): Routes {
  return routes.map((route) => {
    if (!(`${route.verb} ${route.pattern}` in auditedRoutes || changesNode(route))) return route;
    const handle = async (deps: RouteDeps, request: ApiRequest): Promise<Answer> => {
      const answer = await route.handle(deps, request);
      record(deps, route, request);
      return answer;
    };
    return { ...route, handle };
  });
}
