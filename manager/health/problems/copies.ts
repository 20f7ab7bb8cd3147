/** Judges copies of stacks and drills. Pure. */

import { drillWarning } from '#manager/data/copies/drill-status';
import { awaitedByRemoval } from '#manager/data/copies/removal';
import { isBeingRemoved, stackCopies } from '#manager/model/stack-copies';
import type { ReadTx } from '#manager/state/store/types';
import { ProblemSeverity, type Service } from '#proto/gen/swarm';
import { hint } from '../explain/finding.ts';
import { minuteMs, ofService, type Symptom, symptom } from './symptom.ts';

const severity = ProblemSeverity.WARNING;

/** Longer than the grace period of a database. */
const removalPatienceMs = 10 * minuteMs;

export function judgeDrill(job: Service, nowMs: number): Symptom[] {
  const [cause, object] = [drillWarning(job, nowMs), ofService(job)];
  if (cause === '') return [];
  const again = hint('Remove the cause, and try again', 'service', 'run-now', object.objectName);
  const hasOutput = job.jobStatus?.schedule?.drill?.output.length;
  const hints = hasOutput ? [hint('Read its last output', 'backup', 'status'), again] : [again];
  const verdict = { kind: 'drill', severity, cause, hints, patienceMs: 0 } as const;
  return [symptom(`drill/${job.id}`, object, verdict)];
}

export function judgeRemovals(view: ReadTx): Symptom[] {
  return stackCopies
    .all(view)
    .filter(isBeingRemoved)
    .map((copy) =>
      symptom(
        `copy/${copy.id}`,
        { objectType: 'stack', objectName: copy.stack, stack: copy.stack },
        {
          ...{ kind: 'copy-stuck', severity, patienceMs: removalPatienceMs },
          cause: `the copy is not removed: ${awaitedByRemoval(view, copy) ?? 'it has objects left'}`,
          hints: [hint('Remove the containers that use its volumes or networks')],
        },
      ),
    );
}

/** No client of production suffers from what fails in a copy. A stuck removal keeps its data around. */
export function withCopiesMarked(view: ReadTx, symptoms: readonly Symptom[]): Symptom[] {
  return symptoms.map((one) => {
    const { problem } = one;
    if (!problem?.stack || problem.kind === 'copy-stuck') return one;
    if (stackCopies.get(view, problem.stack) === undefined) return one;
    return { ...one, problem: { ...problem, severity, isOfCopy: true }, deadlineMs: undefined };
  });
}
