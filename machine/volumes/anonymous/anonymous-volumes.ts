/**
 * Tells whether a task has written files to an anonymous volume, sets such a volume aside after the
 * task's end, and gives it to the task that restarts the replica. It keeps its name throughout.
 */
import { definedFields } from '#lib/objects';
import { anonymousVolumeName } from '#model/volumes/anonymous';
import { anonymousLabel } from '#model/volumes/report';
import { asideOf, type Origin, recordOf, type Volume, type VolumeRecord } from '../records.ts';
import type { ShelfDeps } from '../work/shelf.ts';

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

  /** Calls `listener` after a volume was set aside or released, until the result is called. */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  /** Call when the volume has got the image's content, before its container runs. */
  async noteFilled({ name, origin, mountpoint, options }: Volume): Promise<void> {
    const { disk } = this.#deps;
    if (origin === undefined || origin.isInherited || Object.keys(options).length > 0) return;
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

  /**
   * Gives the volume to the task of `heir`, if it exists. One that a user has made ordinary stays so.
   * The caller must know that no container of an earlier task runs with it.
   */
  passOn(name: string, heir: Origin): Promise<void> {
    const { records, exclusively, onChange } = this.#deps;
    return exclusively(name, async () => {
      const volume = await records.find(name);
      if (volume === undefined || volume.damage !== undefined) return;
      const wasAside = isDiscarded(volume);
      if (!wasAside && volume.ownerTaskId === heir.taskId) return;
      const ownerTaskId = wasAside || volume.ownerTaskId !== '' ? heir.taskId : '';
      const counted = definedFields({ imageFiles: volume.origin?.imageFiles });
      const origin = { ...heir, ...counted, isInherited: true };
      await records.write(name, { ...recordOf(volume), ownerTaskId, origin, aside: undefined });
      if (wasAside) onChange();
    });
  }

  /** Those of the `paths` that have written files. Rejects if one cannot be read. */
  async writtenPaths(
    firstTaskId: string,
    paths: readonly string[],
    signal?: AbortSignal,
  ): Promise<string[]> {
    const written: string[] = [];
    for (const path of paths) {
      const volume = await this.#deps.records.find(anonymousVolumeName(firstTaskId, path));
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

  /**
   * Sets the volume of an ended task aside if it has written files, and no later task has got it.
   * Returns whether it stays.
   */
  async setAside(name: string, taskId: string): Promise<boolean> {
    const { clock, records, exclusively } = this.#deps;
    const found = await records.find(name);
    if (found !== undefined && found.ownerTaskId !== taskId) return true;
    if (found?.origin === undefined) return false;
    // What cannot be read may be data.
    if (!(await this.#isWritten(found).catch(() => true))) return false;
    return exclusively(name, async () => {
      const volume = await records.find(name);
      if (volume?.ownerTaskId !== taskId) return volume !== undefined;
      const atMs = clock.now();
      const aside = { kind: 'discarded', name, formerName: name, atMs, isKept: true } as const;
      await this.#writeCopy(name, { ...withoutOwner(volume), aside });
      return true;
    });
  }

  /** Lets the copy that the task has left expire. Its days count from now. */
  release(name: string, taskId: string): Promise<void> {
    const { clock, records, exclusively } = this.#deps;
    return exclusively(name, async () => {
      const copy = await records.find(name);
      if (copy?.aside?.isKept !== true || copy.origin?.taskId !== taskId) return;
      const aside = { ...copy.aside, isKept: false, atMs: clock.now() };
      await this.#writeCopy(name, { ...recordOf(copy), aside });
    });
  }

  async #writeCopy(name: string, record: VolumeRecord): Promise<void> {
    await this.#deps.records.write(name, record);
    this.#deps.onChange();
    for (const listener of this.#watchers) listener();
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
