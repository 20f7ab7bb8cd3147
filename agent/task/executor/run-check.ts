/** Runs a primary check or a ready check once. */
import { ignoreExpected } from '#lib/errors';
import { abortable } from '#lib/signal';
import { type ProbeDeps, type ProbeResult, tryProbe } from '#machine/containers/prober';
import type { Check } from '#model/probes/common';

/** Long, because a task under load must not lose its clients. */
const timeoutMs = 10_000;

/**
 * Undefined if the result is unknown. Rejects when the signal aborts. Commands do not queue with
 * health checks, which may hang for minutes.
 */
export function runCheck(
  probe: Check,
  deps: ProbeDeps,
  signal: AbortSignal,
): Promise<ProbeResult | undefined> {
  const ask = (): Promise<ProbeResult | undefined> =>
    tryProbe({ probe, timeoutMs }, deps, signal).catch(ignoreExpected);
  return abortable(deps.outsideFreezes?.(ask, signal) ?? ask(), signal);
}
