/** Finds what the services need, and no backup target would bring back. Pure. */

import { serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { digestIn, savedImages } from '#model/backups/saved-images';
import { backupTargets } from '#model/backups/targets';
import { writtenPathsIn } from '#model/volumes/anonymous';
import { BlockedVolumes } from '#model/volumes/blocked';
import { isDataPath } from '#model/volumes/data-mounts';
import { trackedVolumes } from '#model/volumes/tracked';
import type { Service } from '#proto/gen/swarm';
import { type BackupOmission, BackupOmissionKind as Kind, MountType } from '#proto/gen/swarm';
import { placeKey, serviceName } from './configured.ts';
import { neededImages } from './images/plan.ts';
import { leftVolumes } from './left.ts';
import { needsBackup } from './needs.ts';
import { isOwned } from './status.ts';

function images(view: ReadTx): BackupOmission[] {
  const saved = new Set(savedImages.all(view).map(({ reference }) => digestIn(reference)));
  const unsaved = backupTargets.all(view).flatMap(({ unsavedImages }) => unsavedImages);
  return neededImages(view).flatMap(({ reference: name, isBuilt, isBase }) => {
    const missed = unsaved.find(({ reference }) => reference === name);
    if (!(isBuilt || isBase || missed) || saved.has(digestIn(name))) return [];
    if (missed?.needsLogin) return { kind: Kind.PRIVATE_IMAGE, name, place: '' };
    return { kind: digestIn(name) ? Kind.IMAGE : Kind.UNPINNED_IMAGE, name, place: '' };
  });
}

function volumes(view: ReadTx): BackupOmission[] {
  const backedUp = trackedVolumes.all(view).filter(({ lastBackup }) => lastBackup);
  const keys = new Set(backedUp.map(placeKey));
  const blocked = new BlockedVolumes(view);
  const mounted = serviceVolumes(view)
    .filter((volume) => isOwned(view, blocked, volume))
    .filter((volume) => !keys.has(placeKey(volume)) && needsBackup(volume));
  return [...mounted, ...leftVolumes(view)].map(({ name, hostname }) => ({
    kind: Kind.VOLUME,
    name,
    place: hostname,
  }));
}

function originals(view: ReadTx): Service[] {
  return view.service.all().filter(({ copyId }) => copyId === '');
}

function mounts(view: ReadTx): BackupOmission[] {
  return originals(view).flatMap((service) =>
    (service.spec?.task?.container?.mounts ?? []).flatMap(({ type, source, volumeOptions }) => {
      const fields = { name: source, place: serviceName(service) };
      if (type === MountType.BIND && isDataPath(source)) return { ...fields, kind: Kind.BIND };
      const driver = volumeOptions?.driverConfig?.name || 'local';
      return driver === 'local' ? [] : { ...fields, kind: Kind.PLUGIN_VOLUME };
    }),
  );
}

function anonymousVolumes(view: ReadTx): BackupOmission[] {
  return originals(view).flatMap((service) =>
    view.task
      .where('service', service.id)
      .flatMap((task) => writtenPathsIn(task, service.spec))
      .map((name) => ({ kind: Kind.ANONYMOUS_VOLUME, name, place: serviceName(service) })),
  );
}

/** Empty without a target, because nothing would come back then. */
export function omissionsOf(view: ReadTx): BackupOmission[] {
  if (backupTargets.resources(view).length === 0) return [];
  const all = [...images(view), ...volumes(view), ...mounts(view), ...anonymousVolumes(view)];
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}
