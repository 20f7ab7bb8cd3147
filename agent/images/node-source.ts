/**
 * Another node in the place of a registry, for one pull. If the node fails, the blob continues at
 * the same byte from another one.
 */

import { backoffMs } from '#lib/backoff';
import { type Clock, sleep } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { sha256Hex } from '#lib/sha256';
import { mediaTypeOf } from '#machine/images/content/documents';
import { documentBytesMax } from '#machine/images/registry-client/manifest';
import type {
  BlobPart,
  FetchedManifest,
  ImageSource,
} from '#machine/images/registry-client/registry';
import type { ImageLocation } from '#proto/gen/shoal';
import type { ImageManagers, WantedImage } from './types.ts';

/**
 * The first pause suits a manager that has not yet applied the task. All of them take 6 s, in which
 * a daemon restarts.
 */
const retryFirstMs = 50;
const attemptsMax = 8;

export interface NodeSourceDeps {
  readonly clock: Clock;
  readonly managers: Pick<ImageManagers, 'fetch'>;
  /** Looks for the image again, on other nodes first. */
  relocate(failed: ImageLocation): Promise<ImageLocation | undefined>;
}

export class NodeSource implements ImageSource {
  readonly #wanted: WantedImage;
  readonly #deps: NodeSourceDeps;
  #location: ImageLocation;

  constructor(wanted: WantedImage, location: ImageLocation, deps: NodeSourceDeps) {
    this.#wanted = wanted;
    this.#location = location;
    this.#deps = deps;
  }

  /** The node that sends at the moment. */
  get location(): ImageLocation {
    return this.#location;
  }

  async manifest(wanted: string, signal: AbortSignal): Promise<FetchedManifest> {
    // The leader offers an image with another digest if a trusted node has `wanted` as its alias.
    const isPinned = this.#wanted.reference.endsWith(`@${wanted}`);
    const digest = (isPinned ? this.#location.image?.digest : undefined) ?? wanted;
    const bytes = await this.document(digest, signal);
    return { mediaType: mediaTypeOf(bytes), digest, bytes };
  }

  async digestOf(): Promise<string | undefined> {
    return this.#location.image?.digest;
  }

  async blob(digest: string, offset: number, signal: AbortSignal): Promise<BlobPart> {
    return { offset, body: this.#read(digest, offset, signal) };
  }

  async document(digest: string, signal: AbortSignal): Promise<Uint8Array> {
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of this.#read(digest, 0, signal)) {
      size += chunk.length;
      if (size > documentBytesMax) break;
      chunks.push(chunk);
    }
    const bytes = Buffer.concat(chunks);
    if (`sha256:${sha256Hex(bytes)}` === digest) return bytes;
    throw new ShoalError('data_loss', `blob ${digest} is damaged: wrong size or digest`);
  }

  async *#read(digest: string, start: number, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { reference, taskId } = this.#wanted;
    let offset = start;
    for (let attempt = 1; ; attempt++) {
      const location = this.#location;
      const request = { taskId: taskId(), reference, nodeId: location.nodeId, digest, offset };
      try {
        for await (const { data } of this.#deps.managers.fetch(request, location, signal)) {
          offset += data.length;
          yield data;
        }
        return;
      } catch (error) {
        await this.#recover(error, location, attempt, signal);
      }
    }
  }

  async #recover(
    cause: unknown,
    failed: ImageLocation,
    attempt: number,
    signal: AbortSignal,
  ): Promise<void> {
    signal.throwIfAborted();
    if (!isShoalError(cause)) throw cause;
    // Not `unavailable`, with which the pull would repeat all these attempts.
    if (attempt === attemptsMax) throw new ShoalError('aborted', cause.message, { cause });
    await sleep(this.#deps.clock, backoffMs({ firstMs: retryFirstMs }, attempt - 1), signal);
    // Another blob may have found a new source already.
    if (this.#location !== failed) return;
    const next = await this.#deps.relocate(failed);
    if (next !== undefined && next.image?.digest === failed.image?.digest) this.#location = next;
  }
}
