import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { Router } from '../http/router.ts';
import type { RouteDeps } from './deps.ts';
import { routeTable } from './table.ts';
import { unsupportedRoutes } from './unsupported.ts';

/** Every path of Docker's API 1.50, by method. */
const dockerApi: Readonly<Record<string, string>> = {
  GET: `/containers/json /containers/x/json /containers/x/top /containers/x/logs /containers/x/changes
    /containers/x/export /containers/x/stats /containers/x/attach/ws /containers/x/archive
    /images/json /images/a/b:1/json /images/a/b:1/history /images/search /images/a/b:1/get /images/get
    /info /version /_ping /events /system/df /exec/x/json /volumes /volumes/x /networks /networks/x
    /plugins /plugins/privileges /plugins/a/b:1/json /nodes /nodes/x /swarm /swarm/unlockkey /services
    /services/x /services/x/logs /tasks /tasks/x /tasks/x/logs /secrets /secrets/x /configs /configs/x
    /distribution/a/b:1/json`,
  HEAD: '/_ping /containers/x/archive',
  PUT: '/containers/x/archive /volumes/x',
  POST: `/containers/create /containers/x/resize /containers/x/start /containers/x/stop
    /containers/x/restart /containers/x/kill /containers/x/update /containers/x/rename
    /containers/x/pause /containers/x/unpause /containers/x/attach /containers/x/wait
    /containers/prune /build /build/prune /images/create /images/a/b:1/push /images/a/b:1/tag
    /images/prune /auth /commit /images/load /containers/x/exec /exec/x/start /exec/x/resize
    /volumes/create /volumes/prune /networks/create /networks/x/connect /networks/x/disconnect
    /networks/prune /plugins/pull /plugins/a/b:1/enable /plugins/a/b:1/disable /plugins/a/b:1/upgrade
    /plugins/create /plugins/a/b:1/push /plugins/a/b:1/set /nodes/x/update /swarm/init /swarm/join
    /swarm/leave /swarm/update /swarm/unlock /services/create /services/x/update /secrets/create
    /secrets/x/update /configs/create /configs/x/update /session`,
  DELETE: `/containers/x /images/a/b:1 /volumes/x /networks/x /plugins/a/b:1 /nodes/x /services/x
    /secrets/x /configs/x`,
};

test("routes: every path of Docker's API → an answer or a reason, never 405 or an unknown path", () => {
  const router = new Router(routeTable);
  for (const [method, paths] of Object.entries(dockerApi)) {
    for (const path of paths.split(/\s+/)) {
      assert.doesNotThrow(() => router.find(method, path), `${method} ${path}`);
    }
  }
});

test('unsupported routes: → a reason', async () => {
  const router = new Router(unsupportedRoutes);
  const outcome = async (method: string, path: string): Promise<string> => {
    const { route, params } = router.find(method, path);
    try {
      const request = { param: (name: string) => params[name] ?? '' };
      await route.handle({} as RouteDeps, request as Parameters<typeof route.handle>[1]);
    } catch (error) {
      if (isShoalError(error)) return `${error.code}: ${error.message}`;
      throw error;
    }
    return 'answered';
  };
  assert.match(await outcome('PUT', '/volumes/x'), /^unimplemented: cluster volumes are not/);
});

test('routes: a container with the name of an image → 404, so that `inspect` tries images', () => {
  const router = new Router(routeTable);
  assert.throws(() => router.find('GET', '/containers/team/app:1/json'), { status: 404 });
});

test('routes: below /shoal/v1 → each has a description for the manual', () => {
  const own = routeTable.filter(({ pattern }) => pattern.startsWith('/shoal/v1/'));
  assert.ok(own.length > 0);
  for (const { verb, pattern, description = '' } of own) {
    assert.match(description, /^[A-Z].*\.$/, `${verb} ${pattern}`);
  }
});
