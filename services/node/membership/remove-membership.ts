/** Removes what a swarm leaves on a node. */

import { join } from 'node:path';
import { containerIdOf } from '#agent/task/executor/container-request';
import { savedTaskIds } from '#agent/worker/task-file';
import type { Disk } from '#lib/disk/disk';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Runtime } from '#machine/runtime/types';
import { taskIdLabel } from '#proto/model/task-name';
import { certificateName } from '../identity/files.ts';
import type { NodeLock } from '../lock/node-lock.ts';
import type { Paths } from '../paths.ts';

/**
 * Removes the containers of the swarm's tasks and their files in /etc, which a task may also have
 * without a container. A failure is logged and does not stop the others.
 */
export async function removeTaskContainers(
  { dataRoot }: Paths,
  { runtime, disk, log }: { readonly runtime: Runtime; readonly disk: Disk; readonly log: Logger },
): Promise<void> {
  const containers = await runtime.containers.list();
  const ours = containers.filter((container) => taskIdLabel in container.labels);
  const saved = await savedTaskIds(disk, join(dataRoot, 'worker', 'tasks'));
  const remove = async (id: string): Promise<void> => {
    await runtime.containers.remove(id);
    await disk.removeTree(join(dataRoot, 'containers', id));
  };
  for (const id of new Set([...ours.map(({ id }) => id), ...saved.map(containerIdOf)])) {
    await remove(id).catch((error: unknown) => {
      log.error('a container of the swarm was not removed', { id, reason: explain(error) });
    });
  }
}

/**
 * Durably removes everything that a membership leaves on disk, and the files with secrets in memory.
 * The node's state and certificate go last: after a crash they make the node ask for another leave.
 */
export async function removeMembership(
  { swarm, dataRoot, execRoot, certificates, raft, raftKey }: Paths,
  { disk, lock }: { readonly disk: Disk; readonly lock: NodeLock },
): Promise<void> {
  const keys = (await disk.list(certificates)).filter((name) => name !== certificateName);
  const first = [...keys.map((name) => join(certificates, name)), raftKey, raft];
  const folders = [join(dataRoot, 'worker'), join(dataRoot, 'network'), join(execRoot, 'secrets')];
  const sync = (): Promise<void> =>
    disk.syncFileSystem(dataRoot, "the removal of the swarm's files");
  for (const path of [...first, ...folders]) await disk.removeTree(path);
  await lock.remove();
  await sync();
  await disk.removeTree(swarm);
  await sync();
}
