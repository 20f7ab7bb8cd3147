/** Ends the phases of a rebuild: lets the tasks start, and then lets the swarm act on the world. */
import { ShoalError } from '#lib/errors';
import { volumesText } from '#manager/data/volumes/nodes';
import { replicaFolders } from '#manager/state/places/folders';
import { type ServiceVolume, serviceVolumes } from '#manager/state/places/inventory';
import { placeOn } from '#manager/state/places/places';
import { allRecords, isSlot, putRecord, storedRecord } from '#manager/state/places/records';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { timestampOfMs } from '#model/base/time';
import { hostnameOf, isLost } from '#model/node/basics';
import { loadKeyOf } from '#model/rebuild/record';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { asSet } from '#model/updates/lists';
import { awayLabelsOf, isDisposable } from '#model/volumes/away';
import { replicaVolumesKey } from '#model/volumes/replica-volumes';
import {
  type AdvanceRebuildRequest,
  RebuildVolumeOutcome as Outcome,
  type Rebuild,
  RebuildPhase,
  type RebuildVolume,
  type VolumePlace,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { addressLabelsOf, withClusterLabels } from './prepare.ts';
import { withOutcomes } from './recover.ts';

function refuseAny(volumes: readonly RebuildVolume[], why: (what: string) => string): void {
  if (volumes.length === 0) return;
  const what = volumesText(asSet(volumes.map(({ name }) => name)));
  throw new ShoalError('failed_precondition', why(what));
}

function startsEmpty({ outcome }: RebuildVolume): boolean {
  return outcome === Outcome.DISPOSABLE || outcome === Outcome.LOST;
}

/** Frees the replicas that start empty, and ties those whose volume has got another name to that. */
function settlePlaces(tx: WriteTx, { volumes }: Rebuild): void {
  const settled = (place: VolumePlace): VolumePlace[] => {
    const volume = volumes.find(
      ({ name, nodeId }) => name === place.name && nodeId === place.nodeId,
    );
    // The task had not started there yet.
    if (volume === undefined) return place.state === VolumePlaceState.ASSIGNED ? [] : [place];
    const to = tx.node.get(volume.toNodeId);
    if (volume.outcome === Outcome.RESTORED && to) return [placeOn(to, volume.toName)];
    return startsEmpty(volume) || volume.outcome === Outcome.CARRIED ? [] : [place];
  };
  for (const record of allRecords(tx).filter(isSlot))
    putRecord(tx, { ...record, places: record.places.flatMap(settled) });
}

/** The replicas that wait for a volume that is not restored. A global service needs a successor. */
export function awaitedClaims(view: ReadTx, { volumes }: Rebuild): ServiceVolume[] {
  const left = volumes.filter(({ outcome }) => outcome === Outcome.LEFT);
  if (left.length === 0) return [];
  return serviceVolumes(view).filter(({ name, nodeId, service: { spec }, record }) => {
    const volume = left.find((one) => one.name === name && one.nodeId === nodeId);
    if (volume === undefined || readStored(awayLabelsOf(spec), settings.volumesAway) === 'move')
      return false;
    if (isSlot(record)) return (spec?.replicated?.replicas ?? 0) > 0;
    return spec?.global !== undefined && !volume.isSurplus && !isDisposable(spec);
  });
}

/** The record of a global service ends with its node, so that of the successor gets the places. */
function passGlobalPlacesOn(tx: WriteTx, rebuild: Rebuild): void {
  for (const { name, nodeId, record } of awaitedClaims(tx, rebuild)) {
    const replica = rebuild.nodes.find(({ id }) => id === nodeId)?.successorId;
    if (isSlot(record) || !replica) continue;
    const own = storedRecord(tx, { serviceName: record.serviceName, replica });
    const places = record.places.filter((place) => place.name === name);
    putRecord(tx, { ...own, places: [...own.places, ...places] });
  }
}

/** A replica looks for its folders on the successor of their node, where the user has put them. */
function settleFolders(tx: WriteTx, { nodes }: Rebuild): void {
  for (const record of replicaFolders.all(tx)) {
    const former = nodes.find(({ id }) => id === record.places[0]?.nodeId);
    if (!isLost(tx.node.get(former?.id ?? ''))) continue;
    const to = tx.node.get(former?.successorId ?? '');
    const moved = to && {
      ...record,
      places: record.places.map((one) => ({ ...one, nodeId: to.id, hostname: hostnameOf(to) })),
    };
    replicaFolders.put(tx, replicaVolumesKey(record), moved);
  }
}

/**
 * The caller removes the former nodes that have not returned. Throws `failed_precondition` if a
 * replica would lack data.
 */
export function startTasks(tx: WriteTx, stored: Rebuild, allowsEmpty: boolean): Rebuild {
  const rebuild = withOutcomes(tx, stored);
  const having = (wanted: Outcome): RebuildVolume[] =>
    rebuild.volumes.filter(({ outcome }) => outcome === wanted);
  refuseAny(having(Outcome.DUE), (what) => `the tasks cannot start before the recovery of ${what}`);
  if (!allowsEmpty)
    refuseAny(having(Outcome.LOST), (what) => `${what} would start empty: add --allow-empty`);
  settlePlaces(tx, rebuild);
  passGlobalPlacesOn(tx, rebuild);
  settleFolders(tx, rebuild);
  return { ...rebuild, phase: RebuildPhase.STARTING };
}

/** A rebuild, or a copy of a stack. */
type Loading = Pick<Rebuild, 'volumes'>;

/**
 * The volumes whose load commands must run. A dump replaces what its database has, so it is loaded
 * only if a volume of its stack starts empty, and none has survived with newer data.
 */
export function dueLoads({ volumes }: Loading): RebuildVolume[] {
  return volumes.filter(({ loadCommand, outcome, stack }) => {
    if (loadCommand === '' || (outcome !== Outcome.DUE && outcome !== Outcome.RESTORED))
      return false;
    const ofStack = volumes.filter((one) => one.stack === stack);
    return ofStack.some(startsEmpty) && !ofStack.some((one) => one.outcome === Outcome.KEPT);
  });
}

function withLoad<T extends Loading>(rebuild: T, key: string, change: Partial<RebuildVolume>): T {
  const volumes = rebuild.volumes.map((one) =>
    loadKeyOf(one) === key ? { ...one, ...change } : one,
  );
  return { ...rebuild, volumes };
}

/** Of two commands that want to run a load, only the first may. */
export function withLoadExec<T extends Loading>(
  rebuild: T,
  { name, execId, formerExecId }: Pick<AdvanceRebuildRequest, 'name' | 'execId' | 'formerExecId'>,
): T {
  const due = dueLoads(rebuild).find((one) => loadKeyOf(one) === name);
  if (due === undefined || ![formerExecId, execId].includes(due.loadExecId)) {
    throw new ShoalError('aborted', 'another command has begun this load');
  }
  return withLoad(rebuild, name, { loadExecId: execId });
}

export function withLoaded<T extends Loading>(rebuild: T, key: string): T {
  return withLoad(rebuild, key, { loadCommand: '' });
}

/** Gives the swarm its floating addresses back, unless the user has set others meanwhile. */
export function finish(tx: WriteTx, rebuild: Rebuild, nowMs: number): Rebuild {
  refuseAny(dueLoads(rebuild), (what) => `the rebuild cannot finish before ${what} is loaded`);
  for (const cluster of rebuild.isRehearsal ? [] : tx.cluster.all()) {
    if (Object.keys(addressLabelsOf(cluster)).length > 0) continue;
    const labels = { ...rebuild.addressLabels, ...cluster.spec?.annotations?.labels };
    tx.update('cluster', withClusterLabels(cluster, labels));
  }
  return { ...rebuild, phase: RebuildPhase.FINISHED, finishedAt: timestampOfMs(nowMs) };
}
