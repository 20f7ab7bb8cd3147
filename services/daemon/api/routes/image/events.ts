/** Reports the events of images from routes. */
import { shortImageName } from '../../convert/image.ts';
import { imageEvent } from '../../events/object-events.ts';
import type { RouteDeps } from '../deps.ts';

export function emitImageEvent(
  { events }: Pick<RouteDeps, 'events'>,
  ...event: Parameters<typeof imageEvent>
): void {
  events.emit(imageEvent(...event));
}

/** `tags` are full names. */
export function emitBuilt(
  deps: Pick<RouteDeps, 'events'>,
  id: string,
  tags: readonly string[],
): void {
  emitImageEvent(deps, 'create', id, id);
  for (const tag of tags) emitImageEvent(deps, 'tag', id, shortImageName(tag));
}
