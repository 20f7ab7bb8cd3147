/** The blobs of one version of a plugin. They are in containerd's store for as long as its lease. */
import { createHash } from 'node:crypto';
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { createDescriptor, createMount } from '#proto/gen/containerd/types';
import { type Clients, callOptions } from '../../containerd-client/connection.ts';
import { ContentStore } from '../../images/content-store.ts';
import { downloadBlob } from '../../images/pull.ts';
import { type BlobDescriptor, describeBlob } from '../../images/registry-client/manifest.ts';
import { type ImageSource, sha256Digest } from '../../images/registry-client/registry.ts';
import type { Transfer } from '../types.ts';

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
  download(
    { digest, size }: BlobDescriptor,
    source: ImageSource,
    transfer: Transfer,
  ): Promise<void> {
    const write = { ref: this.#newRef(), size, digest, labels: {} };
    return downloadBlob(write, { ...transfer, repository: source }, this.#content, this.#clock);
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
