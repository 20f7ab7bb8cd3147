/**
 * Joins the records of a stack's deployments with the revisions of its services. Pure. Revisions
 * with the same mark are one deployment. Those without a mark are grouped by user and time.
 */
import { isGitActor } from '#model/events/actor';
import type { DeploymentJson } from '#services/shared/api-types/deployments';
import type { RevisionJson } from '#services/shared/api-types/history';
import { mayReturn } from './stable.ts';

/** `docker stack deploy` asks a registry between two services. */
const gapMsMax = 10_000;

export interface ServiceHistory {
  readonly name: string;
  /** Oldest first. */
  readonly revisions: readonly RevisionJson[];
}

export interface ServiceChange {
  readonly name: string;
  readonly revision: RevisionJson;
}

export interface PastDeployment {
  /** Undefined if the marks before and after it leave no number. */
  readonly number: number | undefined;
  readonly mark: RevisionJson['Deployment'];
  /** Docker's client makes none. */
  readonly record: DeploymentJson | undefined;
  readonly changes: readonly ServiceChange[];
}

interface Group {
  readonly mark: RevisionJson['Deployment'];
  readonly changes: ServiceChange[];
  endMs: number;
}

/** Scaling, restarts and automatic rollbacks happen between deployments. */
function isDeployed({ Deployment, Cause, Changes }: RevisionJson): boolean {
  if (Deployment !== undefined) return true;
  if (Cause === 'auto-rollback') return false;
  return Changes?.some(({ Field }) => Field !== 'Replicas' && Field !== 'ForceUpdate') ?? true;
}

/** The oldest revision always counts: nothing is known of the time before it. */
function timedChanges({ name, revisions }: ServiceHistory): (readonly [ServiceChange, number])[] {
  let atMs = 0;
  return revisions.flatMap((revision, index) => {
    // A time may be missing, or come from a leader whose clock was behind.
    atMs = Math.max(atMs, Date.parse(revision.CreatedAt ?? '') || 0);
    return index === 0 || isDeployed(revision) ? [[{ name, revision }, atMs] as const] : [];
  });
}

function continues(group: Group, { name, revision }: ServiceChange, atMs: number): boolean {
  const { Actor, Cause } = group.changes[0]?.revision ?? {};
  return (
    group.mark === undefined &&
    atMs - group.endMs <= gapMsMax &&
    Actor === revision.Actor &&
    (Cause === 'rollback') === (revision.Cause === 'rollback') &&
    group.changes.every((change) => change.name !== name)
  );
}

function groupsOf(
  histories: readonly ServiceHistory[],
  records: readonly DeploymentJson[],
): Group[] {
  const groups: Group[] = [];
  const marked = new Map<number, Group>();
  for (const [change, atMs] of histories.flatMap(timedChanges).sort((a, b) => a[1] - b[1])) {
    const mark = change.revision.Deployment;
    const last = groups.at(-1);
    const open = last !== undefined && continues(last, change, atMs) ? last : undefined;
    const known = mark === undefined ? open : marked.get(mark.Number);
    const group: Group = known ?? { mark, changes: [change], endMs: atMs };
    if (known === undefined) groups.push(group);
    else group.changes.push(change);
    group.endMs = atMs;
    if (mark !== undefined) marked.set(mark.Number, group);
  }
  for (const record of records.filter((one) => !marked.has(one.Number))) {
    const group = {
      mark: { ...record, Removed: [] },
      changes: [],
      endMs: Date.parse(record.CreatedAt),
    };
    groups.splice(groups.findLastIndex(({ endMs }) => endMs <= group.endMs) + 1, 0, group);
    marked.set(record.Number, group);
  }
  // Numbers are a better order than times.
  const ordered = [...marked].sort(([a], [b]) => a - b).map(([, group]) => group);
  return groups.map((group) => (group.mark && ordered.shift()) ?? group);
}

/**
 * Oldest first. Those without a mark are counted back from the next mark, so that they keep their
 * numbers when old revisions are dropped.
 */
export function deploymentsOf(
  histories: readonly ServiceHistory[],
  records: readonly DeploymentJson[] = [],
): PastDeployment[] {
  const groups = groupsOf(histories, records);
  let before = 0;
  return groups.map(({ mark, changes }, index) => {
    const distance = groups.slice(index).findIndex((group) => group.mark !== undefined);
    const next = distance === -1 ? undefined : groups[index + distance]?.mark;
    const number = next === undefined ? before + 1 : next.Number - distance;
    const record = records.find((one) => one.Number === mark?.Number);
    if (number <= before) return { number: undefined, mark, record, changes };
    before = number;
    return { number, mark, record, changes };
  });
}

export function nextNumber(deployments: readonly PastDeployment[]): number {
  return (deployments.at(-1)?.number ?? 0) + 1;
}

/** Whether `name` is at least the first seven digits of the record's commit. */
export function hasCommit(record: DeploymentJson | undefined, name = ''): boolean {
  return /^[\da-f]{7,}$/.test(name) && record?.Commit?.startsWith(name) === true;
}

