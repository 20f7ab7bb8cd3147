/**
 * The plan of a service while a canary runs beside its stable tasks: keeps both sides filled, gives
 * the canary the share of the step once its tasks are ready, and passes the step when that is due.
 */

import { must } from '#lib/assert';
import { durationText } from '#lib/text/units';
import { nsPerMs } from '#lib/time-units';
import { currentStep, isServing, passedStep, replacing } from '#manager/model/release-transitions';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { routesOf } from '#model/edge/routes';
import { isUnready } from '#model/probes/ready';
import { type Reason, sentenceOf } from '#model/reasons/sentences';
import { canaryCount, type ReleasePolicy, releasePolicyOf } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import {
  type ReleaseStatus,
  ReleaseStatusState,
  ReleaseVerdictResult,
  type Task,
} from '#proto/gen/swarm';
import { awaitedByUpdate } from '../depends-on/wait.ts';
import type { Draft } from '../draft.ts';
import { progressDeadlineMs } from '../update/progress.ts';
import { waitFor, waitingPatch } from '../update/status.ts';
import { canarySide, keepCanaries, keepStable, removeLeftovers, stableSide } from './sides.ts';

export function planCanary(draft: Draft): void {
  const { service, info } = draft;
  const policy = releasePolicyOf(service.spec);
  if (policy === undefined) {
    // The user has turned releases off, so the ordinary update finishes this one.
    draft.patchService({ release: replacing(releaseOf(draft)) });
    return;
  }
  const replicas = desiredReplicas(service);
  const count = canaryCount(currentStep(releaseOf(draft), policy), replicas);
  const awaited = awaitedByUpdate(service, info.others);
  const canary = canarySide(draft);
  const stable = stableSide(draft);
  const keys = keepStable(stable, canary, replicas);
  const canaries = keepCanaries(canary, keys, { count, mayAdd: awaited === undefined });
  draft.merge(stable);
  draft.merge(canary);
  removeLeftovers(draft, keys);
  const starting = canaries.filter((task) => !isServing(task) || isUnready(task));
  for (const task of starting) {
    const slot = draft.slotAt({ slot: task.slot, nodeId: '' });
    draft.wakeAt(progressDeadlineMs(draft, task, slot));
  }
  if (starting.length === canaries.length) withdrawTraffic(draft);
  if (count === 0) report(draft, waitFor('replicas: the service is scaled to 0'));
  else if (canaries.length < count) report(draft, awaited);
  else if (starting.length > 0) report(draft, waitFor(awaitedStart(starting)));
  else advance(draft, policy);
}

function releaseOf({ service }: Draft): ReleaseStatus {
  return must(service.release, 'the service has a release');
}

/**
 * Without a running canary, the step starts again once there is one. Until then the stable tasks
 * serve, even if the canary had all traffic.
 */
function withdrawTraffic(draft: Draft): void {
  const release = releaseOf(draft);
  if (release.percent === 0 && release.stepStartedAt === undefined) return;
  draft.patchService({
    release: { ...release, percent: 0, stepStartedAt: undefined, verdict: undefined },
  });
}

function awaitedStart(starting: readonly Task[]): string {
  const stuck = starting.find(({ status }) => (status?.err ?? '') !== '');
  const reason = stuck === undefined ? '' : `: task ${stuck.id}: ${stuck.status?.err}`;
  return `the canary to start${reason}`;
}

/** All canaries of the step are ready. */
function advance(draft: Draft, policy: ReleasePolicy): void {
  const { nowMs } = draft.info;
  if (releaseOf(draft).stepStartedAt === undefined) {
    const { percent } = currentStep(releaseOf(draft), policy);
    const stepStartedAt = timestampOfMs(nowMs);
    draft.patchService({
      release: { ...releaseOf(draft), percent, stepStartedAt, verdict: undefined },
    });
  }
  const awaited = awaitedEnd(draft, policy);
  if (awaited !== '') report(draft, waitFor(awaited));
  else draft.patchService({ release: passedStep(draft.service, releaseOf(draft), policy, nowMs) });
}

/** What the step that has started still waits for; empty if it has passed. */
function awaitedEnd(draft: Draft, policy: ReleasePolicy): string {
  const release = releaseOf(draft);
  const { percent, durationMs } = currentStep(release, policy);
  const step = `step ${release.step + 1} of ${policy.steps.length}`;
  if (durationMs === undefined) {
    return policy.isBlueGreen ? 'a promotion' : `a promotion of ${step} (${percent}%)`;
  }
  const isKeeping = release.state === ReleaseStatusState.PROMOTED;
  const endMs = msOfTimestamp(release.stepStartedAt) + durationMs;
  if (draft.info.nowMs < endMs) {
    draft.wakeAt(endMs);
    const time = durationText(durationMs * nsPerMs);
    return isKeeping
      ? `the end of the ${time} for which the old tasks are kept`
      : `the end of ${step} (${percent}% for ${time})`;
  }
  const judgesTraffic = policy.check === 'traffic' && routesOf(draft.service.spec).length > 0;
  if (isKeeping || (!judgesTraffic && policy.query === undefined)) return '';
  const verdict = release.verdict?.step === release.step ? release.verdict : undefined;
  if (verdict?.result === ReleaseVerdictResult.PASSING) return '';
  return `the check of ${step} (${percent}%): ${verdict?.message || 'it has no result yet'}`;
}

function report(draft: Draft, awaited: Reason | undefined): void {
  const release = releaseOf(draft);
  const message = awaited === undefined ? '' : sentenceOf(awaited);
  if (release.message !== message) draft.patchService({ release: { ...release, message } });
  // The `docker` client shows only this message, and a promotion must name the revision.
  const patch = waitingPatch(
    draft.service,
    awaited,
    `; the canary is revision ${release.revision}`,
  );
  if (patch !== undefined) draft.patchService(patch);
}
