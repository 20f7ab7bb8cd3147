/** Says from the store alone how old the backups are, and which need attention. Pure. */
import { seededRandom } from '#lib/random';
import { coveredWarning } from '#manager/data/volumes/guard';
import { identify } from '#manager/data/volumes/identity';
import { isReady } from '#manager/data/volumes/nodes';
import { type ServiceVolume, serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { recoveryCommand, recoveryOf } from '#manager/tasks/scheduler/volumes/recovery';
import { damageWarning, endangersBackups, isDamagedBackup } from '#model/backups/damage';
import { parseBackupPolicy } from '#model/backups/policy';
import { backupTargets, targetName } from '#model/backups/targets';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { refusalOf } from '#model/base/validate';
import { isLost } from '#model/node/basics';
import { normalImageName } from '#model/updates/lists';
import { BlockedVolumes } from '#model/volumes/blocked';
import { verbOf } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import {
  BackupStatus,
  type BackupTarget,
  BackupTargetStatus,
  TrackedVolume,
  VolumeBackupStatus,
  type VolumeOperation,
} from '#proto/gen/swarm';
import {
  type ConfiguredVolume,
  configuredVolumes,
  isChosen,
  placeKey,
  serviceName,
} from './configured.ts';
import { globalSuccessors } from './restore/successors.ts';
import { type Attempts, attemptsIn, busyPlaces, never, retryMs, scheduledMs } from './schedule.ts';
import { timeText } from './snapshots.ts';
import { stateDeadlineMs } from './state.ts';

/** Covers a change of the leader, the restart of a node, and a backup that waits for its turn. */
export const overdueAfterMs = 10 * 60_000;

interface Facts {
  readonly view: ReadTx;
  readonly nowMs: number;
  readonly attempts: Attempts;
  readonly busy: ReadonlyMap<string, VolumeOperation>;
}

export function backupStatus(view: ReadTx, nowMs: number): BackupStatus {
  const facts: Facts = { view, nowMs, attempts: attemptsIn(view), busy: busyPlaces(view) };
  const blocked = new BlockedVolumes(view);
  const configured = configuredVolumes(view).filter((volume) => isOwned(view, blocked, volume));
  const listed = new Set(configured.map(({ tracked }) => tracked?.id));
  const others = trackedVolumes
    .all(view)
    .filter(({ id, lastBackup, backupError }) => !listed.has(id) && (lastBackup || backupError));
  return BackupStatus.create({
    targets: backupTargets
      .all(view)
      .map((target) =>
        BackupTargetStatus.create({ target, warning: targetWarning(target, nowMs) }),
      ),
    volumes: withRecoveries(view, [
      ...configured.map((volume) => configuredStatus(facts, volume)),
      ...others.map((volume) => unconfiguredStatus(view, volume)),
    ]),
  });
}

/**
 * The volume's node must exist, and a lost node must still own the volume. A global service keeps
 * its place on a lost node after a recovery has taken the data to another.
 */
export function isOwned(view: ReadTx, blocked: BlockedVolumes, volume: ServiceVolume): boolean {
  const node = view.node.get(volume.nodeId);
  return node !== undefined && !(isLost(node) && blocked.isOutdated(node, volume.name));
}

function withRecoveries(view: ReadTx, all: readonly VolumeBackupStatus[]): VolumeBackupStatus[] {
  let inventory: readonly ServiceVolume[] | undefined;
  return all.map((status) => {
    const { name = '', nodeId = '', hostname = '', lastBackup, isRetired } = status.volume ?? {};
    if (lastBackup === undefined || isRetired || !isLost(view.node.get(nodeId))) return status;
    inventory ??= serviceVolumes(view);
    const lost = { name, nodeId, hostname };
    const [empty] = globalSuccessors(view, lost, msOfTimestamp(lastBackup.time), inventory);
    if (empty !== undefined) {
      const recovery = `shoal volume recover ${name} --from ${nodeId}`;
      const warning = `service ${serviceName(empty.service)} has started empty on ${empty.hostname}: "${recovery}" brings this data there`;
      return { ...status, warning, recovery };
    }
    const found = recoveryOf(view, nodeId, [name], inventory);
    const recoveryCondition = found.condition.trim();
    return { ...status, recovery: recoveryCommand(found), recoveryCondition };
  });
}

export function imageWarning(target: BackupTarget | undefined): string | undefined {
  const failed = target?.unsavedImages.find(({ error }) => error !== '');
  return failed && `image ${normalImageName(failed.reference)} is not saved: ${failed.error}`;
}

function targetWarning(target: BackupTarget, nowMs: number): string {
  const { damage, stateError, checkError, pruneError } = target;
  if (damage !== undefined) return damageWarning(targetName(target), damage);
  if (stateError !== '') return `the last backup of the cluster's state failed: ${stateError}`;
  const dueMs = stateDeadlineMs(target);
  if (nowMs > dueMs + overdueAfterMs) {
    return `the backup of the cluster's state is overdue since ${timeText(dueMs)}`;
  }
  if (checkError !== '') return `the repository cannot be checked: ${checkError}`;
  return imageWarning(target) ?? (pruneError && `old backups cannot be removed: ${pruneError}`);
}

function failureOf(record: TrackedVolume | undefined): string | undefined {
  return record?.backupError ? `the last backup failed: ${record.backupError}` : undefined;
}

function damageOf(view: ReadTx, record: TrackedVolume | undefined): string | undefined {
  const { target = '', id = '' } = record?.lastBackup ?? {};
  if (isDamagedBackup(view, target, id)) return 'the last backup is damaged';
  const isDoubtful = endangersBackups(backupTargets.get(view, target));
  return isDoubtful ? `its backups may not restore: target ${target} is damaged` : undefined;
}

function unconfiguredStatus(view: ReadTx, volume: TrackedVolume): VolumeBackupStatus {
  // No later backup could clear the warning without a target, or of a volume that is gone.
  if (backupTargets.all(view).length === 0) {
    return VolumeBackupStatus.create({ volume: { ...volume, backupError: '' } });
  }
  const isGone = volume.isRetired || view.node.get(volume.nodeId) === undefined;
  const warning = isGone
    ? ''
    : (failureOf(volume) ??
      damageOf(view, volume) ??
      coveredWarning(view, volume.nodeId, volume.name));
  return VolumeBackupStatus.create({ volume, warning: warning ?? '' });
}

function configuredStatus(facts: Facts, volume: ConfiguredVolume): VolumeBackupStatus {
  const { name, nodeId, hostname, tracked, service, target, policy } = volume;
  const nextMs = Math.min(scheduledMs(volume, facts.nowMs), retryMs(volume, facts.attempts));
  return VolumeBackupStatus.create({
    volume: tracked ?? TrackedVolume.create({ name, nodeId, hostname }),
    serviceName: serviceName(service),
    target,
    schedule: policy?.schedule ?? '',
    nextAt: nextMs === never ? undefined : timestampOfMs(nextMs),
    warning:
      settingsProblem(facts.view, volume) ??
      identityProblem(facts, volume) ??
      failureOf(tracked) ??
      damageOf(facts.view, tracked) ??
      delayOf(facts, volume) ??
      coveredWarning(facts.view, nodeId, name) ??
      disagreementOf(volume) ??
      '',
  });
}

function settingsProblem(view: ReadTx, volume: ConfiguredVolume): string | undefined {
  const { policy, mount, service, target } = volume;
  const [refusal] = policy === undefined ? refusalOf(() => parseBackupPolicy(mount)) : [];
  if (refusal !== undefined) {
    return `the backup settings of service ${serviceName(service)} are invalid: ${refusal.message}`;
  }
  if (policy?.service && !isChosen(volume)) {
    return `shoal.backup.service names ${policy.service}, which has no such settings for the volume on this node`;
  }
  if (backupTargets.get(view, target) !== undefined) return undefined;
  const lack = target ? `backup target ${target} does not exist` : 'the swarm has no backup target';
  return `${lack}: create it with "shoal backup target create"`;
}

/** A volume that gets no record is never due, so it would never be overdue either. */
function identityProblem({ view, nowMs }: Facts, volume: ConfiguredVolume): string | undefined {
  const node = view.node.get(volume.nodeId);
  if (volume.tracked !== undefined || node === undefined) return undefined;
  // The id of the record that it would get is not used.
  const moment = { nowMs, random: seededRandom(0) };
  const [refusal] = refusalOf(() => identify(view, node, volume.name, moment));
  return refusal && `no backup can be made: ${refusal.message}`;
}

function delayOf({ view, nowMs, busy }: Facts, volume: ConfiguredVolume): string | undefined {
  const { nodeId, hostname, service } = volume;
  const dueMs = scheduledMs(volume, nowMs);
  if (service.runsInDocker || nowMs <= dueMs + overdueAfterMs) return undefined;
  const overdue = `the backup is overdue since ${timeText(dueMs)}`;
  if (!isReady(view.node.get(nodeId))) return `${overdue}: node ${hostname} is not ready`;
  const operation = busy.get(placeKey(volume));
  return operation ? `${overdue}: an earlier ${verbOf(operation)} has not ended` : overdue;
}

function disagreementOf({ service, rival }: ConfiguredVolume): string | undefined {
  if (rival === undefined) return undefined;
  const [own, other] = [service, rival].map(serviceName);
  return `services ${own} and ${other} have different backup settings: those of ${own} count, and no old backups are removed until they agree`;
}
