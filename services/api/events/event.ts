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

type Names = readonly (string | undefined)[];

/** The event of a task also matches the task's service and node. */
function namesOf({ Type, Actor, scope }: ApiEvent, type: string): Names {
  const { ID, Attributes } = Actor;
  if (Type === type) return [ID, Attributes.name];
  // The attributes of a container are its labels, which may have any name.
  return scope === 'swarm' ? [Attributes[`${type}.id`], Attributes[`${type}.name`]] : [];
}

/** `user:ann` matches itself, `user` and `ann`. */
function actorNames({ by = '' }: ApiEvent): Names {
  const colons = [...by.matchAll(/:/g)];
  return [by, ...colons.flatMap(({ index }) => [by.slice(0, index), by.slice(index + 1)])];
}

function withoutTag(image: string): string {
  const colon = image.lastIndexOf(':');
  return colon > image.lastIndexOf('/') ? image.slice(0, colon) : image;
}

function imageNames(event: ApiEvent): Names {
  const { ID, Attributes } = event.Actor;
  const name = Attributes[event.Type === 'image' ? 'name' : 'image'] ?? '';
  return [ID, name, withoutTag(ID), withoutTag(name)];
}

/** The name of a container, and each prefix of its id. */
function containerNames({ Type, Actor: { ID, Attributes } }: ApiEvent): Names {
  if (Type !== 'container') return [];
  return [Attributes.name, ...Array.from({ length: ID.length + 1 }, (_, end) => ID.slice(0, end))];
}

/** Ignores what follows a colon in both: `exec_start: sh` matches `exec_start`. */
function matchesAction({ Action }: ApiEvent, filters: Filters): boolean {
  const [action = ''] = Action.split(':', 1);
  const withDetails = `${action}:`;
  return filters.allows('event', (value) => value === action || value.startsWith(withDetails));
}

export function matchesEvent(event: ApiEvent, filters: Filters): boolean {
  return (
    filters.allowsOneOf('type', () => [event.Type]) &&
    filters.allowsOneOf('scope', () => [event.scope]) &&
    matchesAction(event, filters) &&
    filters.allowsOneOf('by', () => actorNames(event)) &&
    filters.allowsOneOf('stack', () => [event.stack ?? stackOfLabels(event.Actor.Attributes)]) &&
    filters.allowsLabels(event.Actor.Attributes) &&
    filters.allowsOneOf('image', () => imageNames(event)) &&
    filters.allowsOneOf('container', () => containerNames(event)) &&
    objectKeys.every((key) => filters.allowsOneOf(key, () => namesOf(event, key)))
  );
}
