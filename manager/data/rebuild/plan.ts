/** Decides, before anything changes, what becomes of the data of each replica in a rebuild. */
import { isShoalError } from '#lib/errors';
import { isAfter } from '#lib/restic/order';
import type { Repositories } from '#lib/restic/types';
import { configuredVolumes, placeKey, serviceName } from '#manager/data/backups/configured';
import { placesOf } from '#manager/data/backups/places';
import { doubts, type Found } from '#manager/data/backups/restore/doubts';
import { gapsIn, namedGapsMax } from '#manager/data/backups/restore/gaps';
import { type ChosenBackups, chooseBackups } from '#manager/data/backups/restore/plan';
import { withDamage } from '#manager/data/backups/restore/read';
import {
  candidatesFor,
  type Listing,
  type Series,
  seriesNamed,
} from '#manager/data/backups/restore/series';
import { backupOf } from '#manager/data/backups/snapshots';
import { orderedOf } from '#manager/data/volumes/backup-order';
import { replicaFolders } from '#manager/state/places/folders';
import {
  nextTaskOf,
  type ServiceVolume,
  serviceVolumes,
  volumeGroup,
} from '#manager/state/places/inventory';
import { isSlot } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { nodeTieOf } from '#manager/tasks/scheduler/volumes/destination';
import { stackOf } from '#model/access/roles';
import { fillsVolume } from '#model/files/carried';
import { rebuilds } from '#model/rebuild/record';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { asSet } from '#model/updates/lists';
import { awayLabelsOf, isDisposable } from '#model/volumes/away';
import { dataPathsOf } from '#model/volumes/local-data';
import { driverOptionsOf, namedVolumeMounts } from '#model/volumes/mounts';
import { type Host, namesOn } from '#model/volumes/names';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { normalSource } from '#model/volumes/normal-path';
import {
  type Backup,
  NodeDescription,
  RebuildVolumeOutcome as Outcome,
  RebuildVolume,
  RestoreBackupRequest,
  type Service,
  type StoreSnapshot,
} from '#proto/gen/swarm';

export interface DataPlan {
  readonly volumes: readonly RebuildVolume[];
  /** About the chosen backups. */
  readonly notes: readonly string[];
}

/** The record of a rebuild must fit into a log entry. */
const undoneMax = 5_000;

interface Facts extends Listing {
  readonly inventory: readonly ServiceVolume[];
}

interface Choice extends ChosenBackups {
  /** Why a person must restore the group, although it has backups. */
  readonly obstacle?: string;
}

const anyNode: Host = { id: 'node', description: NodeDescription.create({ hostname: 'node' }) };

/** The name that the replica would give the volume on this node. */
export function nameOn({ service, record, mount, name }: ServiceVolume, node: Host): string {
  return namesOn(nextTaskOf(service, record), [mount.source], node)[0] ?? name;
}

function seriesOf(facts: Facts, nodeId: string, name: string): readonly Series[] {
  const places = placesOf(facts.view, name, facts.inventory);
  const place = places.find((one) => one.nodeId === nodeId);
  return candidatesFor(facts.view, seriesNamed(facts, name), place, places);
}

/** A backup that may lack files counts, because the user can still take it by its id. */
function hasBackups(facts: Facts, nodeId: string, name: string): boolean {
  return seriesOf(facts, nodeId, name).some(
    ({ backups, passedOver }) =>
      backups.length > 0 ||
      passedOver.some(({ doubt }) => doubt !== 'missing' && doubt !== 'damaged'),
  );
}

function passedOverOf(facts: Facts, nodeId: string, name: string, chosen?: Backup): Backup[] {
  return seriesOf(facts, nodeId, name)
    .flatMap((series) => gapsIn(series, undefined))
    .filter(({ backup }) => chosen === undefined || isAfter(backup, orderedOf(chosen)))
    .slice(0, namedGapsMax)
    .map(({ backup, doubt }) => ({
      ...backupOf(backup, backup.target),
      flaw: doubts[doubt].reason,
    }));
}

