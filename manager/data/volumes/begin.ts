/**
 * Begins operations on volumes: checks what the store can tell, and writes the operation, which the
 * leader then carries out. Each function throws `failed_precondition` with the reason. Only a
 * recovery may have written by then. The caller has chosen the volumes and the nodes.
 */

import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import {
  type Backup,
  type Node,
  NodeRole,
  OperationVolume,
  type TrackedVolume,
  VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { stackOf } from '#proto/model/access/roles';
import { hostnameOf, isLost } from '#proto/model/node/basics';
import { removalCommand } from '#proto/model/node/rejoin';
import { timestampOfMs } from '#proto/model/time';
import {
  holderOf,
  isCopy,
  openOperations,
  putOperation,
  verbOf,
  volumeNamesOf,
} from '#proto/model/volumes/operations';
import { reportedVolume } from '#proto/model/volumes/report';
import { putTracked, trackedOn, trackedVolumes } from '#proto/model/volumes/tracked';
import { endOperation } from './end.ts';
import {
  hasVolume,
  heirOf,
  type Identity,
  identify,
  isPlausible,
  type Moment,
} from './identity.ts';
import { openOperationsMax, volumesPerOperationMax } from './limits.ts';
import { isReady, type Program, refusal, requireAble, volumesText } from './nodes.ts';

const { MOVE, RESTORE, BACKUP } = VolumeOperationKind;
const { COMMITTED, ABORTING } = VolumeOperationPhase;

export interface MoveRequest {
  /** From `volumeGroup`. */
  readonly names: readonly string[];
  readonly fromNodeId: string;
  /** From `chooseDestination`. */
  readonly toNodeId: string;
  readonly isDrain?: boolean;
}

export interface BackupRequest {
  readonly names: readonly string[];
  readonly nodeId: string;
  readonly target: string;
  /** `pause`, `stop` or `none`. */
  readonly quiesce: string;
  readonly before: string;
  readonly beforeService?: string;
  readonly isManual?: boolean;
}

export interface RestoredVolume {
  readonly name: string;
  /** Without one, the volume is copied from its owner or, in a recovery, starts empty. */
  readonly backup?: Backup | undefined;
}

export interface RestoreRequest {
  /** All volumes of the group, unless the restore is in place. */
  readonly volumes: readonly RestoredVolume[];
  /** The present or last owner, which need not have the volumes any more. Empty if unknown. */
  readonly fromNodeId: string;
  readonly toNodeId: string;
  /** The owner is down or removed. Volumes of these names on the new node are set aside. */
  readonly isRecovery: boolean;
  readonly target: string;
}

export function beginMove(tx: WriteTx, request: MoveRequest, moment: Moment): VolumeOperation {
  const { names, fromNodeId, toNodeId, isDrain = false } = request;
  const what = `cannot move ${volumesText(names)}`;
  const from = requireAble(tx, fromNodeId, ['rsync'], what);
  const to = requireAble(tx, toNodeId, ['rsync'], what);
  if (from === to) throw refusal(what, `node ${hostnameOf(to)} is the owner already`);
  refuseBusy(tx, names, [fromNodeId, toNodeId], what);
  const volumes = names.map((name) => presentVolume(identify(tx, from, name, moment)));
  return begin(tx, { kind: MOVE, ...between(from, to), isDrain }, volumes, what, moment);
}

export function beginBackup(tx: WriteTx, request: BackupRequest, moment: Moment): VolumeOperation {
  const { names, nodeId, target, quiesce, before, beforeService = '', isManual = false } = request;
  const what = `cannot back up ${volumesText(names)}`;
  if (isLost(tx.node.get(nodeId))) refuseHeir(tx, names, nodeId, what);
  const node = requireAble(tx, nodeId, quiesce === 'none' ? ['restic'] : ['restic', 'rsync'], what);
  refuseBusy(tx, names, [nodeId], what);
  const volumes = names.map((name) => presentVolume(identify(tx, node, name, moment)));
  const fields = {
    kind: BACKUP,
    ...between(node, node),
    target,
    quiesce,
    before,
    beforeService,
    isManual,
  };
  return begin(tx, fields, volumes, what, moment);
}

/** A recovery ends the operations that wait for the lost owner. */
export function beginRestore(
  tx: WriteTx,
  request: RestoreRequest,
  moment: Moment,
): VolumeOperation {
  const { toNodeId, isRecovery, target } = request;
  const fromNodeId = request.fromNodeId || (isRecovery ? '' : toNodeId);
  const isInPlace = fromNodeId === toNodeId;
  const wanted = request.volumes.filter(({ backup }) => backup !== undefined || !isInPlace);
  const names = wanted.map(({ name }) => name);
  const what = `cannot ${isRecovery ? 'recover' : 'restore'} ${volumesText(names)}`;
  const copies = !isRecovery && wanted.some(({ backup }) => backup === undefined);
  const forCopies: Program[] = copies ? ['rsync'] : [];
  const to = requireAble(tx, toNodeId, ['restic', ...forCopies], what);
  const holder = isRecovery ? to : requireAble(tx, fromNodeId, forCopies, what);
  const from = tx.node.get(fromNodeId);
  if (isRecovery && from !== undefined && !isLost(from)) {
    throw refusal(what, `node ${hostnameOf(from)} is not down: move or restore the volume instead`);
  }
  if (isRecovery) refuseHeir(tx, names, fromNodeId, what);
  if (isRecovery) endStuck(tx, names, fromNodeId, what, moment);
  refuseBusy(tx, names, [fromNodeId, toNodeId], what);
  const volumes = wanted.map((volume) =>
    restoredVolume(tx, volume, { holder, fromNodeId, isRecovery }, moment),
  );
  const lastHostname = volumes
    .map(
      ({ volume: { name, backup } }) =>
        trackedOn(tx, fromNodeId, name)?.hostname ?? backup?.hostname,
    )
    .find((hostname) => hostname !== undefined);
  const fromHostname = from === undefined ? (lastHostname ?? '') : hostnameOf(from);
  const nodes = { fromNodeId, fromHostname, toNodeId, toHostname: hostnameOf(to) };
  return begin(tx, { kind: RESTORE, ...nodes, isRecovery, target }, volumes, what, moment);
}

interface Planned {
  readonly volume: OperationVolume;
  readonly writes: readonly TrackedVolume[];
}

interface Restore {
  readonly holder: Node;
  readonly fromNodeId: string;
  readonly isRecovery: boolean;
}

/**
 * The restored volume continues the series of its backup, unless that belongs to a volume that still
 * exists elsewhere. An empty one or a copy begins a new series, so that it displaces no backups.
 */
function restoredVolume(
  tx: ReadTx,
  { name, backup }: RestoredVolume,
  { holder, fromNodeId, isRecovery }: Restore,
  moment: Moment,
): Planned {
  const isCopied = backup === undefined && !isRecovery;
  const isPresent = isCopied || hasVolume(tx, holder, name);
  const identity = isPresent ? identify(tx, holder, name, moment) : undefined;
  const present = identity?.record;
  const seriesId = isCopy({ name, backup }) ? '' : (backup?.volumeId ?? '');
  const series = trackedVolumes.get(tx, seriesId);
  const isSeriesFree =
    series === undefined ||
    (series.name === name &&
      (series.isRetired ||
        series.nodeId === fromNodeId ||
        tx.node.get(series.nodeId) === undefined));
  const ownId = isRecovery ? undefined : present?.id;
  const id = seriesId !== '' && isSeriesFree ? seriesId : (ownId ?? newId(moment.random));
  const volume = OperationVolume.create({
    id,
    name,
    generation: id === present?.id ? present.generation : highestGeneration(tx, id, name),
    backup,
    presentId: present?.id ?? '',
    presentGeneration: present?.generation ?? 0,
  });
  return { volume, writes: identity?.writes ?? [] };
}

/** The store may be older than the nodes' copies, or lack the record. */
function highestGeneration(view: ReadTx, id: string, name: string): number {
  const record = trackedVolumes.get(view, id);
  const reported = view.node
    .all()
    .flatMap((node) => reportedVolume(node, name) ?? [])
    .filter(({ trackedId, generation }) => trackedId === id && isPlausible(record, generation))
    .map(({ generation }) => generation);
  return Math.max(record?.generation ?? 1, ...reported);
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

function endStuck(
  tx: WriteTx,
  names: readonly string[],
  lostId: string,
  what: string,
  moment: Moment,
): void {
  for (const operation of openOperations(tx)) {
    const { phase, toNodeId, error } = operation;
    const awaitedId = phase === COMMITTED ? toNodeId : holderOf(operation);
    const isStuck = (phase === COMMITTED || phase === ABORTING) && awaitedId === lostId;
    if (!isStuck || !volumeNamesOf(operation).some((name) => names.includes(name))) continue;
    const source = tx.node.get(operation.fromNodeId);
    if (operation.kind === MOVE && phase === COMMITTED && isReady(source)) {
      const advice = `run "shoal volume cancel ${names[0]}" to go on there`;
      throw refusal(what, `node ${hostnameOf(source)} still has all the data: ${advice}`);
    }
    const reason = `node ${operation.toHostname} was lost, and a recovery has begun`;
    endOperation(tx, operation, error || reason, moment.nowMs);
  }
}

function presentVolume({ record: { id, name, generation }, writes }: Identity): Planned {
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

function between(from: Node, to: Node): Partial<VolumeOperation> {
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

function begin(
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
