/** The event that ends a prune. */
import type { EventHub } from './hub.ts';

export function emitPrune(
  { events }: { readonly events: Pick<EventHub, 'emit'> },
  type: 'builder' | 'container' | 'image' | 'network' | 'volume',
  reclaimedBytes: number,
): void {
  const attributes = { reclaimed: String(reclaimedBytes) };
  events.emit({ type, action: 'prune', id: '', attributes, scope: 'local' });
}
