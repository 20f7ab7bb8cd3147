/** Removes what a swarm leaves on a node. */

import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { explain, ShoalError, unlessMissing } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { TaskFiles } from '#machine/containers/task-files';
import { nothingToServe } from '#machine/edge/nothing';
import type { EdgeProxy } from '#machine/edge/types';
import { type FloatingHost, noAddresses } from '#machine/floating/types';
import type { Runtime } from '#machine/runtime/types';
import { taskIdLabel } from '#model/base/task-name';
import type { Paths } from '#services/shared/host/paths';
import { takeoverFilePath } from '#services/shared/host/paths';
import { certificateName } from '../identity/files.ts';
import type { NodeLock } from '../lock/node-lock.ts';
import { type ClonedVolumesDeps, setClonedVolumesAside } from './cloned-volumes.ts';

export const leaveUnfinished =
  'this node has not finished leaving its swarm: run "docker swarm leave" again; with --force it ' +
  'then leaves even if containers or networks of the swarm cannot be removed';

function unfinishedLeave(what: string, error: unknown): ShoalError {
  return new ShoalError('unavailable', `${what} (${explain(error)}), so ${leaveUnfinished}`);
}

/**
 * Removes the swarm's containers, their logs and anonymous volumes, and the files in /etc that a task may
 * have without a container. After a failure it tries the others, and then rejects with `unavailable`.
 */
async function removeTaskContainers(machine: RemoveSwarmDeps['machine']): Promise<void> {
  const { runtime, taskFiles, standalone } = machine;
  const failures: unknown[] = [];
  const failed = (error: unknown): [] => {
    failures.push(error);
    return [];
  };
  const containers = await runtime.containers.list().catch(failed);
  const ours = containers.filter((container) => taskIdLabel in container.labels);
  for (const { id, labels } of ours) {
    const removeFiles = (): Promise<void> => taskFiles.remove(labels[taskIdLabel] ?? '', id);
    await runtime.containers.remove(id).then(removeFiles).catch(failed);
  }
  await taskFiles.removeStrays((id) => standalone.has(id)).catch(failed);
  await runtime.logHistory?.leave().catch(failed);
  if (failures.length === 0) return;
  throw unfinishedLeave('containers of the swarm may still run', failures[0]);
}

interface RemoveMembershipDeps {
  readonly disk: Disk;
  readonly lock: NodeLock;
  readonly machine: { readonly volumes: { readonly links: { areShared(): Promise<boolean> } } };
}

/**
 * Durably removes everything that a membership leaves on disk, and the files with secrets in memory.
 * The node's state and certificate go last: after a crash they make the node ask for another leave.
 */
export async function removeMembership(
  { swarm, dataRoot, execRoot, certificates, raft, raftKey, accessLogs }: Paths,
  { disk, lock, machine }: RemoveMembershipDeps,
): Promise<void> {
  const keys = (await disk.list(certificates)).filter((name) => name !== certificateName);
  const first = [...keys.map((name) => join(certificates, name)), raftKey, raft];
  const folders = [
    join(dataRoot, 'worker'),
    join(dataRoot, 'network'),
    accessLogs,
    join(execRoot, 'secrets'),
  ];
  const sync = async (): Promise<void> => {
    for (const each of [certificates, swarm, dataRoot, join(dataRoot, 'containers')]) {
      await unlessMissing(disk.syncDirectory(each));
    }
  };
  for (const path of [...first, ...folders]) await disk.removeTree(path);
  // Before it uses a shared volume, the node asks the Engine that this file names.
  if (!(await machine.volumes.links.areShared())) await disk.remove(takeoverFilePath(dataRoot));
  await lock.remove();
  await sync();
  await disk.removeTree(swarm);
  await sync();
}

export interface RemoveSwarmDeps extends RemoveMembershipDeps {
  readonly log: Logger;
  readonly machine: RemoveMembershipDeps['machine'] &
    ClonedVolumesDeps['machine'] & {
      readonly runtime: Runtime;
      readonly edgeProxy: Pick<EdgeProxy, 'apply'>;
      readonly floating: Pick<FloatingHost, 'apply'>;
      readonly taskFiles: Pick<TaskFiles, 'remove' | 'removeStrays'>;
      readonly volumeWork: { releaseAll(): Promise<void> };
      readonly imageGate: { leave(): Promise<void> };
      readonly defaultUserns: { set(isPrivate: boolean): Promise<void> };
      readonly standalone: { has(id: string): boolean };
      readonly networks: { leave(): Promise<void>; removeTunnels(): Promise<void> };
    };
}

/** Removes the proxy, containers, networks and files of the swarm from a node that has stopped. */
export async function removeSwarm(
  paths: Paths,
  deps: RemoveSwarmDeps,
  mayKeepRemnants: boolean,
): Promise<void> {
  const { log, machine } = deps;
  const failed = (error: unknown): void => {
    if (!mayKeepRemnants) throw error;
    log.error('this node leaves by force', { reason: explain(error) });
  };
  const unfinished = (what: string) => (error: unknown) => failed(unfinishedLeave(what, error));
  await machine.floating
    .apply(noAddresses)
    .catch(unfinished('this node may still hold the floating addresses'));
  await machine.edgeProxy
    .apply(nothingToServe)
    .catch(unfinished('the proxy may still serve the routes of the swarm'));
  await removeTaskContainers(machine).catch(failed);
  await machine.volumeWork
    .releaseAll()
    .catch(unfinished('volumes may still be locked for a move or a restore'));
  if ((await deps.disk.stat(paths.cloneMark)) !== undefined) {
    await setClonedVolumesAside(deps).catch(
      unfinished('the volumes of this clone were not set aside'),
    );
  }
  await machine.networks.leave();
  await machine.networks
    .removeTunnels()
    .catch(unfinished('networks of the swarm may still be open'));
  await machine.imageGate.leave();
  await machine.defaultUserns.set(false);
  await removeMembership(paths, deps);
  log.info('this node has left the swarm');
}
