/**
 * Routes of Docker's API that are not supported. Each answers with the reason and an alternative
 * instead of a bare 404.
 */
import { ShoalError } from '#lib/errors';
import type { ApiRequest } from '../http/request.ts';
import type { Route } from '../http/router.ts';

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
function missingPlugin(request: ApiRequest): never {
  throw new ShoalError('not_found', `plugin "${request.param('name')}" not found: ${noPlugins}`);
}

export function unsupportedRoutes(): readonly Route[] {
  const plugin = '/plugins/{name*}';
  return [
    { verb: 'PUT', pattern: '/volumes/{name}', role: 'admin', handle: refusal(noClusterVolumes) },
    { verb: 'GET', pattern: '/plugins/privileges', role: 'admin', handle: refusal(noPlugins) },
    { verb: 'POST', pattern: '/plugins/pull', role: 'admin', handle: refusal(noPlugins) },
    { verb: 'POST', pattern: '/plugins/create', role: 'admin', handle: refusal(noPlugins) },
    { verb: 'GET', pattern: `${plugin}/json`, role: 'viewer', handle: missingPlugin },
    { verb: 'DELETE', pattern: plugin, role: 'admin', handle: missingPlugin },
    ...['enable', 'disable', 'upgrade', 'push', 'set'].map(
      (action): Route => ({
        verb: 'POST',
        pattern: `${plugin}/${action}`,
        role: 'admin',
        handle: missingPlugin,
      }),
    ),
  ];
}
