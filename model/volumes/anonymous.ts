/** The anonymous volumes of tasks: their names, and which of their files matter. */
import { sha256Hex } from '#lib/sha256';
import {
  type Mount,
  MountType,
  type ServiceSpec,
  type Task,
  type TaskSpec,
} from '#proto/gen/swarm';
import { isTerminal, observedState } from '../base/task-state.ts';
import { isOneOff } from '../service/one-off.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { isDisposable } from './away.ts';
import { isDataPath } from './data-mounts.ts';
import { normalPath } from './normal-path.ts';

/** How long a node keeps files that no task gets again: longer than a weekend with holidays. */
export const discardedKeptDays = 7;
export const discardedKeptMs = discardedKeptDays * 24 * 60 * 60_000;

/** Each status of a task has these paths, so they must stay small. */
export const anonymousPathsMax = 8;

/** Derived from the task that creates it, so that preparing that task twice creates one volume. */
export function anonymousVolumeName(firstTaskId: string, target: string): string {
  return sha256Hex(`${firstTaskId} ${target}`);
}

/** The task that has created this task's anonymous volumes: an earlier one of its replica, or itself. */
export function firstTaskIdOf({ id, nodeId, inheritance }: Task): string {
  return inheritance?.nodeId === nodeId ? inheritance.firstTaskId : id;
}

export function mountAt(spec: TaskSpec | undefined, path: string): Mount | undefined {
  return spec?.container?.mounts.find(({ target }) => normalPath(target) === normalPath(path));
}

/** Whether what a task writes to the mount outlasts the task. */
export function keepsData({ type, source, readonly }: Mount): boolean {
  if (readonly || source === '') return false;
  return type === MountType.BIND ? isDataPath(source) : type === MountType.VOLUME;
}

/**
 * The mount that was meant to get the files of the image's `VOLUME` at `path`: the nearest one above
 * it, if that keeps data. A spec that itself has an anonymous volume at `path` means it that way.
 */
export function coveringMount(spec: TaskSpec | undefined, path: string): Mount | undefined {
  if (mountAt(spec, path) !== undefined) return undefined;
  const [nearest] = (spec?.container?.mounts ?? [])
    .filter(({ target }) => normalPath(path).startsWith(`${normalPath(target)}/`))
    .sort((a, b) => normalPath(b.target).length - normalPath(a.target).length);
  return nearest && keepsData(nearest) ? nearest : undefined;
}

/** False for the files of a job, and if a label says that they are a cache or can be made again. */
export function filesMatter(spec: ServiceSpec | undefined, path: string): boolean {
  if ((spec?.replicatedJob ?? spec?.globalJob) !== undefined || isDisposable(spec)) return false;
  const caches = readStored(spec?.annotations?.labels, settings.volumesShared);
  return !caches.map(normalPath).includes(normalPath(path));
}

/** Empty for a task that has ended, and for one whose files are not meant to last. */
export function anonymousPathsIn(task: Task, spec: ServiceSpec | undefined): readonly string[] {
  const paths = task.status?.container?.anonymousPaths ?? [];
  if (paths.length === 0 || isTerminal(observedState(task)) || isOneOff(task)) return [];
  return paths.filter((path) => filesMatter(spec, path));
}

/** Those of `anonymousPathsIn` in which the task's node has seen written files. */
export function writtenPathsIn(task: Task, spec: ServiceSpec | undefined): readonly string[] {
  const written = task.status?.container?.writtenPaths ?? [];
  return anonymousPathsIn(task, spec).filter((path) => written.includes(path));
}
