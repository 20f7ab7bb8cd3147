/**
 * Reads large blobs. A blob is an immutable file in containerd's directory, and reading that saves
 * both processes the copies of a gRPC stream. The stream serves where the file is out of reach.
 */
import { type FileHandle, open } from 'node:fs/promises';
import { ShoalError, unlessMissing } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';
import { type Clients, callOptions } from '../../containerd-client/connection.ts';
import { BlobFiles } from '../blob-files.ts';

/** The size of a write to containerd, so that a node that receives a chunk need not regroup it. */
const chunkBytesMax = 256 * 1024;

export class BlobReader {
  readonly #clients: Clients;
  readonly #files: BlobFiles;

  constructor(clients: Clients) {
    this.#clients = clients;
    this.#files = new BlobFiles(clients);
  }

  /** Undefined if the blob does not exist. */
  async size(digest: string): Promise<number | undefined> {
    return (await unlessMissing(this.#clients.content.info({ digest }, callOptions)))?.info?.size;
  }

  async *read(digest: string, offset: number, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    // This also validates the digest, and hides the blobs of containerd's other namespaces.
    const size = await this.size(digest);
    if (size === undefined) throw new ShoalError('not_found', `blob ${digest} not found`);
    const file = await this.#open(digest);
    if (file === undefined) return yield* this.#stream(digest, offset, signal);
    try {
      for (let at = offset; at < size;) {
        signal.throwIfAborted();
        const chunk = Buffer.allocUnsafe(Math.min(chunkBytesMax, size - at));
        const { bytesRead } = await file.read(chunk, 0, chunk.length, at);
        if (bytesRead === 0) throw new ShoalError('data_loss', `blob ${digest} is truncated`);
        at += bytesRead;
        countSpentBuffer(chunk);
        yield chunk.subarray(0, bytesRead);
      }
    } finally {
      await file.close();
    }
  }

  async *#stream(digest: string, offset: number, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const responses = this.#clients.content.read({ digest, offset, size: 0 }, { signal });
    for await (const { data } of responses) {
      countSpentBuffer(data);
      for (let at = 0; at < data.length; at += chunkBytesMax) {
        yield data.subarray(at, at + chunkBytesMax);
      }
    }
  }

  async #open(digest: string): Promise<FileHandle | undefined> {
    const path = await this.#files.pathOf(digest);
    return path === undefined ? undefined : unlessMissing(open(path), 'EACCES');
  }
}
