/**
 * The messages since the tables were last saved, each written before it takes effect. An agent that
 * is killed at any moment thus restarts with tables at least as new as the state of the kernel, and
 * reverts none of it. The file is not synced, because a power failure also clears the kernel.
 */
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import { makeDirectory, readIfExists } from '#lib/disk/durable-file';
import { withPath } from '#lib/disk/problem';
import { TablesMessage } from '#proto/gen/shoal';

/** Length and checksum of the message that follows. */
const headBytes = 8;

export class TablesJournal {
  readonly #path: string;
  #file: FileHandle | undefined;
  /** The last operation; the next one waits for it. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(path: string) {
    this.#path = path;
  }

  /** Returns all complete messages, oldest first. */
  async read(): Promise<TablesMessage[]> {
    const parts = await Promise.all([this.#rotatedPath, this.#path].map(readIfExists));
    return parts.flatMap((bytes) => (bytes === undefined ? [] : messagesIn(bytes)));
  }

  append(message: TablesMessage): Promise<void> {
    return this.#serialize(async () => {
      this.#file ??= await this.#open();
      await this.#file.writeFile(framed(TablesMessage.encode(message))).catch((error: unknown) => {
        throw withPath(error, this.#path);
      });
    });
  }

  /** Call before saving the tables. The messages that they include move to another file. */
  rotate(): Promise<void> {
    return this.#serialize(async () => {
      // An earlier attempt to save the tables has failed: this one covers both files.
      if ((await readIfExists(this.#rotatedPath)) !== undefined) return;
      await this.#close();
      await rename(this.#path, this.#rotatedPath).catch(ignoreMissing);
    });
  }

  /** Call once the tables are saved. */
  removeRotated(): Promise<void> {
    return this.#serialize(() => rm(this.#rotatedPath, { force: true }));
  }

  close(): Promise<void> {
    return this.#serialize(() => this.#close());
  }

  async #open(): Promise<FileHandle> {
    await makeDirectory(dirname(this.#path), 0o700);
    return open(this.#path, 'a', 0o600);
  }

  get #rotatedPath(): string {
    return `${this.#path}.old`;
  }

  async #close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }

  #serialize(work: () => Promise<void>): Promise<void> {
    const mine = this.#last.then(work, work);
    this.#last = mine;
    return mine;
  }
}

function ignoreMissing(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error;
}

function framed(body: Uint8Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(headBytes + body.length);
  bytes.writeUInt32LE(body.length, 0);
  bytes.writeUInt32LE(crc32(body), 4);
  bytes.set(body, headBytes);
  return bytes;
}

/** Stops at the first incomplete message, which has not taken effect. */
function messagesIn(bytes: Buffer): TablesMessage[] {
  const messages: TablesMessage[] = [];
  for (let at = 0; at + headBytes <= bytes.length; ) {
    const start = at + headBytes;
    at = start + bytes.readUInt32LE(at);
    const body = bytes.subarray(start, at);
    if (at > bytes.length || crc32(body) !== bytes.readUInt32LE(start - 4)) break;
    messages.push(TablesMessage.decode(body));
  }
  return messages;
}
