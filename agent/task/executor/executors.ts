/** Gives each kind of task its executor. */

import { isOneOff, isUnattended } from '#model/service/one-off';
import type { Task } from '#proto/gen/swarm';
import { AttachmentExecutor, isAttachment } from './attachment-executor.ts';
import { ContainerExecutor } from './executor.ts';
import { OneOffExecutor, type OneOffExecutorDeps } from './one-off-executor.ts';
import { UnattendedExecutor, type UnattendedExecutorDeps } from './unattended-executor.ts';

type AttachmentDeps = ConstructorParameters<typeof AttachmentExecutor>[0];

export interface Executors {
  /** That of the tasks of services. */
  readonly containers: ContainerExecutor;
  executorOf(task: Task): ContainerExecutor | AttachmentExecutor;
}

export function makeExecutors(
  deps: OneOffExecutorDeps & UnattendedExecutorDeps & AttachmentDeps,
): Executors {
  const containers = new ContainerExecutor(deps);
  const oneOffs = new OneOffExecutor(deps);
  const unattended = new UnattendedExecutor(deps);
  const attachments = new AttachmentExecutor(deps);
  return {
    containers,
    executorOf: (task) => {
      if (isOneOff(task)) return isUnattended(task) ? unattended : oneOffs;
      return isAttachment(task) ? attachments : containers;
    },
  };
}
