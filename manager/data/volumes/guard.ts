/**
 * Answers what would be lost: which volumes of a node have data that replicas need, which copies and
 * backups may be the last ones, and which files go with a task. Whatever takes these away asks here.
 * Pure.
 */

import { posix } from 'node:path';
import { printable } from '#lib/text/printable';
import type { Heirs } from '#manager/state/places/heirs';
import { nextTaskOf, type ServiceVolume, serviceVolumes } from '#manager/state/places/inventory';
import { isSlot, tasksOf } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { isPending } from '#manager/tasks/scheduler/mirror';
import { recoveryOf, recoveryText } from '#manager/tasks/scheduler/volumes/recovery';
import { unmetConstraint } from '#model/base/constraint';
import { taskName } from '#model/base/task-name';
import { isWanted } from '#model/base/task-state';
import { hostnameOf, isLost } from '#model/node/basics';
import { isOneOff } from '#model/service/one-off';
import { mayLeaveVolumes } from '#model/volumes/away';
import { isOnNode } from '#model/volumes/drain';
import { keeperOf } from '#model/volumes/kept';
import { leftFiles } from '#model/volumes/left-files';
import { namedVolumeMounts } from '#model/volumes/mounts';
import { namesOn } from '#model/volumes/names';
import { reportedVolume } from '#model/volumes/report';
import { trackedOn, trackedVolumes } from '#model/volumes/tracked';
import { mountedNames, volumeUsers } from '#model/volumes/users';
import type { Node, Task, TrackedVolume, VolumePlace } from '#proto/gen/swarm';
import { isReportedGone } from './identity.ts';
import { isReady } from './nodes.ts';

/** A longer list would scroll the first lines away. */
const warningsMax = 50;

export interface NeededVolume extends ServiceVolume {
  readonly place: VolumePlace;
}

/** The node's volumes with data of the replicas of a service, whether they run or not. */
export function neededOn(view: ReadTx, nodeId: string): NeededVolume[] {
  return serviceVolumes(view).flatMap((volume) => {
    const place = volume.record.places.find(
      (one) => one.nodeId === nodeId && one.name === volume.name,
    );
    return volume.nodeId === nodeId && place ? [{ ...volume, place }] : [];
  });
}

/**
 * Those of the node's volumes that a prune must keep. Besides the data of replicas, these are all
 * that a replica may be waiting for, such as the volumes of a machine that has joined again, and
 * those that a takeover has kept for a service.
 */
export function keptFromPrune(view: ReadTx, nodeId: string, names: readonly string[]): string[] {
  const node = view.node.get(nodeId);
  const ofReplicas = serviceVolumes(view)
    .filter((one) => one.nodeId === nodeId || isLost(view.node.get(one.nodeId)))
    .map(({ name }) => name);
  const awaited = view.task
    .all()
    .filter(isPending)
    .flatMap((task) => mountedNames(task, node));
  const kept = new Set([...ofReplicas, ...awaited]);
  const hasKeeper = (name: string): boolean =>
    view.service.where('name', keeperOf(name)?.toLowerCase() ?? '').length > 0;
  return names.filter((name) => kept.has(name) || hasKeeper(name));
}

/** Whether backups and former copies may be all that is left: the owner is away, or lacks the volume. */
export function mayBeLost(view: ReadTx, record: TrackedVolume): boolean {
  const owner = view.node.get(record.nodeId);
  if (record.isRetired || !isReady(owner) || isReportedGone(view, owner, record)) return true;
  const reported = reportedVolume(owner, record.name);
  // A node with very many volumes never lists some of them.
  return reported ? reported.isDamaged : owner.description?.hasUnlistedVolumes !== true;
}

/** A moved copy is often the only other one, so the new owner must show the very data that it got. */
export function needsMovedCopy(view: ReadTx, record: TrackedVolume): boolean {
  const { trackedId, generation } = reportedVolume(view.node.get(record.nodeId), record.name) ?? {};
  return mayBeLost(view, record) || trackedId !== record.id || generation !== record.generation;
}

/** Says for each volume that replicas need what becomes of them when the node is removed. */
export function removalWarnings(view: ReadTx, node: Node, heirs: Heirs): string[] {
  const needed = neededOn(view, node.id);
  const all = new Set(
    needed.map((volume) => {
      const service = volume.service.spec?.annotations?.name;
      const subject = `volume ${volume.name} on node ${hostnameOf(node)} has data of service ${service}`;
      return `${subject}, ${fateOf(view, volume, heirs.of(volume.place), needed)}`;
    }),
  );
  return cut([...all], (more) => `replicas need ${more} more volumes of node ${hostnameOf(node)}`);
}

