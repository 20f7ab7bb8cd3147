/** Chooses the primary of a service among the tasks that pass its check. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { isActive, observedState } from '#model/base/task-state';
import type { RoleReason } from '#model/events/role-changes';
import { isDown } from '#model/node/basics';
import { hasPrimaryCheck } from '#model/probes/primary';
import { type PrimaryStatus, type Service, type Task, TaskState } from '#proto/gen/swarm';
import { fateOf } from '../lost-tasks.ts';
import type { CheckResult, CheckState } from './results.ts';

/** By task id. */
type CheckResults = ReadonlyMap<string, CheckResult>;

/** Limits the stored lists. A wrong check may pass or fail in thousands of tasks. */
const listedMax = 16;
/** A result that has lasted this long shows the task's role, and is not a phase of its start. */
const settledMs = 10_000;
/** A node that works reports its results again within this time after its stream has ended. */
const reportMs = 5_000;
/** A database that elects its primary demotes a member in the wrong role within this time. */
const demotionMs = 30_000;

/**
 * A task on a node that is down may still serve: if only the daemon has died, its program elects no
 * other primary. The nodes' own probes keep connections from a machine that is silent.
 */
export function mayServe(view: ReadTx, task: Task): boolean {
  if (observedState(task) !== TaskState.RUNNING) return false;
  if (task.desiredState === TaskState.RUNNING) return true;
  const isAwaited = task.isLost && task.desiredState === TaskState.SHUTDOWN;
  return isAwaited && view.node.get(task.nodeId) !== undefined && fateOf(view, task) !== 'fenced';
}

export function membersOf(view: ReadTx, service: Service): Task[] {
  return view.task
    .where('service', service.id)
    .filter((task) => hasPrimaryCheck(task.spec) && mayServe(view, task))
    .sort((a, b) => a.slot - b.slot || (a.id < b.id ? -1 : 1));
}

/** Outlasts the task, as the member's data does. */
function replicaOf({ slot, nodeId }: Task): string {
  return String(slot || nodeId);
}

/** Whether the replica of the last primary has a task or will get one, and may have the newest data. */
function mayReturn(view: ReadTx, { id, primary }: Service): boolean {
  if (primary === undefined || view.node.get(primary.nodeId) === undefined) return false;
  return view.task
    .where('service', id)
    .filter((task) => replicaOf(task) === primary.replica)
    .some((task) => task.isLost || isActive(task.desiredState));
}

interface Member extends CheckResult {
  readonly id: string;
  readonly nodeId: string;
  readonly replica: string;
  readonly wasRival: boolean;
  readonly wasStandby: boolean;
  readonly isFormer: boolean;
}

function isUnheard({ state }: Member): boolean {
  return state === 'unknown' || state === 'down';
}

function hasSettled(member: Member, state: CheckState): boolean {
  return member.state === state && member.ageMs >= settledMs;
}

/**
 * Whether a task that passes the check takes over from the last primary. Only the claim of a standby
 * shows an election: any other task may have started in the wrong role.
 */
function displaces(claimant: Member, primary: Member): boolean {
  switch (primary.state) {
    case 'passes':
      return false;
    case 'unknown':
      return claimant.wasStandby && (!claimant.wasRival || primary.ageMs >= reportMs);
    case 'times-out':
      return claimant.wasStandby;
    case 'down':
      return claimant.wasStandby || claimant.ageMs >= demotionMs;
    case 'fails':
    case 'restarts':
      return true;
  }
}

function isStandby({ state, ageMs, wasStandby }: Member): boolean {
  switch (state) {
    case 'fails':
      return wasStandby || ageMs >= settledMs;
    case 'passes':
      return wasStandby && ageMs < settledMs;
    case 'times-out':
    case 'unknown':
      return wasStandby;
    case 'restarts':
    case 'down':
      return false;
  }
}

function idsOf(members: readonly Member[]): string[] {
  return members.slice(0, listedMax).map(({ id }) => id);
}

