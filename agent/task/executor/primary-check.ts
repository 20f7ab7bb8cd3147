/** Asks a running task again and again whether it is the primary. No answer ends the task. */
import { sleep } from '#lib/clock';
import type { ProbeDeps } from '#machine/containers/prober';
import type { Check } from '#model/probes/common';
import { runCheck } from './run-check.ts';

/** Clients wait up to this long after a promotion. */
const pauseMs = 1_000;
/** The last result lapses when a probe takes longer, so that a frozen primary can be replaced. */
const lateMs = 2_000;

/**
 * `onResult` gets undefined whenever the result is unknown, also at the end. A failure that comes late
 * counts as a timeout, because the check may have a shorter one of its own. Rejects when the signal
 * aborts.
 */
export async function followPrimaryCheck(
  check: Check,
  deps: ProbeDeps,
  onResult: (passes: boolean | undefined, hasTimedOut?: boolean) => void,
  signal: AbortSignal,
): Promise<never> {
  try {
    for (;;) {
      let isLate = false;
      const late = deps.clock.schedule(lateMs, () => {
        isLate = true;
        onResult(undefined);
      });
      const result = await runCheck(check, deps, signal).finally(() => late.cancel());
      const passes = result && result.code === 0;
      onResult(passes, isLate && passes === false);
      await sleep(deps.clock, pauseMs, signal);
    }
  } finally {
    onResult(undefined);
  }
}
