/**
 * Stores each revision as an object of the `resource` table. Managers of older versions replicate
 * that table, and writes of the service's status do not carry its history along.
 */
import type { ReadTx, WriteTx } from '#manager/store/types';
import { Annotations, Resource, ServiceRevision, ServiceRevisionCause } from '#proto/gen/swarm';
import { historyBytesMax, revisionsMax, scaleRevisionsMax } from './limits.ts';

export const revisionKind = 'shoal.service-revision';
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
  const resource = view.resource.get(idOf(serviceId, number));
  return resource && decodeRevision(resource);
}

function idOf(serviceId: string, number: number): string {
  return `${serviceId}@${String(number).padStart(numberDigits, '0')}`;
}

export function serviceIdOf({ id }: Resource): string {
  return id.slice(0, id.lastIndexOf('@'));
}

export function decodeRevision({ payload }: Resource): ServiceRevision {
  return ServiceRevision.decode(payload?.value ?? new Uint8Array(0));
}

/** Creates or replaces the revision. */
export function putRevision(tx: WriteTx, serviceId: string, revision: ServiceRevision): void {
  const id = idOf(serviceId, revision.number);
  // The encoder returns a part of a shared buffer, which the store would keep alive.
  const value = new Uint8Array(ServiceRevision.encode(revision));
  const resource = Resource.create({
    id,
    meta: tx.resource.get(id)?.meta,
    kind: revisionKind,
    annotations: revision.cause === ServiceRevisionCause.SCALE ? scaleAnnotations : undefined,
    payload: { type_url: '', value },
  });
  if (resource.meta === undefined) tx.create('resource', resource);
  else tx.update('resource', resource);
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
