/**
 * The durable changes that moves, restores and backups make to the volumes of a node: giving one an
 * id, setting it aside, and putting a copy in its place. Each takes effect with a single rename,
 * and can be repeated.
 */
import { dirname, join } from 'node:path';
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { ShoalError } from '#lib/errors';
import type { FileSystems } from '../file-systems.ts';
import { FencedError, type VolumeGate } from '../gate.ts';
import {
  type AsideKind,
  asideOf,
  parseRecord,
  recordFile,
  recordOf,
  type Tracking,
  type Volume,
  type VolumeRecords,
} from '../records.ts';
import type { Removals } from '../removals.ts';
import type { Fences, NamedVolume, StagedVolume } from './fences.ts';
import { asideName, isCopyOf, isOutdated, trackingOf } from './rules.ts';

export interface ShelfDeps {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly fences: Fences | undefined;
  readonly gate: VolumeGate;
  readonly records: VolumeRecords;
  readonly removals: Removals;
  readonly fileSystems: FileSystems;
  /** Runs `work` while nothing else creates, mounts or removes the volume. */
  exclusively<T>(name: string, work: () => Promise<T>): Promise<T>;
  /** Deletes the volume without telling the managers that a user has given it up. */
  delete(volume: Volume): Promise<void>;
  onChange(change?: { action: 'create' | 'destroy'; name: string }): void;
}

export class Shelf {
  readonly #directory: string;
  readonly #deps: ShelfDeps;

  /** `directory` is that of all volumes. */
  constructor(directory: string, deps: ShelfDeps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  /** Throws a `FencedError` if nothing may create or write to the volume now. */
  refuseFenced(name: string, present: Volume | undefined): void {
    const reason = this.#reason(name, present);
    if (reason !== undefined) throw new FencedError(reason);
  }

  refuseRemoval(volume: Volume): void {
    const reason = this.#reason(volume.name, volume);
    if (reason === undefined) return;
    throw new ShoalError('already_exists', `remove ${volume.name}: ${reason}`);
  }

  #reason(name: string, present: Volume | undefined): string | undefined {
    if (present === undefined || !isOutdated(present))
      return this.#deps.fences?.reason(name, present);
    return (
      `volume ${name} belongs to another node now: this copy is outdated, and becomes ` +
      `${present.aside?.name} once no container runs with it`
    );
  }

