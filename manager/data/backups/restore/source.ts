/** Chooses the volume that a restore or recovery is about, and its backup. Pure. */
import { ShoalError } from '#lib/errors';
import { byOrder, isAfter } from '#lib/restic/order';
import { shortId } from '#lib/restic/problems';
import type { ServiceVolume } from '#manager/state/places/inventory';
import { recoveryOf, recoveryText } from '#manager/tasks/scheduler/volumes/recovery';
import { msOfTimestamp } from '#model/base/time';
import { hostnameOf, isLost } from '#model/node/basics';
import { driverOptionsOf } from '#model/volumes/mounts';
import { reportedVolume } from '#model/volumes/report';
import type { RestoreBackupRequest } from '#proto/gen/swarm';
import { belongTogether, configuredVolumes } from '../configured.ts';
import { findNode, isCalled, type Place, placesOf } from '../places.ts';
import { timeText } from '../snapshots.ts';
import { doubts, type Found, flawOf } from './doubts.ts';
import { gapsText } from './gaps.ts';
import {
  ambiguous,
  backupsUpTo,
  backupWithId,
  candidatesFor,
  isUpTo,
  type Listing,
  type Series,
  seriesNamed,
} from './series.ts';

export interface RestoreFacts extends Listing {
  readonly request: RestoreBackupRequest;
  readonly inventory: readonly ServiceVolume[];
}

export interface Source {
  /** Undefined if the store knows of no such volume: it was removed, or is newer than the store. */
  readonly place: Place | undefined;
  readonly backup: Found;
  /** What the user should know about the choice. */
  readonly notes: readonly string[];
}

export function refusal({ request }: RestoreFacts, why: string): ShoalError {
  const verb =
    (request.isForFiles && 'read the backup of') || (request.isRecovery ? 'recover' : 'restore');
  const message = `cannot ${verb} volume ${request.volumeName}: ${why}`;
  return new ShoalError('failed_precondition', message);
}

export function atMsOf({ at }: RestoreBackupRequest): number | undefined {
  return at && msOfTimestamp(at);
}

export function chooseSource(facts: RestoreFacts): Source {
  const { view, request, found, inventory } = facts;
  const { volumeName: name, backupId } = request;
  const all = seriesNamed(facts, name);
  const named = backupId === '' ? undefined : backupWithId(found, name, backupId);
  if (all.length === 0) {
    const where = request.target ? `backup target ${request.target} has no` : 'no target has a';
    throw new ShoalError('not_found', refusal(facts, `${where} backup of it`).message);
  }
  const places = placesOf(view, name, inventory);
  if (named !== undefined && request.newName !== '') {
    const place = places.find((one) => one.volumeId === named.volumeId);
    return { place, backup: named, notes: [] };
  }
  const hasBackups = (place: Place): boolean =>
    named === undefined
      ? candidatesFor(view, all, place, places).length > 0
      : place.volumeId === named.volumeId;
  const place = choosePlace(facts, places, hasBackups);
  if (place !== undefined) refuseOptions(facts, place);
  const { backup, notes } = named
    ? { backup: named, notes: [] }
    : newestAt(facts, all, place, places);
  const isOther = place !== undefined && ![backup.volumeId, ''].includes(place.volumeId);
  const origin = `The backup is of another volume named ${name}, which was on node ${backup.hostname}.`;
  return { place, backup, notes: isOther ? [...notes, origin] : notes };
}

/** A service makes a removed volume again, empty, and its backups begin a new series. */
function newestAt(
  facts: RestoreFacts,
  all: readonly Series[],
  place: Place | undefined,
  places: readonly Place[],
): Pick<Source, 'backup' | 'notes'> {
  const series = chooseSeries(facts, all, place, places);
  const others = all.filter((one) => one !== series);
  const [first = series.newest] = series.all;
  const earlier = candidatesFor(facts.view, others, place, places)
    .filter(({ newest }) => newest.clusterId === first.clusterId && isAfter(first, newest))
    .filter(({ newest }) => [first.hostname, place?.hostname].includes(newest.hostname))
    .sort((a, b) => byOrder(a.newest, b.newest));
  const atMs = atMsOf(facts.request);
  const wanted = [...earlier, series].findLast(({ all }) => all.some((one) => isUpTo(one, atMs)));
  const { backup, notes } = newestOf(facts, wanted ?? series, place);
  const last = earlier.at(-1)?.backups.at(-1);
  if (last === undefined || wanted !== series) return { backup, notes };
  const note = `An earlier volume named ${last.volumeName} has backups up to ${timeText(last.timeMs)}; --id ${shortId(last.id)} restores its last.`;
  return { backup, notes: [...notes, note] };
}

/** A restore renames a directory, and the data of a volume with driver options is elsewhere. */
export function hasOptions(facts: RestoreFacts, { node, nodeId }: Place, name: string): boolean {
  const mount = facts.inventory.find((one) => one.name === name && one.nodeId === nodeId)?.mount;
  return (
    reportedVolume(node, name)?.hasOptions ??
    (mount !== undefined && Object.keys(driverOptionsOf(mount)).length > 0)
  );
}

function refuseOptions(facts: RestoreFacts, place: Place): void {
  const { volumeName: name, newName } = facts.request;
  if (newName !== '' || !hasOptions(facts, place, name)) return;
  throw refusal(
    facts,
    `it has driver options, which name a place on its node; run "shoal backup restore ${name} ` +
      `--from ${place.nodeId} --to ${name}-restored", and then mount that volume in the service or copy its files`,
  );
}

