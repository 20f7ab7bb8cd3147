/** Removes a volume of this node, for its own API and for managers. */

import { isShoalError } from '#lib/errors';
import type { Handlers } from '#lib/rpc/types';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import { endedTaskContainers, usersOf } from '#machine/volumes/volume-users';
import {
  type AgentService,
  createRemoveNodeVolumeResponse,
  type RemoveNodeVolumeRequest,
} from '#proto/gen/shoal';
import type { Backend } from '../../backend.ts';

export async function readUsers(backend: Backend, name: string): Promise<readonly string[]> {
  const listed = usersOf(name, await backend.containers.list(), backend.tasks());
  return [...listed, ...backend.containers.damagedUsers(name)];
}

/**
 * The containers of ended tasks hold a volume only while a replica may need it. Otherwise they would
 * keep a user from removing a copy that a replica has left.
 */
async function readHolders(
  backend: Backend,
  name: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const ended = endedTaskContainers(await backend.containers.list(), backend.tasks());
  const users = await readUsers(backend, name);
  if (users.length === 0 || !users.every((id) => ended.has(id))) return users;
  const needed = await backend.findNeededVolumes([name], signal).catch(() => [name]);
  if (needed.length > 0) return users;
  // A task may have arrived while the leader answered.
  return (await readUsers(backend, name)).filter((id) => !ended.has(id));
}

export async function removeVolume(
  backend: Backend,
  { name, force }: Pick<RemoveNodeVolumeRequest, 'name' | 'force'>,
  signal: AbortSignal,
): Promise<void> {
  const users = await readHolders(backend, name, signal);
  try {
    await backend.localVolumes.remove(name, users);
  } catch (error) {
    if (!isShoalError(error, 'not_found')) throw error;
    const isRemovedThere = await backend.pluginVolumes?.remove(name, users, force);
    if (isRemovedThere !== true && !force) throw error;
  }
}

export function removalCalls(
  backend: () => Backend,
  disk: Pick<NodeDisk, 'makeRoom'>,
): Handlers<typeof AgentService> {
  return {
    async removeVolume(request, { signal }) {
      await disk.makeRoom();
      await removeVolume(backend(), request, signal);
      return createRemoveNodeVolumeResponse({});
    },
  };
}
