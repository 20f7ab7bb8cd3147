/** Judges the tasks and the last update of a service, by the diagnoses of `service explain`. Pure. */
import { diagnosesOf } from '#manager/health/explain/explain';
import {
  type Diagnosis,
  type Hint,
  hint,
  listedMax,
  type Scope,
  serviceName,
} from '#manager/health/explain/finding';
import type { Explained } from '#manager/health/explain/placement';
import { awaitedService } from '#manager/health/explain/task';
import { isUpdateOpen } from '#manager/model/open-update';
import { readHomes } from '#manager/state/places/homes';
import { slotKey } from '#manager/state/store/types';
import { compareAge } from '#manager/tasks/orchestrator/slot';
import { isActive } from '#manager/tasks/orchestrator/task';
import { isPaused, isUnderWay } from '#manager/tasks/orchestrator/update/status';
import { awaitedVolume, isFolder } from '#manager/tasks/scheduler/volumes/volume-plan';
import { hasFailed, isRunning, isWanted } from '#model/base/task-state';
import { msOfDuration, msOfTimestamp } from '#model/base/time';
import type { ProblemKind } from '#model/problems/kinds';
import { isOfKind, problemRecords } from '#model/problems/open';
import { reasonOf } from '#model/reasons/task';
import { restartPolicyOf, stopGraceMs } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import { recoveryPolicyOf } from '#model/volumes/away';
import {
  NodeStatusState,
  type Problem,
  ProblemSeverity,
  ReleaseVerdictResult,
  type Service,
  type Task,
} from '#proto/gen/swarm';
import { judgeCoveredVolumes } from './anonymous-volumes.ts';
import { isAway } from './nodes.ts';
import { outageDeadlineMs, type ServiceFacts } from './outages.ts';
import { judgePrimary } from './primary.ts';
import { hasShortHistory } from './reaped.ts';
import { judgeSchedule } from './schedules.ts';
import { type Needs, needsOf } from './stacks.ts';
import {
  ids,
  minuteMs,
  ofService,
  type Symptom,
  symptom,
  taskWords,
  undecided,
  type Verdict,
} from './symptom.ts';
import { isInherited } from './track.ts';
import { judgeUnready, unreadyProblemId } from './unready.ts';
import { isAwaited, undoHint } from './updates.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

/** A task may pull a large image. An update gives it the same time. */
export const slowStartMs = 10 * minuteMs;
/** A program may open one port, such as that of its metrics, some time before the others. */
export const otherPortMs = 2 * minuteMs;
/** For a task that waits for a job that runs, such as a migration, or for a copy of its volume. */
export const longWorkMs = 60 * minuteMs;
/** After this time, the revision before a failed update counts as the wanted one. */
export const abortedShownMs = 24 * 60 * minuteMs;
/** A registry may be away, and a quiet release may need time for its requests. */
const stalledMs = 60 * minuteMs;
/** A command that succeeds and is restarted after such a delay is a job that runs at intervals. */
const intervalMsMin = minuteMs;

/** The nodes that have the task's data or, without any, that ran its replica last. */
function nodesOf({ view }: Scope, task: Task): readonly string[] {
  const awaited = awaitedVolume(task);
  if (awaited && isFolder(awaited.name)) return [awaited.nodeId];
  if (awaited)
    return readHomes(view)
      .recordOf(task)
      .places.map((one) => one.nodeId);
  if (task.nodeId !== '') return [task.nodeId];
  const placed = view.task
    .where('slot', slotKey(task.serviceId, task.slot))
    .filter(({ nodeId }) => nodeId !== '');
  return placed
    .sort(compareAge)
    .slice(-1)
    .map(({ nodeId }) => nodeId);
}

/** The nodes that would take the tasks if they were ready and active. */
function onlyUnavailable({ refusals = [] }: Diagnosis): string[] {
  const { nodes = [], onlyCount } = refusals.find((one) => one.condition === 'availability') ?? {};
  return nodes.slice(0, onlyCount).map(({ id }) => id);
}

function suspectsOf(scope: Scope, { tasks }: Explained): string[] {
  return tasks.slice(0, listedMax).flatMap((task) => nodesOf(scope, task));
}

