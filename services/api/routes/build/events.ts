/** The events of a finished build. */
import { shortImageName } from '../../convert/image.ts';
import type { RouteDeps } from '../deps.ts';
import { emitImageEvent } from '../image/events.ts';

/** `tags` are full names. */
export function emitBuilt(
  deps: Pick<RouteDeps, 'events'>,
  id: string,
  tags: readonly string[],
): void {
  emitImageEvent(deps, 'create', id, id);
  for (const tag of tags) emitImageEvent(deps, 'tag', id, shortImageName(tag));
}
