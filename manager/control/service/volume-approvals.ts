/** Stores which volume mounts of a service no admin has approved. */

import {
  type SpecChange,
  unapprovedAfter,
  unapprovedOf,
  unapprovedVolumes,
} from '#manager/state/places/approval';
import type { WriteTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { namedVolumeMounts, sourceKeysOf } from '#model/volumes/mounts';
import { TaskState } from '#proto/gen/swarm';

/** Call in the transaction that changes the spec. */
export function recordApprovals(tx: WriteTx, serviceId: string, change: SpecChange): void {
  const all = unapprovedAfter(unapprovedOf(tx, serviceId), change);
  const sources = all.length === 0 ? all : stillMounted(tx, serviceId, change, all);
  unapprovedVolumes.put(tx, serviceId, sources.length === 0 ? undefined : { sources });
}

/** A rollback can restore the former specs, and a task of any earlier one may still get a node. */
function stillMounted(
  tx: WriteTx,
  serviceId: string,
  { before, after }: SpecChange,
  sources: readonly string[],
): readonly string[] {
  const waiting = tx.task
    .where('service', serviceId)
    .filter((task) => observedState(task) < TaskState.ASSIGNED);
  const { previousSpec, earlierRevision } = tx.service.get(serviceId) ?? {};
  const former = [previousSpec?.task, earlierRevision?.spec?.task];
  const specs = new Set([...former, before, after, ...waiting.map(({ spec }) => spec)]);
  const mounted = new Set(sourceKeysOf([...specs].flatMap(namedVolumeMounts)));
  return sources.filter((source) => mounted.has(source));
}
