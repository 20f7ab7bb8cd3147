/**
 * `/shoal/v1/dry-runs`: the routes of services, networks, secrets and configs on a copy of the
 * cluster. They have their own paths, which an older daemon does not know: it would ignore a
 * parameter or a header and make the change.
 */
import { must } from '#lib/assert';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type Route, routeMaker } from '../../http/router.ts';
import { secretAndConfigRoutes } from '../cluster/secrets-and-configs.ts';
import { serviceRoutes } from '../cluster/services.ts';
import type { RouteDeps } from '../deps.ts';
import { networkRoutes } from '../network/networks.ts';
import { dryRunBackend } from './backend.ts';

export const dryRunsPath = '/shoal/v1/dry-runs';
const dryRunPath = `${dryRunsPath}/{run}`;

type Pattern = Pick<Route, 'verb' | 'pattern'>;

/** The routes that also exist below `dryRunPath`. They change nothing but the cluster's store. */
export const coveredRoutes: readonly Pattern[] = [
  ...['/services', '/networks', '/secrets', '/configs'].flatMap((list): Pattern[] => [
    { verb: 'GET', pattern: list },
    { verb: 'POST', pattern: `${list}/create` },
    { verb: 'GET', pattern: `${list}/{id}` },
    { verb: 'DELETE', pattern: `${list}/{id}` },
  ]),
  ...['/services', '/secrets', '/configs'].map(
    (list): Pattern => ({ verb: 'POST', pattern: `${list}/{id}/update` }),
  ),
];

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
  const route = routeMaker(deps);
  const covered = coveredRoutes.map(
    ({ verb, pattern }): Route => ({
      verb,
      pattern: dryRunPath + pattern,
      role: 'operator',
      description: `Answers \`${verb} ${pattern}\` from the copy of a dry run.`,
      handle: (request) => {
        const routes = deps.dryRuns.routesOf(request.param('run'), deps.user);
        const route = routes.find((one) => one.verb === verb && one.pattern === pattern);
        return must(route, 'a dry run has the routes that it covers').handle(request);
      },
    }),
  );
  return [
    route('POST', dryRunsPath, open, {
      role: 'operator',
      description: 'Opens a dry run on a copy of the cluster, and returns its ID.',
    }),
    route('DELETE', dryRunPath, close, { role: 'operator', description: 'Ends a dry run.' }),
    ...covered,
  ];
}
