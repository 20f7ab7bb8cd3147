/** The decisions about the commits of a followed stack. Pure. */
import { ShoalError } from '#lib/errors';
import { printable, shortened } from '#lib/text/printable';
import type { Departure } from '#manager/state/history/deployments';
import { isOpen } from '#manager/state/history/git-status';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { isGitActor } from '#model/events/actor';
import { gitLimits } from '#model/git/limits';
import type { GitOutcome } from '#model/git/order';
import {
  type Deployment,
  DeploymentEnding,
  DeploymentState,
  type GitStatus,
  Push,
  GitStatusState as State,
} from '#proto/gen/swarm';

/** As many digits as git shows. */
const commitDigitsMin = 7;

/**
 * Whether a newer commit may replace this one. The time that it gets doubles with each commit that was
 * replaced, so one finishes in the end, however long its build takes.
 */
export function maySupersede({ number, push, startedAt }: Deployment, nowMs: number): boolean {
  const excess = (push?.superseded ?? 0) - gitLimits.supersededFreely;
  const graceMs = excess < 0 ? 0 : gitLimits.graceMs * 2 ** excess;
  return number === 0 && Math.abs(nowMs - msOfTimestamp(startedAt)) >= graceMs;
}

/** The record with its final result. */
export function ended(record: Deployment, outcome: GitOutcome, nowMs: number): Deployment {
  const { result, error = '', after = record.after, pulls = false } = outcome;
  const warnings = (outcome.warnings ?? [])
    .slice(0, gitLimits.warnings)
    .map(({ key, text }) => ({ key, text: printable(text) }));
  const variables = (outcome.variables ?? [])
    .filter(({ length }) => length <= gitLimits.nameChars)
    .slice(0, gitLimits.variables);
  const push = Push.create({ ...record.push, warnings, pulls, variables });
  const plain = { ...record, push, reportedAt: timestampOfMs(nowMs) };
  const { PLAIN, REFUSED, CANCELLED } = DeploymentEnding;
  if (result === 'deployed') {
    return { ...plain, state: DeploymentState.SUCCEEDED, ending: PLAIN, error: '', after };
  }
  const failed = { ...plain, state: DeploymentState.FAILED };
  if (record.ending === CANCELLED) return failed;
  return { ...failed, ending: result === 'refused' ? REFUSED : PLAIN, error: shortened(error) };
}

/** Whether a rollout was cancelled, and has not been rolled back. `last` is the stack's newest deployment. */
export function needsUndo(own: Deployment, last: Deployment): boolean {
  const isBack = last.restored > 0 && last.state === DeploymentState.SUCCEEDED;
  return own.ending === DeploymentEnding.CANCELLED && last.id === own.id && !isBack;
}

/**
 * The result of a rollout whose process is gone, given the stack's `last` deployment. Undefined if the
 * commit must be deployed again, which finishes it or rolls it back.
 */
export function lostOutcome(own: Deployment, last: Deployment): GitOutcome | undefined {
  // Whether the files pull is not known, and a needless sync changes nothing.
  if (own.state === DeploymentState.SUCCEEDED) return { result: 'deployed', pulls: true };
  if (own.ending === DeploymentEnding.CANCELLED) return { result: 'failed' };
  const isBack = last.state === DeploymentState.SUCCEEDED || !isGitActor(last.actor);
  if (last.restored === 0 || !isBack) return undefined;
  return { result: 'failed', error: own.error || `${last.actor} has rolled it back` };
}

/**
 * After `stack sync`. `push` is from the record of the status, and `last` is the number of the stack's
 * newest deployment. Throws unless `accept` is empty or names the refused commit.
 */
export function synced(
  status: GitStatus,
  push: Push | undefined,
  last: number,
  accept: string,
): GitStatus {
  const { state, commit } = status;
  const again = {
    ...status,
    state: State.WAITING,
    deployment: last,
    error: '',
    warnings: [],
    output: '',
  };
  if (accept === '') {
    if (state !== State.DEPLOYED) return isOpen(status) ? status : again;
    return push?.pulls === true && last <= status.deployment ? again : status;
  }
  if (state !== State.REFUSED) {
    throw new ShoalError('failed_precondition', 'no commit is refused: sync without --accept');
  }
  if (accept.length < commitDigitsMin || !commit.startsWith(accept)) {
    const message = `the refused commit is ${commit}: sync without --accept to read its warnings`;
    throw new ShoalError('failed_precondition', message);
  }
  const keys = push?.warnings.map(({ key }) => key) ?? [];
  return { ...again, accepted: [...status.accepted, ...keys].slice(-gitLimits.accepted) };
}

/** As users see it, given the stack's `last` deployment. A release can outlast the commit that began it. */
export function shown(
  status: GitStatus,
  last: Deployment | undefined,
  departures: readonly Departure[],
): GitStatus {
  if (status.state !== State.DEPLOYED) return status;
  if (last !== undefined && last.number > status.deployment) {
    const verb = last.restored === 0 ? 'deployed' : 'rolled back';
    return {
      ...status,
      state: State.OVERRIDDEN,
      error: `${last.actor} has ${verb} the stack since`,
    };
  }
  const error = departureFrom(departures, status.commit, msOfTimestamp(status.updatedAt))?.reason;
  return error === undefined ? status : { ...status, state: State.OVERRIDDEN, error };
}

function departureFrom(
  all: readonly Departure[],
  commit: string,
  deployedMs: number,
): Departure | undefined {
  return all.find((one) => one.commit === commit || one.atMs > deployedMs);
}

/** Empty unless the newest deployment that has changed or confirmed the services has succeeded. */
export function runningCommitOf(
  records: readonly Deployment[],
  departures: readonly Departure[],
): string {
  const hasSucceeded = ({ state }: Deployment): boolean => state === DeploymentState.SUCCEEDED;
  const last = records.findLast((one) => one.number > 0 || (one.push && hasSucceeded(one)));
  if (last === undefined || !hasSucceeded(last)) return '';
  return departureFrom(departures, last.commit, msOfTimestamp(last.reportedAt)) ? '' : last.commit;
}
