/**
 * Receives a client's directory by fsutil's protocol. The client lists all files first; then the
 * node asks for those that its copy lacks. All files belong to root, as in BuildKit.
 */
import { type FileHandle, open } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';
import { fromBytes } from '#lib/files/walk';
import { countSpentBuffer } from '#lib/memory/collector';
import { abortable, ignoreRejection } from '#lib/signal';
import { printable } from '#lib/text/printable';
import { fileError } from '../../containers/archive/file-errors.ts';
import type { ClientDirectory, FileFilter, FilePacket, FileStream, Report } from '../types.ts';
import type { BuildContext } from './context.ts';
import { badEntry, type Entry, entryOf } from './listing.ts';
import { Mirror, modifiedOf } from './mirror.ts';

export interface TransferLimits {
  readonly entriesMax: number;
  readonly bytesMax: number;
  readonly advice: string;
}

export interface Transfer {
  readonly source: ClientDirectory;
  readonly filter: FileFilter;
  /** The directory of the copy. It need not exist. */
  readonly root: string;
  /** Differs from transfer to transfer. */
  readonly unique: string;
  readonly limits: TransferLimits;
  readonly report: Report;
  readonly signal: AbortSignal;
}

export interface Received {
  readonly context: BuildContext;
  /** The same as after the last transfer if, and only if, this one has changed nothing. */
  readonly stamp: string;
}

/** Enough to hide the round trips for small files. */
const requestsMax = 128;
/** Calls to the disk that have not ended, and their data. With more, the client has to wait. */
const writesMax = 64;
const writtenBytesMax = 2 * 1024 * 1024;
/**
 * Large files are written in blocks, which are used again. That saves calls, and the packets are
 * garbage at once, while it is still cheap to collect them.
 */
export const blockBytes = 512 * 1024;
const reportedBytes = 4 * 1024 * 1024;
const messageLengthMax = 1_000;

/** Its calls run one after the other. After a failure, it only closes the file. */
class IncomingFile {
  readonly entry: Entry;
  bytes = 0;
  readonly #path: Buffer;
  readonly #freeBlocks: Buffer[];
  #block: Buffer | undefined;
  #filled = 0;
  #file: FileHandle | undefined;
  #last: Promise<void> = Promise.resolve();

  constructor(entry: Entry, path: Buffer, freeBlocks: Buffer[]) {
    this.#freeBlocks = freeBlocks;
    this.entry = entry;
    this.#path = path;
  }

  /** Resolves when the calls so far have ended. The data may still be in a block. */
  write(data: Uint8Array): Promise<void> {
    this.bytes += data.length;
    if (this.entry[3] < blockBytes) return this.#then((file) => file.writeFile(data));
    for (let at = 0; at < data.length;) {
      this.#block ??= this.#freeBlocks.pop() ?? Buffer.allocUnsafeSlow(blockBytes);
      const part = data.subarray(at, at + blockBytes - this.#filled);
      this.#block.set(part, this.#filled);
      this.#filled += part.length;
      at += part.length;
      if (this.#filled === blockBytes) this.#writeBlock();
    }
    return this.#last;
  }

  end(): Promise<void> {
    this.#writeBlock();
    const modified = modifiedOf(this.entry);
    void this.#then(async (file) => {
      await Promise.all([file.chmod(this.entry[2]), file.utimes(modified, modified)]);
    });
    return this.close();
  }

  close(): Promise<void> {
    return ignoreRejection(this.#last.finally(() => this.#file?.close()));
  }

  #writeBlock(): void {
    const [block, filled] = [this.#block, this.#filled];
    if (block === undefined) return;
    [this.#block, this.#filled] = [undefined, 0];
    void this.#then(async (file) => {
      await file.writeFile(block.subarray(0, filled));
      this.#freeBlocks.push(block);
    });
  }

  #then(work: (file: FileHandle) => Promise<void>): Promise<void> {
    this.#last = this.#last.then(async () => {
      this.#file ??= await open(this.#path, 'wx', 0o600);
      await work(this.#file);
    });
    return ignoreRejection(this.#last);
  }
}

class Receiver {
  readonly #transfer: Transfer;
  readonly #mirror: Mirror;
  readonly #stream: FileStream;
  readonly #packets: AsyncIterator<FilePacket>;
  readonly #requested = new Map<number, IncomingFile>();
  readonly #writes: { readonly done: Promise<void>; readonly bytes: number }[] = [];
  readonly #freeBlocks: Buffer[] = [];
  #writtenBytes = 0;
  #listedBytes = 0;
  #receivedBytes = 0;
  #reportedBytes = 0;

  constructor(transfer: Transfer, mirror: Mirror, stream: FileStream) {
    this.#transfer = transfer;
    this.#mirror = mirror;
    this.#stream = stream;
    this.#packets = stream.packets[Symbol.asyncIterator]();
  }