/** The absent node that the tasks suffer from, or a service that they wait for. */
function rootOf(scope: Scope, explained: Explained): string | undefined {
  const { diagnosis } = explained;
  const away = [...suspectsOf(scope, explained), ...onlyUnavailable(diagnosis)]
    .flatMap((id) => scope.view.node.get(id) ?? [])
    .find((node) => isAway(node));
  if (away !== undefined) return ids.node(away.id);
  return diagnosis.awaited && ids.tasks(diagnosis.awaited.id);
}

/** A program that exits may do so because of a service that it depends on. */
function causesOf(scope: Scope, explained: Explained): Pick<Verdict, 'rootId' | 'suspects'> {
  const { kind, isLoop, isOutOfMemory } = explained.diagnosis;
  const exits = (kind === 'failing' || isLoop === true) && !isOutOfMemory;
  const needs: Needs = exits ? needsOf(scope.view, scope.service) : { absent: [], nodeIds: [] };
  return {
    rootId:
      rootOf(scope, explained) ?? needs.absent.find((id) => problemRecords.get(scope.view, id)),
    suspects: [...suspectsOf(scope, explained), ...needs.nodeIds],
  };
}

function kindOf({ service }: Scope, { kind, isLoop, isOutOfMemory }: Diagnosis): ProblemKind {
  if (kind === 'volume') return 'waits-for-data';
  if (isOutOfMemory) return 'out-of-memory';
  if (isJob(service.spec) && (kind === 'failing' || kind === 'ended')) return 'job-failed';
  return isLoop ? 'crash-loop' : 'missing-replicas';
}

function causeOf({ diagnosis, tasks: [task] }: Explained): string {
  const [refusal] = diagnosis.refusals ?? [];
  // The scheduler's own line names all conditions.
  if (diagnosis.kind === 'placement' && task?.status?.err) return task.status.err;
  return diagnosis.kind === 'nodes' && refusal
    ? `${diagnosis.reason}: ${refusal.reason}`
    : diagnosis.reason;
}

function isIntervalJob({ service }: Scope, { isCleanExit }: Diagnosis): boolean {
  return isCleanExit === true && restartPolicyOf(service.spec?.task).delayMs >= intervalMsMin;
}

/** When a task that has made no progress since its last report is late. */
function lateAtMs({ timeline }: ServiceFacts, service: Service, task: Task): number {
  const { spec, status } = task;
  const reportedMs = timeline.msOf(status?.appliedAt ?? status?.timestamp);
  const isWorking = isJob(service.spec) && isRunning(task);
  if (isWorking || awaitedVolume(task)?.isInOperation) return reportedMs + longWorkMs;
  const startPeriod = spec?.container?.healthcheck?.startPeriod;
  const startMs = startPeriod === undefined ? 0 : msOfDuration(startPeriod);
  const patienceMs = reasonOf(task)?.code === 'listens-elsewhere' ? otherPortMs : slowStartMs;
  return reportedMs + patienceMs + startMs + stopGraceMs(spec) + restartPolicyOf(spec).delayMs;
}

/** A wait for a service is not late before that service is, or one that it waits for in turn. */
function isBusy(facts: ServiceFacts, awaited: Service | undefined): boolean {
  const services = new Set(awaited && [awaited]);
  for (const service of services) {
    for (const task of facts.view.task.where('service', service.id).filter(isActive)) {
      if (facts.nowMs <= lateAtMs(facts, service, task)) return true;
      const next = awaitedService(facts.view, task);
      if (next !== undefined) services.add(next);
    }
  }
  return false;
}

function isTrouble(facts: ServiceFacts, { diagnosis, tasks }: Explained): boolean {
  const isLate = tasks.some((task) => facts.nowMs > lateAtMs(facts, facts.service, task));
  if (isIntervalJob(facts, diagnosis)) return isLate;
  if (diagnosis.needsAction || diagnosis.isOutOfMemory) return true;
  if (diagnosis.kind === 'ended') return false;
  return isLate && !isBusy(facts, diagnosis.awaited);
}

/** Critical if no replica is sound, unless the revision before an update still serves. */
function severityOf({ view, service }: Scope, troubles: readonly Explained[]): ProblemSeverity {
  if (isJob(service.spec)) return WARNING;
  const unsound = new Set(
    troubles.flatMap(({ diagnosis, tasks }) => (diagnosis.needsAction ? tasks : [])),
  );
  const serves = (task: Task): boolean => isRunning(task) && isActive(task) && !unsound.has(task);
  return view.task.where('service', service.id).some(serves) ? WARNING : CRITICAL;
}

