/** Decides which volumes leave a drained node, where they go, and why some stay. Pure. */

import { isShoalError } from '#lib/errors';
import { installAdviceFor } from '#lib/process/packages';
import { awaitedFolder } from '#manager/state/places/folders';
import { type ServiceVolume, serviceVolumes, volumeGroup } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { Destinations, imageTasks } from '#manager/tasks/scheduler/volumes/destination';
import { taskName } from '#model/base/task-name';
import { isWanted } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { hasReadyCheck, runsReady } from '#model/probes/ready';
import { BlockedVolumes } from '#model/volumes/blocked';
import { asksForMoves, drainMoves, isDrained } from '#model/volumes/drain';
import { isOpen, volumeNamesOf, volumeOperations } from '#model/volumes/operations';
import { trackedOn } from '#model/volumes/tracked';
import { volumeUsers } from '#model/volumes/users';
import {
  type Node,
  type Task,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { type MoveRequest, requireFewVolumes } from '../begin.ts';
import { requireOwnCopy } from '../identity.ts';
import { requireAble } from '../nodes.ts';

/** More moves at once would not be faster, and would prolong each stop. */
export const movesPerNodeMax = 2;
export const retryMs = 5 * 60_000;
/** A failed move may have restarted its tasks, so it is repeated only a few times in this period. */
export const attemptsMax = 3;
export const attemptsPeriodMs = 6 * 3_600_000;

export interface LeavingVolume {
  readonly name: string;
  /** Whether a task that could leave the node runs with it or waits for it. */
  readonly isNeeded: boolean;
  /** Its open move, or the last one if that has failed. */
  readonly move?: VolumeOperation | undefined;
  readonly refusal?: string;
  /** The move to begin now. */
  readonly next?: MoveRequest;
}

/** Those that tasks need come first. Each is judged when it is read, by the state of `view`. */
export function* leavingVolumes(view: ReadTx, node: Node, nowMs: number): Generator<LeavingVolume> {
  if (!isDrained(node)) return;
  const inventory = serviceVolumes(view);
  const destinations = new Destinations(view, inventory);
  const operations = volumeOperations
    .all(view)
    .filter(({ fromNodeId }) => fromNodeId === node.id)
    .sort((a, b) => msOfTimestamp(a.createdAt) - msOfTimestamp(b.createdAt));
  const isFull = operations.filter((one) => isMove(one) && isOpen(one)).length >= movesPerNodeMax;
  const volumes = namesToMove(view, node, inventory)
    .map((name): LeavingVolume => {
      const tasks = imageTasks(view, node.id, [name], inventory);
      const folders = tasks.flatMap((task) => awaitedFolder(view, task, node) ?? []);
      const refusal = `its replica keeps data in folder ${folders[0]}, which does not move`;
      const isNeeded = tasks.length > folders.length;
      return { name, isNeeded, ...(folders.length > 0 && { refusal }) };
    })
    .sort((a, b) => Number(b.isNeeded) - Number(a.isNeeded));
  for (const volume of volumes) {
    const names = volumeGroup(view, node.id, volume.name, inventory);
    const own = operations.filter((one) => volumeNamesOf(one).some((name) => names.includes(name)));
    const open = own.find(isOpen);
    const failures = recentFailures(own, nowMs);
    if (open !== undefined) yield { ...volume, move: isMove(open) ? open : undefined };
    else if (volume.refusal !== undefined) yield volume;
    else if (retryTimeOf(failures) > nowMs) yield { ...volume, move: failures.at(-1) };
    else if (isFull) yield volume;
    else yield { ...volume, ...nextMove(view, node, names, destinations) };
  }
}

function isMove({ kind }: VolumeOperation): boolean {
  return kind === VolumeOperationKind.MOVE;
}

function namesToMove(view: ReadTx, node: Node, inventory: readonly ServiceVolume[]): string[] {
  const ofServices = inventory.filter(
    ({ nodeId, service }) => nodeId === node.id && drainMoves(node, service),
  );
  const all = asksForMoves(node.spec?.annotations?.labels) ? node.description?.volumes : undefined;
  // One with driver options never moves, which matters only if a service uses it.
  const reported = (all ?? []).filter(
    ({ name, nodeBound, setAside, hasOptions }) =>
      nodeBound &&
      setAside === '' &&
      (!hasOptions || volumeUsers(view, node.id, [name]).length > 0),
  );
  const blocked = new BlockedVolumes(view);
  const names = new Set([...ofServices, ...reported].map(({ name }) => name));
  return [...names].filter((name) => !blocked.isOutdated(node, name)).sort();
}

/** The moves that have failed since the last one that succeeded, oldest first. */
function recentFailures(own: readonly VolumeOperation[], nowMs: number): VolumeOperation[] {
  const moves = own.filter(isMove);
  const lastGood = moves.findLastIndex(({ phase }) => phase === VolumeOperationPhase.SUCCEEDED);
  // A time far in the future comes from a clock that was wrong.
  const isRecent = ({ endedAt }: VolumeOperation): boolean =>
    Math.abs(nowMs - msOfTimestamp(endedAt)) < attemptsPeriodMs;
  return moves.slice(lastGood + 1).filter((one) => !isOpen(one) && isRecent(one));
}

function retryTimeOf(failures: readonly VolumeOperation[]): number {
  const [last, limiting] = [failures.at(-1), failures.at(-attemptsMax)];
  if (limiting !== undefined) return msOfTimestamp(limiting.endedAt) + attemptsPeriodMs;
  return last === undefined ? Number.NEGATIVE_INFINITY : msOfTimestamp(last.endedAt) + retryMs;
}

/** A move stops its tasks, so a ready one waits while another replica of its service is not ready. */
function unreadyPeerOf(view: ReadTx, users: readonly Task[]): string | undefined {
  for (const user of users.filter((task) => hasReadyCheck(task.spec) && runsReady(task))) {
    const peer = view.task
      .where('service', user.serviceId)
      .filter((task) => isWanted(task) && users.every(({ id }) => id !== task.id))
      .find((task) => !runsReady(task));
    if (peer !== undefined) return `the move waits until task ${taskName(peer)} is ready`;
  }
  return undefined;
}

function nextMove(
  view: ReadTx,
  node: Node,
  names: readonly string[],
  destinations: Destinations,
): Pick<LeavingVolume, 'next' | 'refusal'> {
  const fromNodeId = node.id;
  const refusal = unreadyPeerOf(view, volumeUsers(view, fromNodeId, names));
  if (refusal !== undefined) return { refusal };
  try {
    requireAble(view, fromNodeId, ['rsync'], 'volumes cannot move');
    requireFewVolumes(names.length, 'volumes cannot move');
    for (const name of names)
      if (!trackedOn(view, fromNodeId, name)) requireOwnCopy(view, node, name);
    const to = destinations.choose({ names, fromNodeId, objection: lacksRsync });
    return { next: { names, fromNodeId, toNodeId: to.id, isDrain: true } };
  } catch (error) {
    if (!isShoalError(error)) throw error;
    return { refusal: error.message };
  }
}

function lacksRsync({ description }: Node): string | undefined {
  const { rsyncVersion, rsyncError } = description?.volumeSupport ?? {};
  if (rsyncVersion !== '') return undefined;
  return (
    rsyncError ||
    `it does not have rsync: ${installAdviceFor(description?.packageManager, 'rsync')} there`
  );
}
