/** Turns a request for a restore or a recovery into volumes, their backups and nodes. Pure. */
import { isShoalError } from '#lib/errors';
import { capitalize } from '#lib/text/human';
import { refuseHeir } from '#manager/data/volumes/begin';
import { unusedNote } from '#manager/data/volumes/guard';
import { volumesText } from '#manager/data/volumes/nodes';
import {
  isReproducible,
  matesElsewhere,
  serviceVolumes,
  volumeGroup,
} from '#manager/state/places/inventory';
import { chooseDestination } from '#manager/tasks/scheduler/volumes/destination';
import { hostnameOf, isLost } from '#model/node/basics';
import { reportedVolume } from '#model/volumes/report';
import { trackedVolumes } from '#model/volumes/tracked';
import type { Backup, RestoreBackupRequest } from '#proto/gen/swarm';
import { findNode, type Place, placesOf, requireNode } from '../places.ts';
import type { RestoredVolume } from './begin.ts';
import { planCopy, planInto } from './copies.ts';
import { cautionAbout, type Found, flawOf } from './doubts.ts';
import { gapsAfter, gapsText, namedGapsMax, passedOverText } from './gaps.ts';
import { lacksRestic, type RestorePlan, restored, wantedNode } from './parts.ts';
import { ambiguous, backupsUpTo, candidatesFor, type Listing, seriesNamed } from './series.ts';
import { atMsOf, chooseSource, type RestoreFacts, refusal, type Source } from './source.ts';
import { awaitingNodes, globalSuccessors, hasStartedEmpty } from './successors.ts';

interface Draft extends RestorePlan {
  readonly source: Source;
}

function draftRestore(facts: RestoreFacts): Draft {
  const { request } = facts;
  const source = chooseSource(facts);
  const planner = request.isRecovery ? planRecovery : planReturn;
  const copier = request.isInto ? planInto : planCopy;
  return { ...(request.newName === '' ? planner : copier)(facts, source), source };
}

/** The backups that the request would take, whatever it passes over. Empty if it is refused anyway. */
export function wantedBackups(listing: Listing, request: RestoreBackupRequest): Backup[] {
  const facts = { ...listing, request, inventory: serviceVolumes(listing.view) };
  try {
    const { volumes } = request.isForFiles
      ? { volumes: [restored('', chooseSource(facts).backup)] }
      : draftRestore(facts).request;
    return volumes.flatMap(({ backup }) => backup ?? []);
  } catch (error) {
    if (isShoalError(error)) return [];
    throw error;
  }
}

/** Throws an error that says what the user has to decide or do first. */
export function planRestore(listing: Listing, request: RestoreBackupRequest): RestorePlan {
  const { view } = listing;
  const facts: RestoreFacts = { ...listing, request, inventory: serviceVolumes(view) };
  const { source, ...plan } = draftRestore(facts);
  const notes = notesAbout(facts, source, plan.request.volumes);
  const { fromNodeId, toNodeId } = plan.request;
  const unused = unusedNote(view, request.newName || request.volumeName, [fromNodeId, toNodeId]);
  return { ...plan, notes: [...notes, ...plan.notes, ...unused] };
}

/** The backup whose files a user reads. */
export function findBackup(listing: Listing, request: RestoreBackupRequest): Omit<Source, 'place'> {
  const facts = { ...listing, request, inventory: serviceVolumes(listing.view) };
  const source = chooseSource(facts);
  const { backup } = source;
  return { backup, notes: notesAbout(facts, source, [restored('', backup)]) };
}

function foundOf({ found }: Listing, volumes: readonly RestoredVolume[]): Found[] {
  return volumes.flatMap(
    ({ backup }) =>
      found.find(({ id, target }) => id === backup?.id && target === backup.target) ?? [],
  );
}

/** Throws if a newer backup is missing or damaged, unless the user has named a backup. */
function notesAbout(
  facts: RestoreFacts,
  source: Source,
  volumes: readonly RestoredVolume[],
): string[] {
  const { view, request } = facts;
  const withPartners = request.isRecovery || request.includesGroup;
  const gaps = gapsAfter(facts, foundOf(facts, volumes), atMsOf(request), withPartners);
  if (gaps.length > 0 && request.backupId === '') {
    throw refusal(facts, gapsText(view, request, gaps, source.backup));
  }
  const named = gaps.slice(0, namedGapsMax).map((gap) => `${capitalize(passedOverText(gap))}.`);
  return [...source.notes, ...named, ...cautionsAbout(facts, volumes)];
}

function cautionsAbout(listing: Listing, volumes: readonly RestoredVolume[]): string[] {
  return foundOf(listing, volumes).flatMap((backup) => cautionAbout(listing.view, backup) ?? []);
}

