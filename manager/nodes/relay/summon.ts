/** Makes a node open its stream to this manager, so that a call to the node can begin. */
import { type Clock, pause } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { CallOptions } from '#lib/rpc/types';
import { CallNotice, NotifyRequest } from '#proto/gen/shoal';
import {
  answerDeadlineMs,
  listenDeadlineMs,
  noticePeriodMs,
  notifyDeadlineMs,
  retryPeriodMs,
} from './limits.ts';
import { nodeIsDown } from './listeners.ts';

export interface SummonDeps {
  readonly clock: Clock;
  /** The id of this manager's own node. */
  readonly nodeId: string;
  /** The address at which nodes reach this manager. */
  readonly address: string;
  /** Sends the request to the leader, which may be this manager. */
  notify(request: NotifyRequest, options: CallOptions): Promise<unknown>;
  /** Notifies the agent in this process, which works without a leader, too. */
  notifyOwnAgent(notice: CallNotice): void;
}

export interface Summoned {
  readonly callId: string;
  readonly nodeId: string;
  /** The name of the node in errors. */
  readonly name: string;
  readonly useSession: boolean;
}

/**
 * Notifies the node until `signal` aborts, which it must do once the node has opened its stream.
 * Returns the reason if the node cannot come. The notice is repeated, because it may be lost when
 * the leader changes; a node ignores the repetitions.
 */
export async function summon(
  node: Summoned,
  deps: SummonDeps,
  signal: AbortSignal,
): Promise<ShoalError | undefined> {
  const { clock } = deps;
  const beginMs = clock.monotonic();
  while (!signal.aborted) {
    const problem = await notifyOnce(node, deps, signal);
    if (signal.aborted) break;
    const elapsedMs = clock.monotonic() - beginMs;
    if (problem === undefined) {
      if (elapsedMs >= answerDeadlineMs) return noAnswer(node, deps);
      await pause(clock, noticePeriodMs, signal);
    } else {
      if (elapsedMs >= listenDeadlineMs || !isTransient(problem)) return problem;
      await pause(clock, retryPeriodMs, signal);
    }
  }
  return undefined;
}

/** Returns the reason if the node was not notified. */
async function notifyOnce(
  { callId, nodeId, useSession }: Summoned,
  deps: SummonDeps,
  signal: AbortSignal,
): Promise<ShoalError | undefined> {
  const managerAddress = deps.address;
  if (nodeId === deps.nodeId) {
    deps.notifyOwnAgent(CallNotice.create({ callId, managerId: nodeId, managerAddress }));
    return undefined;
  }
  const request = NotifyRequest.create({ nodeId, callId, managerAddress, useSession });
  try {
    await deps.notify(request, { signal, deadlineMs: notifyDeadlineMs });
    return undefined;
  } catch (error) {
    if (signal.aborted) return undefined;
    if (!isShoalError(error)) throw error;
    return error;
  }
}

function noAnswer({ name }: Summoned, { address }: SummonDeps): ShoalError {
  const seconds = answerDeadlineMs / 1_000;
  const message =
    `${name} did not answer within ${seconds} s: check that it can connect to this manager at ` +
    address;
  return new ShoalError('deadline_exceeded', message);
}

/** Another attempt may succeed: the leader changes, or the node is connecting to it. */
export function isTransient({ code, details }: ShoalError): boolean {
  if (details.node === nodeIsDown.node) return false;
  return code === 'unavailable' || code === 'deadline_exceeded' || code === 'unknown';
}
