/**
 * Derives the deployments of a stack from the revisions of its services. Pure. Revisions with the
 * same mark are one deployment. Those of other clients have no mark, and are grouped by user and time.
 */
import type { RevisionJson } from '#services/api-types/history';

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
  readonly changes: readonly [ServiceChange, ...ServiceChange[]];
}

interface Group {
  readonly mark: RevisionJson['Deployment'];
  readonly changes: [ServiceChange, ...ServiceChange[]];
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
  const { Actor, Cause } = group.changes[0].revision;
  return (
    group.mark === undefined &&
    atMs - group.endMs <= gapMsMax &&
    Actor === revision.Actor &&
    (Cause === 'rollback') === (revision.Cause === 'rollback') &&
    group.changes.every((change) => change.name !== name)
  );
}

function groupsOf(histories: readonly ServiceHistory[]): Group[] {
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
  // Numbers are a better order than times.
  const ordered = [...marked].sort(([a], [b]) => a - b).map(([, group]) => group);
  return groups.map((group) => (group.mark && ordered.shift()) ?? group);
}

/**
 * Oldest first. Those without a mark are counted back from the next mark, so that they keep their
 * numbers when old revisions are dropped.
 */
export function deploymentsOf(histories: readonly ServiceHistory[]): PastDeployment[] {
  const groups = groupsOf(histories);
  let before = 0;
  return groups.map(({ mark, changes }, index) => {
    const distance = groups.slice(index).findIndex((group) => group.mark !== undefined);
    const next = distance === -1 ? undefined : groups[index + distance]?.mark;
    const number = next === undefined ? before + 1 : next.Number - distance;
    if (number <= before) return { number: undefined, mark, changes };
    before = number;
    return { number, mark, changes };
  });
}

export function nextNumber(deployments: readonly PastDeployment[]): number {
  return (deployments.at(-1)?.number ?? 0) + 1;
}

export function isRollback({ changes }: PastDeployment): boolean {
  return changes[0].revision.Cause === 'rollback';
}
