/**
 * Routes of Docker's API that are not supported. Each answers with the reason and an alternative
 * instead of a bare 404.
 */
import { ShoalError } from '#lib/errors';
import type { Route, Verb } from '../http/router.ts';

interface UnsupportedRoute {
  readonly verb: Verb;
  readonly pattern: string;
  readonly why: string;
}

const noClusterVolumes =
  'cluster volumes are not available yet: use volumes of the nodes or bind mounts';
const noPlugins = 'plugins are not available: volumes and networks are built in';

const unsupported: readonly UnsupportedRoute[] = [
  { verb: 'PUT', pattern: '/volumes/{name}', why: noClusterVolumes },
  { verb: 'GET', pattern: '/plugins/privileges', why: noPlugins },
  { verb: 'POST', pattern: '/plugins/pull', why: noPlugins },
  { verb: 'POST', pattern: '/plugins/create', why: noPlugins },
];

/**
 * There are no plugins. Looking for one must be a 404: `docker inspect NAME` asks for every kind of
 * object in turn, and any other error would end its search.
 */
const pluginRoutes: readonly Route[] = [
  { verb: 'GET' as const, action: '/json' },
  { verb: 'DELETE' as const, action: '' },
  ...['/enable', '/disable', '/upgrade', '/push', '/set'].map((action) => ({
    verb: 'POST' as const,
    action,
  })),
].map(({ verb, action }) => ({
  verb,
  pattern: `/plugins/{name*}${action}`,
  handle: (request) => {
    throw new ShoalError('not_found', `plugin "${request.param('name')}" not found: ${noPlugins}`);
  },
}));

export function unsupportedRoutes(): readonly Route[] {
  const routes = unsupported.map(({ why, ...route }) => ({
    ...route,
    handle: () => {
      throw new ShoalError('unimplemented', why);
    },
  }));
  return [...routes, ...pluginRoutes];
}
