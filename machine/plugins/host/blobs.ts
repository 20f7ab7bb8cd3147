/** The blobs of one version of a plugin. They are in containerd's store for as long as its lease. */
import { createHash } from 'node:crypto';
import { backoffMs } from '#lib/backoff';
import { type Clock, sleep } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { createDescriptor, createMount } from '#proto/gen/containerd/types';
import { type Clients, callOptions } from '../../containerd-client/connection.ts';
import { ContentStore } from '../../images/content-store.ts';
import { type BlobDescriptor, describeBlob } from '../../images/registry-client/manifest.ts';
import { type ImageSource, sha256Digest } from '../../images/registry-client/registry.ts';
import type { Transfer } from '../types.ts';

/** A broken download is resumed after a delay that doubles with each attempt, as for images. */
const attemptsMax = 5;
const retryFirstMs = 500;

export const shortDigest = (digest: string): string => digest.slice(7, 19);

export class LeasedBlobs {
  readonly #clients: Clients;
  readonly #lease: string;
  readonly #content: ContentStore;
  readonly #clock: Clock;
  #writes = 0;

  /** `clients` are bound to the lease. */
  constructor(lease: string, deps: { readonly clients: Clients; readonly clock: Clock }) {
    this.#lease = lease;
    this.#clients = deps.clients;
    this.#clock = deps.clock;
    this.#content = new ContentStore(deps.clients);
  }

  async addBytes(
    mediaType: string,
    bytes: Uint8Array,
    signal: AbortSignal,
  ): Promise<BlobDescriptor> {
    const blob = { digest: sha256Digest(bytes), size: bytes.length };
    await this.#content.writeBytes(bytes, { ...blob, ref: this.#newRef(), labels: {} }, signal);
    return describeBlob(mediaType, blob);
  }

  async addStream(
    mediaType: string,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<BlobDescriptor> {
    const hash = createHash('sha256');
    let size = 0;
    async function* body(): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        hash.update(chunk);
        size += chunk.length;
        yield chunk;
      }
    }
    const write = { ref: this.#newRef(), size: 0, digest: '', labels: {} };
    await this.#content.write(write, async () => ({ offset: 0, body: body() }), signal);
    const digest = `sha256:${hash.digest('hex')}`;
    // A blob that the store had already is not in the lease yet.
    const resource = { id: digest, type: 'content' };
    await this.#clients.leases.addResource({ id: this.#lease, resource }, callOptions);
    return describeBlob(mediaType, { digest, size });
  }

  /** Lets containerd delete a blob. */
  async release({ digest }: BlobDescriptor): Promise<void> {
    const resource = { id: digest, type: 'content' };
    await this.#clients.leases.deleteResource({ id: this.#lease, resource }, callOptions);
  }

  /** containerd verifies the size and the digest. */
  async download(
    { digest, size }: BlobDescriptor,
    source: ImageSource,
    { signal, onProgress }: Transfer,
  ): Promise<void> {
    const id = shortDigest(digest);
    const write = { ref: this.#newRef(), size, digest, labels: {} };
    for (let attempt = 1; ; attempt++) {
      try {
        const existed = await this.#content.write(
          write,
          (offset) => source.blob(digest, offset, signal),
          signal,
          (current) => onProgress({ id, status: 'Downloading', current, total: size }),
        );
        return onProgress({ id, status: existed ? 'Already exists' : 'Download complete' });
      } catch (error) {
        signal.throwIfAborted();
        if (!isShoalError(error, 'unavailable') || attempt === attemptsMax) throw error;
        onProgress({ id, status: `Retrying after: ${error.message}` });
        await sleep(this.#clock, backoffMs({ firstMs: retryFirstMs }, attempt - 1), signal);
      }
    }
  }

  /** containerd unpacks it like the layer of an image, and keeps every path inside `directory`. */
  async unpack(layer: BlobDescriptor, directory: string, signal: AbortSignal): Promise<void> {
    const { mediaType, digest, size } = layer;
    const mounts = [createMount({ type: 'bind', source: directory, options: ['rbind', 'rw'] })];
    const diff = createDescriptor({ mediaType, digest, size });
    try {
      await this.#clients.diff.apply({ diff, mounts, payloads: {}, syncFs: false }, { signal });
    } catch (cause) {
      signal.throwIfAborted();
      if (!isShoalError(cause, 'unknown')) throw cause;
      const reason = cause.message.replace(/^mount callback failed on \S+ |: unknown$/g, '');
      const message = `the archive of the plugin cannot be unpacked: ${reason}`;
      throw new ShoalError('invalid_argument', message, { cause });
    }
  }

  #newRef(): string {
    return `${this.#lease}-${this.#writes++}`;
  }
}
