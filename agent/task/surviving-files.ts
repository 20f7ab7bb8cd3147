/** Decides whose files a carried volume should have once tasks with other files are gone. Pure. */

import { compareCreation } from '#model/base/creation-order';
import { isActive, isTerminal } from '#model/base/task-state';
import { piecesOf } from '#model/files/carried';
import { isOneOff } from '#model/service/one-off';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { type ContainerSpec, type Task, TaskState, type TaskStatus } from '#proto/gen/swarm';

export interface TaskWithStatus {
  readonly task: Task;
  readonly status: TaskStatus;
}

interface Carrier extends TaskWithStatus {
  readonly spec: ContainerSpec;
  readonly volume: string;
  readonly archive: string;
}

export interface Survivor extends Carrier {
  /** Whether the volume's newest task has failed, so that even the files of a job must go. */
  readonly followsFailure: boolean;
}

export function isMeantToEnd(task: Task): boolean {
  return task.jobIteration !== undefined || isOneOff(task);
}

function carriersOf({ task, status }: TaskWithStatus): Carrier[] {
  const spec = task.spec?.container;
  return readStored(spec?.labels, settings.filesVolumes).flatMap(({ volume, archive }) =>
    spec && archive ? { task, status, spec, volume, archive } : [],
  );
}

function versionOf({ spec, archive }: Carrier): string {
  return piecesOf(spec, archive)
    .map(({ secretId }) => secretId)
    .join();
}

/** A running task for each volume whose remaining tasks all carry the same files. */
export function survivorsOf(tasks: readonly TaskWithStatus[]): Survivor[] {
  return [...Map.groupBy(tasks.flatMap(carriersOf), ({ volume }) => volume).values()].flatMap(
    (all) => {
      const left = all.filter(({ status }) => !isTerminal(status.state));
      const survivor = left.find(
        ({ task, status }) =>
          status.state === TaskState.RUNNING && isActive(task.desiredState) && !isMeantToEnd(task),
      );
      if (survivor === undefined || new Set(left.map(versionOf)).size > 1) return [];
      const newest = all.toSorted((a, b) => compareCreation(a.task, b.task)).at(-1);
      return { ...survivor, followsFailure: newest?.status.state === TaskState.FAILED };
    },
  );
}
