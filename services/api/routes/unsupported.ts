/**
 * Routes of Docker's API that are not supported. Each answers with the reason and an alternative
 * instead of a bare 404.
 */
import { ShoalError } from '#lib/errors';
import type { ApiRequest } from '../http/request.ts';
import { type RouteDeps, type Routes, route } from './deps.ts';

const noClusterVolumes =
  'cluster volumes are not available yet: use volumes of the nodes or bind mounts';
const noPlugins = 'plugins are not available: volumes and networks are built in';

function refusal(why: string): () => never {
  return () => {
    throw new ShoalError('unimplemented', why);
  };
}

/**
 * There are no plugins. Looking for one must be a 404: `docker inspect NAME` asks for every kind of
 * object in turn, and any other error would end its search.
 */
function missingPlugin(_deps: RouteDeps, request: ApiRequest): never {
  throw new ShoalError('not_found', `plugin "${request.param('name')}" not found: ${noPlugins}`);
}

const plugin = '/plugins/{name*}';

export const unsupportedRoutes: Routes = [
  route('PUT', '/volumes/{name}', refusal(noClusterVolumes), { role: 'admin' }),
  route('GET', '/plugins/privileges', refusal(noPlugins), { role: 'admin' }),
  route('POST', '/plugins/pull', refusal(noPlugins), { role: 'admin' }),
  route('POST', '/plugins/create', refusal(noPlugins), { role: 'admin' }),
  route('GET', `${plugin}/json`, missingPlugin, { role: 'viewer' }),
  route('DELETE', plugin, missingPlugin, { role: 'admin' }),
  ...['enable', 'disable', 'upgrade', 'push', 'set'].map((action) =>
    route('POST', `${plugin}/${action}`, missingPlugin, { role: 'admin' }),
  ),
];