function explainHint(scope: Scope): Hint {
  return hint('See all reasons', 'service', 'explain', serviceName(scope));
}

/** The remedies of a wait for data can lose that data, so only a safe one is the command to copy. */
function dataHint(scope: Scope, { hints = [], isRemedySafe }: Diagnosis): Hint {
  if (isRemedySafe && hints[0]) return hints[0];
  const explain = explainHint(scope);
  // The cause says when the leader recovers the volume, or why it cannot.
  if (recoveryPolicyOf(scope.service.spec)) return explain;
  if (!hints.some(({ command }) => command.startsWith('shoal volume recover '))) return explain;
  const text =
    'If the node will return, wait for it. If it is gone for good, "shoal volume recover" ' +
    'continues from the last backup and loses the later writes. See the full command';
  return { ...explain, text };
}

/** Whether a listed failure may go on, although the stored tasks do not show it. */
function mayGoOn(facts: ServiceFacts, listed: Problem): boolean {
  const { view, service } = facts;
  if (!isOfKind(listed, 'job-failed', 'out-of-memory', 'crash-loop')) return false;
  const open = view.task.where('service', service.id).filter(isWanted);
  // The run of a job that follows a failed one may fail, too. Runs can follow each other at once.
  const succeededMs = msOfTimestamp(service.jobStatus?.schedule?.succeededAt);
  if (isJob(service.spec)) return open.length > 0 && succeededMs < msOfTimestamp(listed.since);
  const isUnheard = ({ nodeId }: Task): boolean =>
    view.node.get(nodeId)?.status?.state !== NodeStatusState.READY;
  const isUpdated = msOfTimestamp(service.updateStatus?.startedAt) > msOfTimestamp(listed.since);
  // Only the former leader knew the crashes that the history has dropped.
  const isForgotten = hasShortHistory(view, service.id) && isInherited(listed, facts);
  return open.some(isUnheard) || (isForgotten && !isUpdated && open.length > 0);
}

/** Whether an update is under way, and none of its tasks has failed. */
function triesNewSpec({ view, service }: ServiceFacts): boolean {
  const isOwn = (task: Task): boolean => task.specVersion?.index === service.specVersion?.index;
  return (
    isUnderWay(service) && !view.task.where('service', service.id).filter(isOwn).some(hasFailed)
  );
}

/**
 * Judges tasks that are on their way. They have time, unless none is ready. A listed problem stays
 * until they run; if it was a wait, or the failure of an earlier spec, it names what they do now.
 */
function judgeStart(scope: ServiceFacts, ofTasks: readonly Explained[]): Symptom[] {
  const { view, service } = scope;
  const id = ids.tasks(service.id);
  const listed = problemRecords.get(view, id);
  const starting = ofTasks.find(
    ({ diagnosis }) => !['ended', 'failing'].includes(diagnosis.kind) && !diagnosis.isCleanExit,
  );
  if (starting === undefined) return listed && mayGoOn(scope, listed) ? [undecided(id)] : [];
  // The problem of an earlier task must not make an outage of a planned stop.
  if (listed !== undefined && isAwaited(view, service, scope.nowMs)) return [undecided(id)];
  const deadlineMs = outageDeadlineMs(scope);
  const isDown = deadlineMs !== undefined;
  const wasWait = isOfKind(listed, 'missing-replicas', 'waits-for-data');
  const isOutdated = wasWait || (listed !== undefined && triesNewSpec(scope));
  if (!isOutdated && !isDown) return [undecided(id)];
  const [task] = starting.tasks;
  const which = isDown && task ? `no task is ready; ${taskWords(view, task)}: ` : '';
  return [
    symptom(id, ofService(service), {
      kind: kindOf(scope, starting.diagnosis),
      severity: isDown ? CRITICAL : (listed?.severity ?? WARNING),
      cause: `${which}${causeOf(starting)}`,
      hints: [undoHint(service) ?? explainHint(scope)],
      rootId: rootOf(scope, starting) ?? listed?.rootId,
      suspects: suspectsOf(scope, starting),
      patienceMs: isOutdated ? 0 : Number.POSITIVE_INFINITY,
      deadlineMs,
    }),
  ];
}

