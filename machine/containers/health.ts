/**
 * The rules of health checks: when the next probe is due, and what its result means. Pure. As in
 * Docker, one probe per interval counts. Until the first success there are uncounted probes in
 * between, so that a container that is ready early becomes healthy early.
 */

import { msOfDuration } from '#model/base/time';
import type { HttpCheck } from '#model/settings/types/container';
import type { Duration } from '#proto/gen/google';
import type { HealthConfig } from '#proto/gen/swarm';
import type { Healthcheck } from '../images/registry-client/image-config.ts';
import type { HealthReport, ProbeRecord } from '../runtime/health-report.ts';
import type { HealthRequest } from '../runtime/types.ts';

export interface HealthCheck extends Omit<Healthcheck, 'test'> {
  /** A command, or an HTTP request. */
  readonly probe: readonly string[] | HttpCheck;
  /** Counted failures in a row that make a container unhealthy. */
  readonly retries: number;
  /** The interval during the start period. */
  readonly startIntervalMs: number;
  /** Whether clients may be waiting for the container. It is then probed more often while it starts. */
  readonly isAwaited?: boolean;
}

const intervalDefaultMs = 30_000;
const timeoutDefaultMs = 30_000;
const retriesDefault = 3;
const startIntervalDefaultMs = 5_000;
/** HTTP probes wait in no queue, so only this keeps a service from filling the daemon's time. */
const httpIntervalMsMin = 100;
/** Time until the first uncounted probe. It roughly doubles with each further one. */
const eagerFirstMs = 250;
/** An awaited container is probed again after this share of its age, or after the minimum. */
const awaitedPause = { msMin: 50, share: 1 / 8 };

/** As in Docker, the image fills in each field that the spec leaves out. */
export function mergeHealthcheck(
  spec: HealthConfig | undefined,
  image: Healthcheck | undefined,
): Healthcheck | undefined {
  if (spec === undefined) return image;
  const ms = (own: Duration | undefined, other = 0): number =>
    (own === undefined ? 0 : msOfDuration(own)) || other;
  return {
    test: spec.test.length > 0 ? spec.test : (image?.test ?? []),
    intervalMs: ms(spec.interval, image?.intervalMs),
    timeoutMs: ms(spec.timeout, image?.timeoutMs),
    startPeriodMs: ms(spec.startPeriod, image?.startPeriodMs),
    startIntervalMs: ms(spec.startInterval, image?.startIntervalMs),
    retries: spec.retries > 0 ? spec.retries : (image?.retries ?? 0),
  };
}

/** Undefined if there is no check, or if it is disabled. */
export function healthCheckOf(config: HealthRequest | undefined): HealthCheck | undefined {
  const probe = config && (config.http ?? commandOf(config.test));
  if (config === undefined || probe === undefined) return undefined;
  const minMs = config.http === undefined ? 0 : httpIntervalMsMin;
  return {
    probe,
    intervalMs: Math.max(minMs, config.intervalMs || intervalDefaultMs),
    timeoutMs: config.timeoutMs || timeoutDefaultMs,
    retries: config.retries || retriesDefault,
    startPeriodMs: config.startPeriodMs,
    startIntervalMs: Math.max(minMs, config.startIntervalMs || startIntervalDefaultMs),
  };
}

function commandOf([mode, ...rest]: readonly string[]): readonly string[] | undefined {
  if (mode === 'CMD-SHELL') return ['/bin/sh', '-c', ...rest];
  return mode === 'NONE' || rest.length === 0 ? undefined : rest;
}

/** Replaces the command of a check, and keeps its times. */
export function withHttpCheck(config: Healthcheck | undefined, http: HttpCheck): HealthRequest {
  const unset = { intervalMs: 0, timeoutMs: 0, startPeriodMs: 0, startIntervalMs: 0, retries: 0 };
  return { ...unset, ...config, test: [], http };
}

export interface HealthState {
  readonly status: HealthReport['status'];
  /** Counted failures in a row. */
  readonly failures: number;
  /** Due times, counted from the start of the container. */
  readonly nextCountedMs: number;
  readonly nextEagerMs: number;
}

export function initialHealth(check: HealthCheck, isStarting: boolean): HealthState {
  return {
    status: isStarting ? 'starting' : 'healthy',
    failures: 0,
    nextCountedMs: isStarting ? intervalAt(check, 0) : check.intervalMs,
    nextEagerMs: isStarting ? nextEagerMs(check, 0, 0) : Number.POSITIVE_INFINITY,
  };
}

/** When the next probe is due, counted from the start of the container. */
export function nextProbeMs({ nextCountedMs, nextEagerMs }: HealthState): number {
  return Math.min(nextCountedMs, nextEagerMs);
}

/** The state after a probe that began when it was due and ended at `endMs`. */
export function afterProbe(
  state: HealthState,
  check: HealthCheck,
  isSuccess: boolean,
  endMs: number,
): HealthState {
  const isCounted = state.nextCountedMs <= state.nextEagerMs;
  if (isSuccess) {
    return {
      status: 'healthy',
      failures: 0,
      nextCountedMs: endMs + check.intervalMs,
      nextEagerMs: Number.POSITIVE_INFINITY,
    };
  }
  if (!isCounted) return { ...state, nextEagerMs: nextEagerMs(check, state.nextEagerMs, endMs) };
  const isForgiven = state.status === 'starting' && endMs < check.startPeriodMs;
  const failures = isForgiven ? 0 : state.failures + 1;
  return {
    status: failures >= check.retries ? 'unhealthy' : state.status,
    failures,
    nextCountedMs: endMs + intervalAt(check, state.status === 'starting' ? endMs : Infinity),
    nextEagerMs: state.nextEagerMs,
  };
}

/** A slow probe gets a pause of its own length, so that it leaves time to the program that starts. */
function nextEagerMs({ isAwaited }: HealthCheck, dueMs: number, endMs: number): number {
  if (!isAwaited) return endMs + (dueMs || eagerFirstMs);
  return endMs + Math.max(awaitedPause.msMin, awaitedPause.share * endMs, endMs - dueMs);
}

function intervalAt(check: HealthCheck, elapsedMs: number): number {
  return elapsedMs < check.startPeriodMs ? check.startIntervalMs : check.intervalMs;
}

/** As many as Docker shows. */
const probesKept = 5;

export function afterReport(
  before: HealthReport,
  { status, failures }: HealthState,
  probe: ProbeRecord,
): HealthReport {
  return { status, failures, probes: [...before.probes, probe].slice(-probesKept) };
}

/** The new status, if it differs from the one before. As in Docker, `starting` is not reported. */
export function healthChange(
  before: HealthReport,
  { status }: HealthReport,
): 'healthy' | 'unhealthy' | undefined {
  return status === before.status || status === 'starting' ? undefined : status;
}
