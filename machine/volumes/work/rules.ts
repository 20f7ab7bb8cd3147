/** Decides which volumes can be moved, restored and backed up, and whether they fit. Pure. */
import type { DiskSpace } from '#lib/disk/space';
import { ShoalError } from '#lib/errors';
import { humanMemory } from '#lib/text/memory';
import { printable } from '#lib/text/printable';
import { isNodeLocal } from '#model/volumes/data-mounts';
import { type AsideKind, asideOf, namePattern, type Tracking, type Volume } from '../records.ts';
import type { NamedVolume, Work } from './fences.ts';

const nameLengthMax = 255;
/** The id of an operation becomes the name of a directory. */
const idPattern = /^[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}$/;
/** Copies leave this share of the disk to the containers, but no more than `reserveBytesMax`. */
const reserveShare = 0.05;
const reserveBytesMax = 1024 * 1024 * 1024;
/** Enough to start about fifty containers. */
const reserveInodes = 1_000;

export function refuseMalformedVolume(volume: NamedVolume | undefined): NamedVolume {
  if (volume === undefined) throw new ShoalError('invalid_argument', 'the call names no volume');
  const { name, id, generation } = volume;
  if (namePattern.test(name) && id !== '' && Number.isSafeInteger(generation) && generation > 0) {
    return { name, id, generation };
  }
  const rule = 'needs a valid name, an id and a generation of at least 1';
  throw new ShoalError('invalid_argument', `volume "${printable(name, nameLengthMax)}" ${rule}`);
}

export function refuseMalformedWork(work: Work | undefined): Work {
  if (work === undefined || !idPattern.test(work.operationId)) {
    throw new ShoalError('invalid_argument', 'the call lacks a valid id of an operation');
  }
  const volumes = work.volumes.map(refuseMalformedVolume);
  if (new Set(namesOf(work)).size === volumes.length) return { ...work, volumes };
  throw new ShoalError('invalid_argument', `operation ${work.operationId} names a volume twice`);
}

export function namesOf({ volumes }: Pick<Work, 'volumes'>): readonly string[] {
  return volumes.map(({ name }) => name);
}

export function volumeIn(work: Work, name: string): NamedVolume {
  const volume = work.volumes.find((each) => each.name === name);
  if (volume !== undefined) return volume;
  const message = `operation ${work.operationId} has no volume "${printable(name, nameLengthMax)}"`;
  throw new ShoalError('invalid_argument', message);
}

/** Such as `db.moved-20261227-110000`, in UTC. A long name loses its end. */
export function asideName(name: string, kind: AsideKind, atMs: number): string {
  const time = new Date(atMs).toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-');
  const suffix = `.${kind}-${time}`;
  return name.slice(0, nameLengthMax - suffix.length) + suffix;
}

/** A copy that is set aside keeps its id in the record, but is that volume no longer. */
export function trackingOf(volume: Volume): Tracking | undefined {
  return asideOf(volume) === undefined ? volume.tracking : undefined;
}

/** Whether the leader has said that another node owns the volume, and the rename is still due. */
export function isOutdated(volume: Volume): boolean {
  const { aside, name } = volume;
  return aside?.formerName === name && (aside.kind === 'moved' || aside.kind === 'outdated');
}

/** Whether `found` is the volume in this or an earlier generation. */
export function isCopyOf(found: Tracking | undefined, { id, generation }: Tracking): boolean {
  return found?.id === id && found.generation <= generation;
}

/** Returns the volume if it is exactly the one that the leader means, or `isNew` and may become it. */
export function requireOwned(
  wanted: NamedVolume,
  volume: Volume | undefined,
  isNew = false,
): Volume {
  const { name } = wanted;
  if (volume === undefined) throw new ShoalError('not_found', `this node has no volume ${name}`);
  if (volume.damage !== undefined) throw new ShoalError('failed_precondition', volume.damage);
  const refuse = (why: string): ShoalError =>
    new ShoalError('failed_precondition', `volume ${name} ${why}`);
  if (volume.ownerTaskId !== '') throw refuse('is anonymous, and ends with its container');
  if (!isNodeLocal('', volume.options))
    throw refuse('is a mounted share: its data is not on this node');
  const found = trackingOf(volume);
  if (isOutdated(volume) || isCopyOf(found, { ...wanted, generation: wanted.generation - 1 })) {
    throw refuse('on this node is an outdated copy');
  }
  if (found?.id !== wanted.id) {
    if (isNew) return volume;
    throw refuse('on this node is not the one that the managers know: it was created again');
  }
  if (found.generation === wanted.generation) return volume;
  throw refuse(
    `on this node has generation ${found.generation}, but the managers know only ` +
      `${wanted.generation}: their state is older than the volume`,
  );
}

/** Throws unless renaming the volume's directory takes its data out of use. */
export function requireRenamable(
  { name, options, link, damage }: Volume,
  hasMounts: boolean,
): void {
  if (damage !== undefined) throw new ShoalError('failed_precondition', damage);
  const refuse = (why: string): ShoalError =>
    new ShoalError('failed_precondition', `volume ${name} cannot be moved or replaced: ${why}`);
  const advice =
    'copy its files with "shoal volume backup" and "shoal volume restore"; "shoal backup restore --to" puts a backup into a new volume';
  if (Object.keys(options).length > 0) {
    throw refuse(`it has driver options, which name a place on its node; ${advice}`);
  }
  if (hasMounts) throw refuse(`a file system is mounted in its directory; ${advice}`);
  if (link?.isShared === true)
    throw refuse('it is shared with Docker until "shoal takeover finish"');
}

/** Why a copy of `neededBytes` must not be written, or go on; undefined if the disk has room. */
export function spaceProblem(space: DiskSpace, neededBytes: number): string | undefined {
  const reserveBytes = Math.min(reserveBytesMax, Math.ceil(space.sizeBytes * reserveShare));
  if (space.freeInodes < reserveInodes) return `only ${space.freeInodes} inodes are free`;
  if (space.availableBytes - neededBytes >= reserveBytes) return undefined;
  const need = neededBytes > 0 ? `the copy needs ${humanMemory(neededBytes)}, ` : '';
  return (
    `${need}${humanMemory(space.availableBytes)} are free, and ${humanMemory(reserveBytes)} must ` +
    'stay free for the containers'
  );
}
