/** The open problems of the swarm. The leader writes them, and every view of health reads them. */
import { withoutStorageDetail } from '#lib/restic/problems';
import { Problem } from '#proto/gen/swarm';
import { msOfTimestamp, rfc3339 } from '../base/time.ts';
import { type ResourceView, StoredKind } from '../stored/stored-kind.ts';
import type { ProblemKind } from './kinds.ts';

/** The key is the problem's id. */
export const problemRecords = new StoredKind('shoal.problem', Problem);

/** A stored kind is any string, because a newer leader may have written it. */
export function isOfKind(problem: Problem | undefined, ...kinds: readonly ProblemKind[]): boolean {
  return kinds.some((kind) => kind === problem?.kind);
}

const severityTexts = ['advice', 'warning', 'critical'] as const;

type SeverityText = (typeof severityTexts)[number];

export function severityText({ severity }: Pick<Problem, 'severity'>): SeverityText {
  return severityTexts[severity] ?? 'critical';
}

/** The JSON of a problem, in the API and in alerts. */
export function problemFields(problem: Problem) {
  const { nodeId, serviceId, stack, since, rootId } = problem;
  return {
    ID: problem.id,
    Kind: problem.kind,
    Severity: severityText(problem),
    Object: { Type: problem.objectType, Name: problem.objectName },
    ...(nodeId ? { NodeID: nodeId } : {}),
    ...(serviceId ? { ServiceID: serviceId } : {}),
    ...(stack ? { Stack: stack } : {}),
    ...(since ? { Since: rfc3339(since) } : {}),
    Cause: problem.cause,
    Remedy: problem.remedy,
    Command: problem.command,
    ...(rootId ? { RootID: rootId } : {}),
  };
}

function compare(a: Problem, b: Problem): number {
  const byAge = msOfTimestamp(a.since) - msOfTimestamp(b.since);
  return b.severity - a.severity || byAge || (a.id < b.id ? -1 : 1);
}

/** Each root is followed by what follows from it. The group with the worst problem comes first. */
export function sortedProblems(problems: readonly Problem[]): Problem[] {
  const groups = new Map<string, Problem[]>();
  for (const problem of [...problems].sort(compare)) {
    const key = problem.rootId || problem.id;
    const group = groups.get(key) ?? [];
    groups.set(key, group);
    if (problem.id === key) group.unshift(problem);
    else group.push(problem);
  }
  return [...groups.values()].flat();
}

export function openProblems(view: ResourceView): Problem[] {
  return sortedProblems(problemRecords.all(view));
}

/** Those that alerts and metrics report: the problems of copies of stacks are only listed. */
export function alarmingProblems(view: ResourceView): Problem[] {
  return openProblems(view).filter(({ isOfCopy }) => !isOfCopy);
}

/** The cause for all but admins: the errors of a backup target may name its URL. */
export function viewerCause({ objectType, cause }: Problem): string {
  if (objectType === 'backup-target') return 'its backups need attention: ask an admin';
  return objectType === 'volume' ? withoutStorageDetail(cause) : cause;
}
