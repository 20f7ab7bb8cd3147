/** Reaches a volume on whichever node has it. Docker's own routes know only those of one node. */
import { visible } from '#lib/text/visible';
import { hasStatus, isUnknownPath, type Json, path } from '#services/shared/client/api';
import type { Context } from '../../context.ts';

/** Falls back on Docker's route if the daemon lacks Shoal's, unless a `node` is named. */
export async function callOnVolume<T>(
  name: string,
  node: string | undefined,
  call: (route: string) => Promise<T>,
): Promise<T> {
  const route = path`/volumes/${name}`;
  try {
    return await call(`/shoal/v1${route}`);
  } catch (error) {
    // On Docker's route, a daemon would ignore the node and take its own volume.
    if (node !== undefined || !(isUnknownPath(error) || hasStatus(error, 405))) throw error;
    return call(route);
  }
}

export async function inspectVolume(context: Context, name: string, node?: string): Promise<Json> {
  const client = context.client();
  const volume = await callOnVolume(name, node, (route) => client.get<Json>(route, { node }));
  // Its mount point is a path of another machine.
  if (node === undefined && typeof volume.Hostname === 'string') {
    context.note(visible(`Note: volume ${name} is on node ${volume.Hostname}`).concat('\n'));
  }
  return volume;
}