  /** Call within `exclusively`. A moved copy that may get new data must not expire any more. */
  async admitWriter(name: string, present: Volume | undefined): Promise<void> {
    this.refuseFenced(name, present);
    const aside = present && asideOf(present);
    if (present === undefined || aside?.kind !== 'moved' || aside.isUsed === true) return;
    await this.#deps.records.write(name, {
      ...recordOf(present),
      aside: { ...aside, isUsed: true },
    });
  }

  /** Whether a file system is mounted in the volume's directory. */
  async hasMounts(name: string): Promise<boolean> {
    return (await this.#deps.fileSystems.mountPoints(join(this.#directory, name))).length > 0;
  }

  /** Whether the volume is known to have no data and no settings that a copy would lose. */
  async isBlank({ damage, link, options, mountpoint }: Volume): Promise<boolean> {
    if (damage !== undefined || link !== undefined || Object.keys(options).length > 0) return false;
    return !(await this.#deps.disk.hasEntries(mountpoint));
  }

  /** Stores the id unless `check` throws. A copy that was set aside becomes an ordinary volume. */
  track(wanted: NamedVolume, check: (present: Volume | undefined) => Volume): Promise<Volume> {
    const { name, id, generation } = wanted;
    const { disk, records, exclusively, onChange } = this.#deps;
    return exclusively(name, async () => {
      const volume = check(await records.find(name));
      if (trackingOf(volume)?.id === id) {
        // An earlier attempt may have failed before the record was durable.
        await disk.syncDirectory(join(this.#directory, name));
        return volume;
      }
      const record = { ...recordOf(volume), tracking: { id, generation }, aside: undefined };
      await records.write(name, record);
      onChange();
      return { ...volume, ...record };
    });
  }

  /** Gives the volume a new time of creation and no id, so that it is not taken for its original. */
  renew(name: string): Promise<void> {
    const { clock, records, exclusively, onChange } = this.#deps;
    return exclusively(name, async () => {
      const volume = await records.find(name);
      if (volume === undefined || volume.damage !== undefined) return;
      const createdAt = new Date(clock.now()).toISOString();
      await records.write(name, { ...recordOf(volume), createdAt, tracking: undefined });
      onChange();
    });
  }

  /**
   * Sets the copy aside if it has this id and at most this generation. Returns its new name, also
   * if that has happened before; empty if there is no such copy. If `requireIdle` throws, the copy
   * keeps its name, but nothing starts with it any more.
   */
  setAside(
    wanted: NamedVolume,
    kind: AsideKind,
    requireIdle: () => Promise<void>,
  ): Promise<string> {
    const { disk, records, exclusively } = this.#deps;
    return exclusively(wanted.name, async () => {
      const present = await records.find(wanted.name);
      if (present?.damage !== undefined)
        throw new ShoalError('failed_precondition', present.damage);
      if (present !== undefined && isCopyOf(trackingOf(present), wanted)) {
        return this.#setAside(present, kind, requireIdle);
      }
      const copies = (await records.list()).filter(
        (volume) =>
          asideOf(volume)?.formerName === wanted.name &&
          volume.tracking?.id === wanted.id &&
          volume.tracking.generation === wanted.generation,
      );
      // An earlier attempt may have failed before the new name was durable.
      if (copies.length > 0) await disk.syncDirectory(this.#directory);
      return copies.at(-1)?.name ?? '';
    });
  }

  async #setAside(
    volume: Volume,
    kind: AsideKind,
    requireIdle: () => Promise<void>,
  ): Promise<string> {
    const { disk, records, onChange } = this.#deps;
    const formerName = volume.name;
    // A copy that was found outdated may have data of its own, so it never counts as moved.
    const kept = volume.aside?.kind === 'outdated' ? 'outdated' : kind;
    const isNamed = volume.aside?.formerName === formerName && volume.aside.kind === kept;
    const earlier = isNamed ? volume.aside?.name : undefined;
    const isFree = earlier !== undefined && (await records.find(earlier)) === undefined;
    const name = isFree ? earlier : await this.#freeName(formerName, kept);
    const aside = { kind: kept, name, formerName };
    if (isFree) await disk.syncDirectory(join(this.#directory, formerName));
    else await records.write(formerName, { ...recordOf(volume), aside });
    await requireIdle();
    await this.#renameUnlessTaken(join(this.#directory, formerName), name);
    records.forget(formerName);
    onChange({ action: 'destroy', name: formerName });
    onChange({ action: 'create', name });
    return name;
  }

  async #freeName(formerName: string, kind: AsideKind): Promise<string> {
    const { clock, records } = this.#deps;
    for (let atMs = clock.now(); ; atMs += 1_000) {
      const name = asideName(formerName, kind, atMs);
      if ((await records.find(name)) === undefined) return name;
    }
  }

  #renameUnlessTaken(from: string, name: string): Promise<void> {
    const { records, exclusively } = this.#deps;
    return exclusively(name, async () => {
      if ((await records.find(name)) !== undefined) {
        throw new ShoalError('unavailable', `volume ${name} was created just now: try again`);
      }
      await this.#rename(from, name);
    });
  }

  /** Makes the directory the volume `name`. No such volume may exist. */
  async #rename(from: string, name: string): Promise<void> {
    const { disk } = this.#deps;
    const to = join(this.#directory, name);
    if ((await disk.stat(to)) !== undefined) {
      // An interrupted creation or removal has left it, without a record and without data.
      await disk.removeTree(to);
      await disk.syncDirectory(this.#directory);
    }
    await disk.rename(from, to);
    await disk.syncDirectory(this.#directory);
    if (dirname(from) !== this.#directory) await disk.syncDirectory(dirname(from));
  }

  /**
   * Makes the sealed copy in `folder` the volume with this `tracking`. A volume of that name is set
   * aside first, or removed if it is blank. The name must be fenced, and no container may run.
   */
  publish(staged: StagedVolume, folder: string, tracking: Required<Tracking>): Promise<void> {
    const { clock, disk, records, removals, exclusively, onChange } = this.#deps;
    const { name, labels } = staged;
    return exclusively(name, async () => {
      const present = await records.find(name);
      if (present?.damage !== undefined)
        throw new ShoalError('failed_precondition', present.damage);
      const path = join(folder, recordFile);
      if (present === undefined || !isPublished(present, tracking.operationId)) {
        // The managers take a volume with another time for a new one, which lacks the data. An
        // earlier attempt may have taken the time from a volume that it then set aside.
        const earlier = present ?? parseRecord((await disk.read(path))?.toString() ?? '');
        const createdAt =
          typeof earlier === 'string' ? new Date(clock.now()).toISOString() : earlier.createdAt;
        const record = { labels, options: {}, createdAt, ownerTaskId: '', tracking };
        await writeDurable(disk, path, JSON.stringify(record));
        if (present !== undefined) await this.#clear(present, staged);
        await this.#rename(folder, name);
        onChange({ action: 'create', name });
      } else await disk.syncDirectory(this.#directory);
      await removals.forget(name);
    });
  }

  /** Makes the copy in `folder` a volume that is set aside. Returns its name. */
  async keep({ name: formerName, labels }: StagedVolume, folder: string): Promise<string> {
    const { clock, disk, onChange } = this.#deps;
    const name = await this.#freeName(formerName, 'outdated');
    const aside = { kind: 'outdated', name, formerName };
    const createdAt = new Date(clock.now()).toISOString();
    const record = { labels, options: {}, createdAt, ownerTaskId: '', aside };
    await writeDurable(disk, join(folder, recordFile), JSON.stringify(record));
    await this.#renameUnlessTaken(folder, name);
    onChange({ action: 'create', name });
    return name;
  }

  async #clear(present: Volume, staged: StagedVolume): Promise<void> {
    if (await this.isBlank(present)) return this.#deps.delete(present);
    const older = { id: staged.id, generation: staged.generation - 1 };
    const kind = isCopyOf(trackingOf(present), older) ? 'outdated' : 'replaced';
    await this.#setAside(present, kind, async () => undefined);
  }

  /** Deletes a moved copy of the volume that has never been used. Returns whether it is gone. */
  removeMoved(name: string, of: NamedVolume, isUsed: () => Promise<boolean>): Promise<boolean> {
    const { gate, records, exclusively } = this.#deps;
    return exclusively(name, async () => {
      const copy = await records.find(name);
      if (copy === undefined) return true;
      const aside = asideOf(copy);
      if (aside?.kind !== 'moved' || aside.isUsed === true || !isCopyOf(copy.tracking, of)) {
        return false;
      }
      if (gate.isHeld(name)) throw new ShoalError('unavailable', `volume ${name} is being read`);
      if (await isUsed()) return false;
      await this.#deps.delete(copy);
      return true;
    });
  }

  /** Makes the outdated copies usable again that wait for their new names. */
  async reopenOutdated(): Promise<void> {
    const { records, exclusively } = this.#deps;
    for (const { name } of (await records.list()).filter(isOutdated)) {
      await exclusively(name, async () => {
        const volume = await records.find(name);
        if (volume === undefined || !isOutdated(volume)) return;
        await records.write(name, { ...recordOf(volume), aside: undefined });
      });
    }
  }
}

export function isPublished(volume: Volume, operationId: string): boolean {
  return trackingOf(volume)?.operationId === operationId;
}
