/**
 * `/shoal/v1/dry-runs`: the routes of services, networks, secrets and configs on a copy of the
 * cluster. They have their own paths, which a Docker Engine does not know: it would ignore a
 * parameter or a header and make the change.
 */
import { must } from '#lib/assert';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Handler, Route } from '../../http/router.ts';
import { secretAndConfigRoutes } from '../cluster/secrets-and-configs.ts';
import { serviceRoutes } from '../cluster/services.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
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
  { verb: 'POST', pattern: '/shoal/v1/services/{id}/rollback' },
];

async function open(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const ID = await deps.dryRuns.open(deps.user, (charge) => dryRunBackend(deps, request, charge));
  return json({ ID }, 201);
}

function close({ dryRuns, user }: RouteDeps, request: ApiRequest): Answer {
  dryRuns.close(request.param('run'), user);
  return empty(204);
}

const originals = [...serviceRoutes, ...networkRoutes, ...secretAndConfigRoutes];

function onCopy({ verb, pattern }: Pattern): Route<RouteDeps> {
  const original = originals.find((one) => one.verb === verb && one.pattern === pattern);
  const { handle } = must(original, 'a dry run covers routes that exist');
  const answer: Handler<RouteDeps> = (deps, request) =>
    handle({ ...deps, backend: deps.dryRuns.backendOf(request.param('run'), deps.user) }, request);
  const description = `Runs \`${verb} ${pattern}\` on the dry run's copy of the cluster.`;
  return route(verb, dryRunPath + pattern, answer, { role: 'operator', description });
}

export const dryRunRoutes: Routes = [
  route('POST', dryRunsPath, open, {
    role: 'operator',
    description: 'Opens a dry run on a copy of the cluster, and returns its ID.',
  }),
  route('DELETE', dryRunPath, close, { role: 'operator', description: 'Ends a dry run.' }),
  ...coveredRoutes.map(onCopy),
];
