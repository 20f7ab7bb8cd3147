/** What the tasks of this node still need of the networks that an earlier run has left. */
import type { NodeTask, SwarmSource } from '#machine/network/table-source';
import { containerIdOf } from '#model/base/container-ids';
import { isActive, isTerminal } from '#model/base/task-state';
import { connectionOf, isAttachment } from './executor/attachment-executor.ts';

/**
 * The networks wait until each of these containers attaches or detaches. So an attachment does not
 * list its container, which may be gone and would do neither.
 */
export function inUseBy(
  tasks: readonly Pick<NodeTask, 'task' | 'status'>[],
): ReturnType<SwarmSource['inUse']> {
  const open = tasks.flatMap(({ task, status }) => (isTerminal(status.state) ? [] : [task]));
  return {
    containerIds: open.filter((task) => !isAttachment(task)).map(({ id }) => containerIdOf(id)),
    links: open
      .filter((task) => isAttachment(task) && isActive(task.desiredState))
      .map(connectionOf),
  };
}
