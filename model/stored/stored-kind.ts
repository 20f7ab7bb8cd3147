/** Reads and writes the resources of one kind, which each have one message as their payload. */
import { Resource } from '#proto/gen/swarm';
import type { KindName } from './kinds.ts';

export interface ResourceView {
  readonly resource: {
    get(id: string): Resource | undefined;
    where(index: 'kind', kind: string): readonly Resource[];
  };
}

export interface ResourceLookup {
  readonly resource: Pick<ResourceView['resource'], 'get'>;
}

/** The part of a transaction that is needed here. */
export interface ResourceWriter extends ResourceView {
  create(table: 'resource', object: Resource): Resource;
  update(table: 'resource', object: Resource): Resource;
  remove(table: 'resource', id: string): void;
}

interface Codec<T> {
  encode(message: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

interface Options {
  /** The id is the key alone. Otherwise it is `KIND/KEY`. */
  readonly isKeyId?: true;
  /** The payload's `type_url` is the kind. Otherwise it is empty. */
  readonly hasTypeUrl?: true;
  /** For large messages that are seldom read. */
  readonly isUncached?: true;
}

type Details = Partial<Pick<Resource, 'meta' | 'annotations'>>;

export function newestFirst(resources: readonly Resource[]): Resource[] {
  return resources.toSorted(
    (a, b) => (b.meta?.version?.index ?? 0) - (a.meta?.version?.index ?? 0),
  );
}

export class StoredKind<T> {
  readonly kind: string;
  readonly #codec: Codec<T>;
  readonly #options: Options;
  /** Resources are immutable, and the leader reads each many times. */
  readonly #decoded = new WeakMap<Resource, T>();

  constructor(kind: KindName, codec: Codec<T>, options: Options = {}) {
    this.kind = kind;
    this.#codec = codec;
    this.#options = options;
  }

  idOf(key: string): string {
    return this.#options.isKeyId ? key : `${this.kind}/${key}`;
  }

  of(resource: Resource): T {
    const known = this.#decoded.get(resource);
    if (known !== undefined) return known;
    const message = this.#codec.decode(resource.payload?.value ?? new Uint8Array(0));
    if (!this.#options.isUncached) this.#decoded.set(resource, message);
    return message;
  }

  get(view: ResourceLookup, key: string): T | undefined {
    const resource = view.resource.get(this.idOf(key));
    return resource && this.of(resource);
  }

  resources(view: ResourceView): readonly Resource[] {
    return view.resource.where('kind', this.kind);
  }

  all(view: ResourceView): readonly T[] {
    return this.resources(view).map((resource) => this.of(resource));
  }

  /** Makes the resource without storing it. */
  resourceOf(key: string, message: T, details: Details = {}): Resource {
    // An encoder returns a part of a shared buffer, which the store would keep alive.
    const value = new Uint8Array(this.#codec.encode(message));
    const payload = { type_url: this.#options.hasTypeUrl ? this.kind : '', value };
    return Resource.create({ ...details, id: this.idOf(key), kind: this.kind, payload });
  }

  /** Creates, replaces or, without a `message`, removes the resource. Writes only what differs. */
  put(tx: ResourceWriter, key: string, message: T | undefined): void {
    const stored = tx.resource.get(this.idOf(key));
    if (message === undefined) {
      if (stored !== undefined) tx.remove('resource', stored.id);
      return;
    }
    const next = this.resourceOf(key, message, { meta: stored?.meta });
    const [before, after] = [stored?.payload?.value, next.payload?.value];
    if (before && after && Buffer.compare(before, after) === 0) return;
    tx[stored === undefined ? 'create' : 'update']('resource', next);
  }

  /** Creates or replaces the resource. It gets a new version even if nothing differs. */
  write(
    tx: ResourceWriter,
    key: string,
    message: T,
    annotations?: Details['annotations'],
  ): Resource {
    const stored = tx.resource.get(this.idOf(key));
    const next = this.resourceOf(key, message, { meta: stored?.meta, annotations });
    return tx[stored === undefined ? 'create' : 'update']('resource', next);
  }
}
