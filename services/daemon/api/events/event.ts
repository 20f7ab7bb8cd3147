/** An event as `docker events` shows it, and the filters that select events. */

import { hasPrefixOf } from '#lib/text/text-lists';
import { nsPerMs } from '#lib/time-units';
import { cursorOf } from '#manager/state/events/cursor';
import { stackLabel } from '#model/access/roles';
import { withoutClaim } from '#model/events/actor';
import type { StoreEvent } from '#proto/gen/swarm';
import type { Filters } from '../http/filters.ts';

export interface ApiEvent {
  /** Older clients read these three instead of `Type`, `Action` and `Actor`. */
  readonly status?: string;
  readonly id?: string;
  readonly from?: string;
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
  if (type !== 'container' && type !== 'image') return event;
  const from = type === 'container' ? { from: attributes.image ?? '' } : {};
  return { status: action, id, ...from, ...event };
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
  'container',
  'daemon',
  'network',
  'node',
  'plugin',
  'secret',
  'service',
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

/** `user:ann` matches itself, `user` and `ann`. A mere claim matches `claimed:ann`, never `ann`. */
function actorNames({ by = '' }: ApiEvent): Names {
  const known = withoutClaim(by);
  const colons = [...known.matchAll(/:/g)];
  return [
    by,
    ...(known === by ? [] : [known, by.slice(known.length + 1)]),
    ...colons.flatMap(({ index }) => [known.slice(0, index), known.slice(index + 1)]),
  ];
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

/** Actions that Docker follows with a colon and details, such as `health_status: healthy`. */
const detailedActions = ['health_status', 'exec_create', 'exec_start'];

/** As in Docker, all values are prefixes if one of them is such an action without its details. */
function matchesAction({ Action }: ApiEvent, filters: Filters): boolean {
  if (!filters.has('event')) return true;
  const hasPrefixes = filters.allowsOneOf('event', () => detailedActions);
  return hasPrefixes
    ? hasPrefixOf(filters.get('event'), Action)
    : filters.allowsOneOf('event', () => [Action]);
}

/** As in Docker, a value is the beginning of an object's name or id. */
function matchesObject(event: ApiEvent, filters: Filters, type: string): boolean {
  if (!filters.has(type)) return true;
  const prefixes = filters.get(type);
  return namesOf(event, type).some((name) => name !== undefined && hasPrefixOf(prefixes, name));
}

export function matchesEvent(event: ApiEvent, filters: Filters): boolean {
  return (
    filters.allowsOneOf('type', () => [event.Type]) &&
    filters.allowsOneOf('scope', () => [event.scope]) &&
    matchesAction(event, filters) &&
    filters.allowsOneOf('by', () => actorNames(event)) &&
    filters.allowsOneOf('stack', () => [event.stack ?? event.Actor.Attributes[stackLabel] ?? '']) &&
    filters.allowsLabels(event.Actor.Attributes) &&
    filters.allowsOneOf('image', () => imageNames(event)) &&
    // Not a prefix: web.1 must not select web.10.
    filters.allowsOneOf('task', () => namesOf(event, 'task')) &&
    objectKeys.every((key) => matchesObject(event, filters, key))
  );
}
