/** The manifests and blobs of a node's images, in containerd. */
import { isShoalError, unlessMissing } from '#lib/errors';
import { msOfTimestamp } from '#model/base/time';
import { callOptions } from '../../containerd-client/connection.ts';
import { ContentStore } from '../content-store.ts';
import type { ImportDeps } from '../import.ts';
import { withLease } from '../lease.ts';
import { addImage } from './add-image.ts';
import { BlobReader } from './blobs.ts';
import type { ImageContent, StoredImage } from './types.ts';

/** The time that a client has to push the rest of an image. */
const leaseMs = 3600 * 1000;

/** containerd allows 76 characters. */
const leaseOf = (digest: string): string => `shoal-hold-${digest.slice(-64)}`;

export class ContainerdContent implements ImageContent {
  readonly #deps: ImportDeps;
  readonly #blobs: BlobReader;

  constructor(deps: ImportDeps) {
    this.#deps = deps;
    this.#blobs = new BlobReader(deps.connection.clients);
  }

  async find(reference: string): Promise<StoredImage | undefined> {
    const { store, connection } = this.#deps;
    const found = await store.find(reference);
    if (found === undefined) return undefined;
    const { image } = await connection.clients.images.get({ name: found.name }, callOptions);
    return {
      digest: found.targetDigest,
      platform: found.config.platform,
      isImported: found.digest === '',
      isTakenOver: found.origin === 'takeover',
      volumes: found.volumes,
      diskBytes: (found.blobs ?? []).reduce((sum, { size }) => sum + size, found.sizeBytes),
      namedAtMs: store.namingTimes.of(found.name, msOfTimestamp(image?.updatedAt)),
    };
  }

  async names(): Promise<readonly string[]> {
    return (await this.#deps.store.list()).map(({ name }) => name);
  }

  size(digest: string): Promise<number | undefined> {
    return this.#blobs.size(digest);
  }

  read(digest: string, offset: number, signal: AbortSignal): AsyncIterable<Uint8Array> {
    return this.#blobs.read(digest, offset, signal);
  }

  readDocument(digest: string): Promise<Uint8Array> {
    return new ContentStore(this.#deps.connection.clients).readDocument(digest);
  }

  async hold(digest: string): Promise<void> {
    const { leases } = this.#deps.connection.clients;
    const id = leaseOf(digest);
    const expires = new Date(this.#deps.clock.now() + leaseMs).toISOString();
    try {
      await leases.create({ id, labels: { 'containerd.io/gc.expire': expires } }, callOptions);
      await leases.addResource({ id, resource: { id: digest, type: 'content' } }, callOptions);
    } catch (error) {
      // Another push holds the blob, or has just made it part of an image.
      if (!isShoalError(error, 'already_exists') && !isShoalError(error, 'not_found')) throw error;
    }
  }

  write(body: AsyncIterable<Uint8Array>, digest: () => string, signal: AbortSignal): Promise<void> {
    const ref = `shoal-push-${Buffer.from(this.#deps.random.bytes(12)).toString('hex')}`;
    return withLease(this.#deps, async (clients) => {
      const write = { ref, size: 0, digest: '', labels: {} };
      await new ContentStore(clients).write(write, async () => ({ offset: 0, body }), signal);
      await this.hold(digest());
    });
  }

  async addImage(name: string, digest: string, signal: AbortSignal): Promise<void> {
    const kept = await withLease(this.#deps, (clients) =>
      addImage({ name, digest }, clients, this.#deps, signal),
    );
    await Promise.all([...kept].map((part) => this.#release(part)));
  }

  async #release(digest: string): Promise<void> {
    const { leases } = this.#deps.connection.clients;
    await unlessMissing(leases.delete({ id: leaseOf(digest), sync: false }, callOptions));
  }
}