function cut(warnings: readonly string[], rest: (more: number) => string): string[] {
  const more = warnings.length - warningsMax;
  return [...warnings.toSorted().slice(0, warningsMax), ...(more > 0 ? [rest(more)] : [])];
}

/** An abandoned volume stays in its replica's record until the task has started on another node. */
function leaves(task: Task, nodeId: string): boolean {
  const { mayLeave = false, note = '' } = task.localVolumes ?? {};
  return isWanted(task) && task.nodeId !== nodeId && (mayLeave || note !== '');
}

function fateOf(
  view: ReadTx,
  volume: NeededVolume,
  heir: Node | undefined,
  needed: readonly NeededVolume[],
): string {
  const { name, nodeId, hostname, service, record } = volume;
  if (heir !== undefined) {
    const unmet = unmetConstraint(service.spec?.task?.placement?.constraints ?? [], heir);
    const condition = unmet === undefined ? '' : ` once that meets the constraint ${unmet}`;
    return `which continues with it on node ${hostnameOf(heir)} (${heir.id})${condition}`;
  }
  const labels = service.spec?.annotations?.labels;
  const isAbandoned = tasksOf(view, record, service.id).some((task) => leaves(task, nodeId));
  if (!isSlot(record) || isAbandoned || mayLeaveVolumes(nextTaskOf(service, record), labels)) {
    return 'which continues without it';
  }
  const hasBackup = trackedOn(view, nodeId, name)?.lastBackup !== undefined;
  const recovery = hasBackup
    ? `${recoveryText(recoveryOf(view, nodeId, [name], needed))}, and `
    : '';
  const remedy = `${recovery}"shoal volume abandon ${name} --from ${hostname}" starts without it`;
  return `which waits until the machine joins again; ${remedy}`;
}

/** Whether nothing uses the node's volume, while replicas have their data in another of its name. */
export function isUnusedCopy(
  view: ReadTx,
  { name, nodeId }: { readonly name: string; readonly nodeId: string },
  inventory: readonly ServiceVolume[],
): boolean {
  const used = inventory.filter((one) => one.name === name);
  if (used.length === 0 || used.some((one) => one.nodeId === nodeId)) return false;
  return volumeUsers(view, nodeId, [name]).length === 0;
}

export function unusedVolumeIds(view: ReadTx): ReadonlySet<string> {
  const inventory = serviceVolumes(view);
  const present = trackedVolumes.all(view).filter(({ isRetired }) => !isRetired);
  return new Set(present.filter((one) => isUnusedCopy(view, one, inventory)).map(({ id }) => id));
}

/** Says that no task will use a volume on these nodes, because its replicas have theirs elsewhere. */
export function unusedNote(view: ReadTx, name: string, nodeIds: readonly string[]): string[] {
  const used = serviceVolumes(view).filter((one) => one.name === name);
  const [first] = used;
  if (first === undefined || used.some(({ nodeId }) => nodeIds.includes(nodeId))) return [];
  const command = `shoal volume use ${name} --node ${nodeIds.at(-1)} --from ${first.nodeId}`;
  return [
    `No task will use it: service ${first.record.serviceName} has its volume ${name} on node ` +
      `${first.hostname}. "${command}" changes that afterwards.`,
  ];
}

function anonymousPathsOf(task: Task): readonly string[] {
  // The files of a one-off task are not meant to last.
  const paths = isOnNode(task) && !isOneOff(task) ? task.status?.container?.anonymousPaths : [];
  return (paths ?? []).map((path) => printable(path, 200));
}

/** Names the files that the replacements of the node's tasks do not get, as last reported. */
export function drainWarnings(view: ReadTx, node: Node): string[] {
  return leftFiles(view, node).map(({ Text, Remedy }) => (Remedy ? `${Text}. ${Remedy}` : Text));
}

/** Says what the backups of a volume lack, because an anonymous volume covers a directory in it. */
export function coveredWarning(view: ReadTx, nodeId: string, name: string): string | undefined {
  const node = view.node.get(nodeId);
  for (const task of view.task.where('node', nodeId)) {
    const covered = anonymousPathsOf(task).find((path) =>
      namedVolumeMounts(task.spec).some(
        ({ source, target }) =>
          posix.normalize(path).startsWith(posix.join(target, '/')) &&
          namesOn(task, [source], node).includes(name),
      ),
    );
    if (covered === undefined) continue;
    return (
      `its backups lack ${covered}, which is an anonymous volume of task ${taskName(task)}: ` +
      'copy those files to a named volume, and mount that at their path'
    );
  }
  return undefined;
}
