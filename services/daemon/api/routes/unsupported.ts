/**
 * Routes of Docker's API that are not supported. Each answers with the reason and an alternative
 * instead of a bare 404.
 */
import { ShoalError } from '#lib/errors';
import { type Routes, route } from './deps.ts';

const noClusterVolumes =
  'cluster volumes are not available yet: use volumes of the nodes or bind mounts';

function refusal(why: string): () => never {
  return () => {
    throw new ShoalError('unimplemented', why);
  };
}

export const unsupportedRoutes: Routes = [
  route('PUT', '/volumes/{name}', refusal(noClusterVolumes), { role: 'admin' }),
];
