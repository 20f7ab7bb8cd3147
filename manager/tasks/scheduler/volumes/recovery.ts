/** Says which command brings the backups of a lost node's volumes back. All advice asks here. Pure. */
import {
  isReproducible,
  type ServiceVolume,
  serviceVolumes,
  volumeGroup,
} from '#manager/state/places/inventory';
import { isSlot } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { unmetConstraint } from '#model/base/constraint';
import { driverOptionsOf } from '#model/volumes/mounts';
import { trackedOn } from '#model/volumes/tracked';
import { NodeStatusState } from '#proto/gen/swarm';
import { tieOf } from './destination.ts';

export interface Recovery {
  /** The arguments of `shoal`. None needs quotes. */
  readonly words: readonly string[];
  /** Whether the backup goes into a new volume, because the volume cannot change its node. */
  readonly isCopy: boolean;
  /** What the user must do first, as "once …" with a space before it; empty if nothing. */
  readonly condition: string;
}

/** Of several volumes, none may be tied to the node. `inventory` saves work in many calls. */
export function recoveryOf(
  view: ReadTx,
  nodeId: string,
  names: readonly string[],
  inventory: readonly ServiceVolume[] = serviceVolumes(view),
): Recovery {
  // The task of a global service waits for such a volume on a new node.
  const node = view.node.get(nodeId);
  const isAwaited = (name: string): boolean =>
    (node === undefined || node.isFromBackup) &&
    inventory.some(
      ({ record, mount, ...place }) =>
        place.nodeId === nodeId &&
        place.name === name &&
        !isSlot(record) &&
        Object.keys(driverOptionsOf(mount)).length === 0,
    );
  // If the replicas have left the node, their volumes elsewhere show what kind this one is.
  const isTied = (name: string): boolean => {
    const used = inventory.filter((one) => one.name === name).map((one) => one.nodeId);
    const nodeIds = used.includes(nodeId) ? [nodeId] : [nodeId, ...used];
    if (isAwaited(name)) return false;
    return nodeIds.some((id) => tieOf(view, id, [name], inventory) !== undefined);
  };
  const from = ['--from', nodeId];
  const tied = names.find(isTied);
  if (tied !== undefined) {
    const words = ['backup', 'restore', tied, ...from, '--to', `${tied}-restored`];
    return { words, isCopy: true, condition: '' };
  }
  const group = [...new Set(names.flatMap((name) => volumeGroup(view, nodeId, name, inventory)))];
  const hasGap = group.some(
    (name) =>
      !isTied(name) &&
      !isReproducible(inventory, nodeId, name) &&
      trackedOn(view, nodeId, name)?.lastBackup === undefined,
  );
  const others = view.node
    .all()
    .filter(({ id, status }) => id !== nodeId && status?.state === NodeStatusState.READY);
  const pinned = inventory
    .filter((one) => one.nodeId === nodeId && group.includes(one.name))
    .flatMap(({ service: { spec } }) => {
      const constraints = spec?.task?.placement?.constraints ?? [];
      const fits = others.some((node) => unmetConstraint(constraints, node) === undefined);
      if (fits || constraints.length === 0) return [];
      return `another node meets the constraints of service ${spec?.annotations?.name}`;
    });
  const mates = group.filter(isTied).map((name) => `volume ${name} is in use on another node`);
  const conditions = [...new Set([...mates, ...pinned])];
  return {
    words: ['volume', 'recover', ...names, ...from, ...(hasGap ? ['--allow-empty'] : [])],
    isCopy: false,
    condition: conditions.length === 0 ? '' : ` once ${conditions.join(' and ')}`,
  };
}

export function recoveryCommand({ words }: Recovery): string {
  return `shoal ${words.join(' ')}`;
}

/** A clause about one volume, for errors and warnings. */
export function recoveryText(recovery: Recovery): string {
  const end = recovery.isCopy ? ' into a new volume' : recovery.condition;
  return `"${recoveryCommand(recovery)}" restores its backup${end}`;
}

/** Gives the `recoveryText` of a volume that has a backup. Valid as long as the view. */
export function readRecoveryAdvice(
  view: ReadTx,
): (nodeId: string, name: string) => string | undefined {
  let inventory: readonly ServiceVolume[] | undefined;
  return (nodeId, name) => {
    if (trackedOn(view, nodeId, name)?.lastBackup === undefined) return undefined;
    inventory ??= serviceVolumes(view);
    return recoveryText(recoveryOf(view, nodeId, [name], inventory));
  };
}
