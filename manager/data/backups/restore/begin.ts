/**
 * Begins the restore or recovery of volumes. `manager/data/volumes/` carries it out, as it does a move.
 * A recovery may have written to the transaction before it is refused.
 */
import { newId } from '#lib/ids';
import { beginOperation, type Planned, refuseBusy, refuseHeir } from '#manager/data/volumes/begin';
import { endOperation } from '#manager/data/volumes/end';
import { hasVolume, identify, isPlausible, type Moment } from '#manager/data/volumes/identity';
import {
  isReady,
  type Program,
  refusal,
  requireAble,
  volumesText,
} from '#manager/data/volumes/nodes';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { hostnameOf, isLost } from '#model/node/basics';
import { holderOf, isCopy, openOperations, volumeNamesOf } from '#model/volumes/operations';
import { reportedVolume } from '#model/volumes/report';
import { trackedOn, trackedVolumes } from '#model/volumes/tracked';
import {
  type Backup,
  type Node,
  OperationVolume,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';

const { MOVE, RESTORE } = VolumeOperationKind;
const { COMMITTED, ABORTING } = VolumeOperationPhase;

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
  return beginOperation(tx, { kind: RESTORE, ...nodes, isRecovery, target }, volumes, what, moment);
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
