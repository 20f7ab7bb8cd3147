/** A node gets only the images of the tasks that it should run, like their secrets. */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/store/types';
import { MountType } from '#proto/gen/swarm';
import { imageReferenceText, parseImageReference } from '#proto/model/image-reference';
import { isActive } from '#proto/model/task-state';

/** Returns the full name of the image, which no node can take for the prefix of an id. */
export function authorizeImage(
  view: ReadTx,
  nodeId: string,
  { taskId, reference }: { readonly taskId: string; readonly reference: string },
): string {
  const task = view.task.get(taskId);
  const isOwn = task?.nodeId === nodeId && isActive(task.desiredState);
  const container = isOwn ? task.spec?.container : undefined;
  const isMounted = container?.mounts.some(
    ({ type, source }) => type === MountType.IMAGE && source === reference,
  );
  if (container?.image === reference || isMounted === true) {
    return imageReferenceText(parseImageReference(reference));
  }
  const message = `node ${nodeId} may not copy ${reference}: it has no task ${taskId} with this image`;
  throw new ShoalError('permission_denied', message);
}
