/** Reads and writes the resources in which the leader keeps facts about volumes. */
import { Resource } from '#proto/gen/swarm';

/** The part of a transaction that is needed here. */
export interface ResourceWriter {
  readonly resource: { get(id: string): Resource | undefined };
  create(table: 'resource', object: Resource): unknown;
  update(table: 'resource', object: Resource): unknown;
  remove(table: 'resource', id: string): void;
}

/** Creates, replaces or, without a `payload`, removes the resource. Writes only what differs. */
export function putResource(
  tx: ResourceWriter,
  { id, kind }: Pick<Resource, 'id' | 'kind'>,
  payload: Uint8Array | undefined,
): void {
  const stored = tx.resource.get(id);
  if (payload === undefined) {
    if (stored !== undefined) tx.remove('resource', id);
    return;
  }
  if (stored?.payload !== undefined && Buffer.compare(stored.payload.value, payload) === 0) return;
  // An encoder returns a part of a shared buffer, which the store would keep alive.
  const value = new Uint8Array(payload);
  const resource = Resource.create({
    id,
    kind,
    meta: stored?.meta,
    payload: { type_url: '', value },
  });
  if (stored === undefined) tx.create('resource', resource);
  else tx.update('resource', resource);
}