export interface ChosenBackups extends Pick<RestorePlan, 'notes'> {
  readonly volumes: readonly RestoredVolume[];
}

/** The backups that a recovery would use, whichever node gets them. The caller names the gaps. */
export function chooseBackups(facts: RestoreFacts): ChosenBackups {
  const source = chooseSource(facts);
  const volumes = recoveredVolumes(facts, source, undefined);
  return { volumes, notes: [...source.notes, ...cautionsAbout(facts, volumes)] };
}

/** The backups that one operation has made together with this one. */
function madeWith({ view, found }: RestoreFacts, backup: Found): readonly Found[] {
  const { operationId, target, volumeName } = backup;
  if (operationId === '') return [];
  const together = found.filter(
    (one) => one.operationId === operationId && one.target === target && !flawOf(view, one),
  );
  const byName = new Map(together.map((one) => [one.volumeName, one]));
  return [...byName.values()].filter((one) => one.volumeName !== volumeName);
}

/** For a volume that was removed: the node that had it last, if that is still there. */
function lastOwner({ view, request }: RestoreFacts, { volumeId }: Found): string | undefined {
  const node =
    request.fromNode === ''
      ? view.node.get(trackedVolumes.get(view, volumeId)?.nodeId ?? '')
      : findNode(view, request.fromNode);
  return isLost(node) ? undefined : node?.id;
}

/** The owner is there, and the volume goes back to an earlier state. */
function planReturn(facts: RestoreFacts, { place, backup }: Source): RestorePlan {
  const { view, request, inventory } = facts;
  const { volumeName: name, includesGroup } = request;
  const toNodeId = wantedNode(facts) ?? place?.nodeId ?? lastOwner(facts, backup);
  const group = place ? volumeGroup(view, place.nodeId, name, inventory) : [name];
  const together = madeWith(facts, backup).filter(({ volumeName }) =>
    place ? group.includes(volumeName) : placesOf(view, volumeName, inventory).length === 0,
  );
  const backups = [backup, ...(includesGroup ? together : [])];
  const isMoved = place !== undefined && place.nodeId !== toNodeId;
  const names = isMoved ? group : backups.map(({ volumeName }) => volumeName);
  const fromNodeId = place?.nodeId ?? toNodeId ?? '';
  const to = chooseDestination(view, { names, fromNodeId, toNodeId, objection: lacksRestic });
  const volumes = names.map((each) =>
    restored(
      each,
      backups.find(({ volumeName }) => volumeName === each),
    ),
  );
  const left = includesGroup ? [] : together.map(({ volumeName }) => volumeName);
  const note = `The same backup has ${volumesText(left)}, which only --together restores, too.`;
  return {
    request: {
      volumes,
      fromNodeId: fromNodeId || to.id,
      toNodeId: to.id,
      isRecovery: false,
      target: backup.target,
    },
    notes: left.length > 0 ? [note] : [],
  };
}

/** The nodes on which the replica of a lost volume may have gone on with an empty one. */
function successorsOf(facts: RestoreFacts, { place, backup }: Source): readonly string[] {
  const { view, request, inventory } = facts;
  const named = inventory.filter(({ name }) => name === request.volumeName);
  const replicas = named.filter(({ nodeId }) => nodeId === place?.nodeId);
  const successors = named.filter((volume) => {
    if (isLost(view.node.get(volume.nodeId))) return false;
    if (replicas.length > 0) return replicas.some(({ taskKey }) => taskKey === volume.taskKey);
    // The store has forgotten the replica's place. The volumes of other replicas are older.
    return hasStartedEmpty(view, volume, place?.nodeId ?? '', backup.timeMs);
  });
  return [...new Set(successors.map(({ nodeId }) => nodeId))];
}

/** A global service's data goes to a node that has taken the lost one's place, if there is one. */
function planGlobalRecovery(facts: RestoreFacts, source: Source): RestorePlan | undefined {
  const { view, request, inventory } = facts;
  const { place, backup } = source;
  if (place === undefined) return undefined;
  const lost = { ...place, name: request.volumeName };
  const wanted = wantedNode(facts);
  const awaiting = awaitingNodes(view, lost);
  const to = [...awaiting, ...globalSuccessors(view, lost, backup.timeMs, inventory)].find(
    ({ nodeId }) => nodeId === (wanted ?? nodeId),
  );
  if (to === undefined) return undefined;
  const volumes = recoveredVolumes(facts, source, to.nodeId);
  const [fromNodeId, toNodeId] = [place.nodeId, to.nodeId];
  return {
    request: { volumes, fromNodeId, toNodeId, isRecovery: true, target: backup.target },
    notes: awaiting.includes(to)
      ? []
      : [`Node ${to.hostname} sets its own ${volumesText(volumes.map(({ name }) => name))} aside.`],
  };
}

