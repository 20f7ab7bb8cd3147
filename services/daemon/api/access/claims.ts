/**
 * Records the name that a client of the unix socket gives for its user. That client is an admin with
 * or without a name. The listeners on the network do not pass through here, and ignore the header.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { claimHeader, claimingActor } from '#model/events/actor';
import type { Match, Route } from '../http/router.ts';
import type { RouteDeps } from '../routes/deps.ts';

export function withClaim(match: Match<RouteDeps>, headers: IncomingHttpHeaders): Match<RouteDeps> {
  const name = headers[claimHeader];
  if (typeof name !== 'string' || name === '') return match;
  const { route } = match;
  const handle: Route<RouteDeps>['handle'] = (deps, request) => {
    request.actor = claimingActor(deps.backend.machine().hostname, name);
    return route.handle(deps, request);
  };
  return { ...match, route: { ...route, handle } };
}
