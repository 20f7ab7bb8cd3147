/** An event as `docker events` shows it, and the filters that select events. */
import { cursorOf } from '#manager/events/cursor';
import type { StoreEvent } from '#proto/gen/swarm';
import { stackOfLabels } from '#proto/model/events/stack';
import type { Filters } from '../http/filters.ts';

export interface ApiEvent {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: {
    readonly ID: string;
    readonly Attributes: Readonly<Record<string, string>>;
  };
  readonly scope: 'local' | 'swarm';
  /** Seconds since 1970. */
  readonly time: number;
  readonly timeNano: number;
  /** Only events of the cluster have the following. */
  readonly cursor?: string;
  /** The actor. Go's JSON decoder ignores case, and would take `actor` for `Actor`. */
  readonly by?: string;
  readonly stack?: string;
}

/** An event that has no time yet. */
export interface EventDetails {
  readonly type: string;
  readonly action: string;
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly scope: 'local' | 'swarm';
}

const nsPerMs = 1_000_000;

export function stamp(details: EventDetails, nowMs: number): ApiEvent {
  const { type, action, id, attributes, scope } = details;
  const event: ApiEvent = {
    Type: type,
    Action: action,
    Actor: { ID: id, Attributes: attributes },
    scope,
    time: Math.floor(nowMs / 1000),
    timeNano: Math.round(nowMs) * nsPerMs,
  };
  // Old clients read these instead of Type, Action and Actor.
  if (type !== 'container' && type !== 'image') return event;
  const from = type === 'container' ? { from: attributes.image ?? '' } : {};
  return { ...{ status: action, id, ...from }, ...event };
}

export function apiEventOf(event: StoreEvent): ApiEvent {
  const { actor, stack, timeMs } = event;
  return {
    Type: event.type,
    Action: event.action,
    Actor: { ID: event.id, Attributes: event.attributes },
    scope: 'swarm',
    time: Math.floor(timeMs / 1000),
    timeNano: timeMs * nsPerMs,
    cursor: cursorOf(event),
    ...(actor === '' ? {} : { by: actor }),
    ...(stack === '' ? {} : { stack }),
  };
}

/** Filters that Docker does not have. */
export const ownFilterKeys = ['after', 'by', 'stack', 'task'] as const;

export const eventFilterKeys = [
  ...ownFilterKeys,
  'config',
  'container',
  'daemon',
  'event',
  'image',
  'label',
  'network',
  'node',
  'plugin',
  'scope',
  'secret',
  'service',
  'type',
  'volume',
] as const;

/** Filters whose key is a type of object and whose values name objects of that type. */
const objectKeys = [
  'config',
  'daemon',
  'network',
  'node',
  'plugin',
  'secret',
  'service',
  'task',
  'volume',
] as const;

function isNamed(event: ApiEvent, value: string): boolean {
  return event.Actor.ID === value || event.Actor.Attributes.name === value;
}

/** The event of a task also matches the task's service and node. */
function isAbout(event: ApiEvent, type: string, value: string): boolean {
  if (event.Type === type) return isNamed(event, value);
  // The attributes of a container are its labels, which may have any name.
  if (event.scope !== 'swarm') return false;
  const { Attributes } = event.Actor;
  return Attributes[`${type}.id`] === value || Attributes[`${type}.name`] === value;
}

/** `user:ann` matches itself, `user` and `ann`. */
function isBy({ by = '' }: ApiEvent, value: string): boolean {
  return by === value || by.startsWith(`${value}:`) || by.endsWith(`:${value}`);
}

function withoutTag(image: string): string {
  const colon = image.lastIndexOf(':');
  return colon > image.lastIndexOf('/') ? image.slice(0, colon) : image;
}

function matchesImage(event: ApiEvent, value: string): boolean {
  const { ID, Attributes } = event.Actor;
  const name = Attributes[event.Type === 'image' ? 'name' : 'image'] ?? '';
  return [ID, name, withoutTag(ID), withoutTag(name)].includes(value);
}

function matchesContainer(event: ApiEvent, value: string): boolean {
  if (event.Type !== 'container') return false;
  return isNamed(event, value) || event.Actor.ID.startsWith(value);
}

export function matchesEvent(event: ApiEvent, filters: Filters): boolean {
  return (
    filters.allows('type', (value) => value === event.Type) &&
    filters.allows('scope', (value) => value === event.scope) &&
    filters.allows('event', (value) => event.Action.split(':', 1)[0] === value.split(':', 1)[0]) &&
    filters.allows('by', (value) => isBy(event, value)) &&
    filters.allows(
      'stack',
      (value) => value === (event.stack ?? stackOfLabels(event.Actor.Attributes)),
    ) &&
    filters.allowsLabels(event.Actor.Attributes) &&
    filters.allows('image', (value) => matchesImage(event, value)) &&
    filters.allows('container', (value) => matchesContainer(event, value)) &&
    objectKeys.every((key) => filters.allows(key, (value) => isAbout(event, key, value)))
  );
}
