/** Derives the events of a commit. Every manager gets the same ones from the same log entry. */

import type { Change, Commit, ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { msOfTimestamp } from '#model/base/time';
import { roleEvent } from '#model/events/role-changes';
import { isOwnKind, type KindWith } from '#model/stored/kinds';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import type { StoreEvent, StoreRecord } from '#proto/gen/swarm';
import { attributesOf } from './attributes.ts';
import { certificateEvent } from './certificates.ts';
import { copyEvent } from './copies.ts';
import { deploymentEvent } from './deployment.ts';
import { operationEvent, type ResourceChange, targetEvent, trackedEvent } from './storage.ts';

function stackOfChange({ table, object }: Change): string {
  if (table === 'task') return stackOf(object.serviceAnnotations);
  if (table === 'resource' || table === 'extension' || table === 'node' || table === 'cluster')
    return '';
  return stackOf(object.spec?.annotations);
}

/** The event about a task that starts without the data of its replica, if the change has one. */
function volumeReset(change: ResourceChange, view: ReadTx): StoreRecord | undefined {
  const { lastReset } = replicaVolumes.of(change.object);
  const before = change.previous && replicaVolumes.of(change.previous).lastReset;
  const task = view.task.get(lastReset?.taskId ?? '');
  if (lastReset === undefined || task === undefined || before?.taskId === task.id) return undefined;
  const { volume, message } = lastReset;
  const attributes = {
    name: volume,
    message,
    'service.id': task.serviceId,
    'service.name': task.serviceAnnotations?.name ?? '',
    'task.id': task.id,
    'node.id': task.nodeId,
    'node.name': view.node.get(task.nodeId)?.description?.hostname ?? '',
  };
  const stack = stackOf(task.serviceAnnotations);
  return { type: 'volume', action: 'reset', id: volume, attributes, stack };
}

type EventOf = (change: ResourceChange, view: ReadTx, commit: Commit) => StoreRecord | undefined;

const eventsByKind: Readonly<Record<string, EventOf>> = {
  'shoal.backup-target': targetEvent,
  'shoal.certificate': certificateEvent,
  'shoal.deployment': deploymentEvent,
  'shoal.replica-volumes': volumeReset,
  'shoal.role-change': roleEvent,
  'shoal.stack-copy': copyEvent,
  'shoal.volume': trackedEvent,
  'shoal.volume-operation': operationEvent,
} satisfies Record<KindWith<{ hasEvents: true }>, EventOf>;

/** Older leaders put their time only into the objects that they write. */
function estimatedTimeMs({ changes }: Commit, nowMs: number): number {
  const written = changes.find(({ kind }) => kind !== 'remove')?.object.meta?.updatedAt;
  return Math.floor(written === undefined ? nowMs : msOfTimestamp(written));
}

/**
 * `view` is the state after the commit. An event's index is that of its change, so cursors stay
 * valid between versions of Shoal that report different changes.
 */
export function eventsOf(commit: Commit, view: ReadTx, nowMs: number): StoreEvent[] {
  const { version, changes, actor = '', records = [] } = commit;
  const timeMs = commit.timeMs || estimatedTimeMs(commit, nowMs);
  const isTimeEstimated = !commit.timeMs;
  const events: StoreEvent[] = [];
  const add = ({ type, action, id, attributes, stack }: StoreRecord, index: number): void => {
    const isRecord = index >= changes.length;
    events.push({
      type,
      action,
      id,
      attributes,
      stack,
      version,
      index,
      actor,
      timeMs,
      isTimeEstimated,
      isRecord,
    });
  };
  for (const [index, change] of changes.entries()) {
    if (change.table === 'resource' && isOwnKind(change.object.kind)) {
      const event = eventsByKind[change.object.kind]?.(change, view, commit);
      if (event !== undefined) add(event, index);
    }
    const attributes = attributesOf(change, view);
    if (attributes === undefined) continue;
    const { table: type, kind: action, object } = change;
    add({ type, action, id: object.id, attributes, stack: stackOfChange(change) }, index);
  }
  for (const [index, record] of records.entries()) add(record, changes.length + index);
  return events;
}
