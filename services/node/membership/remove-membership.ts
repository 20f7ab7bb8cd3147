/** Removes what a swarm leaves on a node. */

import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Runtime } from '#machine/runtime/types';
import { taskIdLabel } from '#proto/model/task-name';
import type { NodeLock } from '../lock/node-lock.ts';
import type { Paths } from '../paths.ts';

/** Removes the containers of the swarm's tasks. A failure is logged and does not stop the others. */
export async function removeTaskContainers({
  runtime,
  log,
}: {
  readonly runtime: Runtime;
  readonly log: Logger;
}): Promise<void> {
  const containers = await runtime.containers.list();
  const ours = containers.filter((container) => taskIdLabel in container.labels);
  for (const { id } of ours) {
    await runtime.containers.remove(id).catch((error: unknown) => {
      log.error('a container of the swarm was not removed', { id, reason: explain(error) });
    });
  }
}

/** Removes everything that a membership leaves on disk, and the files with secrets in memory. */
export async function removeMembership(
  { swarm, dataRoot, execRoot }: Paths,
  { disk, lock }: { readonly disk: Disk; readonly lock: NodeLock },
): Promise<void> {
  await lock.remove();
  const folders = [join(dataRoot, 'worker'), join(dataRoot, 'network'), join(execRoot, 'secrets')];
  for (const folder of [swarm, ...folders]) await disk.removeTree(folder);
}