type Wanted = Partial<RestoreBackupRequest>;

function choose(facts: Facts, fromNode: string, names: readonly string[], how: Wanted): Choice {
  const volumeName = names.find((name) => hasBackups(facts, fromNode, name));
  if (volumeName === undefined) return { volumes: [], notes: [] };
  const wanted = { volumeName, fromNode, allowsEmpty: true, ...how };
  try {
    return chooseBackups({ ...facts, request: RestoreBackupRequest.create(wanted) });
  } catch (error) {
    if (!isShoalError(error)) throw error;
    return { volumes: [], notes: [], obstacle: error.message };
  }
}

function needsNoData({ spec }: Service): boolean {
  return isDisposable(spec) || readStored(awayLabelsOf(spec), settings.volumesAway) === 'move';
}

function usedBy(services: readonly Service[]): Partial<RebuildVolume> {
  const stack = stackOf(services[0]?.spec?.annotations);
  return { serviceNames: asSet(services.map(serviceName)), stack };
}

export function withoutBackup(
  services: readonly Service[],
  reason: string,
): Partial<RebuildVolume> {
  const outcome = services.every(needsNoData) ? Outcome.DISPOSABLE : Outcome.LOST;
  return { ...usedBy(services), outcome, reason };
}

/** Whatever its service allows: a database may be disposable only because this volume has its dump. */
const missingBackup = { outcome: Outcome.LOST, reason: 'it should have a backup, but has none' };

function unsaved(claims: readonly ServiceVolume[], hasSettings: boolean): Partial<RebuildVolume> {
  if (claims.length > 0 && claims.every(({ isUnwritten }) => isUnwritten))
    return { outcome: Outcome.CARRIED };
  const services = claims.map(({ service }) => service);
  const getsFiles = claims.some(({ service, name }) => fillsVolume(service.spec?.task, name));
  return {
    ...(hasSettings ? missingBackup : withoutBackup(services, 'it has no backup')),
    getsFiles,
  };
}

/** Plans the chosen volumes of the inventory, and those that must stay together with them. */
export function planVolumes(facts: Facts, wanted: readonly ServiceVolume[], how: Wanted): DataPlan {
  const { view, inventory } = facts;
  const claims = Map.groupBy(inventory, placeKey);
  const configured = new Map(configuredVolumes(view).map((one) => [placeKey(one), one]));
  const planned = new Map<string, RebuildVolume>();
  const notes: string[] = [];
  for (const first of wanted) {
    if (planned.has(placeKey(first))) continue;
    const [{ nodeId }, group] = [first, planned.size];
    const names = volumeGroup(view, nodeId, first.name, inventory);
    const { obstacle, ...chosen } = choose(facts, nodeId, names, how);
    notes.push(...chosen.notes);
    const isTied = nodeTieOf(view, nodeId, names, inventory) !== undefined;
    for (const name of names) {
      const key = placeKey({ nodeId, name });
      const own = claims.get(key) ?? [];
      const services = own.map(({ service }) => service);
      const commonName = own[0] ? nameOn(own[0], anyNode) : name;
      const backup = chosen.volumes.find((one) => one.name === name)?.backup;
      const fate = backup
        ? { backup, ...loadOf(configured.get(key)) }
        : obstacle && hasBackups(facts, nodeId, name)
          ? { outcome: Outcome.LEFT, reason: obstacle }
          : unsaved(own, configured.has(key));
      const passedOver = passedOverOf(facts, nodeId, name, backup);
      const fields = { name, nodeId, group, isTied, commonName, passedOver, ...usedBy(services) };
      planned.set(key, RebuildVolume.create({ ...fields, ...fate }));
    }
  }
  return { volumes: [...planned.values()], notes };
}

