/** The messages of the streams `events`, `audit` and `local`: one event each, as `/events` has it. */

import { isObject } from '#lib/objects';
import { nsPerMs } from '#lib/time-units';
import type { TimeRange } from '#services/daemon/api/archive/types';
import type { ApiEvent } from '#services/daemon/api/events/event';
import type { Broker, Message, StreamKind } from './broker.ts';
import { messageBytesMax } from './limits.ts';
import { fieldsOf, isRecordOf, isWithin, startAt, token } from './messages.ts';

const shortCharsMax = 1_024;

/** A message that the server refuses for its size would block all later ones. */
function shortened(event: ApiEvent): ApiEvent {
  const cut = (text = ''): string => text.slice(0, shortCharsMax);
  const { Type, Action, Actor, scope, time, timeNano, cursor, by, stack } = event;
  return {
    ...{ Type, Action: cut(Action), scope, time, timeNano },
    Actor: {
      ID: cut(Actor.ID),
      Attributes: { name: cut(Actor.Attributes.name), truncated: 'true' },
    },
    ...(cursor !== undefined && { cursor, by: cut(by), stack: cut(stack) }),
  };
}

/** `nodeId` is given for a local event. */
export function encodeEvent(event: ApiEvent, id: string, nodeId?: string): Message {
  const whole = JSON.stringify(event);
  const fits = Buffer.byteLength(whole) <= messageBytesMax;
  // As in `exec_start: sh`.
  const [action = ''] = event.Action.split(':', 1);
  const parts = [...(nodeId === undefined ? [] : [nodeId]), event.Type, action];
  const subject = parts.map(token).join('.');
  return { subject, id, body: fits ? whole : JSON.stringify(shortened(event)) };
}

/** Undefined for a message that no daemon has written. */
export function decodeEvent(message: Message): ApiEvent | undefined {
  const event = fieldsOf(message);
  const { Type, Action, Actor, scope, time, timeNano, by = '' } = event;
  const isValid =
    isObject(Actor) &&
    isRecordOf('string', { Type, Action, scope, by, id: Actor.ID }) &&
    isRecordOf('string', Actor.Attributes) &&
    isRecordOf('number', { time, timeNano });
  return isValid ? (event as unknown as ApiEvent) : undefined;
}

export function timeMsOf({ timeNano }: ApiEvent): number {
  return Math.round(timeNano / nsPerMs);
}

async function* readStream(
  broker: Broker,
  kind: StreamKind,
  range: TimeRange,
  signal: AbortSignal,
): AsyncGenerator<ApiEvent, void> {
  for await (const page of broker.read(kind, '>', startAt(range.sinceMs), signal)) {
    for (const message of page) {
      const event = decodeEvent(message);
      // Workers write to `local`, and cannot speak for the cluster.
      if (event === undefined || (kind === 'local') !== (event.scope === 'local')) continue;
      if (isWithin(timeMsOf(event), range)) yield event;
    }
  }
}

/** Yields the audit records, or else the events of the cluster with those of all nodes between them. */
export async function* readEvents(
  broker: Broker,
  isAudit: boolean,
  range: TimeRange,
  signal: AbortSignal,
): AsyncGenerator<ApiEvent> {
  if (isAudit) return yield* readStream(broker, 'audit', range, signal);
  const locals = readStream(broker, 'local', range, signal);
  try {
    let local = await locals.next();
    for await (const event of readStream(broker, 'events', range, signal)) {
      for (; !local.done && local.value.timeNano < event.timeNano; local = await locals.next()) {
        yield local.value;
      }
      yield event;
    }
    if (!local.done) yield local.value;
    yield* locals;
  } finally {
    await locals.return();
  }
}
