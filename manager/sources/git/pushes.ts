/** The transactions that open and finish the deployments of commits. A stack has at most one open. */

import { must } from '#lib/assert';
import { printable } from '#lib/text/printable';
import { interruptDeployment, openDeployment } from '#manager/state/history/course';
import { isOpen } from '#manager/state/history/git-status';
import { deploymentWithId, putDeployment, storedDeployments } from '#manager/state/history/records';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { gitActor } from '#model/events/actor';
import { followedStacks } from '#model/git/followed';
import type { GitOutcome } from '#model/git/order';
import { imageWaitMsOf } from '#model/git/spec';
import { withoutSecrets } from '#model/secrets/mask';
import { lastingPrefix } from '#model/updates/deployment';
import {
  type Deployment,
  DeploymentEnding,
  DeploymentState,
  type FollowedStack,
  GitSpec,
  GitStatus,
  DeploymentPhase as Phase,
  Push,
} from '#proto/gen/swarm';
import { ended, lostOutcome, maySupersede, needsUndo, synced } from './decide.ts';

/** What a check has found. */
export interface Sighting {
  readonly stack: string;
  readonly commit: string;
  /** The id of the deployment that a process of this leader carries out. */
  readonly runningId: string | undefined;
  readonly nowMs: number;
  newId(): string;
}

const commitDigits = 7;

export function followedOf(view: ReadTx, stack: string): FollowedStack {
  return must(followedStacks.get(view, stack), 'the caller has found it');
}

export function changeFollowed(tx: WriteTx, stack: string, change: Partial<FollowedStack>): void {
  followedStacks.put(tx, stack, { ...followedOf(tx, stack), ...change });
}

export function openPush(view: ReadTx, stack: string): Deployment | undefined {
  return deploymentWithId(view, stack, followedStacks.get(view, stack)?.openId ?? '');
}

export function supersedePush(tx: WriteTx, stack: string, error: string, nowMs: number): void {
  const open = openPush(tx, stack);
  if (open) interruptDeployment(tx, open, { ending: DeploymentEnding.SUPERSEDED, error }, nowMs);
}

/** Lets the last commit be deployed again, if that can give another result. */
export function reopen(tx: WriteTx, stack: string, accept = ''): void {
  const { status = GitStatus.create() } = followedOf(tx, stack);
  const push = deploymentWithId(tx, stack, status.deploymentId)?.push;
  const last = storedDeployments(tx, stack).at(-1)?.number ?? 0;
  changeFollowed(tx, stack, { status: synced(status, push, last, accept) });
}

/**
 * A deployment goes on under its record if it has changed nothing, or must be undone. Else it gets a
 * new one.
 */
function finishLostRollout(tx: WriteTx, { stack, runningId, nowMs }: Sighting): void {
  const open = openPush(tx, stack);
  if (open === undefined || open.number === 0 || open.id === runningId) return;
  const last = storedDeployments(tx, stack).at(-1) ?? open;
  if (needsUndo(open, last)) return;
  const outcome = lostOutcome(open, last);
  const interrupted = { ...open, state: DeploymentState.INTERRUPTED };
  putDeployment(tx, outcome ? ended(open, outcome, nowMs) : interrupted, true);
}

const overruledKey = 'overruled';

/** A commit from before a user's own change needs consent. A late pipeline may send a plain sync. */
function overruledText(view: ReadTx, { stack, commit }: Sighting): string | undefined {
  const { status = GitStatus.create(), heldBy } = followedOf(view, stack);
  if (heldBy !== '')
    return `it may have been pushed before ${heldBy} rolled the stack back, and would undo that`;
  const before = deploymentWithId(view, stack, status.deploymentId);
  if (before?.commit !== commit) return undefined;
  if (before.ending === DeploymentEnding.OVERRULED)
    return `${before.error}, and this older commit would undo that`;
  const isAccepted = status.accepted.includes(overruledKey);
  return before.push?.warnings.find(({ key }) => key === overruledKey && !isAccepted)?.text;
}

function openCommit(tx: WriteTx, sighting: Sighting, superseded: number): void {
  const { stack, commit, nowMs } = sighting;
  const { status, owner } = followedOf(tx, stack);
  const text = overruledText(tx, sighting);
  const id = sighting.newId();
  const accepted = (status?.accepted ?? []).filter(
    (key) => (status?.commit === commit && key !== overruledKey) || key.startsWith(lastingPrefix),
  );
  const push = Push.create({ superseded, accepted });
  changeFollowed(tx, stack, { openId: id, obstacle: '' });
  const fields = { stack, id, commit, push, actor: gitActor(owner), phase: Phase.WAITING };
  const record = openDeployment(tx, fields, nowMs);
  if (text === undefined) return;
  const warnings = [{ key: overruledKey, text }];
  putDeployment(tx, ended(record, { result: 'refused', warnings }, nowMs), true);
}

/** Any other commit than the last one counts as new, also an older one. */
export function followHead(tx: WriteTx, sighting: Sighting): void {
  const { stack, commit, nowMs } = sighting;
  finishLostRollout(tx, sighting);
  const open = openPush(tx, stack);
  const { status = GitStatus.create(), obstacle, asked } = followedOf(tx, stack);
  if (open === undefined) {
    if (commit !== status.commit || isOpen(status)) openCommit(tx, sighting, 0);
  } else if (commit !== open.commit) {
    // After a force push, the server may no longer send the former commit.
    if (maySupersede(open, nowMs) || (open.number === 0 && obstacle !== '')) {
      supersedePush(tx, stack, `commit ${commit.slice(0, commitDigits)} has replaced it`, nowMs);
      openCommit(tx, sighting, (open.push?.superseded ?? 0) + 1);
    }
  }
  // The obstacle of a commit that is tried again stays until its result, so that its problem does not flap.
  const done = openPush(tx, stack) === undefined && { obstacle: '', answered: asked };
  changeFollowed(tx, stack, { head: commit, heldBy: '', ...done });
}

/** Notes why the open commit, or the check for one, must be tried again later. */
export function postpone(tx: WriteTx, stack: string, reason: string, answered: number): void {
  const open = openPush(tx, stack);
  const obstacle = printable(reason);
  if (open?.number === 0) putDeployment(tx, { ...open, phase: Phase.WAITING, error: obstacle });
  changeFollowed(tx, stack, { obstacle, answered });
}

/** Stores the outcome of the open commit, unless that is `postponed`. */
export function finishPush(
  tx: WriteTx,
  open: Deployment,
  outcome: GitOutcome,
  nowMs: number,
): void {
  const { stack, number, startedAt } = open;
  const { spec = GitSpec.create() } = followedOf(tx, stack);
  const error = withoutSecrets(tx, stack, outcome.error ?? '');
  const hasTime = Math.abs(nowMs - msOfTimestamp(startedAt)) < imageWaitMsOf(spec);
  if (outcome.result === 'no-image' && number === 0 && hasTime) {
    putDeployment(tx, { ...open, phase: Phase.AWAITING_IMAGE, error: printable(error) });
  } else putDeployment(tx, ended(open, { ...outcome, error }, nowMs), true);
  changeFollowed(tx, stack, { obstacle: '' });
}