function loadOf(volume: ReturnType<typeof configuredVolumes>[number] | undefined) {
  if (!volume?.policy?.load) return {};
  const slot = isSlot(volume.record) ? `.${volume.record.replica}` : '';
  return { loadCommand: volume.policy.load, loadTask: `${serviceName(volume.service)}${slot}` };
}

/** The folders to which replicas have written through bind mounts. */
function planFolders(view: ReadTx): Partial<RebuildVolume>[] {
  const reason = 'bind mounts get no backup, so copy the folder to the new machine';
  return replicaFolders.all(view).flatMap((record) => {
    const services = view.service.where('name', record.serviceName);
    if (services.length === 0) return [];
    const fate = withoutBackup(services, reason);
    // The record outlives the mount, and the service that had this name before.
    const mounted = services.flatMap(({ spec }) => dataPathsOf(spec?.task, spec));
    return record.places
      .filter(({ name }) => mounted.includes(normalSource(name)))
      .map(({ name, nodeId }) => ({ name, nodeId, ...fate }));
  });
}

/** A new node would give the task an empty volume in place of a share that it mounts by its name. */
function planShares(view: ReadTx): Partial<RebuildVolume>[] {
  const reason = 'it is a share that was created by hand, so create it on the new machines';
  const users = (name: string): Service[] =>
    view.service.all().filter(({ spec }) => {
      const mount = namedVolumeMounts(spec?.task).find(({ source }) => source === name);
      const isPlain = mount && Object.keys(driverOptionsOf(mount)).length === 0;
      return isPlain && nodeBoundSources(spec?.task).includes(name);
    });
  return view.node
    .all()
    .flatMap(({ id: nodeId, description }) =>
      (description?.volumes ?? [])
        .filter(({ name, nodeBound }) => !nodeBound && users(name).length > 0)
        .map(({ name }) => ({ name, nodeId, ...withoutBackup(users(name), reason) })),
    );
}

interface Sorted {
  readonly usable: readonly Found[];
  readonly undoneBackupIds: readonly string[];
}

/**
 * A swarm that was rebuilt from an earlier time may be lost again before its next backup. The backups
 * after that time then have the very mistake that the user has undone.
 */
export function withoutUndone(
  found: readonly Found[],
  { resources }: StoreSnapshot,
  isTooNew: (backup: Found) => boolean,
): Sorted {
  const earlier = resources.filter(({ kind }) => kind === rebuilds.kind);
  const undone = new Set(earlier.flatMap((resource) => rebuilds.of(resource).undoneBackupIds));
  const isUndone = (one: Found): boolean => undone.has(one.id) || isTooNew(one);
  return {
    usable: found.filter((one) => !isUndone(one)),
    undoneBackupIds: found
      .filter((one) => one.volumeId !== '' && isUndone(one))
      .slice(-undoneMax)
      .map(({ id }) => id),
  };
}

/** The former nodes must be down in the view. */
export function planData(listing: Listing, isRehearsal: boolean): DataPlan {
  const { view } = listing;
  const inventory = serviceVolumes(view);
  const { volumes, notes } = planVolumes({ ...listing, inventory }, inventory, {
    isRecovery: true,
  });
  // A rehearsal has made empty volumes of all shares.
  const others = [...planFolders(view), ...(isRehearsal ? [] : planShares(view))];
  const numbered = others.map((one, index) =>
    RebuildVolume.create({ ...one, group: volumes.length + index }),
  );
  return { volumes: [...volumes, ...numbered], notes: asSet(notes) };
}

/** Like `planData`, but takes only backups of which their target has all data. */
export async function planVerifiedData(
  listing: Listing,
  isRehearsal: boolean,
  repositories: Repositories,
  signal: AbortSignal,
): Promise<DataPlan> {
  const plan = (found: readonly Found[]): DataPlan => planData({ ...listing, found }, isRehearsal);
  const choose = (found: readonly Found[]): Backup[] =>
    plan(found).volumes.flatMap(({ backup }) => backup ?? []);
  return plan(await withDamage(listing, choose, repositories, signal));
}
