/** Keeps requests that remove something working on a full disk, and explains those that fail. */

import { diskProblemOf, isSystemError } from '#lib/disk/problem';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import type { Route } from '../../http/router.ts';
import type { Routes } from '../deps.ts';

/** Whether the request frees space on this node, or ends what fills it. */
function freesSpace({ verb, pattern }: Route): boolean {
  if (verb === 'DELETE')
    return /^\/(containers|images|(shoal\/v1\/)?volumes|networks|plugins|services)\//.test(pattern);
  return verb === 'POST' && /\/(prune|stop|kill|leave)$/.test(pattern);
}

function reasonOf(error: unknown): string {
  if (isShoalError(error)) return error.message;
  const { syscall, path } = error as NodeJS.ErrnoException;
  return syscall === 'mkdir' ? `cannot create ${path}` : explain(error);
}

export function withFullDisk(disk: NodeDisk | undefined, routes: Routes): Routes {
  if (disk === undefined) return routes;
  return routes.map((route) => {
    if (route.verb === 'GET' || route.verb === 'HEAD') return route;
    const needsRoom = freesSpace(route);
    return {
      ...route,
      handle: async (deps, request) => {
        if (needsRoom) await disk.makeRoom();
        try {
          return await route.handle(deps, request);
        } catch (error) {
          const isOfDisk = diskProblemOf(error) !== undefined;
          if (!isOfDisk && !isSystemError(error)) throw error;
          // A recursive `mkdir` reports a read-only disk as ENOENT, so the disk decides.
          const problem = await disk.check();
          if (problem === undefined && (isShoalError(error) || !isOfDisk)) throw error;
          const reason = reasonOf(error);
          const message = problem === undefined ? reason : `${problem.summary}: ${reason}`;
          const code = isShoalError(error) ? error.code : 'resource_exhausted';
          throw new ShoalError(code, message, { cause: error });
        }
      },
    };
  });
}
