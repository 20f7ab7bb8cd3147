/** Makes one attempt to deliver a message or a heartbeat, and records whether such attempts fail. */

import type { AlertNetwork, HookAnswer } from '#lib/alerts/network';
import { isShoalError } from '#lib/errors';
import { withDeadline } from '#lib/http/web';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import { alertFailures, type Destination, swarmLabels } from '#model/alerts/records';
import { timestampOfMs } from '#model/base/time';
import type { AlertMessage } from '#proto/gen/swarm';
import { addressOf } from './address.ts';
import { mailOf, requestOf } from './formats.ts';

/** Shorter than the deadline of a call of the control API, so that `alert test` gets the reason. */
export const attemptMsMax = 15_000;
/** A receiver must not silence the swarm for longer with one answer. */
const retryAfterMsMax = 600_000;

export interface CourierDeps extends LeaderLoopDeps {
  readonly nodeId: string;
  readonly network: AlertNetwork;
}

export interface Failure {
  /** Has no part of the URL. */
  readonly reason: string;
  /** How long the receiver has asked to be left alone. */
  readonly retryAfterMs?: number;
}

function adviceFor(status: number): string {
  if (status >= 300 && status < 400) return ', a redirect: put the final URL into the secret';
  if ([401, 403, 404, 410].includes(status)) return ': check the URL in the secret';
  return [400, 415, 422].includes(status) ? ': check --alert-format' : '';
}

function failureIn({ status, retryAfter = '' }: HookAnswer, nowMs: number): Failure | undefined {
  if (status >= 200 && status < 300) return undefined;
  const askedMs = Number(retryAfter) * 1_000 || Date.parse(retryAfter) - nowMs || 0;
  const retryAfterMs = Math.min(askedMs, retryAfterMsMax);
  return { reason: `it answers with status ${status}${adviceFor(status)}`, retryAfterMs };
}

/** Without a message, calls the heartbeat URL. Rejects only if `signal` aborts. */
export async function attempt(
  { store, clock, network, nodeId }: CourierDeps,
  message: AlertMessage | undefined,
  signal: AbortSignal,
): Promise<Failure | undefined> {
  const { view } = store;
  const sender = {
    swarmId: view.cluster.all()[0]?.id ?? '',
    manager: view.node.get(nodeId)?.description?.hostname || nodeId,
  };
  const send = async (either: AbortSignal): Promise<Failure | undefined> => {
    const address = addressOf(view, message ? 'receiver' : 'heartbeat', swarmLabels(view));
    if (address.format === 'mail') {
      if (message) await network.mail(address.mailbox, mailOf(message, sender), either);
      return undefined;
    }
    const request = message
      ? requestOf(address, message, sender)
      : { url: address.url, headers: address.headers, method: 'GET' as const };
    return failureIn(await network.call(request, either), clock.now());
  };
  try {
    return await withDeadline({ clock, limitMs: attemptMsMax, peer: 'it' }, signal, send);
  } catch (error) {
    if (signal.aborted || !isShoalError(error)) throw error;
    return { reason: error.message };
  }
}

/** Writes and logs only when the outcome differs from the last one. */
export async function record(
  { store, clock, log }: LeaderLoopDeps,
  destination: Destination,
  failure: Failure | undefined,
): Promise<void> {
  const stored = alertFailures.get(store.view, destination);
  if (stored?.reason === failure?.reason) return;
  const since = stored?.since ?? timestampOfMs(clock.now());
  const next = failure && { since, reason: failure.reason };
  await store.update((tx) => alertFailures.put(tx, destination, next));
  if (next) log.warn('a call for alerts has failed', { destination, reason: next.reason });
}
