/**
 * Tells which snapshots in the repositories belong to a volume. The store may be older than they
 * are, or have no record of the volume at all. Pure.
 */
import { ShoalError } from '#lib/errors';
import { byOrder, isAfter } from '#lib/restic/order';
import { shortId } from '#lib/restic/problems';
import type { ReadTx } from '#manager/state/store/types';
import { trackedVolumes } from '#model/volumes/tracked';
import type { Place } from '../places.ts';
import { clusterIdOf, timeText } from '../snapshots.ts';
import { type Doubted, doubtsAbout, type Found } from './doubts.ts';

/** The backups of one volume, whichever nodes it has been on. */
export interface Series {
  readonly volumeId: string;
  /** Oldest first, with those that are missing. */
  readonly all: readonly Found[];
  /** Those that a restore may take without an id. There may be none. */
  readonly backups: readonly Found[];
  /** The last of `backups`, or else of `all`. */
  readonly newest: Found;
  readonly passedOver: readonly Doubted[];
}

/** How many series an error names. */
const listedMax = 5;
/** As in restic. */
const idPrefixLengthMin = 4;

export interface Listing {
  readonly view: ReadTx;
  /** All snapshots of the targets in question. */
  readonly found: readonly Found[];
}

export function seriesNamed({ view, found }: Listing, name: string): Series[] {
  const named = found.filter(({ volumeName }) => volumeName === name).sort(byOrder);
  return [...Map.groupBy(named, ({ volumeId }) => volumeId)].flatMap(([volumeId, all]) => {
    const passedOver = doubtsAbout(view, all);
    const doubted = new Set(passedOver.map(({ backup }) => backup));
    const backups = all.filter((backup) => !doubted.has(backup));
    const newest = backups.at(-1) ?? all.at(-1);
    return newest === undefined ? [] : [{ volumeId, all, backups, newest, passedOver }];
  });
}

/** Keeps all items if none passes the test. */
function preferring<T>(items: readonly T[], test: (item: T) => boolean): readonly T[] {
  return items.some(test) ? items.filter(test) : items;
}

/**
 * The series that may be those of the volume at `place`, or of a volume that is nowhere. `places`
 * has all volumes of the name. More than one result means that the user has to choose.
 */
export function candidatesFor(
  view: ReadTx,
  all: readonly Series[],
  place: Place | undefined,
  places: readonly Place[],
): readonly Series[] {
  const others = places.filter((other) => other !== place && other.node !== undefined);
  const unowned = all.filter(({ volumeId, newest }) => {
    const isOthers = (other: Place): boolean =>
      other.volumeId === ''
        ? other.hostname === newest.hostname && other.hostname !== place?.hostname
        : other.volumeId === volumeId;
    return volumeId !== place?.volumeId && !others.some(isOthers);
  });
  const own = all.find(({ volumeId }) => volumeId === place?.volumeId);
  if (own !== undefined) {
    // The node may have got another volume of the name after the state of the cluster was saved.
    const later = unowned.filter(
      ({ volumeId, newest }) =>
        trackedVolumes.get(view, volumeId) === undefined &&
        newest.clusterId === own.newest.clusterId &&
        newest.hostname === own.newest.hostname &&
        newest.lineage === own.newest.lineage &&
        isAfter(newest, own.newest),
    );
    return [own, ...later];
  }
  const clusterId = clusterIdOf(view);
  const ofCluster = preferring(unowned, ({ newest }) => newest.clusterId === clusterId);
  return preferring(ofCluster, (series) =>
    series.all.some(({ hostname }) => hostname === place?.hostname),
  );
}

export function ambiguous(name: string, candidates: readonly Series[]): ShoalError {
  const newestFirst = candidates
    .map(({ newest }) => newest)
    .sort(byOrder)
    .reverse();
  const listed = newestFirst
    .slice(0, listedMax)
    .map(({ id, hostname, timeMs }) => `${shortId(id)} from ${hostname} at ${timeText(timeMs)}`);
  const more = candidates.length > listedMax ? ', …' : '';
  return new ShoalError(
    'failed_precondition',
    `${candidates.length} different volumes named ${name} have backups, whose newest are ` +
      `${listed.join(', ')}${more}: choose one with --id ("shoal backup ls ${name}" lists all)`,
  );
}

export function backupWithId(found: readonly Found[], name: string, prefix: string): Found {
  if (prefix.length < idPrefixLengthMin || !/^[0-9a-f]{1,64}$/i.test(prefix)) {
    const rule = `write at least ${idPrefixLengthMin} digits of an id that "shoal backup ls" shows`;
    throw new ShoalError('invalid_argument', `the id of the backup is not valid: ${rule}`);
  }
  const fitting = found.filter(({ id }) => id.startsWith(prefix.toLowerCase()));
  const matches = preferring(fitting, ({ volumeName }) => volumeName === name);
  const [first] = matches;
  if (first === undefined) {
    const message = `backup ${prefix} not found: "shoal backup ls ${name}" lists the backups`;
    throw new ShoalError('not_found', message);
  }
  if (matches.some(({ id }) => id !== first.id)) {
    throw new ShoalError('invalid_argument', `backup ${prefix} is ambiguous: write more of its id`);
  }
  if (first.isMissing) {
    const message = `backup ${prefix} is missing from target ${first.target}: "shoal backup ls ${name}" lists the others`;
    throw new ShoalError('not_found', message);
  }
  if (first.volumeName === name) return first;
  const content = first.volumeName ? `volume ${first.volumeName}` : "the cluster's state";
  const into = `shoal backup restore ${first.volumeName} --id ${prefix} --into ${name}`;
  const advice = first.volumeName ? `; "${into}" gives it that data` : '';
  const message = `backup ${prefix} has ${content}, not volume ${name}${advice}`;
  throw new ShoalError('invalid_argument', message);
}

/** Times are shown in whole seconds, so a time that was copied from a list finds its backup. */
export function isUpTo({ timeMs }: Found, atMs: number | undefined): boolean {
  return atMs === undefined || timeMs - (timeMs % 1000) <= atMs;
}

export function backupsUpTo({ backups }: Series, atMs: number | undefined): readonly Found[] {
  return backups.filter((backup) => isUpTo(backup, atMs));
}
