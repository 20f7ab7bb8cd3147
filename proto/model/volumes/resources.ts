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

export interface ResourceView {
  readonly resource: {
    get(id: string): Resource | undefined;
    where(index: 'kind', kind: string): readonly Resource[];
  };
}

interface Codec<T> {
  encode(message: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

/** The resources of one kind, which each have one message as their payload. */
export class StoredKind<T> {
  readonly kind: string;
  readonly #codec: Codec<T>;
  /** Resources are immutable, and the leader reads each many times. */
  readonly #decoded = new WeakMap<Resource, T>();

  constructor(kind: string, codec: Codec<T>) {
    this.kind = kind;
    this.#codec = codec;
  }

  of(resource: Resource): T {
    const known = this.#decoded.get(resource);
    if (known !== undefined) return known;
    const message = this.#codec.decode(resource.payload?.value ?? new Uint8Array(0));
    this.#decoded.set(resource, message);
    return message;
  }

  get(view: ResourceView, key: string): T | undefined {
    const resource = view.resource.get(`${this.kind}/${key}`);
    return resource && this.of(resource);
  }

  all(view: ResourceView): readonly T[] {
    return view.resource.where('kind', this.kind).map((resource) => this.of(resource));
  }

  /** Removes the resource if there is no `message`. */
  put(tx: ResourceWriter, key: string, message: T | undefined): void {
    const payload = message === undefined ? undefined : this.#codec.encode(message);
    putResource(tx, { id: `${this.kind}/${key}`, kind: this.kind }, payload);
  }
}
