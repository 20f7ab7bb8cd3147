/**
 * Judges the current revision of a service by its tasks, which can know better than the status of its
 * rollout: an update stays paused when its tasks recover, and a new service has no update at all.
 */
import { listRevisions } from '#manager/state/history/revisions';
import type { ReadTx } from '#manager/state/store/types';
import { hasFailed, isWanted, observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { runsReady } from '#model/probes/ready';
import { openRelease } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import { isJob } from '#model/service/iteration';
import { makesSameContainer } from '#model/updates/container-identity';
import { updateConfigOf } from '#model/updates/defaults';
import { withOutcomes } from '#model/updates/outcome';
import { matchesSpec } from '#model/updates/revision';
import {
  ServiceRevisionOutcome as Outcome,
  type Service,
  type ServiceRevision,
  type Task,
  TaskState,
  UpdateConfigFailureAction,
} from '#proto/gen/swarm';
import { mayComplete } from '../restart/policy.ts';
import { measuredMs } from './run-times.ts';

/** If its node has not measured a task, this much of its life may have gone into waiting and pulling. */
const startMsMax = 60_000;
/** Without a failure, this much of a monitor period is proof enough. The period can be hours. */
const proofMsMax = 5_000;

/** The history of the service, in which each revision has its outcome. */
export function judgedRevisions(view: ReadTx, service: Service, nowMs: number): ServiceRevision[] {
  const history = listRevisions(view, service);
  const recorded = withOutcomes(history);
  const outcome = outcomeByTasks(view, service, recorded, nowMs);
  if (outcome === undefined) return recorded;
  return withOutcomes(history.map((one) => (one === history.at(-1) ? { ...one, outcome } : one)));
}

/** Undefined if the tasks do not contradict the records. */
function outcomeByTasks(
  view: ReadTx,
  service: Service,
  revisions: readonly ServiceRevision[],
  nowMs: number,
): Outcome | undefined {
  if (isJob(service.spec)) return Outcome.WORKED;
  if (openRelease(service) || service.earlierRevision) return undefined;
  const recorded = revisions.at(-1)?.outcome;
  if (recorded === Outcome.WORKED && wasMonitored(service, revisions)) return undefined;
  const tasks = view.task.where('service', service.id);
  const own = ownTasks(view, service);
  if (recorded === Outcome.WORKED) {
    // The orchestrator has not begun the update yet.
    if (own.length === 0 && tasks.some(isWanted)) return Outcome.UNFINISHED;
    const hasLasted = lastingTest(service, own, nowMs);
    return own.some(hasFailed) && !own.some(hasLasted) ? Outcome.FAILED : undefined;
  }
  const sound = provenTasks(view, service, nowMs);
  const needed = service.spec?.replicated ? desiredReplicas(service) : 0;
  const isWhole = sound.length >= Math.max(1, needed, tasks.filter(isWanted).length);
  return isWhole ? Outcome.WORKED : undefined;
}

/** The tasks with the current spec that serve and have lasted. In a crash loop, tasks run, too. */
export function provenTasks(view: ReadTx, service: Service, nowMs: number): Task[] {
  const own = ownTasks(view, service);
  const serving = own.filter((it) => isDone(it) || (isWanted(it) && runsReady(it)));
  return serving.filter(lastingTest(service, own, nowMs));
}

function ownTasks(view: ReadTx, service: Service): Task[] {
  const defaultLog = view.cluster.all()[0]?.spec?.taskDefaults?.logDriver;
  return view.task
    .where('service', service.id)
    .filter((task) => matchesSpec(task, service, view.node.get(task.nodeId), defaultLog));
}

function lastingTest(service: Service, own: readonly Task[], nowMs: number) {
  const { monitorMs } = updateConfigOf(service.spec);
  const isDoubted = own.some(hasFailed);
  return (task: Task): boolean => {
    if (isDone(task)) return true;
    if (!isDoubted) return ranMs(task, nowMs) >= Math.min(monitorMs, proofMsMax);
    // The report of the next crash may be late. A node confirms the period if the task asks for that.
    const confirmedMs = task.monitor && measuredMs(task.status);
    return (confirmedMs ?? ranMs(task, nowMs)) >= monitorMs;
  };
}

/** Whether an update to the service's container has completed, which a failure would have prevented. */
function wasMonitored({ spec: current }: Service, revisions: readonly ServiceRevision[]): boolean {
  return revisions.some(
    ({ spec, rollout, hasFailed }) =>
      rollout?.completedAt !== undefined &&
      !hasFailed &&
      updateConfigOf(spec).failureAction !== UpdateConfigFailureAction.CONTINUE &&
      spec?.task !== undefined &&
      current?.task !== undefined &&
      makesSameContainer(spec.task, current.task),
  );
}

function isDone(task: Task): boolean {
  return observedState(task) === TaskState.COMPLETE && mayComplete(task);
}

/** For how long the task has run at least; negative if it may never have. */
function ranMs(task: Task, nowMs: number): number {
  const { status, meta } = task;
  const reportedMs = msOfTimestamp(status?.appliedAt ?? status?.timestamp);
  if (runsReady(task)) return nowMs - reportedMs + (measuredMs(status) ?? 0);
  if (isWanted(task)) return -1;
  return measuredMs(status) ?? reportedMs - msOfTimestamp(meta?.createdAt) - startMsMax;
}
