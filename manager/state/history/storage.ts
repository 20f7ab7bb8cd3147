/**
 * Stores each revision as an object of the `resource` table, so that writes of the service's status
 * do not carry its history along.
 */

import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { StoredKind } from '#model/stored/stored-kind';
import {
  Annotations,
  type Resource,
  ServiceRevision,
  ServiceRevisionCause,
} from '#proto/gen/swarm';
import { historyBytesMax, revisionsMax, scaleRevisionsMax } from './limits.ts';

export const serviceRevisions = new StoredKind('shoal.service-revision', ServiceRevision, {
  isKeyId: true,
  isUncached: true,
});
/** Marks revisions that only scale, so that pruning decodes nothing. */
const scaleAnnotations = Annotations.create({ labels: { cause: 'scale' } });
/** Numbers are padded, because the store sorts ids as text. */
const numberDigits = 10;

/** Oldest first. */
export function storedRevisions(view: ReadTx, serviceId: string): readonly Resource[] {
  return view.resource.withIdPrefix(`${serviceId}@`);
}

/** Undefined if the revision is no longer kept. */
export function storedRevision(
  view: ReadTx,
  serviceId: string,
  number: number,
): ServiceRevision | undefined {
  return serviceRevisions.get(view, numberedId(serviceId, number));
}

/** The version of the transaction that has scaled the service, if that was its last change; else 0. */
export function scaledVersionOf(view: ReadTx, serviceId: string): number {
  const last = storedRevisions(view, serviceId).at(-1);
  return last?.annotations?.labels.cause === 'scale' ? (last.meta?.version?.index ?? 0) : 0;
}

export function numberedId(owner: string, number: number): string {
  return `${owner}@${String(number).padStart(numberDigits, '0')}`;
}

export function serviceIdOf({ id }: Resource): string {
  return id.slice(0, id.lastIndexOf('@'));
}

/** Creates or replaces the revision. */
export function putRevision(tx: WriteTx, serviceId: string, revision: ServiceRevision): void {
  const annotations = revision.cause === ServiceRevisionCause.SCALE ? scaleAnnotations : undefined;
  serviceRevisions.write(tx, numberedId(serviceId, revision.number), revision, annotations);
}

/** Removes the oldest revisions beyond the limits. */
export function pruneRevisions(tx: WriteTx, serviceId: string): void {
  let [count, scales, bytes] = [0, 0, 0];
  for (const { id, annotations, payload } of storedRevisions(tx, serviceId).toReversed()) {
    if (annotations?.labels.cause === 'scale' && ++scales > scaleRevisionsMax) {
      tx.remove('resource', id);
      continue;
    }
    bytes += payload?.value.length ?? 0;
    if (++count > revisionsMax || bytes > historyBytesMax) tx.remove('resource', id);
  }
}

export function removeRevisions(tx: WriteTx, serviceId: string): void {
  for (const { id } of storedRevisions(tx, serviceId)) tx.remove('resource', id);
}
