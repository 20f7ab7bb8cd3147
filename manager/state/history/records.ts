/** Stores the records of deployments. One without a number has another form of key. */
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { followedStacks } from '#model/git/followed';
import { StoredKind } from '#model/stored/stored-kind';
import { leaseMs } from '#model/updates/deployment';
import { Deployment, DeploymentState as State } from '#proto/gen/swarm';
import { statusOf } from './git-status.ts';
import { numberedId } from './storage.ts';

export const deployments = new StoredKind('shoal.deployment', Deployment);

function keyOf({ stack, number, id }: Deployment): string {
  return number === 0 ? `${stack}#${id}` : numberedId(stack, number);
}

function withKeyPrefix(view: ReadTx, prefix: string): Deployment[] {
  return view.resource.withIdPrefix(deployments.idOf(prefix)).map((one) => deployments.of(one));
}

export function storedDeployment(
  view: ReadTx,
  stack: string,
  number: number,
): Deployment | undefined {
  return deployments.get(view, numberedId(stack, number));
}

/** Those with a number, oldest first. */
export function storedDeployments(view: ReadTx, stack: string): Deployment[] {
  return withKeyPrefix(view, `${stack}@`);
}

/** Oldest first. */
export function unnumberedDeployments(view: ReadTx, stack: string): Deployment[] {
  return withKeyPrefix(view, `${stack}#`).sort((a, b) => a.rank - b.rank);
}

/** Oldest first. */
export function allDeployments(view: ReadTx, stack: string): Deployment[] {
  return [...storedDeployments(view, stack), ...unnumberedDeployments(view, stack)].sort(
    (a, b) => (a.number || a.after) - (b.number || b.after),
  );
}

/** Never finds an automatic rollback, as long as the deployment before it is kept. */
export function deploymentWithId(view: ReadTx, stack: string, id: string): Deployment | undefined {
  return id === '' ? undefined : allDeployments(view, stack).find((one) => one.id === id);
}

/** Whether this is the commit that the leader has not finished with. */
export function isOpenPush(view: ReadTx, { stack, id, push }: Deployment): boolean {
  return push !== undefined && followedStacks.get(view, stack)?.openId === id;
}

/** A report from the far future was stamped by a leader with another clock, and proves nothing. */
export function isUnderWay(view: ReadTx, record: Deployment, nowMs: number): boolean {
  const { state, number, push, reportedAt } = record;
  if (state !== State.RUNNING) return false;
  if (push !== undefined && number === 0) return isOpenPush(view, record);
  return Math.abs(nowMs - msOfTimestamp(reportedAt)) < leaseMs;
}

/** Also derives the status of a followed stack. With `isFinished`, the leader is done with a commit. */
export function putDeployment(tx: WriteTx, record: Deployment, isFinished = false): void {
  deployments.put(tx, keyOf(record), record);
  const followed = followedStacks.get(tx, record.stack);
  if (followed === undefined || !isOpenPush(tx, record)) return;
  const openId = isFinished ? '' : record.id;
  followedStacks.put(tx, record.stack, {
    ...followed,
    openId,
    status: statusOf(record, isFinished),
  });
}

export function removeDeployment(tx: WriteTx, record: Deployment): void {
  deployments.put(tx, keyOf(record), undefined);
}
