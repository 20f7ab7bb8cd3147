/** Asks a running task again and again whether it is the primary. No answer ends the task. */
import { sleep } from '#lib/clock';
import { ignoreExpected } from '#lib/errors';
import { abortable } from '#lib/signal';
import { type ProbeDeps, tryProbe } from '#machine/containers/prober';
import type { PrimaryCheck } from '#proto/model/primary';

/** Clients wait up to this long after a promotion. */
const pauseMs = 1_000;
/** The last result lapses when a probe takes longer, so that a frozen primary can be replaced. */
const lateMs = 2_000;
/** Long, because a primary under load must not lose its clients. */
const timeoutMs = 10_000;

/**
 * `onResult` gets undefined whenever the result is unknown, also at the end. Rejects when the signal
 * aborts. Commands do not queue with health checks, which may hang for minutes.
 */
export async function followPrimaryCheck(
  probe: PrimaryCheck,
  deps: ProbeDeps,
  onResult: (passes: boolean | undefined) => void,
  signal: AbortSignal,
): Promise<never> {
  const ask = async (): Promise<boolean | undefined> => {
    const result = await tryProbe({ probe, timeoutMs }, deps, signal).catch(ignoreExpected);
    return result && result.code === 0;
  };
  try {
    for (;;) {
      const late = deps.clock.schedule(lateMs, () => onResult(undefined));
      const asking = deps.outsideFreezes?.(ask, signal) ?? ask();
      onResult(await abortable(asking, signal).finally(() => late.cancel()));
      await sleep(deps.clock, pauseMs, signal);
    }
  } finally {
    onResult(undefined);
  }
}
