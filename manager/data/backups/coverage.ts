/**
 * Judges how well each volume is backed up, including the volumes that never were. Status, the forecast,
 * lists, metrics and the dashboard show this verdict, and make none of their own. Pure.
 */
import { type ServiceVolume, serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { msOfTimestamp } from '#model/base/time';
import { hasReadyCheck } from '#model/probes/ready';
import { BlockedVolumes } from '#model/volumes/blocked';
import {
  type BackupStatus,
  type Service,
  VolumeBackupStatusState as State,
  TrackedVolume,
  VolumeBackupStatus,
} from '#proto/gen/swarm';
import {
  belongTogether,
  type ConfiguredVolume,
  configuredVolumes,
  isRemovedByUser,
  placeKey,
  serviceName,
} from './configured.ts';
import { needsBackup } from './needs.ts';
import { backupStatus, isOwned } from './status.ts';

/** The same for the services of one stack that run one image. */
function programOf({ id, spec }: Service): string {
  const [image] = spec?.task?.container?.image.split('@') ?? [];
  return `${stackOf(spec?.annotations) || id} ${image}`;
}

/** The members of a replicated database are backed up through a service that dumps it. */
function dumpedServices(
  inventory: readonly ServiceVolume[],
  configured: readonly ConfiguredVolume[],
): ReadonlySet<Service> {
  const scheduled = configured.filter(({ policy }) => policy?.times !== undefined);
  const dumped = new Set(scheduled.map(({ service }) => programOf(service)));
  const replicated = [...Map.groupBy(inventory, ({ service }) => service)]
    .filter(([, volumes]) => new Set(volumes.map(({ nodeId }) => nodeId)).size > 1)
    .map(([service]) => service);
  return new Set(
    replicated.filter((one) => hasReadyCheck(one.spec?.task) && dumped.has(programOf(one))),
  );
}

/** `needing` are those of the volume's `claims` whose data needs a backup. */
function stateOf(
  { volume, warning, schedule }: VolumeBackupStatus,
  claims: readonly ServiceVolume[],
  needing: readonly ServiceVolume[],
): State {
  const isNeeded = needing.length > 0 || schedule !== '';
  if (isNeeded && volume?.lastBackup === undefined) return State.MISSING;
  if (warning !== '') return State.FAULTY;
  if (!isNeeded) return claims.length > 0 ? State.UNNEEDED : State.UNUSED;
  const grows = needing.some(({ mount }) => !mount.readonly);
  return schedule === '' && grows ? State.UNSCHEDULED : State.SAVED;
}

/** Worst first. Among equals, a warning and then the older backup count as worse. */
function compare(a: VolumeBackupStatus, b: VolumeBackupStatus): number {
  const savedMs = ({ volume }: VolumeBackupStatus): number =>
    msOfTimestamp(volume?.lastBackup?.time);
  return (
    a.state - b.state ||
    Number(b.warning !== '') - Number(a.warning !== '') ||
    savedMs(a) - savedMs(b) ||
    ((a.volume?.name ?? '') < (b.volume?.name ?? '') ? -1 : 1)
  );
}

/** Those that write to the volume, and need a backup of it, come first. */
function usersOf(
  claims: readonly ServiceVolume[],
  needing: readonly ServiceVolume[],
): VolumeBackupStatus['users'] {
  const writers = needing.filter(({ mount }) => !mount.readonly);
  const services = new Set([...writers, ...needing, ...claims].map(({ service }) => service));
  return [...services].map((service) => ({
    serviceId: service.id,
    serviceName: serviceName(service),
    stack: stackOf(service.spec?.annotations),
  }));
}

/** Adds the other volumes of replicas to `listed`, gives each its state, and sorts the worst first. */
export function judgeCoverage(
  view: ReadTx,
  listed: readonly VolumeBackupStatus[],
): VolumeBackupStatus[] {
  const blocked = new BlockedVolumes(view);
  const inventory = serviceVolumes(view).filter(
    (one) => isOwned(view, blocked, one) && !isRemovedByUser(view, one),
  );
  const configured = configuredVolumes(view);
  const dumped = dumpedServices(inventory, configured);
  const claimsByPlace = Map.groupBy(inventory, placeKey);
  const settingsByPlace = new Map(configured.map((one) => [placeKey(one), one]));
  const settingsByNode = Map.groupBy(configured, ({ nodeId }) => nodeId);
  // A removed volume may have the name of a present one.
  const keyOf = ({ volume }: VolumeBackupStatus): string =>
    volume === undefined || volume.isRetired ? '' : placeKey(volume);
  const known = new Set(listed.map(keyOf));
  const others = [...claimsByPlace].flatMap(([key, [claim]]) => {
    if (claim === undefined || known.has(key)) return [];
    const { name, nodeId, hostname } = claim;
    return VolumeBackupStatus.create({ volume: TrackedVolume.create({ name, nodeId, hostname }) });
  });
  return [...listed, ...others]
    .map((status) => {
      const claims = claimsByPlace.get(keyOf(status)) ?? [];
      const needing = claims.filter((one) => needsBackup(one) && !dumped.has(one.service));
      const own = settingsByPlace.get(keyOf(status));
      const together = (settingsByNode.get(own?.nodeId ?? '') ?? [])
        .filter((one) => own !== undefined && one !== own && belongTogether(one, own))
        .map(({ name }) => name);
      const state = stateOf(status, claims, needing);
      return { ...status, state, together, users: usersOf(claims, needing) };
    })
    .sort(compare);
}

export function backupCoverage(view: ReadTx, nowMs: number): BackupStatus {
  const status = backupStatus(view, nowMs);
  return { ...status, volumes: judgeCoverage(view, status.volumes) };
}