/** Undefined if the role is vacant. */
function chooseMember(
  view: ReadTx,
  service: Service,
  members: readonly Member[],
): Member | undefined {
  const before = service.primary;
  const last = members.find(({ id }) => id === before?.taskId);
  const isOwn = ({ replica }: Member): boolean => replica === before?.replica;
  const hasResigned = members.some((it) => isOwn(it) && hasSettled(it, 'fails'));
  const admitsFormer = hasResigned || !mayReturn(view, service);
  const successors = members
    .filter((it) => it.state === 'passes' && (admitsFormer || !it.isFormer))
    .filter((it) => last === undefined || displaces(it, last));
  const stays = last && (isUnheard(last) ? !before?.isVacant : last.state === 'passes');
  return (
    successors.find(({ wasStandby }) => wasStandby) ??
    successors.find(isOwn) ??
    successors[0] ??
    (stays ? last : undefined)
  );
}

function formerReplicas(
  before: PrimaryStatus | undefined,
  replica: string,
  others: readonly Member[],
  isConfirmed: boolean,
): string[] {
  const lasting = others.filter((it) => isConfirmed && hasSettled(it, 'passes'));
  const demoted = others.filter((it) => it.state === 'fails' && isStandby(it));
  const all = new Set([
    ...(before?.formerReplicas ?? []),
    before?.replica ?? '',
    ...lasting.slice(0, listedMax).map((it) => it.replica),
  ]);
  for (const each of ['', replica, ...demoted.map((it) => it.replica)]) all.delete(each);
  return [...all].slice(0, 2 * listedMax);
}

/** An unknown result alone changes nothing, so neither does a new leader or a daemon's restart. */
export function choosePrimary(
  view: ReadTx,
  service: Service,
  tasks: readonly Task[],
  results: CheckResults,
): PrimaryStatus | undefined {
  if (tasks.length === 0 && !hasPrimaryCheck(service.spec?.task)) return undefined;
  const before = service.primary;
  const members = tasks.map(
    (task): Member => ({
      id: task.id,
      nodeId: task.nodeId,
      replica: replicaOf(task),
      ...(results.get(task.id) ?? { state: 'unknown', ageMs: 0 }),
      wasRival: before?.rivalIds.includes(task.id) === true,
      wasStandby: before?.standbyIds.includes(task.id) === true,
      isFormer: before?.formerReplicas.includes(replicaOf(task)) === true,
    }),
  );
  const chosen = chooseMember(view, service, members);
  const place = chosen ? { ...chosen, taskId: chosen.id } : before;
  if (place === undefined) return undefined;
  const { taskId, nodeId, replica } = place;
  const others = members.filter(({ id }) => id !== taskId);
  const rivals = others.filter((it) =>
    it.state === 'unknown' ? it.wasRival : it.state === 'passes',
  );
  const previousId = taskId === before?.taskId ? before.unheardId : before?.taskId;
  return {
    ...{ taskId, nodeId, replica },
    isVacant: chosen === undefined,
    rivalIds: idsOf(rivals),
    standbyIds: idsOf(others.filter(isStandby)),
    unheardId: members.find((it) => it.id === previousId && isUnheard(it))?.id ?? '',
    formerReplicas: formerReplicas(before, replica, others, chosen?.state === 'passes'),
  };
}

/** How long the choice stays valid if no result changes. */
export function validForMs(results: CheckResults): number {
  return [...results.values()]
    .flatMap(({ ageMs }) => [reportMs, settledMs, demotionMs].map((limitMs) => limitMs - ageMs))
    .filter((leftMs) => leftMs > 0)
    .reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
}

/** Whether a task has just begun to pass beside the primary, whose result may then be outdated. */
export function isChallenged(before: PrimaryStatus | undefined, now: PrimaryStatus): boolean {
  return now.rivalIds.some((id) => !before?.rivalIds.includes(id));
}

/** Why a primary has lost its role. `state` is undefined if it is no longer a member. */
export function whyPrimaryLeft(
  view: ReadTx,
  { nodeId, isVacant }: PrimaryStatus,
  state: CheckState | undefined,
): RoleReason {
  if (isDown(view.node.get(nodeId))) return 'node-down';
  if (state === undefined || state === 'restarts') return 'stopped';
  if (state === 'times-out') return 'no-answer';
  return state === 'fails' || isVacant ? 'check-failed' : 'no-answer';
}
