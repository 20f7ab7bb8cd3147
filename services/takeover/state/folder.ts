/** Read-only access to the folder `swarm` of a Docker Engine, which may be writing to it. */
import { join } from 'node:path';
import type { Disk, DiskFile } from '#lib/disk/disk';
import { isSystemError } from '#lib/disk/problem';
import { hasCode, messageOf, unlessMissing } from '#lib/errors';
import { sizeText, smallFileBytesMax } from './limits.ts';
import { damaged, problemOf, stateError, tooLarge } from './problems.ts';

export const names = {
  addresses: 'docker-state.json',
  root: 'certificates/swarm-root-ca.crt',
  certificate: 'certificates/swarm-node.crt',
  /** Docker renames it into place after it has written the new key. */
  nextCertificate: 'certificates/.swarm-node.crt',
  key: 'certificates/swarm-node.key',
  log: 'raft/wal-v3-encrypted',
  snapshots: 'raft/snap-v3-encrypted',
} as const;

export type ReadDisk = Pick<Disk, 'open' | 'list'>;
export type ReadFile = Pick<DiskFile, 'read' | 'size'>;

/** A file named `ORDER-INDEX`, where the order is a sequence number or a Raft term. */
export interface NumberedFile {
  readonly name: string;
  readonly order: number;
  readonly index: number;
}

/** Docker replaces files at a snapshot or a renewal, which rarely hits two reads in a row. */
const attemptsMax = 5;

export class Folder {
  readonly path: string;
  readonly #disk: ReadDisk;

  constructor(path: string, disk: ReadDisk) {
    this.path = path;
    this.#disk = disk;
  }

  pathOf(name: string): string {
    return join(this.path, name);
  }

  /** Returns the result of `use`, or undefined if the file does not exist. */
  withFile<T>(name: string, use: (file: ReadFile) => Promise<T>): Promise<T | undefined> {
    return this.#explained(name, async () => {
      const file = await unlessMissing(this.#disk.open(this.pathOf(name), 'read'), 'ENOTDIR');
      return file && use(file).finally(() => file.close());
    });
  }

  /** Returns undefined if the file does not exist. */
  text(name: string): Promise<string | undefined> {
    return this.withFile(name, async (file) => {
      const size = await file.size();
      if (size <= smallFileBytesMax) return Buffer.from(await file.read(0, size)).toString();
      const what = `${this.pathOf(name)} has ${sizeText(size)}`;
      throw tooLarge(what, sizeText(smallFileBytesMax), 'check that Docker has written it');
    });
  }

  missing(name: string): Error {
    return damaged(this.pathOf(name), 'it is missing');
  }

  /** Returns the files of the log or the snapshots, the oldest first, without temporary files. */
  async numbered(directory: string, extension: 'wal' | 'snap'): Promise<NumberedFile[]> {
    const list = (): Promise<string[] | undefined> =>
      unlessMissing(this.#disk.list(this.pathOf(directory)), 'ENOTDIR');
    const all = (await this.#explained(directory, list)) ?? [];
    return all.flatMap((name) => {
      const [, order = '', index = '', ending] =
        /^([\da-f]{16})-([\da-f]{16})\.(\w+)$/.exec(name) ?? [];
      if (ending !== extension) return [];
      const numbers = { order: Number.parseInt(order, 16), index: Number.parseInt(index, 16) };
      return [{ name: join(directory, name), ...numbers }];
    });
  }

  /** Returns the result of `read`. Starts again if it fails while Docker replaces files. */
  async steadily<T>(read: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      const before = await this.#outline();
      try {
        return await read();
      } catch (error) {
        if (problemOf(error) !== 'damaged' || attempt === attemptsMax) throw error;
        if ((await this.#outline()) === before) throw error;
      }
    }
  }

  async #outline(): Promise<string> {
    return JSON.stringify([
      await this.text(names.key),
      await this.text(names.certificate),
      await this.numbered(names.log, 'wal'),
      await this.numbered(names.snapshots, 'snap'),
    ]);
  }

  async #explained<T>(name: string, read: () => Promise<T>): Promise<T> {
    try {
      return await read();
    } catch (error) {
      if (!isSystemError(error)) throw error;
      const why = hasCode(error, 'EACCES', 'EPERM')
        ? 'permission denied; run the command as root'
        : messageOf(error);
      throw stateError('unreadable', `cannot read ${this.pathOf(name)}: ${why}`, error);
    }
  }
}
