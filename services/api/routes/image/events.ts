/** Reports the events of images from routes. */
import { imageEvent } from '../../events/object-events.ts';
import type { RouteDeps } from '../deps.ts';

export function emitImageEvent(
  { events }: Pick<RouteDeps, 'events'>,
  ...event: Parameters<typeof imageEvent>
): void {
  events.emit(imageEvent(...event));
}
