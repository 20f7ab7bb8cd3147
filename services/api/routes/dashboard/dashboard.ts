/** The routes that exist for the dashboard. For all else it uses the routes of other clients. */

import { assetsDirectory } from '#services/dashboard/assets';
import type { Route } from '../../http/router.ts';
import type { RouteDeps } from '../deps.ts';
import { overviewRoutes } from './overview.ts';
import { pageRoutes } from './page.ts';

export function dashboardRoutes(deps: RouteDeps): readonly Route[] {
  return [...overviewRoutes(deps), ...pageRoutes(assetsDirectory)];
}
