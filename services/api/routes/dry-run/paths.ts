/** The paths of dry runs, for the routes and their access rule. */
import type { Route } from '../../http/router.ts';

export const dryRunsPath = '/shoal/v1/dry-runs';
export const dryRunPath = `${dryRunsPath}/{run}`;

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
