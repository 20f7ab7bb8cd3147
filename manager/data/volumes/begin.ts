/**
 * Begins operations on volumes: checks what the store can tell, and writes the operation, which the
 * leader then carries out. A refusal is `failed_precondition` with the reason. The caller has
 * chosen the volumes and the nodes. Backups and restores begin in `manager/data/backups/`.
 */

import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { timestampOfMs } from '#model/base/time';
import { hostnameOf } from '#model/node/basics';
import { removalCommand } from '#model/node/rejoin';
import { openOperations, putOperation, verbOf, volumeNamesOf } from '#model/volumes/operations';
import { putTracked, trackedOn } from '#model/volumes/tracked';
import {
  type Node,
  NodeRole,
  OperationVolume,
  type TrackedVolume,
  VolumeOperation,
  VolumeOperationKind,
} from '#proto/gen/swarm';
import { heirOf, type Identity, identify, type Moment } from './identity.ts';
import { openOperationsMax, volumesPerOperationMax } from './limits.ts';
import { refusal, requireAble, volumesText } from './nodes.ts';

const { MOVE } = VolumeOperationKind;

export interface MoveRequest {
  /** From `volumeGroup`. */
  readonly names: readonly string[];
  readonly fromNodeId: string;
  /** From `chooseDestination`. */
  readonly toNodeId: string;
  readonly isDrain?: boolean;
}

export function beginMove(tx: WriteTx, request: MoveRequest, moment: Moment): VolumeOperation {
  const { names, fromNodeId, toNodeId, isDrain = false } = request;
  const what = `cannot move ${volumesText(names)}`;
  const from = requireAble(tx, fromNodeId, ['rsync'], what);
  const to = requireAble(tx, toNodeId, ['rsync'], what);
  if (from === to) throw refusal(what, `node ${hostnameOf(to)} is the owner already`);
  refuseBusy(tx, names, [fromNodeId, toNodeId], what);
  const volumes = names.map((name) => presentVolume(identify(tx, from, name, moment)));
  return beginOperation(tx, { kind: MOVE, ...between(from, to), isDrain }, volumes, what, moment);
}

export interface Planned {
  readonly volume: OperationVolume;
  readonly writes: readonly TrackedVolume[];
}

/** A backup must not take the place of newer data that is still in the swarm. */
export function refuseHeir(
  view: ReadTx,
  names: readonly string[],
  lostId: string,
  what: string,
): void {
  for (const name of names) {
    const heir = heirOf(view, trackedOn(view, lostId, name));
    if (heir === undefined) continue;
    const command = removalCommand(lostId, view.node.get(lostId)?.role === NodeRole.MANAGER);
    throw refusal(
      what,
      `node ${hostnameOf(heir)} has the data of ${name}. If that is the lost machine with a new id, ` +
        `run "${command}" to go on there; otherwise remove the volume from that node`,
    );
  }
}

export function presentVolume({ record: { id, name, generation }, writes }: Identity): Planned {
  const present = { presentId: id, presentGeneration: generation };
  return { volume: OperationVolume.create({ id, name, generation, ...present }), writes };
}

/** Users who are confined to a stack see the events of its volumes. */
function stackOfVolumes(view: ReadTx, nodeId: string, names: readonly string[]): string {
  const stacks = serviceVolumes(view)
    .filter((one) => one.nodeId === nodeId && names.includes(one.name))
    .map(({ service }) => stackOf(service.spec?.annotations));
  return new Set(stacks).size === 1 ? (stacks[0] ?? '') : '';
}

export function between(from: Node, to: Node): Partial<VolumeOperation> {
  return {
    fromNodeId: from.id,
    fromHostname: hostnameOf(from),
    toNodeId: to.id,
    toHostname: hostnameOf(to),
  };
}

function busy(what: string, other: VolumeOperation): ShoalError {
  const [name] = volumeNamesOf(other);
  return refusal(
    what,
    `another operation (${verbOf(other)} of ${volumesText(volumeNamesOf(other))}) has not ended: ` +
      `wait for it, or run "shoal volume cancel ${name}"`,
  );
}

export function refuseBusy(
  view: ReadTx,
  names: readonly string[],
  nodeIds: readonly string[],
  what: string,
): void {
  const other = openOperations(view).find(
    (operation) =>
      (nodeIds.includes(operation.fromNodeId) || nodeIds.includes(operation.toNodeId)) &&
      volumeNamesOf(operation).some((name) => names.includes(name)),
  );
  if (other !== undefined) throw busy(what, other);
}

export function requireFewVolumes(count: number, what: string): void {
  if (count <= volumesPerOperationMax) return;
  throw refusal(what, `one operation takes at most ${volumesPerOperationMax} volumes`);
}

export function beginOperation(
  tx: WriteTx,
  fields: Partial<VolumeOperation>,
  planned: readonly Planned[],
  what: string,
  { nowMs, random }: Moment,
): VolumeOperation {
  const operation = VolumeOperation.create({
    ...fields,
    volumes: planned.map(({ volume }) => volume),
    stack: stackOfVolumes(
      tx,
      fields.fromNodeId ?? '',
      planned.map(({ volume }) => volume.name),
    ),
    id: newId(random),
    createdAt: timestampOfMs(nowMs),
  });
  const ids = new Set(operation.volumes.map(({ id }) => id));
  if (ids.size === 0) throw new ShoalError('invalid_argument', 'the operation names no volume');
  requireFewVolumes(ids.size, what);
  const open = openOperations(tx);
  const other = open.find(({ volumes }) => volumes.some(({ id }) => ids.has(id)));
  if (other !== undefined) throw busy(what, other);
  if (open.length >= openOperationsMax) {
    throw refusal(what, `${openOperationsMax} operations on volumes are open: try again later`);
  }
  for (const record of planned.flatMap(({ writes }) => writes)) putTracked(tx, record);
  putOperation(tx, operation);
  return operation;
}
