/** The release of a service as the API shows it. Docker's API has none of these fields. */
import { nsPerMs } from '#lib/time-units';
import { rfc3339 } from '#model/base/time';
import {
  isCanary,
  isSideBySide,
  isStandby,
  openRelease,
  releasePolicyOf,
  stableSpecOf,
} from '#model/release/release';
import {
  type ReleaseFigures,
  type ReleaseVerdict,
  ReleaseVerdictResult as Result,
  type Service,
  ReleaseStatusState as State,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { ifSet } from './meta.ts';

export const releaseStateTexts = {
  [State.HOLDING]: 'holding',
  [State.PROMOTED]: 'promoted',
  [State.COMPLETED]: 'completed',
  [State.ABORTED]: 'aborted',
} as const satisfies Record<State, string>;

const resultTexts = {
  [Result.UNDECIDED]: 'undecided',
  [Result.PASSING]: 'passing',
  [Result.FAILED]: 'failed',
} as const satisfies Record<Result, string>;

function figuresJson({ requests, errors, meanLatencyMs, unanswered }: ReleaseFigures) {
  return {
    Requests: requests,
    Errors: errors,
    MeanLatencyMs: meanLatencyMs,
    ...ifSet('Unanswered', unanswered || undefined),
  };
}

export function verdictJson({ result, message, canary, stable, isSuspect }: ReleaseVerdict) {
  return {
    Result: resultTexts[result] ?? 'undecided',
    Message: message,
    ...ifSet('Suspect', isSuspect || undefined),
    // The requests since the step began.
    ...ifSet('Canary', canary && figuresJson(canary)),
    ...ifSet('Stable', stable && figuresJson(stable)),
  };
}

function stepsJson(service: Service) {
  const steps = releasePolicyOf(service.spec)?.steps ?? [];
  return steps.map(({ percent, durationMs }) => ({
    Percent: percent,
    // In nanoseconds. Absent if the step holds until a user promotes it.
    ...(durationMs === undefined ? {} : { Hold: durationMs * nsPerMs }),
  }));
}

/** The current or last release. The preview token is left out: it lets requests reach the canary. */
export function releaseJson(service: Service) {
  const { release } = service;
  if (release === undefined) return undefined;
  const { verdict, stepStartedAt } = release;
  return {
    State: releaseStateTexts[release.state] ?? 'holding',
    // The numbers in the service's history.
    Revision: release.revision,
    StableRevision: release.stableRevision,
    ...ifSet('StableImage', stableSpecOf(service)?.task?.container?.image),
    /** Counts from 1. */
    Step: release.step + 1,
    /** Empty once the release has ended. A blue-green release has one step with 0 percent. */
    Steps: openRelease(service) ? stepsJson(service) : [],
    /** The canary's share of the traffic at present. */
    Percent: release.percent,
    // Set if no update has followed the abort.
    ...ifSet(
      'IsLastChange',
      release.state === State.ABORTED &&
        release.abortSpecVersion?.index === service.specVersion?.index,
    ),
    // Set while a promoted blue-green release keeps the old tasks.
    ...ifSet('KeepsOldTasks', release.state === State.PROMOTED && isSideBySide(service)),
    // Absent while the canary's tasks for this step start.
    ...ifSet('StepStartedAt', stepStartedAt && rfc3339(stepStartedAt)),
    // What the release waits for, or why it was aborted.
    ...ifSet('Message', release.message),
    ...ifSet('Verdict', verdict?.step === release.step ? verdictJson(verdict) : undefined),
  };
}

/** For users who may change the service. */
export function releaseWithTokenJson(service: Service) {
  const json = releaseJson(service);
  return json && { ...json, ...ifSet('PreviewToken', openRelease(service)?.previewToken) };
}

/** Marks the new tasks while a release holds, and the old ones that a blue-green release keeps. */
export function releaseRoleOf(
  service: Service | undefined,
  task: Task,
): 'canary' | 'standby' | undefined {
  if (service === undefined || !isSideBySide(service)) return undefined;
  if (task.desiredState > TaskState.RUNNING) return undefined;
  if (service.release?.state === State.HOLDING)
    return isCanary(service, task) ? 'canary' : undefined;
  return isStandby(service, task) ? 'standby' : undefined;
}
