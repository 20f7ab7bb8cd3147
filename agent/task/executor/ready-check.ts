/** Asks a running task again and again whether it is ready. No result ends the task. */
import { sleep } from '#lib/clock';
import { detailOf, type ProbeDeps } from '#machine/containers/prober';
import type { Check } from '#model/probes/common';
import type { ReadyObserver } from '../types.ts';
import { runCheck } from './run-check.ts';

/** A command costs tens of milliseconds of CPU time, so a ready task is asked less often. */
const pauseAfterPassMs = 5_000;
const pauseAfterFailureMs = 1_000;
/** A ready task becomes unready after this many failures in a row. */
const failuresMax = 3;
/** Each report is a write on all managers, so output that keeps changing is reported ever more rarely. */
const reportPauseMsMin = 1_000;
const reportPauseMsMax = 5 * 60_000;

/** An unknown result changes nothing. Rejects when the signal aborts. */
export async function followReadyCheck(
  check: Check,
  deps: ProbeDeps,
  observer: ReadyObserver,
  signal: AbortSignal,
): Promise<never> {
  const passing = { count: 0, reported: '', reportAtMs: 0, pauseMs: reportPauseMsMin };
  let failures = { ...passing };
  const onFailure = (detail: string): void => {
    const nowMs = deps.clock.monotonic();
    failures.count++;
    if (failures.count < failuresMax && observer.isReady()) return;
    if (detail === failures.reported || nowMs < failures.reportAtMs) return;
    failures.reported = detail;
    failures.reportAtMs = nowMs + failures.pauseMs;
    failures.pauseMs = Math.min(2 * failures.pauseMs, reportPauseMsMax);
    observer.onChange({ code: 'not-ready', detail });
  };
  for (;;) {
    const result = await runCheck(check, deps, signal);
    if (result?.code === 0) {
      failures = { ...passing };
      if (!observer.isReady()) observer.onChange(undefined);
    } else if (result !== undefined) {
      onFailure(detailOf(result, 'ready'));
    }
    await sleep(deps.clock, result?.code === 0 ? pauseAfterPassMs : pauseAfterFailureMs, signal);
  }
}
