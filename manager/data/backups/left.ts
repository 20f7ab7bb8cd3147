/** Finds the volumes with data that no service mounts any more, and that have no backup. Pure. */

import { stackCopies } from '#manager/model/stack-copies';
import { serviceVolumes } from '#manager/state/places/inventory';
import { allRecords } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { isDisposable } from '#model/volumes/away';
import { BlockedVolumes } from '#model/volumes/blocked';
import { reportedVolume } from '#model/volumes/report';
import { trackedVolumes } from '#model/volumes/tracked';
import {
  VolumeBackupStatusState as State,
  TrackedVolume,
  VolumeBackupStatus,
  type VolumePlace,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { placeKey } from './configured.ts';

/** A rollback or the removal of a service leaves them behind. */
export function leftVolumes(view: ReadTx): VolumePlace[] {
  const saved = trackedVolumes.all(view).filter((one) => one.lastBackup && !one.isRetired);
  const others = new Set([...serviceVolumes(view), ...saved].map(placeKey));
  const blocked = new BlockedVolumes(view);
  const hasData = ({ state, nodeId, name }: VolumePlace): boolean => {
    const node = view.node.get(nodeId);
    const volume = reportedVolume(node, name);
    if (state !== VolumePlaceState.USED || node === undefined || !volume?.nodeBound) return false;
    return !volume.isUnwritten && !blocked.isOutdated(node, name);
  };
  // A copy loses its services before its volumes.
  const copies = stackCopies.all(view);
  const places = allRecords(view).flatMap(({ serviceName, places }) => {
    const [service] = view.service.where('name', serviceName);
    const isOfCopy = copies.some(({ stack }) => serviceName.startsWith(`${stack.toLowerCase()}_`));
    if (isOfCopy || (service && isDisposable(service.spec))) return [];
    return places.filter((place) => !others.has(placeKey(place)) && hasData(place));
  });
  return [...new Map(places.map((place) => [placeKey(place), place])).values()];
}

/** Keeps the worst first. Problems and metrics leave these volumes out, because nothing writes to them. */
export function withLeftVolumes(
  view: ReadTx,
  listed: readonly VolumeBackupStatus[],
): VolumeBackupStatus[] {
  const known = new Set(
    listed.flatMap(({ volume }) => (volume && !volume.isRetired ? placeKey(volume) : [])),
  );
  const left = leftVolumes(view)
    .filter((place) => !known.has(placeKey(place)))
    .map(({ name, nodeId, hostname }) => {
      const volume = TrackedVolume.create({ name, nodeId, hostname });
      return VolumeBackupStatus.create({ volume, state: State.MISSING });
    });
  return [...listed, ...left].sort((a, b) => a.state - b.state);
}
