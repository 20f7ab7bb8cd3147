/** Makes the fault of a machine or a link the root of the symptoms that it can explain. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { problemRecords } from '#model/problems/open';
import { type Problem, ProblemSeverity } from '#proto/gen/swarm';
import { minuteMs, type Symptom } from './symptom.ts';
import { isLater, isYoung } from './track.ts';

/** The effects of a fault are listed within this time. */
const effectsMs = 5 * minuteMs;

function isCritical({ severity }: Problem): boolean {
  return severity === ProblemSeverity.CRITICAL;
}

function mayExplain(view: ReadTx, fault: Problem, effect: Problem, nowMs: number): boolean {
  if (fault.id === effect.id) return false;
  const listed = problemRecords.get(view, fault.id);
  // If the effect comes and goes, its cause must not begin and end each time.
  if (listed === undefined) return effect.calmMs === 0;
  const since = effect.since ?? problemRecords.get(view, effect.id)?.since;
  if (since && isLater(listed, { ...effect, since })) return false;
  if (nowMs - msOfTimestamp(listed.since) < effectsMs) return true;
  // The tasks of a lost node have been replaced by now.
  if (fault.kind === 'node-down' && fault.calmMs === 0) return false;
  // A warning that follows has no alert of its own, so an old warning must not hide it.
  return isCritical(fault) || isCritical(effect);
}

function faultsByNode(symptoms: readonly Symptom[]): Map<string, Problem[]> {
  const faults = new Map<string, Problem[]>();
  for (const { problem, impairs = [] } of symptoms) {
    if (problem === undefined) continue;
    for (const nodeId of impairs) faults.getOrInsertComputed(nodeId, () => []).push(problem);
  }
  return faults;
}

/** Matches `suspects` with `impairs`. A root that the symptom's judge has named comes first. */
export function withFaultsAsRoots(
  view: ReadTx,
  symptoms: readonly Symptom[],
  nowMs: number,
): Symptom[] {
  const failing = new Set(symptoms.flatMap(({ problem }) => problem?.id ?? []));
  const lasting = new Set(symptoms.map(({ id }) => id));
  const faults = faultsByNode(symptoms);
  const rootOf = (problem: Problem, suspects: readonly string[]): Problem | undefined => {
    const listed = problemRecords.get(view, problem.id);
    const root = listed && problemRecords.get(view, listed.rootId);
    const former = root?.objectType === 'node' ? root : undefined;
    // The tasks may have left the faulty node since.
    if (former !== undefined && lasting.has(former.id)) return former;
    // A fault does not explain what began long before it.
    const isOld = listed?.calmMs === 0 && !isYoung(problem.since ? problem : listed, nowMs);
    if (isOld && (former !== undefined || listed.rootId === '')) return former;
    const found = suspects
      .flatMap((id) => faults.get(id) ?? [])
      .filter((fault) => mayExplain(view, fault, problem, nowMs));
    // A root that is about to end comes last, because its end would delay the symptom's alert.
    return found.find(isCritical) ?? found[0] ?? former;
  };
  return symptoms.map((one) => {
    const { problem, suspects } = one;
    if (problem === undefined || suspects === undefined || failing.has(problem.rootId)) return one;
    const root = rootOf(problem, suspects);
    return root ? { ...one, problem: { ...problem, rootId: root.id }, followsFault: true } : one;
  });
}