/** The owner is lost, and the volume comes back on another node with all that its tasks need. */
function planRecovery(facts: RestoreFacts, source: Source): RestorePlan {
  const { view, request, inventory } = facts;
  const { volumeName: name } = request;
  const fromNodeId = source.place?.nodeId ?? '';
  // Before the choice of a node, whose refusals would hide that the data is still there.
  refuseHeir(view, [name], fromNodeId, `cannot recover volume ${name}`);
  const ofGlobal = planGlobalRecovery(facts, source);
  if (ofGlobal !== undefined) return ofGlobal;
  const successors = successorsOf(facts, source);
  const toNodeId = wantedNode(facts) ?? successors[0];
  const hosts = successors.map((id) => hostnameOf(requireNode(view, id))).join(' or ');
  if (request.toNode === '' && successors.length > 1) {
    throw refusal(facts, `its replica may have started empty on ${hosts}; choose one with --node`);
  }
  if (successors.length > 0 && !successors.includes(toNodeId ?? '')) {
    const why = `its replica has started empty on ${hosts}, and would not use it on another node`;
    throw refusal(facts, `${why}; recover it there, and then move it`);
  }
  const volumes = recoveredVolumes(facts, source, successors.length > 0 ? toNodeId : undefined);
  const names = volumes.map((volume) => volume.name);
  const isUsedThere = inventory.some((one) => one.nodeId === toNodeId && one.name === name);
  // A node that has volumes of these names sets them aside. That is right if this replica has
  // started empty there, or if the user chose the node and no replica uses the volume there.
  // Otherwise it is another replica's data. A node that the scheduler picks gives up no volume.
  const mayReplace = toNodeId !== undefined && (successors.length > 0 || !isUsedThere);
  const objection = lacksRestic;
  const to = chooseDestination(view, { names, fromNodeId, toNodeId, mayReplace, objection });
  const replaced = names.filter((each) => reportedVolume(to, each) !== undefined);
  const note = `Node ${hostnameOf(to)} sets its own ${volumesText(replaced)} aside.`;
  const { target } = source.backup;
  return {
    request: { volumes, fromNodeId, toNodeId: to.id, isRecovery: true, target },
    notes: replaced.length > 0 ? [note] : [],
  };
}

function recoveredVolumes(
  facts: RestoreFacts,
  source: Source,
  successorId: string | undefined,
): RestoredVolume[] {
  const { view, request, inventory } = facts;
  const { volumeName: name, allowsEmpty } = request;
  const { place, backup } = source;
  const gone = place ? matesElsewhere(inventory, place.nodeId, name) : [];
  const isLostWithIt = (other: string): boolean => {
    if (gone.includes(other)) return false;
    const places = placesOf(view, other, inventory);
    return place ? places.some(({ nodeId }) => nodeId === place.nodeId) : places.length === 0;
  };
  const ofSuccessor = successorId ? volumeGroup(view, successorId, name, inventory) : [];
  const mates = [...madeWith(facts, backup).map(({ volumeName }) => volumeName), ...ofSuccessor];
  const group = place ? volumeGroup(view, place.nodeId, name, inventory) : [];
  const names = new Set([name, ...group, ...mates.filter(isLostWithIt)]);
  const volumes = [...names].map((each) =>
    restored(each, each === name ? backup : backupOfMate(facts, source, each)),
  );
  const empty = volumes
    .filter((volume) => volume.backup === undefined)
    .map((one) => one.name)
    .filter((each) => !isReproducible(inventory, place?.nodeId ?? '', each));
  // The successor has made its own by now, which are better than empty ones.
  if (successorId !== undefined) return volumes.filter((volume) => volume.backup !== undefined);
  if (empty.length === 0 || allowsEmpty) return volumes;
  const why = `its tasks also use ${volumesText(empty)}, of which there is no backup for that time`;
  throw refusal(facts, `${why}; add --allow-empty to start without that data`);
}

/** The backup of another volume of the same tasks that fits the chosen one best. */
function backupOfMate(facts: RestoreFacts, source: Source, name: string): Found | undefined {
  const { view, request, inventory } = facts;
  const together = madeWith(facts, source.backup).find(({ volumeName }) => volumeName === name);
  if (together !== undefined) return together;
  const places = placesOf(view, name, inventory);
  const place = places.find(({ nodeId }: Place) => nodeId === source.place?.nodeId);
  const candidates = candidatesFor(view, seriesNamed(facts, name), place, places);
  const [series, second] = candidates;
  if (second !== undefined) throw ambiguous(name, candidates);
  return series && backupsUpTo(series, atMsOf(request)).at(-1);
}
