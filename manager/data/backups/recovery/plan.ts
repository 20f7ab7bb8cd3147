/** Decides which volumes of a lost node may be recovered without a command. Pure. */
import { refusal } from '#lib/errors';
import { refuseHeir } from '#manager/data/volumes/begin';
import type { Moment } from '#manager/data/volumes/identity';
import { limitText } from '#manager/data/volumes/wording';
import { serviceVolumes, volumeGroup } from '#manager/state/places/inventory';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { chooseDestination, imageTasks } from '#manager/tasks/scheduler/volumes/destination';
import { requireTarget } from '#model/backups/targets';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { hostnameOf, isDown } from '#model/node/basics';
import { isRebooting } from '#model/node/reboot';
import { settings } from '#model/settings/table';
import { type RecoveryPolicy, recoveryPolicyOf } from '#model/volumes/away';
import { putOperation } from '#model/volumes/operations';
import { trackedOn } from '#model/volumes/tracked';
import {
  type Backup,
  type Node,
  type OperationVolume,
  RestoreBackupRequest,
  type VolumeOperation,
} from '#proto/gen/swarm';
import { beginRestore } from '../restore/begin.ts';
import { cautionAbout, type Found } from '../restore/doubts.ts';
import { lacksRestic } from '../restore/parts.ts';
import { planRestore } from '../restore/plan.ts';

/** Volumes that are recovered together, with the strictest settings of their services. */
export interface RecoveryGroup extends RecoveryPolicy {
  readonly nodeId: string;
  /** The first of `names`. */
  readonly name: string;
  readonly names: readonly string[];
  readonly serviceId: string;
  /** Whether every service that writes to them asks for the recovery. */
  readonly isAgreed: boolean;
}

/** Leaves out the volumes that no task needs now: their recovery would only lose writes. */
export function recoveryGroups(view: ReadTx, nodeId: string): RecoveryGroup[] {
  const inventory = serviceVolumes(view);
  const here = inventory.filter((one) => one.nodeId === nodeId);
  const groups: RecoveryGroup[] = [];
  for (const { name, service } of here) {
    if (recoveryPolicyOf(service.spec) === undefined || service.runsInDocker) continue;
    if (service.copyId !== '') continue;
    if (groups.some(({ names }) => names.includes(name))) continue;
    const names = volumeGroup(view, nodeId, name, inventory);
    if (imageTasks(view, nodeId, names, inventory).length === 0) continue;
    const users = here.filter((one) => names.includes(one.name));
    const policies = users.flatMap((one) => recoveryPolicyOf(one.service.spec) ?? []);
    groups.push({
      nodeId,
      name,
      names,
      serviceId: service.id,
      afterMs: Math.max(...policies.map(({ afterMs }) => afterMs)),
      lossMsMax: Math.min(...policies.map(({ lossMsMax }) => lossMsMax)),
      isAgreed: users.every((one) => one.mount.readonly || recoveryPolicyOf(one.service.spec)),
    });
  }
  return groups;
}

/** Why the silence of a node may be something other than the failure of one machine. */
export function swarmObstacle(view: ReadTx): string | undefined {
  const nodes = view.node.all();
  const down = nodes.filter(isDown).length;
  if (down > 1) return `${down} nodes are down`;
  const rebooting = nodes.find(isRebooting);
  return rebooting && `the reboot of node ${hostnameOf(rebooting)} has not ended`;
}

function requireFresh(
  { lossMsMax }: RecoveryGroup,
  name: string,
  backup: Backup | undefined,
  silentMs: number,
): void {
  if (backup === undefined) throw refusal(`volume ${name} has no backup`);
  // A backup from the future has the time of a wrong clock, and may have any age.
  const lossMs = Math.abs(silentMs - msOfTimestamp(backup.time));
  if (lossMs <= lossMsMax) return;
  const limit = `${settings.lossMax.name} allows ${limitText(lossMsMax)}`;
  throw refusal(`the backup of ${name} lacks ${limitText(lossMs)} of writes, and ${limit}`);
}

/**
 * Checks all that the store can tell, and returns the node that would get the volumes. `silentMs` is
 * when their machine stopped answering. Throws `failed_precondition` with the reason.
 */
export function checkRecovery(view: ReadTx, group: RecoveryGroup, silentMs: number): Node {
  const { nodeId, names, isAgreed } = group;
  const obstacle = swarmObstacle(view);
  if (obstacle !== undefined) throw refusal(obstacle);
  if (!isAgreed)
    throw refusal(`a service that writes to it lacks ${settings.volumesAway.name}=recover`);
  const node = view.node.get(nodeId);
  if (node?.answersProbes === false) {
    throw refusal(
      `the machine of ${hostnameOf(node)} did not answer the leader's probes while it worked, so ` +
        'its silence proves nothing: open its TCP port 2377 to the managers',
    );
  }
  refuseHeir(view, names, nodeId, 'the data may not be lost');
  for (const name of names)
    requireFresh(group, name, trackedOn(view, nodeId, name)?.lastBackup, silentMs);
  const request = { names, fromNodeId: nodeId, objection: lacksRestic, needsLostFolders: true };
  return chooseDestination(view, request);
}

/** Refuses what `shoal volume recover` would leave to the user's judgement. */
function refuseDoubts(
  view: ReadTx,
  nodeId: string,
  volume: OperationVolume,
  found: readonly Found[],
): void {
  const { name, backup, presentId } = volume;
  const chosen = found.find(({ id }) => id === backup?.id);
  if (chosen === undefined || chosen.volumeId !== trackedOn(view, nodeId, name)?.id) {
    throw refusal(`the backups of ${name} are of another volume with that name`);
  }
  // The node may still run in the swarm from which this one was restored.
  if (chosen.lineage !== requireTarget(view, chosen.target).lineage) {
    throw refusal(`volume ${name} has had no backup since the swarm was restored`);
  }
  if (presentId !== '') throw refusal(`another volume ${name} would be replaced`);
  const caution = cautionAbout(view, chosen);
  if (caution !== undefined) throw refusal(caution);
}

export function recoveryRequest({ name, nodeId }: RecoveryGroup): RestoreBackupRequest {
  return RestoreBackupRequest.create({ volumeName: name, fromNode: nodeId, isRecovery: true });
}

/** Chooses among the backups that were `found` as the command does. Drop `tx` if this throws. */
export function beginRecovery(
  tx: WriteTx,
  group: RecoveryGroup,
  found: readonly Found[],
  silentMs: number,
  moment: Moment,
): VolumeOperation {
  const { nodeId, serviceId } = group;
  checkRecovery(tx, group, silentMs);
  const { request } = planRestore({ view: tx, found }, recoveryRequest(group));
  const begun = beginRestore(tx, request, moment);
  const silentSince = timestampOfMs(silentMs);
  const volumes = begun.volumes.map((volume): OperationVolume => {
    // The newest backup may lack another volume of the task, so that an older one was chosen.
    requireFresh(group, volume.name, volume.backup, silentMs);
    refuseDoubts(tx, nodeId, volume, found);
    return { ...volume, lostWrites: { backupTime: volume.backup?.time, silentSince, serviceId } };
  });
  const operation = { ...begun, volumes };
  putOperation(tx, operation);
  return operation;
}
