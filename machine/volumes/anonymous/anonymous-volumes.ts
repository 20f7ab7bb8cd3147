/**
 * Tells whether a task has written files to an anonymous volume, and sets such a volume aside after
 * the task's end. The copy keeps its name, because the ended container still mounts it.
 */
import { createHash } from 'node:crypto';
import { anonymousLabel } from '#model/volumes/report';
import { asideOf, type Origin, recordOf, type Volume, type VolumeRecord } from '../records.ts';
import type { ShelfDeps } from '../work/shelf.ts';

/** Derived from the task, so that preparing it twice creates one volume. */
export function anonymousVolumeName(taskId: string, target: string): string {
  return createHash('sha256').update(`${taskId} ${target}`).digest('hex');
}

export function isDiscarded(volume: Volume | undefined): boolean {
  return volume !== undefined && asideOf(volume)?.kind === 'discarded';
}

export class AnonymousVolumes {
  /** That of all volumes. */
  readonly directory: string;
  readonly #deps: ShelfDeps;
  readonly #watchers = new Set<() => void>();

  constructor(directory: string, deps: ShelfDeps) {
    this.directory = directory;
    this.#deps = deps;
  }

  /** Calls `listener` after a volume was set aside, until the result is called. */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  /** Call when the volume has got the image's content, before its container runs. */
  async noteFilled({ name, origin, mountpoint, options }: Volume): Promise<void> {
    const { disk } = this.#deps;
    if (origin === undefined || Object.keys(options).length > 0) return;
    if (!(await disk.hasEntries(mountpoint))) return;
    let imageFiles = 0;
    await disk.visitFiles(mountpoint, ({ sizeBytes }): undefined => {
      if (sizeBytes > 0) imageFiles++;
    });
    await this.#describe(name, () => ({ ...origin, imageFiles }));
  }

  /** For the volume of a task that has started before its node recorded origins. */
  adopt(taskId: string, origin: Origin): Promise<void> {
    const name = anonymousVolumeName(taskId, origin.path);
    return this.#describe(name, (volume) => (volume.origin === undefined ? origin : undefined));
  }

  #describe(name: string, originOf: (volume: Volume) => Origin | undefined): Promise<void> {
    const { records, exclusively } = this.#deps;
    return exclusively(name, async () => {
      const volume = await records.find(name);
      const origin = volume?.ownerTaskId ? originOf(volume) : undefined;
      if (volume && origin) await records.write(name, { ...recordOf(volume), origin });
    });
  }

  /** Those of the task's `paths` that have written files. Rejects if one cannot be read. */
  async writtenPaths(
    taskId: string,
    paths: readonly string[],
    signal?: AbortSignal,
  ): Promise<string[]> {
    const written: string[] = [];
    for (const path of paths) {
      const volume = await this.#deps.records.find(anonymousVolumeName(taskId, path));
      if (volume !== undefined && (await this.#isWritten(volume, signal))) written.push(path);
    }
    return written;
  }

  /**
   * The image's files keep their times, also when an entrypoint changes their owner. A file that the
   * task has unpacked with an old time shows in their number. Empty files are locks or mount points.
   */
  async #isWritten(volume: Volume, signal?: AbortSignal): Promise<boolean> {
    const { disk } = this.#deps;
    const { mountpoint, options, createdAt, origin } = volume;
    // With options, the files are in memory or stay where they are.
    if (Object.keys(options).length > 0 || !(await disk.hasEntries(mountpoint))) return false;
    const createdMs = Date.parse(createdAt);
    let left = origin?.imageFiles ?? Number.POSITIVE_INFINITY;
    let isWritten = false;
    await disk.visitFiles(
      mountpoint,
      ({ sizeBytes, modifiedMs }) => {
        isWritten = sizeBytes > 0 && (--left < 0 || modifiedMs > createdMs);
        return isWritten ? 'stop' : undefined;
      },
      signal,
    );
    return isWritten;
  }

  /** Sets the volume of a replica's task aside if it has written files. Returns whether it is kept. */
  async setAside(name: string): Promise<boolean> {
    const { clock, records, exclusively, onChange } = this.#deps;
    const found = await records.find(name);
    if (found?.ownerTaskId === '') return true;
    if (found?.origin === undefined) return false;
    // What cannot be read may be data.
    if (!(await this.#isWritten(found).catch(() => true))) return false;
    return exclusively(name, async () => {
      const volume = await records.find(name);
      if (!volume?.ownerTaskId) return volume !== undefined;
      const aside = { kind: 'discarded', name, formerName: name, atMs: clock.now() } as const;
      await records.write(name, { ...withoutOwner(volume), aside });
      onChange();
      for (const listener of this.#watchers) listener();
      return true;
    });
  }

  /** The managers name the largest copy of a service first. */
  noteSize(name: string, sizeBytes: number): Promise<void> {
    const { records, exclusively, onChange } = this.#deps;
    return exclusively(name, async () => {
      const copy = await records.find(name);
      if (copy?.origin === undefined || !isDiscarded(copy)) return;
      await records.write(name, { ...recordOf(copy), origin: { ...copy.origin, sizeBytes } });
      onChange();
    });
  }

  /** Call within `exclusively`. From then on, only a user removes the volume. */
  async makeOrdinary(volume: Volume): Promise<void> {
    const record = { ...withoutOwner(volume), aside: undefined, origin: undefined };
    await this.#deps.records.write(volume.name, record);
    this.#deps.onChange();
  }

  /** Deletes a copy, unless it is in use or has become an ordinary volume. Says whether it did. */
  removeCopy(name: string, isUsed: () => Promise<boolean>): Promise<boolean> {
    const { gate, records, exclusively } = this.#deps;
    return exclusively(name, async () => {
      const copy = await records.find(name);
      if (copy === undefined || !isDiscarded(copy) || (await isUsed()) || gate.isHeld(name))
        return false;
      await this.#deps.delete(copy);
      return true;
    });
  }
}

function withoutOwner(volume: Volume): VolumeRecord {
  const { [anonymousLabel]: _, ...labels } = volume.labels;
  return recordOf({ ...volume, labels, ownerTaskId: '' });
}
