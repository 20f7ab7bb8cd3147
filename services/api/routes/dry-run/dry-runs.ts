/**
 * `/shoal/v1/dry-runs`: the routes of services, networks, secrets and configs on a copy of the
 * cluster. They have their own paths, which an older daemon does not know: it would ignore a
 * parameter or a header and make the change.
 */
import { must } from '#lib/assert';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Route } from '../../http/router.ts';
import { secretAndConfigRoutes } from '../cluster/secrets-and-configs.ts';
import { serviceRoutes } from '../cluster/services.ts';
import type { RouteDeps } from '../deps.ts';
import { networkRoutes } from '../network/networks.ts';
import { dryRunBackend } from './backend.ts';
import { coveredRoutes, dryRunPath, dryRunsPath } from './paths.ts';

async function open(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const ID = await deps.dryRuns.open(deps.user, async (charge) => {
    const own = { ...deps, backend: await dryRunBackend(deps, request, charge) };
    return [...serviceRoutes(own), ...networkRoutes(own), ...secretAndConfigRoutes(own)];
  });
  return json({ ID }, 201);
}

function close({ dryRuns, user }: RouteDeps, request: ApiRequest): Answer {
  dryRuns.close(request.param('run'), user);
  return empty(204);
}

export function dryRunRoutes(deps: RouteDeps): readonly Route[] {
  const covered = coveredRoutes.map(
    ({ verb, pattern }): Route => ({
      verb,
      pattern: dryRunPath + pattern,
      handle: (request) => {
        const routes = deps.dryRuns.routesOf(request.param('run'), deps.user);
        const route = routes.find((one) => one.verb === verb && one.pattern === pattern);
        return must(route, 'a dry run has the routes that it covers').handle(request);
      },
    }),
  );
  return [
    { verb: 'POST', pattern: dryRunsPath, handle: (request) => open(deps, request) },
    { verb: 'DELETE', pattern: dryRunPath, handle: (request) => close(deps, request) },
    ...covered,
  ];
}