  async run(): Promise<void> {
    try {
      await this.#readList();
      await this.#readFiles();
      await Promise.all(this.#writes.map(({ done }) => done));
    } finally {
      const closed = [...this.#requested.values()].map((file) => file.close());
      await Promise.allSettled([...closed, ...this.#writes.map(({ done }) => done)]);
    }
    this.#stream.send({ kind: 'finish' });
    await this.#next('finish');
    await this.#transfer.report({ kind: 'transfer', bytes: this.#receivedBytes, isDone: true });
  }

  async #readList(): Promise<void> {
    const { limits, report } = this.#transfer;
    let hasWarned = false;
    for (let count = 1; ; count++) {
      const { stat } = await this.#next('stat');
      if (stat === undefined) return this.#mirror.endList();
      if (count > limits.entriesMax) throw this.#tooLarge(`${limits.entriesMax} files`);
      const entry = entryOf(stat);
      if (entry[1] === 'file') this.#addToTotal(entry[3]);
      await this.#mirror.add(entry);
      await this.#count(stat.path.length);
      if (hasWarned || !stat.attributes.has('security.capability')) continue;
      hasWarned = true;
      const name = printable(fromBytes(entry[0]));
      const text = `the capabilities of ${name} are not copied: set them with RUN setcap`;
      await report({ kind: 'warning', text });
    }
  }

  async #readFiles(): Promise<void> {
    for await (const [id, entry] of this.#mirror.missingFiles()) {
      const file = new IncomingFile(entry, this.#mirror.pathOf(entry[0]), this.#freeBlocks);
      if (entry[3] === 0) {
        await this.#track(file.end(), 0);
        continue;
      }
      this.#requested.set(id, file);
      this.#stream.send({ kind: 'request', id });
      // Requests that are sent together share a write to the connection.
      if (this.#requested.size >= requestsMax) await this.#readData(requestsMax / 2);
    }
    await this.#readData(0);
  }

  async #readData(requestsLeft: number): Promise<void> {
    while (this.#requested.size > requestsLeft) {
      const { id, data } = await this.#next('data');
      const file = this.#requested.get(id);
      if (file === undefined) throw protocolError(`data of file ${id}, which was not requested`);
      const [path, , , size] = file.entry;
      if (data.length > 0) {
        // The file may have grown since it was listed.
        this.#addToTotal(Math.min(data.length, Math.max(0, file.bytes + data.length - size)));
        countSpentBuffer(data);
        await this.#track(file.write(data), data.length);
        await this.#count(data.length);
        continue;
      }
      // The client sends a file that it cannot open as an empty one.
      if (file.bytes === 0) throw badEntry(path, 'it could not read: check its permissions');
      if (file.bytes !== size) this.#mirror.markStale(path);
      this.#requested.delete(id);
      await this.#track(file.end(), 0);
    }
  }

  async #track(done: Promise<void>, bytes: number): Promise<void> {
    this.#writes.push({ done, bytes });
    this.#writtenBytes += bytes;
    while (this.#writes.length > writesMax || this.#writtenBytes > writtenBytesMax) {
      const oldest = this.#writes.shift();
      this.#writtenBytes -= oldest?.bytes ?? 0;
      await oldest?.done;
    }
  }

  #addToTotal(bytes: number): void {
    const { bytesMax } = this.#transfer.limits;
    this.#listedBytes += bytes;
    if (this.#listedBytes > bytesMax) throw this.#tooLarge(`${bytesMax} bytes`);
  }

  #tooLarge(limit: string): ShoalError {
    const message = `the client sends more than ${limit}: ${this.#transfer.limits.advice}`;
    return new ShoalError('invalid_argument', message);
  }

  async #count(bytes: number): Promise<void> {
    this.#receivedBytes += bytes;
    if (this.#receivedBytes - this.#reportedBytes < reportedBytes) return;
    this.#reportedBytes = this.#receivedBytes;
    await this.#transfer.report({ kind: 'transfer', bytes: this.#receivedBytes, isDone: false });
  }

  async #next<Kind extends FilePacket['kind']>(
    kind: Kind,
  ): Promise<Extract<FilePacket, { kind: Kind }>> {
    const next = await abortable(this.#packets.next(), this.#transfer.signal);
    if (next.done) throw new ShoalError('unavailable', 'the client ended the transfer early');
    const packet = next.value;
    if (packet.kind === 'error') {
      const reason = printable(packet.message.slice(0, messageLengthMax));
      throw new ShoalError('failed_precondition', `the client cannot send its files: ${reason}`);
    }
    if (packet.kind !== kind) throw protocolError(`a ${packet.kind} packet instead of ${kind}`);
    return packet as Extract<FilePacket, { kind: Kind }>;
  }
}

function protocolError(what: string): ShoalError {
  return new ShoalError('invalid_argument', `the client sent ${what}`);
}

/** After a failure, the directory of the copy has an incomplete one, which the next call removes. */
export async function receiveDirectory(transfer: Transfer): Promise<Received> {
  const mirror = new Mirror(transfer.root);
  const call = new AbortController();
  try {
    await mirror.begin();
    await new Receiver(transfer, mirror, transfer.source.open(transfer.filter, call.signal)).run();
    return {
      context: mirror.context,
      stamp: await mirror.finish(transfer.unique, transfer.signal),
    };
  } catch (error) {
    throw fileError(error, 'the node cannot store the files of the client');
  } finally {
    call.abort(new ShoalError('cancelled', 'the transfer has ended'));
    await mirror.close();
  }
}