function judgeTasks(scope: ServiceFacts, diagnoses: readonly Explained[]): Symptom[] {
  const { service } = scope;
  const id = ids.tasks(service.id);
  const ofTasks = diagnoses
    .filter(({ diagnosis }) => diagnosis.kind !== 'unready')
    .filter(
      ({ diagnosis, tasks }) =>
        tasks.length > 0 || (diagnosis.kind === 'nodes' && diagnosis.needsAction),
    );
  const troubles = ofTasks.filter((one) => isTrouble(scope, one));
  const [worst] = troubles;
  if (worst === undefined) return judgeStart(scope, ofTasks);
  const { diagnosis, tasks } = worst;
  const count = tasks.length > 1 ? `${tasks.length} tasks: ` : '';
  return [
    symptom(id, ofService(service), {
      kind: kindOf(scope, diagnosis),
      severity: severityOf(scope, troubles),
      cause: `${count}${causeOf(worst)}`,
      hints:
        diagnosis.kind === 'volume'
          ? [dataHint(scope, diagnosis)]
          : [...(diagnosis.hints ?? []), explainHint(scope)],
      ...causesOf(scope, worst),
      // A run that was given up stays failed, and the next one may begin at once.
      patienceMs: isJob(service.spec) && diagnosis.kind === 'ended' ? 0 : undefined,
      deadlineMs: outageDeadlineMs(scope),
    }),
  ];
}

function rolloutVerdict(
  scope: ServiceFacts,
  { kind, needsAction, reason, hints }: Diagnosis,
): Verdict | undefined {
  const { service, nowMs, timeline } = scope;
  const common = { severity: WARNING, hints, rootId: ids.tasks(service.id) };
  if (kind === 'release') {
    const isUndecided = service.release?.verdict?.result === ReleaseVerdictResult.UNDECIDED;
    const cause = `its release gets no verdict: ${reason}`;
    const verdict: Verdict = { ...common, kind: 'release-stalled', cause, patienceMs: stalledMs };
    return needsAction && isUndecided ? verdict : undefined;
  }
  if (isPaused(service)) return { ...common, kind: 'update-paused', cause: reason };
  const ageMs = nowMs - timeline.msOf(service.updateStatus?.completedAt);
  if (isUnderWay(service) || ageMs > abortedShownMs) return undefined;
  return { ...common, kind: 'update-aborted', cause: `an update was rolled back: ${reason}` };
}

function judgeRollout(scope: ServiceFacts, diagnoses: readonly Explained[]): Symptom[] {
  const { service } = scope;
  const id = `update/${service.id}`;
  const found = diagnoses.find(({ diagnosis }) => ['update', 'release'].includes(diagnosis.kind));
  const verdict = found && rolloutVerdict(scope, found.diagnosis);
  const object = ofService(service);
  const commitId = ids.commit(object.stack ?? '');
  const rootId = [commitId, unreadyProblemId(service.id)].find((it) =>
    problemRecords.get(scope.view, it),
  );
  const root = rootId && { rootId };
  if (verdict !== undefined) return [symptom(id, object, { ...verdict, ...root })];
  // An update that is under way may fail again, but it is no longer paused.
  const wasPaused = problemRecords.get(scope.view, id)?.kind === 'update-paused';
  return isUpdateOpen(service) && !wasPaused ? [undecided(id)] : [];
}

function judgeFollowing({ service }: Scope, diagnoses: readonly Explained[]): Symptom[] {
  return diagnoses
    .filter(({ diagnosis, tasks }) => diagnosis.kind === 'image' && tasks.length === 0)
    .map(({ diagnosis: { reason: cause, hints } }) =>
      symptom(`follow/${service.id}`, ofService(service), {
        ...{ kind: 'tag-not-followed', severity: WARNING, cause, hints },
        ...{ patienceMs: stalledMs, rootId: `update/${service.id}` },
      }),
    );
}

export async function judgeService(scope: ServiceFacts): Promise<Symptom[]> {
  const { runsInDocker, awaitsData, pendingDelete } = scope.service;
  if (runsInDocker || awaitsData || pendingDelete) return [];
  const diagnoses = await diagnosesOf(scope);
  const judges = [
    judgeTasks,
    judgeUnready,
    judgePrimary,
    judgeRollout,
    judgeFollowing,
    judgeSchedule,
    judgeCoveredVolumes,
  ];
  return judges.flatMap((judge) => judge(scope, diagnoses));
}
