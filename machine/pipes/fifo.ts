/**
 * Named pipes between this process and the shims of containers. They outlive this process: the
 * shims keep both ends open.
 */

import { closeSync, constants, openSync } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { unlessMissing } from '#lib/errors';
import type { OutputStream } from '../runtime/process.ts';
import type { BulkPipes } from './bulk-pipes.ts';
import { PipeReader } from './pipe-reader.ts';

export async function isFifo(path: string): Promise<boolean> {
  return (await unlessMissing(lstat(path)))?.isFIFO() ?? false;
}

/** The reading ends of the pipes that exist, opened but not read yet. */
export class PipeEnds {
  readonly #ends: { stream: OutputStream; path: string; fd: number }[] = [];

  /** Does not wait for a writer. */
  constructor(paths: Readonly<Partial<Record<OutputStream, string>>>) {
    try {
      for (const stream of ['stdout', 'stderr'] as const) {
        const path = paths[stream];
        if (path === undefined) continue;
        const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
        this.#ends.push({ stream, path, fd });
      }
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Begins to read. Each stream ends when its last writer has closed it. */
  read(bulkPipes?: BulkPipes): ReadonlyMap<OutputStream, PipeReader> {
    return new Map(
      this.#ends.map(({ stream, path, fd }) => [stream, new PipeReader(fd, bulkPipes?.open(path))]),
    );
  }

  /** Only for pipes that are not read. */
  close(): void {
    for (const { fd } of this.#ends) closeSync(fd);
  }
}
