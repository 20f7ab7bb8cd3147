/** Reads and writes blobs in containerd's content store. Interrupted writes can be resumed. */

import { constants } from 'node:fs';
import { open as openFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';
import { readAtMost } from '#lib/read-at-most';
import { dataOf } from '#lib/rpc/stream-data';
import { ignoreRejection } from '#lib/signal';
import {
  createInfo,
  WriteAction,
  WriteContentRequest,
  type WriteContentResponse,
} from '#proto/gen/containerd/content';
import { createFieldMask } from '#proto/gen/google';
import { type Clients, callOptions } from '../containerd-client/connection.ts';
import { BlobFiles, verified } from './blob-files.ts';
import { documentBytesMax } from './registry-client/manifest.ts';
import type { BlobPart } from './registry-client/registry.ts';

/** Far below containerd's message limit of 16 MiB, and large enough for few calls. */
const writeBytesMax = 256 * 1024;
/** Enough to keep containerd busy. */
const unansweredMax = 4;
/** For a smaller blob, the second call to containerd costs more than its file saves. */
const directBytesMin = 1024 * 1024;

export interface BlobWrite {
  /** Names the transfer, to resume it. A transfer can have only one writer at a time. */
  readonly ref: string;
  /** Zero if it is not known in advance. */
  readonly size: number;
  /** Empty if it is not known in advance; otherwise containerd verifies it. */
  readonly digest: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Whether an existing blob of this size counts as whole, without reading it. */
  readonly trustsSize?: boolean;
  /**
   * Whether the data may go straight into containerd's file, which is far cheaper than gRPC. The
   * source must allow a second opening, because gRPC takes over if the file fails.
   */
  readonly isDirect?: boolean;
}

export type OpenSource = (offset: number) => Promise<BlobPart>;

/** A write call to containerd, which answers each request. */
class WriteCall {
  readonly #write: BlobWrite;
  readonly #call: ReturnType<Clients['content']['write']>;
  readonly #responses: AsyncIterator<WriteContentResponse>;
  #unanswered = 0;

  constructor(clients: Clients, write: BlobWrite, signal: AbortSignal) {
    this.#write = write;
    this.#call = clients.content.write({ signal });
    this.#responses = this.#call.responses[Symbol.asyncIterator]();
  }

  /** Returns the response, after those of all earlier requests. */
  async send(init: Partial<WriteContentRequest>): Promise<WriteContentResponse> {
    await this.#flush();
    await this.post(init);
    return this.#receive();
  }

  /** Does not wait for the response, so that containerd hashes while the next data arrives. */
  async post(init: Partial<WriteContentRequest>): Promise<void> {
    const { ref, size, digest } = this.#write;
    const request = WriteContentRequest.create({ ref, total: size, expected: digest, ...init });
    if (this.#unanswered === unansweredMax) await this.#receive();
    this.#unanswered++;
    // If the call fails, the response has the reason.
    ignoreRejection(this.#call.send(request));
  }

  /** Waits until containerd has stored what was posted. */
  async #flush(): Promise<void> {
    while (this.#unanswered > 0) await this.#receive();
  }

  async #receive(): Promise<WriteContentResponse> {
    const { done, value } = await this.#responses.next();
    if (done) throw new ShoalError('unavailable', `write of ${this.#write.ref} ended early`);
    this.#unanswered--;
    return value;
  }

  /** Resolves when containerd has closed the transfer's file and accepts another writer. */
  async release(): Promise<void> {
    this.#call.end();
    await this.#responses.next();
  }

  async end(): Promise<void> {
    // A write that is resumed continues after this data. The caller has the first error already.
    await Promise.allSettled([this.#flush()]);
    this.#call.end();
    await this.#responses.return?.();
  }
}

/**
 * Splits or joins chunks into pieces of `writeBytesMax`. All pieces share one buffer, so each is
 * valid only until the next one is requested.
 */
async function* regroup(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const buffer = Buffer.allocUnsafeSlow(writeBytesMax);
  let size = 0;
  for await (let rest of body) {
    while (rest.length > 0) {
      const part = rest.subarray(0, writeBytesMax - size);
      buffer.set(part, size);
      size += part.length;
      rest = rest.subarray(part.length);
      if (size < writeBytesMax) continue;
      yield buffer;
      size = 0;
    }
  }
  if (size > 0) yield buffer.subarray(0, size);
}

interface Piece {
  readonly offset: number;
  readonly data: Uint8Array;
}

/** The rest of a blob, or all of it if the source cannot resume. Checks its size. */
async function* piecesOf(
  { size, digest }: BlobWrite,
  resumeAt: number,
  open: OpenSource,
  onProgress: (bytes: number) => void,
): AsyncGenerator<Piece> {
  if (size > 0 && resumeAt === size) return;
  const source = await open(resumeAt);
  let offset = source.offset;
  for await (const data of regroup(source.body)) {
    if (size > 0 && offset + data.length > size) {
      throw new ShoalError('failed_precondition', `more than ${size} bytes arrived`);
    }
    yield { offset, data };
    countSpentBuffer(data);
    offset += data.length;
    onProgress(offset);
  }
  if (size > 0 && offset !== size) {
    throw new ShoalError('unavailable', `blob ${digest}: ${offset} of ${size} bytes arrived`);
  }
}

export class ContentStore {
  readonly files: BlobFiles;
  readonly #clients: Clients;

  /** New blobs belong to the lease of `clients`, if it has one. */
  constructor(clients: Clients) {
    this.#clients = clients;
    this.files = new BlobFiles(clients);
  }

  async has(digest: string): Promise<boolean> {
    const found = this.#clients.content.info({ digest }, callOptions);
    return (await unlessMissing(found)) !== undefined;
  }

  /** Reads a manifest or configuration. Errors: not_found, data_loss (damaged, too large). */
  async readDocument(digest: string): Promise<Buffer> {
    const request = { digest, offset: 0, size: 0 };
    const responses = this.#clients.content.read(request, callOptions)[Symbol.asyncIterator]();
    const bytes = await readAtMost(verified(digest, dataOf(responses)), documentBytesMax);
    if (bytes !== undefined) return bytes;
    throw new ShoalError('data_loss', `document ${digest} is larger than ${documentBytesMax}`);
  }

  /** Adds or changes these labels and keeps all others. */
  async addLabels(digest: string, labels: Readonly<Record<string, string>>): Promise<void> {
    await this.#clients.content.update(
      {
        info: createInfo({ digest, labels }),
        updateMask: createFieldMask({
          paths: Object.keys(labels).map((name) => `labels.${name}`),
        }),
      },
      callOptions,
    );
  }

  async writeBytes(bytes: Uint8Array, write: BlobWrite, signal: AbortSignal): Promise<void> {
    const source = async (offset: number): Promise<BlobPart> => ({
      offset,
      body: Readable.from([bytes.subarray(offset)]),
    });
    await this.write(write, source, signal);
  }

  /**
   * Stores a blob durably. Resolves to true if it already exists; then it is only added to the lease.
   * Without an expected digest this is known only at the end and the blob is not added to the
   * lease: write again with the digest. `onProgress` gets the number of bytes sent so far.
   * An existing blob that is damaged is written again. Errors: data_loss if the size or the digest
   * differs.
   */
  async write(
    write: BlobWrite,
    open: OpenSource,
    signal: AbortSignal,
    onProgress: (bytes: number) => void = () => {},
  ): Promise<boolean> {
    const { ref, digest, size, trustsSize } = write;
    const existed = await this.#write(write, open, signal, onProgress);
    if (!existed || digest === '') return existed;
    if (!(await this.files.dropIfDamaged(digest, signal, trustsSize ? size : undefined)))
      return true;
    // containerd refuses a digest that it knows. Without one, it puts the file in place first.
    await this.#write({ ...write, ref: `${ref}-repair`, digest: '' }, open, signal, onProgress);
    if (await this.files.dropIfDamaged(digest, signal)) {
      throw new ShoalError('data_loss', `blob ${digest} is damaged: wrong size or digest`);
    }
    await this.files.sync();
    return false;
  }

  async #write(
    write: BlobWrite,
    open: OpenSource,
    signal: AbortSignal,
    onProgress: (bytes: number) => void,
  ): Promise<boolean> {
    let call = new WriteCall(this.#clients, write, signal);
    try {
      let { offset: end } = await call.send({ action: WriteAction.STAT });
      if (write.isDirect === true && write.size - end >= directBytesMin) {
        await call.release();
        await this.#append(write.ref, end, piecesOf(write, end, open, onProgress));
        // To containerd this is a resumed transfer, so it hashes all that the file has.
        call = new WriteCall(this.#clients, write, signal);
        end = (await call.send({ action: WriteAction.STAT })).offset;
      }
      // A write at offset 0 makes containerd drop the data of an earlier attempt.
      for await (const { offset, data } of piecesOf(write, end, open, onProgress)) {
        await call.post({ action: WriteAction.WRITE, offset, data });
        end = offset + data.length;
      }
      const { labels } = write;
      await call.send({ action: WriteAction.COMMIT, total: end, offset: end, labels });
      await this.files.sync();
      return false;
    } catch (error) {
      if (isShoalError(error, 'already_exists')) return true;
      if (isShoalError(error, 'failed_precondition')) {
        await this.#discard(write.ref);
        throw new ShoalError('data_loss', `blob ${write.digest} is damaged: wrong size or digest`, {
          cause: error,
        });
      }
      throw error;
    } finally {
      await call.end();
    }
  }

  /**
   * Appends to the file of a transfer that has `size` bytes. It stops at an error of the file:
   * containerd may be allowed to write it, and otherwise reports the reason.
   */
  async #append(ref: string, size: number, pieces: AsyncIterable<Piece>): Promise<void> {
    try {
      const path = await this.files.transferPath(ref);
      if (path === undefined) return;
      const file = await openFile(path, constants.O_WRONLY | constants.O_APPEND);
      try {
        if ((await file.stat()).size !== size) return;
        for await (const { offset, data } of pieces) {
          if (offset === 0 && size > 0) await file.truncate();
          await file.appendFile(data);
        }
      } finally {
        await file.close();
      }
    } catch (error) {
      if (!(error instanceof Error && 'syscall' in error)) throw error;
    }
  }

  /** Deletes a damaged transfer, so that it is not resumed. */
  async #discard(ref: string): Promise<void> {
    await unlessMissing(this.#clients.content.abort({ ref }, callOptions));
  }
}
