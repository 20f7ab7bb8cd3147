/**
 * Lets requests about the cluster wait for a manager that starts. Docker answers `_ping` only when it
 * can serve them, so clients send them right after that, and do not try again.
 */
import { poll } from '#lib/poll';
import type { Routes } from '../deps.ts';

/** A manager starts in 1 to 2 s. After this time, the route says why it cannot answer. */
const startWaitMs = 10_000;
const startPollMs = 20;

/** Without the manager, the swarm's networks would seem to be gone. */
const clusterPaths =
  /^\/(swarm(\/update|\/unlockkey)?$|nodes|services|tasks|secrets|configs|networks)/;

export function afterManagerStart(routes: Routes): Routes {
  return routes.map((route) => {
    if (!clusterPaths.test(route.pattern)) return route;
    return {
      ...route,
      handle: async (deps, request) => {
        const polling = { limitMs: startWaitMs, pauseMs: startPollMs, signal: request.signal };
        await poll(deps.clock, polling, () => !deps.backend.swarm.isManagerStarting());
        return route.handle(deps, request);
      },
    };
  });
}
