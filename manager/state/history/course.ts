/**
 * The course of a deployment's record. It opens without a number, and gets one before its first change.
 * The newest number is also a lease: while its client reports, no other deployment of the stack gets
 * one. A rollback may take over, because it ends an outage.
 */
import { ShoalError } from '#lib/errors';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { isGitActor, withoutClaim } from '#model/events/actor';
import { followedStacks } from '#model/git/followed';
import { refusedAs } from '#model/reasons/refusals';
import {
  type BeginDeploymentRequest,
  type CancelDeploymentRequest,
  Deployment,
  DeploymentPhase,
  DeploymentEnding as Ending,
  type FollowedStack,
  type ReportDeploymentRequest,
  DeploymentState as State,
  type UpdateDeploymentRequest,
} from '#proto/gen/swarm';
import { deploymentsMax, unnumberedMax, unnumberedMsMax } from './limits.ts';
import {
  allDeployments,
  deployments,
  deploymentWithId,
  isOpenPush,
  isUnderWay,
  putDeployment,
  removeDeployment,
  storedDeployment,
  storedDeployments,
  unnumberedDeployments,
} from './records.ts';

/** A client reports the error before it begins an automatic rollback. */
function cutOff(record: Deployment): Deployment {
  if (record.state !== State.RUNNING) return record;
  const hasFailed = record.number > 0 && record.error !== '';
  return { ...record, state: hasFailed ? State.FAILED : State.INTERRUPTED };
}

/** Oldest first, also those without a number. */
export function listDeployments(view: ReadTx, stack: string, nowMs: number): Deployment[] {
  return allDeployments(view, stack).map((one) =>
    isUnderWay(view, one, nowMs) ? one : cutOff(one),
  );
}

function outOfSequence(message: string): ShoalError {
  return new ShoalError('already_exists', message, { details: refusedAs('out-of-sequence') });
}

function cancelled(record: Deployment | undefined): ShoalError {
  const message = record?.error || 'the deployment has been ended';
  return new ShoalError('failed_precondition', message, { details: refusedAs('cancelled') });
}

export function openDeployment(
  tx: WriteTx,
  fields: Partial<Deployment> & Pick<Deployment, 'stack' | 'id'>,
  nowMs: number,
): Deployment {
  const earlier = unnumberedDeployments(tx, fields.stack);
  for (const old of earlier.slice(0, 1 - unnumberedMax)) {
    if (!isOpenPush(tx, old)) removeDeployment(tx, old);
  }
  for (const old of deployments.all(tx).filter(({ number }) => number === 0)) {
    const isExpired = nowMs - msOfTimestamp(old.reportedAt) > unnumberedMsMax;
    if (isExpired && followedStacks.get(tx, old.stack) === undefined) removeDeployment(tx, old);
  }
  const record = Deployment.create({
    actor: tx.actor,
    phase: DeploymentPhase.PLANNING,
    ...fields,
    after: storedDeployments(tx, fields.stack).at(-1)?.number ?? 0,
    rank: (earlier.at(-1)?.rank ?? 0) + 1,
    startedAt: timestampOfMs(nowMs),
    reportedAt: timestampOfMs(nowMs),
  });
  putDeployment(tx, record);
  return record;
}

/** Only its own client may write to a record: an admin's next commit trusts the builds in it. */
export function requireOwn(view: ReadTx, stack: string, id: string, actor: string): Deployment {
  const record = deploymentWithId(view, stack, id);
  if (record === undefined) throw cancelled(record);
  if (withoutClaim(record.actor) === withoutClaim(actor)) return record;
  throw new ShoalError('permission_denied', `this deployment belongs to ${record.actor}`);
}

/** A lease that has expired is renewed. */
function requireRunning(view: ReadTx, record: Deployment): void {
  const isAbandoned = record.push !== undefined && !isOpenPush(view, record);
  if (record.state !== State.RUNNING || isAbandoned) throw cancelled(record);
}

export function updateDeployment(
  tx: WriteTx,
  update: UpdateDeploymentRequest,
  nowMs: number,
): void {
  const record = requireOwn(tx, update.stack, update.id, tx.actor);
  if (record.number > 0) return;
  requireRunning(tx, record);
  const hasBuilds = Object.keys(update.builds).length > 0;
  putDeployment(tx, {
    ...record,
    state: update.state,
    error: update.error,
    phase: update.phase || record.phase,
    message: update.message || record.message,
    author: update.author || record.author,
    images: update.images.length > 0 ? update.images : record.images,
    push: record.push && hasBuilds ? { ...record.push, builds: update.builds } : record.push,
    reportedAt: timestampOfMs(nowMs),
  });
}

/** Ends a deployment without its client. One that has a result or an error already keeps it. */
export function interruptDeployment(
  tx: WriteTx,
  record: Deployment,
  why: Pick<Deployment, 'ending' | 'error'>,
  nowMs: number,
): void {
  const ended = cutOff(record);
  const isOwn = ended.state === State.INTERRUPTED;
  putDeployment(tx, isOwn ? { ...ended, ...why, reportedAt: timestampOfMs(nowMs) } : ended, true);
}

