/** The events of images. */
import { shortImageName } from '../../convert/image.ts';
import type { RouteDeps } from '../deps.ts';

type ImageAction = 'delete' | 'import' | 'load' | 'pull' | 'push' | 'save' | 'tag' | 'untag';

/** As in Docker, `id` is the name for `pull` and `push`, and the labels are attributes. */
export function emitImageEvent(
  { events }: Pick<RouteDeps, 'events'>,
  action: ImageAction,
  id: string,
  name: string,
  labels: Readonly<Record<string, string>> = {},
): void {
  const attributes = { ...labels, name: shortImageName(name) };
  events.emit({ type: 'image', action, id, attributes, scope: 'local' });
}
