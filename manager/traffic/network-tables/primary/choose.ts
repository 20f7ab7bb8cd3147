/** Chooses the primary of a service among the tasks that pass its check. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { type PrimaryStatus, type Service, type Task, TaskState } from '#proto/gen/swarm';
import type { RoleReason } from '#proto/model/events/role-changes';
import { isDown } from '#proto/model/node/basics';
import { hasPrimaryCheck, primaryIdOf } from '#proto/model/primary';
import { observedState } from '#proto/model/task-state';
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
/** Longer than a check's timeout, a daemon's restart, and the demotion of a former primary. */
const silenceMs = 30_000;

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

interface Member extends CheckResult {
  readonly id: string;
  readonly nodeId: string;
  readonly wasRival: boolean;
  readonly wasStandby: boolean;
}

function isUnheard({ state }: Member): boolean {
  return state === 'unknown' || state === 'down';
}

/** Whether a task that passes the check takes over from a primary that has not failed it. */
function displaces(claimant: Member, primary: Member): boolean {
  if (primary.state !== 'unknown') return primary.state === 'down';
  // A former primary may return in its old role, so this claim does not suggest an election.
  if (!claimant.wasStandby) return Math.min(primary.ageMs, claimant.ageMs) >= silenceMs;
  return !claimant.wasRival || primary.ageMs >= reportMs;
}

function isStandby({ state, ageMs, wasStandby }: Member): boolean {
  switch (state) {
    case 'fails':
      return wasStandby || ageMs >= settledMs;
    case 'passes':
      return wasStandby && ageMs < settledMs;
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

/** An unknown result alone changes nothing, so neither does a new leader or a daemon's restart. */
export function choosePrimary(
  service: Service,
  tasks: readonly Task[],
  results: CheckResults,
): PrimaryStatus | undefined {
  if (tasks.length === 0 && !hasPrimaryCheck(service.spec?.task)) return undefined;
  const before = service.primary;
  const members = tasks.map(
    ({ id, nodeId }): Member => ({
      id,
      nodeId,
      ...(results.get(id) ?? { state: 'unknown', ageMs: 0 }),
      wasRival: before?.rivalIds.includes(id) === true,
      wasStandby: before?.standbyIds.includes(id) === true,
    }),
  );
  const present = members.find((it) =>
    isUnheard(it)
      ? it.id === primaryIdOf(service)
      : it.id === before?.taskId && it.state === 'passes',
  );
  const successors = members.filter(
    (it) => it.state === 'passes' && (present === undefined || displaces(it, present)),
  );
  const chosen = successors.find(({ wasStandby }) => wasStandby) ?? successors[0] ?? present;
  const place = chosen ? { taskId: chosen.id, nodeId: chosen.nodeId } : before;
  if (place === undefined) return undefined;
  const others = members.filter(({ id }) => id !== place.taskId);
  const rivals = others.filter((it) =>
    it.state === 'unknown' ? it.wasRival : it.state === 'passes',
  );
  const formerId = place.taskId === before?.taskId ? before.unheardId : before?.taskId;
  return {
    ...place,
    isVacant: chosen === undefined,
    rivalIds: idsOf(rivals),
    standbyIds: idsOf(others.filter(isStandby)),
    unheardId: members.find((it) => it.id === formerId && isUnheard(it))?.id ?? '',
  };
}

/** How long the choice stays valid if no result changes. */
export function validForMs(results: CheckResults): number {
  return [...results.values()]
    .flatMap(({ ageMs }) => [reportMs, settledMs, silenceMs].map((limitMs) => limitMs - ageMs))
    .filter((leftMs) => leftMs > 0)
    .reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
}

/** Whether a standby has just begun to pass beside the primary, whose result may then be outdated. */
export function isChallenged(before: PrimaryStatus | undefined, now: PrimaryStatus): boolean {
  return now.rivalIds.some((id) => now.standbyIds.includes(id) && !before?.rivalIds.includes(id));
}

/** Why a primary has lost its role. `state` is undefined if it is no longer a member. */
export function whyPrimaryLeft(
  view: ReadTx,
  { nodeId, isVacant }: PrimaryStatus,
  state: CheckState | undefined,
): RoleReason {
  if (isDown(view.node.get(nodeId))) return 'node-down';
  if (state === undefined || state === 'restarts') return 'stopped';
  return state === 'fails' || isVacant ? 'check-failed' : 'no-answer';
}
