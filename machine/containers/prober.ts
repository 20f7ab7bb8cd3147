/**
 * Probes the health of one container until it changes: until the first success of a starting
 * container, or until it is unhealthy.
 */
import { type Clock, sleep } from '#lib/clock';
import { type ErrorCode, isShoalError } from '#lib/errors';
import type { Limiter } from '#lib/limiter';
import type { ProbeRecord } from '../runtime/health-report.ts';
import type { ExecResult } from '../runtime/types.ts';
import type { HealthCheck, HealthState } from './health.ts';
import { afterProbe, initialHealth, nextProbeMs } from './health.ts';
import { type HttpProbeDeps, probeHttp } from './http-probe.ts';

/** The part of a check's output that goes into the status: one line that fits into a table. */
const detailLengthMax = 200;
/** 128 + SIGKILL. */
const killedCode = 137;
/** Compose lets such a container go on, so its file may lack a start period. */
const neverPassed = '; the check never passed, so the start may need a longer start period';

export interface ProbeResult extends ExecResult {
  /** No command has run, so the code only says whether the check has passed. */
  readonly isHttp?: true;
  /** The command was killed at its timeout. */
  readonly isLate?: true;
}

export interface ProbeDeps extends HttpProbeDeps {
  exec(command: readonly string[], timeoutMs: number): Promise<ExecResult>;
  /** Delays or repeats a probe, so that the freeze of a backup does not make it fail. */
  outsideFreezes?<T>(probe: () => Promise<T>, signal: AbortSignal): Promise<T>;
  /** Hides secrets in the output, which becomes part of the container's and the task's status. */
  masked?(output: string): string;
}

export interface ProberDeps extends ProbeDeps {
  /** Shared by all containers of the node: a command costs tens of milliseconds of CPU time. */
  readonly limiter: Limiter;
  /** Called after each probe. */
  onProbe(state: HealthState, probe: ProbeRecord & ProbeResult): void;
}

export type ProbeOutcome =
  | { readonly kind: 'healthy' }
  /** `detail` has the output of the failed check, and the exit code of a command. */
  | { readonly kind: 'unhealthy'; readonly detail: string };

interface TimedResult {
  readonly result: ProbeResult;
  readonly begunAt: string;
}

/** Rejects with the signal's reason when it aborts. */
export async function probeUntilChange(
  check: HealthCheck,
  isStarting: boolean,
  deps: ProberDeps,
  signal: AbortSignal,
): Promise<ProbeOutcome> {
  const startedAt = deps.clock.monotonic();
  const elapsed = (): number => deps.clock.monotonic() - startedAt;
  const run = async (): Promise<TimedResult> => {
    const begunAt = timeText(deps.clock);
    return { result: await tryProbe(check, deps, signal), begunAt };
  };
  // An HTTP probe does not queue: one that hangs must not delay those of other containers.
  const probe = 'port' in check.probe ? run : () => deps.limiter.run(run, signal);
  let state = initialHealth(check, isStarting);
  for (;;) {
    await sleep(deps.clock, Math.max(0, nextProbeMs(state) - elapsed()), signal);
    const { result, begunAt } = await (deps.outsideFreezes?.(probe, signal) ?? probe());
    signal.throwIfAborted();
    const before = state.status;
    state = afterProbe(state, check, result.code === 0, elapsed());
    deps.onProbe(state, { ...result, startedAt: begunAt, endedAt: timeText(deps.clock) });
    if (state.status === 'unhealthy') {
      const detail = detailOf(result) + (before === 'starting' ? neverPassed : '');
      return { kind: 'unhealthy', detail };
    }
    if (state.status === 'healthy' && before === 'starting') return { kind: 'healthy' };
  }
}

function timeText(clock: Clock): string {
  return new Date(clock.now()).toISOString();
}

/** After these errors, the state of the container is unknown. */
const unreachableCodes: ReadonlySet<ErrorCode> = new Set(['unavailable', 'deadline_exceeded']);

/** A check that cannot be started has failed, unless the runtime is away or does not respond. */
export async function tryProbe(
  { probe, timeoutMs }: Pick<HealthCheck, 'probe' | 'timeoutMs'>,
  deps: ProbeDeps,
  signal: AbortSignal,
): Promise<ProbeResult> {
  const kind = 'port' in probe ? ({ isHttp: true } as const) : {};
  const shown = (result: ExecResult): ProbeResult =>
    result.output === ''
      ? result
      : { ...result, output: deps.masked?.(result.output) ?? result.output };
  try {
    if ('port' in probe)
      return { ...shown(await probeHttp(probe, timeoutMs, deps, signal)), ...kind };
    const endMs = deps.clock.monotonic() + timeoutMs;
    const result = shown(await deps.exec(probe, timeoutMs));
    const isLate = result.code === killedCode && deps.clock.monotonic() >= endMs;
    return isLate ? { ...result, isLate } : result;
  } catch (error) {
    if (!isShoalError(error) || unreachableCodes.has(error.code)) throw error;
    return { code: -1, output: error.message, ...kind };
  }
}

export function detailOf({ code, output, isHttp, isLate }: ProbeResult, kind = 'health'): string {
  const line = output.trim().split('\n')[0]?.slice(0, detailLengthMax) ?? '';
  const end = isHttp ? 'failed' : `ended with ${code}${isLate ? ' at its timeout' : ''}`;
  return `its ${kind} check ${end}${line === '' ? '' : `: ${line}`}`;
}