function choosePlace(
  facts: RestoreFacts,
  places: readonly Place[],
  hasBackups: (place: Place) => boolean,
): Place | undefined {
  const { volumeName: name, fromNode, toNode, isRecovery, newName } = facts.request;
  const called = places.filter((place) => fromNode === '' || isCalled(place, fromNode));
  const fitting = called.filter(({ node }) => newName !== '' || isLost(node) === isRecovery);
  const [other] = called;
  if (fitting.length === 0 && other !== undefined) {
    refuseOptions(facts, other);
    const state = other.node === undefined ? 'was removed' : 'is down';
    throw refusal(
      facts,
      isRecovery
        ? `its node ${other.hostname} is not down; use "shoal volume move ${name}" to move it, or "shoal backup restore ${name}" to go back to a backup`
        : `its node ${other.hostname} ${state}; ${recoveryText(recoveryOf(facts.view, other.nodeId, [name], facts.inventory))}`,
    );
  }
  const preferred = [
    fitting.filter(
      (place) => !isRecovery && newName === '' && toNode !== '' && isCalled(place, toNode),
    ),
    fitting.filter(hasBackups),
    fitting,
  ];
  const [first, second] = preferred.find(({ length }) => length > 0) ?? [];
  if (second === undefined) return first;
  const isUnique = (place: Place): boolean =>
    fitting.filter(({ hostname }) => hostname === place.hostname).length === 1;
  const nodes = fitting.map((place) => (isUnique(place) ? place.hostname : place.nodeId));
  const why = `the nodes ${nodes.join(', ')} each have their own volume of that name`;
  throw refusal(facts, `${why}; choose one with --from`);
}

function chooseSeries(
  facts: RestoreFacts,
  all: readonly Series[],
  place: Place | undefined,
  places: readonly Place[],
): Series {
  const { view, request } = facts;
  const { volumeName: name, fromNode } = request;
  const from = place === undefined && fromNode !== '' ? findNode(view, fromNode) : undefined;
  const wanted = place === undefined ? (from ? hostnameOf(from) : fromNode) : '';
  const candidates = candidatesFor(view, all, place, places).filter(
    (series) => wanted === '' || series.all.some(({ hostname }) => hostname === wanted),
  );
  const [first, second] = candidates;
  if (second !== undefined) throw ambiguous(name, candidates);
  if (first !== undefined) return first;
  const hosts = [...new Set(all.map(({ newest }) => newest.hostname))].sort().join(', ');
  throw refusal(
    facts,
    `the one on node ${place?.hostname ?? fromNode} has no backup, unlike the volumes of that ` +
      `name on ${hosts}; choose one of their backups with --id`,
  );
}

/** The volumes that are backed up together with this one, and that the request also brings back. */
function partnersOf(
  facts: RestoreFacts,
  backups: readonly Found[],
  place: Place | undefined,
): string[] {
  const { view, request, found } = facts;
  if (!request.isRecovery && !request.includesGroup) return [];
  const configured = configuredVolumes(view);
  const named = configured.filter(({ name }) => name === request.volumeName);
  // Once its node is removed, the replica has its settings with the volumes of another node.
  const own = named.find(({ nodeId }) => nodeId === place?.nodeId) ?? named[0];
  if (own !== undefined) {
    return configured
      .filter((one) => one !== own && belongTogether(one, own))
      .map(({ name }) => name);
  }
  // Without settings, the two backups before the newest show which volumes had the same schedule.
  const [first = [], second = first] = backups
    .slice(-3, -1)
    .map(({ operationId }) => found.filter((one) => operationId && one.operationId === operationId))
    .map((parts) => parts.map(({ volumeName }) => volumeName));
  return first.filter((name) => name !== request.volumeName && second.includes(name));
}

/** An upload may fail after the first volume of a group, whose parts would then not fit together. */
function newestOf(
  facts: RestoreFacts,
  series: Series,
  place: Place | undefined,
): Pick<Source, 'backup' | 'notes'> {
  const atMs = atMsOf(facts.request);
  const backups = backupsUpTo(series, atMs);
  const newest = backups.at(-1);
  const passedOver = series.passedOver.filter((one) => isUpTo(one.backup, atMs));
  if (newest === undefined) {
    const flawed = passedOver.filter(({ doubt }) => doubt !== 'foreign').reverse();
    if (flawed.length > 0) throw refusal(facts, gapsText(facts.view, facts.request, flawed));
    const oldest = timeText((series.backups[0] ?? series.newest).timeMs);
    const why = `it has no backup up to ${timeText(atMs ?? 0)}; its oldest is of ${oldest}`;
    throw refusal(facts, why);
  }
  const partners = partnersOf(facts, backups, place);
  const whole = facts.found.filter((one) => flawOf(facts.view, one) === undefined);
  const parts = new Set(whole.map((one) => `${one.operationId} ${one.volumeName}`));
  const lacking = ({ operationId }: Found): string[] =>
    partners.filter((partner) => !parts.has(`${operationId} ${partner}`));
  const backup = backups.findLast((one) => lacking(one).length === 0) ?? newest;
  const partial = `it lacks volume ${lacking(newest).join(', ')} of the same task`;
  const doubted = passedOver
    .map((one) => ({ backup: one.backup, ...doubts[one.doubt] }))
    .filter(({ isGap }) => !isGap)
    .slice(-1);
  const notes = [...doubted, { backup: newest, reason: partial }]
    .filter((one) => isAfter(one.backup, backup))
    .map(
      ({ backup: { id, timeMs }, reason }) =>
        `The newer backup ${shortId(id)} of ${timeText(timeMs)} is not used, because ${reason}.`,
    );
  return { backup, notes };
}
