/**
 * Every manager offers the services that only the leader can answer. Followers refuse such a call
 * and name the leader, so that the caller can retry there.
 */
import { ShoalError } from '#lib/errors';
import type { Method, Service } from '#lib/rpc/service';
import type { CallContext, Handlers } from '#lib/rpc/types';
import { asLeaderLost } from '#model/reasons/refusals';

/** Creates the error for a call that only the leader can handle. */
export function notLeader(leaderAddress: string | undefined): ShoalError {
  if (leaderAddress === undefined) {
    const message =
      'the swarm has no leader now: too few managers are online, or an election is under way';
    return asLeaderLost(new ShoalError('unavailable', message));
  }
  const message = `this manager does not lead the swarm: ask the leader at ${leaderAddress}`;
  return new ShoalError('unavailable', message, { details: { leader: leaderAddress } });
}

/**
 * Handlers that forward each call to `current()`. While that returns undefined, calls fail with the
 * error that `refuse` makes.
 */
export function delegate<S extends Service>(
  service: S,
  current: (context: CallContext) => Handlers<S> | undefined,
  refuse: () => ShoalError,
): Handlers<S> {
  const names = Object.keys(service.methods) as (keyof S['methods'])[];
  const entries = names.map((name) => {
    const method = service.methods[name as string] as Method<unknown, unknown>;
    const target: Target = (request, context) => {
      const handlers = current(context);
      if (handlers === undefined) throw refuse();
      const handler = handlers[name];
      if (handler === undefined) {
        throw new ShoalError('unimplemented', `${method.path} is not offered by this version`);
      }
      return (handler as Target)(request, context);
    };
    const unary = async (request: unknown, context: CallContext) => target(request, context);
    return [name, method.responseStream ? streaming(target) : unary];
  });
  return Object.fromEntries(entries) as Handlers<S>;
}

type Target = (request: unknown, context: CallContext) => unknown;

/** Hands out the handler's own iterator: a generator around it would slow down every message. */
function streaming(target: Target) {
  return (request: unknown, context: CallContext): AsyncIterable<unknown> => ({
    [Symbol.asyncIterator]: () =>
      (target(request, context) as AsyncIterable<unknown>)[Symbol.asyncIterator](),
  });
}
