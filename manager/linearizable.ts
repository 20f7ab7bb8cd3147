/**
 * Linearizable reads: before a handler reads the local state, a majority confirms that this manager
 * still leads. Otherwise a leader that is cut off could return stale data until it steps down.
 */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Service } from '#lib/rpc/service';
import type { CallContext, Handlers } from '#lib/rpc/types';
import { withEither } from '#lib/signal';
import { asLeaderLost } from '#model/reasons/refusals';

/** A confirmation takes a round trip. Without a majority the leader steps down in two elections. */
export const confirmDeadlineMs = 3_000;

type AnyHandler = (request: unknown, context: CallContext) => Promise<unknown>;

/** Confirms that this manager leads. Rejects with `unavailable` if that takes too long. */
export async function confirmLeadership(
  readIndex: (signal: AbortSignal) => Promise<void>,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const late = new AbortController();
  const timer = clock.schedule(confirmDeadlineMs, () => late.abort(notConfirmed()));
  try {
    await withEither([signal, late.signal], readIndex);
  } catch (error) {
    throw isShoalError(error, 'unavailable') ? asLeaderLost(error) : error;
  } finally {
    timer.cancel();
  }
}

function notConfirmed(): ShoalError {
  const message =
    'the other managers did not confirm that this one still leads: too few are reachable, or an election is under way; try again';
  return new ShoalError('unavailable', message);
}

/** Linearizable handlers for the read-only methods, which must be unary. */
export function linearizableReads<S extends Service>(
  service: S,
  handlers: Handlers<S>,
  readIndex: (signal: AbortSignal) => Promise<void>,
  clock: Clock,
): Handlers<S> {
  const entries = Object.entries(handlers as Record<string, AnyHandler>)
    .filter(([name]) => service.methods[name]?.isReadOnly)
    .map(([name, handler]) => [
      name,
      async (request: unknown, context: CallContext) => {
        await confirmLeadership(readIndex, clock, context.signal);
        return handler(request, context);
      },
    ]);
  return Object.fromEntries(entries) as Handlers<S>;
}
