/** Judges whether alerts and heartbeats arrive. Pure. */
import { receiverProblemId } from '#manager/health/alerts/decide';
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { alertFailures, destinations } from '#model/alerts/records';
import { ProblemSeverity } from '#proto/gen/swarm';
import { minuteMs, type Symptom, symptom, theSwarm } from './symptom.ts';

/** The patience covers several attempts. */
const rows = {
  receiver: { id: receiverProblemId, what: 'its receiver of alerts', patienceMs: minuteMs },
  heartbeat: { id: 'alerts/heartbeat', what: 'its heartbeat URL', patienceMs: 2.5 * minuteMs },
} as const;

export function judgeAlerts(view: ReadTx): Symptom[] {
  return destinations.flatMap((destination) => {
    const failure = alertFailures.get(view, destination);
    if (failure === undefined) return [];
    const { id, what, patienceMs } = rows[destination];
    return symptom(id, theSwarm, {
      ...{ kind: 'alerts-failing', severity: ProblemSeverity.WARNING, patienceMs },
      cause: `does not reach ${what}: ${failure.reason}`,
      hints: [hint('Mend it, and try again', 'alert', 'test')],
    });
  });
}
