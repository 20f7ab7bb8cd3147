/**
 * The messages since the tables were last saved, each written before it takes effect. An agent that
 * is killed at any moment thus restarts with tables at least as new as the state of the kernel, and
 * reverts none of it. Most messages are not synced at once, because a power failure also clears
 * the kernel.
 */

import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Disk, DiskFile } from '#lib/disk/disk';
import { withPath } from '#lib/disk/problem';
import { unlessMissing } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { TablesMessage } from '#proto/gen/shoal';

/** Length and checksum of the message that follows. */
const headBytes = 8;

export class TablesJournal {
  readonly #disk: Disk;
  readonly #path: string;
  #file: DiskFile | undefined;
  /** The size of the open file, without a message that was not written completely. */
  #bytes = 0;
  #isNameSynced = false;
  /** The last operation; the next one waits for it. */
  readonly #turns = new Limiter(1);

  constructor(disk: Disk, path: string) {
    this.#disk = disk;
    this.#path = path;
  }

  /** Returns all complete messages, oldest first. */
  async read(): Promise<TablesMessage[]> {
    const paths = [this.#rotatedPath, this.#path];
    const parts = await Promise.all(paths.map((path) => this.#disk.read(path)));
    const bodies = parts.flatMap((bytes) => (bytes === undefined ? [] : bodiesIn(bytes)));
    return bodies.map((body) => TablesMessage.decode(body));
  }

  append(message: TablesMessage): Promise<void> {
    return this.#turns.run(async () => {
      const file = this.#file ?? (await this.#open());
      const frame = framed(TablesMessage.encode(message));
      await file.write(this.#bytes, frame).catch((error: unknown) => {
        throw withPath(error, this.#path);
      });
      this.#bytes += frame.length;
    });
  }

  /** Makes the messages so far survive a power failure. */
  sync(): Promise<void> {
    return this.#turns.run(async () => {
      if (this.#file === undefined) return;
      await this.#file.sync();
      if (!this.#isNameSynced) await this.#disk.syncDirectory(dirname(this.#path));
      this.#isNameSynced = true;
    });
  }

  /** Call before saving the tables. The messages that they include move to another file. */
  rotate(): Promise<void> {
    return this.#turns.run(async () => {
      // An earlier attempt to save the tables has failed: this one covers both files.
      if ((await this.#disk.read(this.#rotatedPath)) !== undefined) return;
      await this.#close();
      await unlessMissing(this.#disk.rename(this.#path, this.#rotatedPath));
    });
  }

  /** Call once the tables are saved. */
  removeRotated(): Promise<void> {
    return this.#turns.run(() => this.#disk.remove(this.#rotatedPath));
  }

  close(): Promise<void> {
    return this.#turns.run(() => this.#close());
  }

  async #open(): Promise<DiskFile> {
    await this.#disk.makeDurableDirectory(dirname(this.#path));
    const file = await this.#disk.open(this.#path, 'write');
    try {
      // A power failure may leave an incomplete message, which would hide all later ones.
      const bodies = bodiesIn((await this.#disk.read(this.#path)) ?? Buffer.alloc(0));
      this.#bytes = bodies.reduce((sum, body) => sum + headBytes + body.length, 0);
      if (this.#bytes < (await file.size())) await file.truncate(this.#bytes);
    } catch (error) {
      await file.close();
      throw error;
    }
    this.#file = file;
    this.#isNameSynced = false;
    return file;
  }

  get #rotatedPath(): string {
    return `${this.#path}.old`;
  }

  async #close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }
}

function framed(body: Uint8Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(headBytes + body.length);
  bytes.writeUInt32LE(body.length, 0);
  bytes.writeUInt32LE(crc32(body), 4);
  bytes.set(body, headBytes);
  return bytes;
}

/** Stops at the first incomplete message, which has not taken effect. */
function bodiesIn(bytes: Buffer): Buffer[] {
  const bodies: Buffer[] = [];
  for (let at = 0; at + headBytes <= bytes.length;) {
    const start = at + headBytes;
    at = start + bytes.readUInt32LE(at);
    const body = bytes.subarray(start, at);
    if (at > bytes.length || crc32(body) !== bytes.readUInt32LE(start - 4)) break;
    bodies.push(body);
  }
  return bodies;
}