export function isRollback({ mark, changes }: PastDeployment): boolean {
  return mark?.Restored !== undefined || changes[0]?.revision.Cause === 'rollback';
}

/** When it began, and by whom. */
export function originOf({
  record,
  changes,
}: PastDeployment): Pick<RevisionJson, 'CreatedAt' | 'Actor'> {
  return record ?? changes[0]?.revision ?? {};
}

/** The names of the services that it has removed. */
export function removedBy({ record, mark }: PastDeployment): readonly string[] {
  return record?.Removed.map(({ Name }) => Name).sort() ?? mark?.Removed ?? [];
}

/** Whether the deployment ended before it had removed its old services, as in an interrupted renaming. */
function isHalfDone({ record, mark }: PastDeployment): boolean {
  return record !== undefined && (mark?.Removed?.length ?? 0) > record.Removed.length;
}

/** Whether the managers have rolled back all its changes, so that it left the stack as it was. */
export function isUndone(deployment: PastDeployment): boolean {
  const { changes } = deployment;
  if (changes.length === 0 || removedBy(deployment).length > 0) return false;
  return changes.every(({ revision }) => revision.State === 'failed');
}

/** Whether it is a push that has not succeeded. Another attempt or a rollback follows it. */
export function isUnfinished({ record }: PastDeployment): boolean {
  return isGitActor(record?.Actor ?? '') && record?.State !== 'succeeded';
}

/**
 * The number of the newest deployment before the last one that brings back no failed revision.
 * Rollbacks of single services are not undone, which would deploy what they have removed. After a
 * rollback of the stack it is the same target again, so that the command can be repeated.
 */
export function usualTarget(
  deployments: readonly PastDeployment[],
  services: readonly ServiceHistory[],
): number | undefined {
  const last = deployments.findLastIndex((each) =>
    isRollback(each) ? each.mark !== undefined : each.changes.length + removedBy(each).length > 0,
  );
  const commit = deployments[last]?.record?.Commit;
  const isAttempt = (each: PastDeployment): boolean =>
    isUnfinished(each) && (each.record?.Commit === commit || each.record?.State === 'interrupted');
  const earlier = deployments.slice(0, Math.max(0, last)).filter((each) => !isAttempt(each));
  const isSound = (each: PastDeployment): boolean => {
    const end = deployments.indexOf(each) + 1;
    return services.every((history) => {
      const to = returnOf(history, deployments.slice(0, end), deployments.slice(end));
      const restored = revisionOf(history, to);
      return restored === undefined || mayReturn(restored);
    });
  };
  const isWhole = (each: PastDeployment): boolean => !isHalfDone(each) && !isUndone(each);
  return (
    deployments[last]?.mark?.Restored ??
    earlier.findLast((each) => each.number && isWhole(each) && isSound(each))?.number
  );
}

/** What a return to a deployment means for one service. */
export type Return =
  /** No later deployment has changed it. */
  | { readonly kind: 'unchanged' }
  /** A later deployment has created it. */
  | { readonly kind: 'added' }
  /** Its revision of that time is no longer kept. */
  | { readonly kind: 'dropped' }
  | { readonly kind: 'changed'; readonly revision: number; readonly keepsReplicas: boolean };

/** The revision to which the service returns. Undefined if it does not change. */
export function revisionOf({ revisions }: ServiceHistory, to: Return): RevisionJson | undefined {
  return revisions.find(({ Revision }) => to.kind === 'changed' && Revision === to.revision);
}

/** The service returns to the spec that the `later` deployments have replaced. */
export function returnOf(
  { revisions }: ServiceHistory,
  earlier: readonly PastDeployment[],
  later: readonly PastDeployment[],
): Return {
  const revisionsOf = (deployments: readonly PastDeployment[]): ReadonlySet<RevisionJson> =>
    new Set(deployments.flatMap(({ changes }) => changes.map(({ revision }) => revision)));
  const [kept, undone] = [revisionsOf(earlier), revisionsOf(later)];
  const from = revisions.findLastIndex((revision) => kept.has(revision)) + 1;
  const changes = revisions.slice(from).filter((revision) => undone.has(revision));
  const [first] = changes;
  if (first === undefined) return { kind: 'unchanged' };
  const target = revisions[revisions.indexOf(first) - 1];
  if (target === undefined) return { kind: first.Cause === 'create' ? 'added' : 'dropped' };
  const fields = changes.flatMap(({ Changes }) => Changes ?? []);
  // A service that was stopped by hand for the next deployment must not be stopped again.
  const wasStopped =
    !isDeployed(target) &&
    target.Changes?.some(({ Field, New }) => Field === 'Replicas' && New === '0');
  const keepsReplicas = wasStopped || fields.every(({ Field }) => Field !== 'Replicas');
  return { kind: 'changed', revision: target.Revision, keepsReplicas };
}
