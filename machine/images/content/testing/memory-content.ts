/** Manifests and blobs in memory. */
import { buffer } from 'node:stream/consumers';
import { ShoalError } from '#lib/errors';
import { fullName } from '../../match.ts';
import { sha256Digest } from '../../registry-client/registry.ts';
import type { ImageContent, StoredImage } from '../types.ts';

/** Small, so that a test can interrupt a short blob. */
const chunkBytes = 64;
const platform = { os: 'linux', architecture: 'amd64', variant: '' };

export class MemoryContent implements ImageContent {
  readonly blobs = new Map<string, Uint8Array>();
  readonly images = new Map<string, StoredImage>();

  /** Adds an image with one layer, and returns the digest of its manifest. */
  seed(name: string, layer: string, facts: Partial<StoredImage> = {}): string {
    const manifest = { config: this.#put('{}'), layers: [this.#put(layer)] };
    const { digest } = this.#put(JSON.stringify(manifest));
    const image = { digest, platform, isImported: true, namedAtMs: 0, ...facts };
    this.images.set(fullName(name) ?? name, image);
    return digest;
  }

  #put(text: string): { digest: string; size: number } {
    const bytes = Buffer.from(text);
    this.blobs.set(sha256Digest(bytes), bytes);
    return { digest: sha256Digest(bytes), size: bytes.length };
  }

  async find(reference: string): Promise<StoredImage | undefined> {
    const pinned = [...this.images.values()].find(({ digest }) => reference.endsWith(`@${digest}`));
    return pinned ?? this.images.get(fullName(reference) ?? '');
  }

  async names(): Promise<readonly string[]> {
    return [...this.images.keys()];
  }

  async size(digest: string): Promise<number | undefined> {
    return this.blobs.get(digest)?.length;
  }

  async *read(digest: string, offset: number): AsyncGenerator<Uint8Array> {
    const bytes = await this.readDocument(digest);
    for (let at = offset; at < bytes.length; at += chunkBytes) {
      yield bytes.subarray(at, at + chunkBytes);
    }
  }

  async readDocument(digest: string): Promise<Uint8Array> {
    const bytes = this.blobs.get(digest);
    if (bytes === undefined) throw new ShoalError('not_found', `blob ${digest} not found`);
    return bytes;
  }

  async hold(): Promise<void> {
    // Nothing collects garbage here.
  }

  async write(body: AsyncIterable<Uint8Array>, digest: () => string): Promise<void> {
    const bytes = await buffer(body);
    this.blobs.set(digest(), bytes);
  }

  async addImage(name: string, digest: string): Promise<void> {
    this.images.set(name || digest, { digest, platform, isImported: true, namedAtMs: 0 });
  }
}
