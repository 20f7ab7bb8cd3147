/** The parts of a task's status that describe its container. */
import {
  createContainerStatus,
  createPortStatus,
  type Task,
  type TaskStatus,
} from '#proto/gen/swarm';
import type { ContainerView } from '../task/next-step.ts';
import type { TaskExecutor } from '../task/types.ts';

/** Keeps from `before` what is no longer known. */
export function containerStatusOf(
  task: Task,
  container: ContainerView,
  before: TaskStatus,
  executor: TaskExecutor,
): Pick<TaskStatus, 'container' | 'portStatus'> {
  const created = container.kind === 'created' ? container : undefined;
  const isKnown = container.kind !== 'unknown' && container.kind !== 'absent';
  const ports = executor.hostPorts(task);
  return {
    container: isKnown
      ? createContainerStatus({
          containerId: executor.containerId(task),
          pid: container.kind === 'running' ? container.pid : 0,
          exitCode: container.kind === 'exited' ? container.code : 0,
          isExitCodeUnknown: container.kind === 'exited' && container.isCodeUnknown === true,
          anonymousPaths: executor.anonymousPaths?.(task) ?? [],
          writtenPaths: before.container?.writtenPaths ?? [],
          folderKinds: before.container?.folderKinds ?? {},
          listeners: before.container?.listeners,
          imageDigest: created?.imageDigest ?? before.container?.imageDigest ?? '',
        })
      : before.container,
    portStatus: ports.length > 0 ? createPortStatus({ ports }) : before.portStatus,
  };
}
