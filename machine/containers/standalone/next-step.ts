/**
 * The decisions about a standalone container: its next step, and its record after an exit or after
 * a start of the daemon. Pure; `reconciler.ts` carries out the steps.
 */
import type { ContainerInfo, ExitStatus } from '../../runtime/types.ts';
import { goodRunMs, restartCapMs, restartFirstMs } from './limits.ts';
import { type NetworkSettings, noRestarts, type StandaloneRecord } from './types.ts';

export interface StandaloneView {
  readonly record: StandaloneRecord;
  /** Undefined if the runtime has no such container. */
  readonly info: Pick<ContainerInfo, 'state' | 'exit' | 'startedAt'> | undefined;
  /** Whether the node has the networks that the container uses. */
  readonly hasNetwork: boolean;
  /** Whether the container is attached to them. */
  readonly isAttached: boolean;
  /** Whether the container lost a swarm network because its node was away for too long. */
  readonly lacksNetwork: boolean;
  readonly nowMs: number;
}

export type StandaloneStep =
  /** Remove the container and everything that belongs to it. */
  | { readonly kind: 'remove' }
  /** The runtime has no such container: delete its record. */
  | { readonly kind: 'forget' }
  | { readonly kind: 'stop' }
  /** The container kept running while the daemon was away: take over its networks. */
  | { readonly kind: 'adopt' }
  | { readonly kind: 'reconnect' }
  /** The container has ended, and its record does not say so yet. */
  | { readonly kind: 'note exit'; readonly exit: ExitStatus }
  /** The container is down and still has networks. */
  | { readonly kind: 'release' }
  /** The daemon died before it started the container. */
  | { readonly kind: 'give up' }
  | { readonly kind: 'start' }
  | { readonly kind: 'wait'; readonly untilMs: number }
  | { readonly kind: 'rest' };

export function nextStep(view: StandaloneView): StandaloneStep {
  const { record, info, hasNetwork, isAttached, nowMs } = view;
  if (record.removal !== 'no') return { kind: 'remove' };
  if (info === undefined) return { kind: 'forget' };
  if (info.state === 'running' || info.state === 'paused') {
    if (record.phase !== 'up') return { kind: 'stop' };
    if (!hasNetwork) return { kind: 'rest' };
    if (!isAttached) return { kind: 'adopt' };
    if (!view.lacksNetwork) return { kind: 'rest' };
    if (record.restartAtMs > nowMs) return { kind: 'wait', untilMs: record.restartAtMs };
    return { kind: 'reconnect' };
  }
  const { exit } = info;
  if (exit !== undefined && exit.exitedAt !== record.seenExit) return { kind: 'note exit', exit };
  // The container was lost with its supervisor, as the runtime is about to report.
  if (info.state === 'exited' && exit === undefined) return { kind: 'rest' };
  if (record.phase === 'up' && mayRestart(record)) {
    if (record.restartAtMs > nowMs) return { kind: 'wait', untilMs: record.restartAtMs };
    return hasNetwork ? { kind: 'start' } : { kind: 'rest' };
  }
  // The start has failed, and the client that should learn this is gone with the daemon.
  if (record.phase !== 'down' && record.autoRemove && !record.hasStarted) return { kind: 'remove' };
  if (record.phase !== 'down') return { kind: 'give up' };
  if (isAttached) return { kind: 'release' };
  return record.autoRemove && record.hasStarted ? { kind: 'remove' } : { kind: 'rest' };
}

function mayRestart({ restart, isStoppedByHand }: StandaloneRecord): boolean {
  return restart.name !== 'no' && !isStoppedByHand;
}

/** Whether the policy restarts the container after this exit. */
function shouldRestart(record: StandaloneRecord, code: number): boolean {
  const { restart, restarts, phase } = record;
  if (phase !== 'up' || !mayRestart(record)) return false;
  if (restart.name !== 'on-failure') return true;
  return code !== 0 && (restart.retriesMax === 0 || restarts < restart.retriesMax);
}

/** Whether the policy is about to restart the container, even if its exit was not recorded yet. */
export function isRestarting(
  record: StandaloneRecord,
  exit: Pick<ExitStatus, 'code' | 'exitedAt'> | undefined,
): boolean {
  if (!record.hasStarted || record.phase !== 'up' || !mayRestart(record)) return false;
  if (exit === undefined || exit.exitedAt === record.seenExit) return true;
  return shouldRestart(record, exit.code);
}

/** The record after an exit of a container that ran for `ranMs`. */
export function afterExit(
  record: StandaloneRecord,
  exit: Pick<ExitStatus, 'code' | 'exitedAt'>,
  ranMs: number,
  nowMs: number,
): StandaloneRecord {
  const seen = { ...record, seenExit: exit.exitedAt, exitCode: exit.code };
  if (!shouldRestart(record, exit.code)) return { ...seen, phase: 'down' };
  const rested = ranMs >= goodRunMs ? { ...seen, pauseMs: 0 } : seen;
  return { ...scheduleRestart(rested, nowMs), restarts: record.restarts + 1 };
}

/** Schedules one more attempt, because the start itself has failed. */
export function afterFailure(
  record: StandaloneRecord,
  error: string,
  nowMs: number,
): StandaloneRecord {
  return { ...scheduleRestart(record, nowMs), error };
}

function scheduleRestart(record: StandaloneRecord, nowMs: number): StandaloneRecord {
  const doubled = record.pauseMs === 0 ? restartFirstMs : record.pauseMs * 2;
  const pauseMs = Math.min(doubled, restartCapMs);
  return { ...record, pauseMs, restartAtMs: nowMs + pauseMs };
}

/** A user starts the container, so earlier failures no longer count. */
export function afterStartByUser(record: StandaloneRecord): StandaloneRecord {
  return { ...record, phase: 'up', isStoppedByHand: false, ...noRestarts };
}

/** The daemon starts. The policy `always` restarts even containers that a user has stopped. */
export function afterDaemonStart(record: StandaloneRecord): StandaloneRecord {
  const isBack = record.restart.name === 'always' && record.hasStarted;
  return isBack && record.phase === 'down' ? afterStartByUser(record) : record;
}

export function markStopped(phase: StandaloneRecord['phase']) {
  return (record: StandaloneRecord): StandaloneRecord => {
    return { ...record, phase, isStoppedByHand: true };
  };
}

export type NetworksChange = Partial<
  Pick<NetworkSettings, 'networks' | 'bridges' | 'isOnBridge' | 'defaultEndpoint'>
>;

/** The container stays on or off the node's own network unless the change says otherwise. */
export function withNetworks(change: NetworksChange) {
  return (record: StandaloneRecord): StandaloneRecord => {
    const { place } = record;
    return { ...record, place: { ...place, ...change } };
  };
}
