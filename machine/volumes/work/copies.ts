/**
 * The copies beside the volumes: where they lie, whether they fit, and their removal. A
 * copy must never fill the disk under running containers.
 */

import { dirname, join } from 'node:path';
import { pause } from '#lib/clock';
import { ownerOnly } from '#lib/disk/disk';
import type { DiskSpace } from '#lib/disk/space';
import { explain, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { withEither } from '#lib/signal';
import { roomBytesOf } from '../../conditions/disk-state.ts';
import { dataDirectory } from '../records.ts';
import { spaceProblem } from './rules.ts';
import type { WorkDeps } from './types.ts';

/** A fast disk takes a quarter of the largest reserve in this time. */
export const spacePeriodMs = 250;

/** `staged` copies become volumes, and `captured` ones are uploaded. */
export type CopyKind = 'staged' | 'captured';

export class Copies {
  readonly #deps: WorkDeps;
  readonly #removals = new KeyedMutex();

  constructor(deps: WorkDeps) {
    this.#deps = deps;
  }

  /** Has the layout of a volume's directory. */
  folder(operationId: string, kind: CopyKind, name: string): string {
    return join(this.#deps.fences.directory, operationId, kind, name);
  }

  data(operationId: string, kind: CopyKind, name: string): string {
    return join(this.folder(operationId, kind, name), dataDirectory);
  }

  /** Durably makes the copy an empty directory. The operation must have a note. */
  async reset(operationId: string, kind: CopyKind, name: string): Promise<void> {
    const { disk } = this.#deps;
    const folder = this.folder(operationId, kind, name);
    await disk.removeUntrusted([folder]);
    await disk.makeDurableDirectory(dirname(folder), ownerOnly.directory);
    await disk.syncDirectory(dirname(folder));
    await disk.makeDurableDirectory(join(folder, dataDirectory), 0o755);
  }

  /** Deletes copies in the background: that may take minutes, and no task should wait for it. */
  discard(operationId: string, kind?: CopyKind): void {
    const { disk, fences, log } = this.#deps;
    const path = join(fences.directory, operationId, kind ?? '');
    void this.#removals.run(operationId, () =>
      disk.removeUntrusted([path]).catch((error: unknown) => {
        log.warn('a copy of a volume stays until the next start', { path, err: explain(error) });
      }),
    );
  }

  /** Deletes what an earlier run has left, except the staged copies of open operations. */
  async discardLeftovers(): Promise<void> {
    const { disk, fences } = this.#deps;
    for (const name of await disk.list(fences.directory)) {
      if (name.includes('.')) continue;
      this.discard(name, fences.operationIds.includes(name) ? 'captured' : undefined);
    }
  }

  /** Resolves when the deletions that have begun are over. */
  settled(operationId?: string): Promise<void> {
    if (operationId === undefined) return this.#removals.settled();
    return this.#removals.run(operationId, async () => undefined);
  }

  /** Throws `resource_exhausted` unless the disk has room for the bytes besides its reserve. */
  async requireRoom(names: readonly string[], neededBytes: number): Promise<void> {
    if ((await this.#shortage(names, neededBytes)) === undefined) return;
    await this.settled();
    const shortage = await this.#shortage(names, neededBytes);
    if (shortage !== undefined) throw shortage;
  }

  /** How much data the node can take for work that can wait. */
  async roomBytes(): Promise<number> {
    const space = await this.#space();
    return space === undefined ? Number.MAX_SAFE_INTEGER : roomBytesOf(space);
  }

  async #space(): Promise<DiskSpace | undefined> {
    const { disk, disks, fences } = this.#deps;
    if (disks === undefined) return undefined;
    const volumes = dirname(fences.directory);
    if ((await disk.stat(volumes)) === undefined) await disk.makeDurableDirectory(volumes, 0o755);
    return disks.space(volumes);
  }

  async #shortage(names: readonly string[], neededBytes: number): Promise<ShoalError | undefined> {
    const { fences, hostname } = this.#deps;
    const [volumes, space] = [dirname(fences.directory), await this.#space()];
    const problem = space && spaceProblem(space, neededBytes);
    if (problem === undefined) return undefined;
    const what = `node ${hostname()} has no room for a copy of ${names.join(', ')} in ${volumes}`;
    return new ShoalError('resource_exhausted', `${what}: ${problem}`);
  }

  /** Runs `write`, and aborts it when the disk reaches its reserve. */
  async whileRoom<T>(
    names: readonly string[],
    signal: AbortSignal,
    write: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const [full, over] = [new AbortController(), new AbortController()];
    const watching = this.#watchSpace(names, full, over.signal);
    try {
      return await withEither([signal, full.signal], write);
    } catch (error) {
      throw full.signal.aborted ? full.signal.reason : error;
    } finally {
      over.abort();
      await watching;
    }
  }

  async #watchSpace(
    names: readonly string[],
    full: AbortController,
    over: AbortSignal,
  ): Promise<void> {
    while (this.#deps.disks !== undefined && !full.signal.aborted) {
      await pause(this.#deps.clock, spacePeriodMs, over);
      if (over.aborted) return;
      // A disk that cannot be asked fails the copy by itself.
      const shortage = await this.#shortage(names, 0).catch(() => undefined);
      if (shortage !== undefined) full.abort(shortage);
    }
  }
}
