/** Decides when the job that moves a provider's address runs, and for which node. Pure. */
import { withoutIpv4Mapping } from '#lib/ip/ip-address';
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isTerminal, observedState } from '#model/base/task-state';
import { addressRankOf, type Floating, floatingReportOf } from '#model/edge/floating';
import { hostnameOf, isDown, isLost } from '#model/node/basics';
import { unattendedMsMax } from '#model/service/one-off';
import { isOnNode } from '#model/volumes/drain';
import { type AddressMove, type Node, type Task, TaskState } from '#proto/gen/swarm';

/** The scheduler places a task at once, if any node fits. */
const unplacedMsMax = 15_000;
/** Providers limit the rate of calls. */
const retry = { firstMs: 2_000, capMs: 60_000 };
/** A provider may refuse one machine, so another gets its turn after this many failures. */
const failuresPerNode = 3;
/** By then, a run on a node that is only cut off has ended. */
export const doubtMs = unattendedMsMax + 30_000;

export type Decision =
  | { readonly kind: 'wait'; readonly forMs: number }
  /** Ends the task of the present run. */
  | { readonly kind: 'end'; readonly move: AddressMove }
  | { readonly kind: 'run'; readonly move: AddressMove };

const rest: Decision = { kind: 'wait', forMs: Number.POSITIVE_INFINITY };

function variablesFor(node: Node, { addresses }: Floating): string[] {
  return [
    `SHOAL_ADDRESS=${addresses.join(',')}`,
    `SHOAL_NODE=${hostnameOf(node)}`,
    `SHOAL_NODE_ADDRESS=${withoutIpv4Mapping(node.status?.addr ?? '')}`,
  ];
}

export function failed(move: AddressMove, error: string): AddressMove {
  return { ...move, taskId: '', failures: move.failures + 1, error };
}

/** Lower is better. */
function rankOf(node: Node): number {
  return addressRankOf(node, node.fitness?.handicap ?? 0);
}

/** The last target stays while no node is better, also while its daemon or the leader restarts. */
function targetOf(floating: Floating, { targetId, failures }: AddressMove): Node | undefined {
  const last = floating.nodes.find(({ id }) => id === targetId);
  const mayStay = last && !isDown(last) && floatingReportOf(last, floating)?.canHold !== false;
  const able = [...new Set([...floating.candidates, ...(mayStay ? [last] : [])])];
  const rank = Math.min(...able.map(rankOf));
  const best = able.filter((node) => rankOf(node) === rank).sort((a, b) => a.number - b.number);
  const at = best.findIndex(({ id }) => id === targetId);
  const isNextsTurn = at === -1 || (failures > 0 && failures % failuresPerNode === 0);
  return best[(at + Number(isNextsTurn)) % best.length];
}

function judgeRun(view: ReadTx, move: AddressMove, ageMs: number): Decision {
  const task = view.task.get(move.taskId);
  if (task === undefined || (isOnNode(task) && isLost(view.node.get(task.nodeId)))) {
    return { kind: 'end', move: { ...failed(move, 'its task was lost'), isInDoubt: true } };
  }
  if (observedState(task) === TaskState.COMPLETE) {
    const done = { holderId: move.targetId, taskId: '', failures: 0, error: '' };
    return { kind: 'end', move: { ...move, ...done } };
  }
  const { err = '', message = '' } = task.status ?? {};
  if (isTerminal(observedState(task))) return { kind: 'end', move: failed(move, err || message) };
  const limitMs = isOnNode(task) ? unattendedMsMax : unplacedMsMax;
  if (ageMs < limitMs) return { kind: 'wait', forMs: limitMs - ageMs };
  const error = err || `it has not ended within ${limitMs / 1000} s`;
  const isInDoubt = move.isInDoubt || isOnNode(task);
  return { kind: 'end', move: { ...failed(move, error), isInDoubt } };
}

export interface MoveFacts {
  readonly view: ReadTx;
  readonly floating: Floating;
  readonly move: AddressMove;
  /** How long this leader has known `move` as it is. */
  readonly ageMs: number;
  /** The tasks of all runs, also of those that were given up. */
  readonly tasks: readonly Task[];
}

export function decideMove({ view, floating, move, ageMs, tasks }: MoveFacts): Decision {
  if (move.taskId !== '') return judgeRun(view, move, ageMs);
  if (tasks.some((task) => isOnNode(task) && !isLost(view.node.get(task.nodeId)))) {
    // A machine that was suspended goes on with its run when it returns, however late that is.
    const isRunDue = move.isInDoubt || move.failures > 0 || move.variables.length === 0;
    return isRunDue ? rest : { kind: 'end', move: { ...move, variables: [] } };
  }
  const target = targetOf(floating, move);
  if (target === undefined || !floating.candidates.includes(target)) return rest;
  const variables = variablesFor(target, floating);
  const next = { ...move, targetId: target.id, job: floating.job, variables };
  const after = (delayMs: number, run: AddressMove): Decision =>
    ageMs < delayMs ? { kind: 'wait', forMs: delayMs - ageMs } : { kind: 'run', move: run };
  if (move.failures > 0) {
    return after(Math.min(retry.capMs, retry.firstMs * 2 ** (move.failures - 1)), next);
  }
  if (!deepEqual(next, move)) return after(0, next);
  // A run that was given up may have reached the provider after its successor.
  return move.isInDoubt ? after(doubtMs, { ...next, isInDoubt: false }) : rest;
}
