/**
 * One blob on its way into the content store. All requests of the upload feed a single write,
 * because containerd hashes the whole blob again whenever a write is resumed.
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { ShoalError } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';
import type { ImageContent } from '../content/types.ts';
import { checkDigest } from './protocol.ts';

export class Upload {
  readonly #pipe = new PassThrough();
  readonly #hash = createHash('sha256');
  readonly #ended = new AbortController();
  readonly #stored: Promise<void>;
  #digest = '';
  #size = 0;

  constructor(content: ImageContent) {
    this.#stored = content.write(this.#pipe, () => this.#digest, this.#ended.signal);
    this.#stored.catch((error: unknown) => this.#ended.abort(error));
  }

  get size(): number {
    return this.#size;
  }

  /** If `body` fails, the upload keeps what has arrived. */
  async append(body: AsyncIterable<Uint8Array>): Promise<void> {
    const { signal } = this.#ended;
    for await (const chunk of body) {
      countSpentBuffer(chunk);
      this.#hash.update(chunk);
      this.#size += chunk.length;
      // The pipe fails only with the write, which has the reason.
      if (!this.#pipe.write(chunk)) {
        await once(this.#pipe, 'drain', { signal }).catch(() => this.#stored);
      }
    }
    signal.throwIfAborted();
  }

  async commit(digest: string): Promise<void> {
    this.#digest = `sha256:${this.#hash.digest('hex')}`;
    checkDigest(this.#digest, digest);
    this.#pipe.end();
    await this.#stored;
  }

  /** Discards the data unless it was committed. */
  close(): void {
    this.#ended.abort(new ShoalError('cancelled', 'the upload was cancelled'));
    this.#pipe.destroy();
  }
}
