/** The node's side of `/events?nodes=`: sends its local events to a manager. */
import type { Clock } from '#lib/clock';
import {
  createWatchEventsResponse,
  type WatchEventsRequest,
  type WatchEventsResponse,
} from '#proto/gen/shoal';
import type { ApiEvent } from './event.ts';
import type { EventHub } from './hub.ts';

export interface NodeCallsDeps {
  readonly hub: Pick<EventHub, 'recent' | 'subscribe'>;
  readonly clock: Clock;
}

/** A relayed message has at most 1 MiB; the labels and the command of an event may have more. */
const attributesCharsMax = 128 * 1024;
const actionCharsMax = 4_096;

function responseOf({ Type, Action, Actor, timeNano }: ApiEvent): WatchEventsResponse {
  const fits = JSON.stringify(Actor.Attributes).length <= attributesCharsMax;
  const event = {
    type: Type,
    action: Action.slice(0, actionCharsMax),
    id: Actor.ID,
    attributes: fits ? Actor.Attributes : { name: Actor.Attributes.name ?? '' },
    timeMs: Math.round(timeNano / 1_000_000),
  };
  return createWatchEventsResponse({ event });
}

export async function* serveNodeEvents(
  { hub, clock }: NodeCallsDeps,
  { after }: WatchEventsRequest,
  signal: AbortSignal,
): AsyncGenerator<WatchEventsResponse> {
  const timeMs = Math.round(clock.now());
  const caughtUp = { timeMs, count: hub.recent(timeMs).length };
  const past = after === undefined ? [] : hub.recent(after.timeMs).map(responseOf);
  const live = hub.subscribe(signal);
  // After a restart of the daemon, the events that the caller has counted are gone.
  yield* past.filter(
    ({ event }, at) => event?.timeMs !== after?.timeMs || at >= (after?.count ?? 0),
  );
  yield createWatchEventsResponse({ caughtUp });
  for await (const event of live) yield responseOf(event);
}