function askForCheck(tx: WriteTx, stack: string, change: Partial<FollowedStack> = {}): void {
  const followed = followedStacks.get(tx, stack);
  if (followed === undefined) return;
  followedStacks.put(tx, stack, { ...followed, ...change, asked: followed.asked + 1 });
}

/** Ends all that was asked for before a user's rollback, also a push that the leader has not seen. */
function overrule(tx: WriteTx, stack: string, nowMs: number): void {
  const why = { ending: Ending.OVERRULED, error: `${tx.actor} has rolled the stack back` };
  for (const one of allDeployments(tx, stack)) {
    const isPreparing = one.number === 0 && !one.push && one.state === State.RUNNING;
    if (isPreparing || isOpenPush(tx, one)) interruptDeployment(tx, one, why, nowMs);
  }
  askForCheck(tx, stack, { heldBy: tx.actor });
}

/** A user's deployment ends a push that was asked for before it, and that would replace it later. */
function overruleOlderPush(
  tx: WriteTx,
  stack: string,
  own: Deployment | undefined,
  nowMs: number,
): void {
  const push = unnumberedDeployments(tx, stack).find((one) => isOpenPush(tx, one));
  if (push === undefined || push.rank > (own?.rank ?? Infinity)) return;
  const why = { ending: Ending.OVERRULED, error: `${tx.actor} has deployed the stack since` };
  interruptDeployment(tx, push, why, nowMs);
  askForCheck(tx, stack);
}

export function beginDeployment(tx: WriteTx, request: BeginDeploymentRequest, nowMs: number): void {
  const { stack, id, number, restored } = request;
  const own = id === '' ? undefined : requireOwn(tx, stack, id, tx.actor);
  const opened = own?.number === 0 ? own : undefined;
  if (opened !== undefined) requireRunning(tx, opened);
  const earlier = storedDeployments(tx, stack);
  const last = earlier.at(-1);
  // An automatic rollback must not undo that of a user.
  const isAutomatic = restored > 0 && own !== opened;
  if (last !== undefined) {
    const isHeld = isAutomatic ? last.id !== id : restored === 0 && isUnderWay(tx, last, nowMs);
    if (number <= last.number || isHeld) {
      throw outOfSequence(
        `${last.actor} has begun deployment ${last.number} of stack ${stack}: try again`,
      );
    }
    putDeployment(tx, cutOff(last));
  }
  for (const old of earlier.slice(0, 1 - deploymentsMax)) removeDeployment(tx, old);
  if (opened !== undefined) removeDeployment(tx, opened);
  if (!isAutomatic && !isGitActor(tx.actor)) {
    if (restored > 0) overrule(tx, stack, nowMs);
    else overruleOlderPush(tx, stack, opened, nowMs);
  }
  const now = timestampOfMs(nowMs);
  const record = Deployment.create({
    startedAt: now,
    ...opened,
    ...request,
    phase: DeploymentPhase.ROLLOUT,
    error: '',
    actor: tx.actor,
    reportedAt: now,
  });
  putDeployment(tx, record);
}

/** A lease that has expired is renewed, unless another deployment has begun. */
export function reportDeployment(
  tx: WriteTx,
  report: ReportDeploymentRequest,
  nowMs: number,
): void {
  const { stack, number, state, error } = report;
  const record = storedDeployment(tx, stack, number);
  if (record?.state !== State.RUNNING) {
    const last = storedDeployments(tx, stack).at(-1);
    const why = last ? `the newest is ${last.number}, by ${last.actor}` : 'the stack was removed';
    throw outOfSequence(`deployment ${number} of stack ${stack} has been ended: ${why}`);
  }
  const isCancelled = record.ending === Ending.CANCELLED;
  if (isCancelled && state === State.RUNNING && error === '') throw cancelled(record);
  // A deployment may finish before it notices the cancellation.
  const kept = isCancelled && error !== '' ? { error: record.error } : { ending: Ending.PLAIN };
  putDeployment(tx, { ...record, ...report, ...kept, reportedAt: timestampOfMs(nowMs) });
}

/** Returns the cancelled records. A rollout keeps its lease, so that its client can roll it back. */
export function cancelDeployments(
  tx: WriteTx,
  { stack, id }: CancelDeploymentRequest,
  nowMs: number,
): Deployment[] {
  const running = allDeployments(tx, stack).filter(
    (one) =>
      (id === '' || one.id === id) &&
      (isUnderWay(tx, one, nowMs) || (one.state === State.RUNNING && isOpenPush(tx, one))),
  );
  const found = running.filter(({ restored }) => restored === 0);
  if (found.length === 0) {
    const message =
      running.length === 0
        ? `nothing was cancelled: stack ${stack} has no ${id && 'such '}deployment under way`
        : `stack ${stack} is being rolled back, which cannot be cancelled: wait, or roll back to another deployment`;
    throw new ShoalError('failed_precondition', message);
  }
  const why = { ending: Ending.CANCELLED, error: `${tx.actor} has cancelled the deployment` };
  for (const record of found) {
    if (record.number > 0 && record.id !== '') putDeployment(tx, { ...record, ...why });
    else interruptDeployment(tx, record, why, nowMs);
  }
  askForCheck(tx, stack);
  return found;
}
