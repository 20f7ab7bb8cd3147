/**
 * Decides which bind mounts keep data on their node, so that their replica waits for that node. What
 * the node has seen counts first, and otherwise the paths decide. In doubt, a folder has data.
 */
import { type Mount, MountType, type ServiceSpec, type Task } from '#proto/gen/swarm';
import { mayLeaveVolumes } from './away.ts';
import { localDataOf } from './local-data.ts';
import { nodeBoundSources } from './node-bound.ts';
import { normalSource } from './normal-path.ts';
import { type BindPaths, roleOfBind } from './path-roles.ts';

/** What a node has found at the source of a bind mount. The values are stored and never change. */
export type FolderKind = 'data' | 'configuration' | 'shared';

/** By source. A Docker Engine reports none. */
export type FolderKinds = Readonly<Record<string, string>>;

export function kindByPaths(bind: BindPaths): FolderKind {
  const role = roleOfBind(bind);
  return role === 'data' || role === 'settings' ? 'data' : 'configuration';
}

/** For a writable mount. */
export function keepsData(bind: BindPaths, kinds: FolderKinds = {}): boolean {
  const kind = kinds[normalSource(bind.source)] || kindByPaths(bind);
  return kind !== 'configuration' && kind !== 'shared';
}

export function folderKindsOf({ status }: Pick<Task, 'status'>): FolderKinds {
  return status?.container?.folderKinds ?? {};
}

/** What the nodes of several tasks say. A share counts as one even on the node that serves it. */
export function commonKinds(all: readonly FolderKinds[]): FolderKinds {
  const order = ['configuration', 'data', 'shared'];
  const entries = all.flatMap((kinds) => Object.entries(kinds));
  return Object.fromEntries(entries.sort(([, a], [, b]) => order.indexOf(a) - order.indexOf(b)));
}

/** The task's bind mounts with data. */
export function dataFoldersOf(
  task: Pick<Task, 'spec' | 'status'>,
  service: ServiceSpec | undefined,
  kinds: FolderKinds = folderKindsOf(task),
): Mount[] {
  return localDataOf(task.spec, service).filter(
    (mount) => mount.type === MountType.BIND && keepsData(mount, kinds),
  );
}

/** The folders for which the task's successor waits. Their sources may be templates. */
export function awaitedFoldersOf(task: Task, service: ServiceSpec | undefined): string[] {
  const sources = dataFoldersOf(task, service).map(({ source }) => normalSource(source));
  return sources.length > 0 && mayLeaveVolumes(task, service?.annotations?.labels) ? [] : sources;
}

/** Whether the task has data that another node lacks, in a volume or in a folder. */
export function hasLocalData(
  task: Pick<Task, 'spec' | 'status'>,
  service: ServiceSpec | undefined,
): boolean {
  return nodeBoundSources(task.spec).length > 0 || dataFoldersOf(task, service).length > 0;
}
