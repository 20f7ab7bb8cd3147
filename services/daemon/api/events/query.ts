/**
 * What a client asks of `/events`. Without any of Shoal's parameters and filters it gets Swarm's
 * kinds of events with Swarm's attributes, because programs act on each event that they receive.
 */
import { ShoalError } from '#lib/errors';
import { auditLanes, type LaneName } from '#manager/state/events/lanes';
import type { Filters } from '../http/filters.ts';
import type { ApiRequest } from '../http/request.ts';
import { timeParam } from '../http/times.ts';
import { type ApiEvent, eventFilterKeys, matchesEvent, ownFilterKeys } from './event.ts';
import { type EventFormat, eventFormatOf } from './event-format.ts';

export interface EventQuery {
  readonly filters: Filters;
  readonly format: EventFormat;
  readonly sinceMs: number | undefined;
  readonly untilMs: number | undefined;
  /** A cursor, "oldest" or "now". */
  readonly start: string;
  /** Only a manager can answer. */
  readonly needsCluster: boolean;
  /** Includes the types that Swarm does not have. */
  readonly hasAllTypes: boolean;
  readonly hasBookmarks: boolean;
  readonly isAudit: boolean;
  /** Names or ids of the nodes whose local events are wanted, or "all". Empty for this node. */
  readonly nodes: readonly string[];
  readonly lanes: readonly LaneName[];
}

function afterOf(request: ApiRequest, filters: Filters): string | undefined {
  // The parameter wins, so that a client can resume without touching its user's filters.
  if (request.text('after') !== '') return request.text('after');
  if (filters.get('after').length <= 1) return filters.get('after')[0];
  throw new ShoalError('invalid_argument', 'filter "after" has several cursors: give one');
}

export function parseEventQuery(request: ApiRequest, nowMs: number): EventQuery {
  const filters = request.filters(eventFilterKeys);
  const sinceMs = timeParam(request, 'since');
  // A client whose clock is ahead would wait for its own time.
  const untilMs = request.text('until') === 'now' ? nowMs : timeParam(request, 'until');
  const after = afterOf(request, filters);
  const isAudit = request.flag('audit');
  const nodes = request
    .text('nodes')
    .split(',')
    .filter((name) => name !== '');
  if (isAudit && nodes.length > 0) {
    throw new ShoalError(
      'invalid_argument',
      'the audit log belongs to the whole swarm: name no nodes',
    );
  }
  const needsCluster = isAudit || nodes.length > 0 || after !== undefined;
  const hasAllTypes =
    (request.text('all') === '' ? needsCluster : request.flag('all')) ||
    ['type', ...ownFilterKeys].some((key) => filters.has(key));
  const hasTasks = hasAllTypes && filters.allows('type', (type) => type === 'task');
  const lanes: readonly LaneName[] = hasTasks
    ? ['tasks', 'system', 'changes']
    : ['system', 'changes'];
  return {
    filters,
    format: eventFormatOf(request),
    sinceMs,
    untilMs,
    start: after ?? ((sinceMs ?? untilMs) === undefined ? 'now' : 'oldest'),
    needsCluster,
    hasAllTypes,
    hasBookmarks: request.flag('bookmarks'),
    isAudit,
    nodes,
    lanes: isAudit ? auditLanes : lanes,
  };
}

/** The event as this client gets it; undefined if it did not ask for it. */
export function select(event: ApiEvent, query: EventQuery): ApiEvent | undefined {
  const { filters, untilMs = Number.POSITIVE_INFINITY } = query;
  if (['cluster', 'stack', 'role'].includes(event.Type) && !query.hasAllTypes) return undefined;
  if (event.timeNano > untilMs * 1_000_000 || !matchesEvent(event, filters)) return undefined;
  const { cursor, by = '', Actor } = event;
  if (cursor === undefined || !filters.has('after')) return event;
  // The docker client drops fields that it does not know, but shows all attributes.
  return { ...event, Actor: { ...Actor, Attributes: { ...Actor.Attributes, by, cursor } } };
}
