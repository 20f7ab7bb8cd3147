/** Derives a container's state from its record and its containerd task. */
import { Status } from '#proto/gen/containerd/task-types';
import type { ContainerInfo, ContainerState } from '../../runtime/types.ts';
import type { ContainerRecord } from './record.ts';
import type { ObservedTask } from './record-store.ts';

function stateOf(record: ContainerRecord, task: ObservedTask | undefined): ContainerState {
  if (record.exit !== undefined) return 'exited';
  switch (task?.status) {
    case Status.RUNNING:
      return 'running';
    case Status.PAUSED:
    case Status.PAUSING:
      return 'paused';
    case Status.STOPPED:
      return 'exited';
    case Status.UNKNOWN:
      // The shim has not answered within 2 s. The container may still write to its volumes.
      return 'running';
    default:
      // Started but without a task: the task was lost, and its exit is about to be recorded.
      return record.startedAt !== undefined && task === undefined ? 'exited' : 'created';
  }
}

export function containerInfo(
  record: ContainerRecord,
  task: ObservedTask | undefined,
): ContainerInfo {
  const state = stateOf(record, task);
  const isAlive = state === 'running' || state === 'paused';
  const { request } = record;
  return {
    id: request.id,
    name: request.name,
    labels: request.labels,
    image: request.image,
    ...(record.imageId ? { imageId: record.imageId } : {}),
    state,
    pid: isAlive ? (task?.pid ?? 0) : 0,
    createdAt: record.createdAt,
    startedAt: record.startedAt,
    exit: record.exit,
    request,
    commandLine: record.commandLine,
    ...(record.runtime ? { runtime: record.runtime } : {}),
    ...(record.isWasm ? { isWasm: true } : {}),
  };
}
