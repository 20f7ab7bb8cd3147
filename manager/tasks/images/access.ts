/**
 * A node gets only the images of the tasks that it should run, like their secrets, and the one of
 * which the leader wants a spare copy there. A manager gets any, for its builds.
 */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { imageTasks } from '#manager/tasks/scheduler/volumes/destination';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import { isActive } from '#model/base/task-state';
import { imagesOf } from '#model/images/signatures';
import { openOperations, volumeNamesOf } from '#model/volumes/operations';
import { NodeRole, type Task } from '#proto/gen/swarm';

/** Only the leader knows of it, so the blobs of a spare copy pass through the leader. */
export interface SpareGrant {
  current: { readonly nodeId: string; readonly reference: string } | undefined;
}

export function isSpareCopy({ current }: SpareGrant, nodeId: string, reference: string): boolean {
  return current?.nodeId === nodeId && current.reference === reference;
}

function names({ spec }: Task, reference: string): boolean {
  return imagesOf(spec).includes(reference);
}

/** The tasks that are about to follow their volumes to the node. */
function arrivingTasks(view: ReadTx, nodeId: string): Task[] {
  return openOperations(view)
    .filter(({ fromNodeId, toNodeId }) => toNodeId === nodeId && fromNodeId !== nodeId)
    .flatMap((operation) => imageTasks(view, operation.fromNodeId, volumeNamesOf(operation)));
}

/** Returns the full name of the image, which no node can take for the prefix of an id. */
export function authorizeImage(
  view: ReadTx,
  grant: SpareGrant,
  nodeId: string,
  { taskId, reference }: { readonly taskId: string; readonly reference: string },
): string {
  const task = view.task.get(taskId);
  const isOwn = task?.nodeId === nodeId && isActive(task.desiredState);
  // An arriving task may be replaced during the copy, so its id does not count.
  if (
    isSpareCopy(grant, nodeId, reference) ||
    view.node.get(nodeId)?.role === NodeRole.MANAGER ||
    (isOwn && names(task, reference)) ||
    arrivingTasks(view, nodeId).some((arriving) => names(arriving, reference))
  ) {
    return imageReferenceText(parseImageReference(reference));
  }
  const message = `node ${nodeId} may not copy ${reference}: it has no task ${taskId} with this image`;
  throw new ShoalError('permission_denied', message);
}
