/** Runs the library of deployments for a request. */
import { pause } from '#lib/clock';
import { withEither } from '#lib/signal';
import { ApiError } from '#services/shared/client/api';
import type { DeployContext } from '#services/workflows/deploy/context';
import { errorText } from '#services/workflows/deploy/history/run';
import { type Answer, json } from '../../http/answer.ts';
import { HttpError, statusOf } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';
import { LocalClient } from './local-client.ts';

/** Limits a run that no user can interrupt. The managers finish the updates that have begun. */
export const runMsMax = 3_600_000;

/**
 * Answers with the result of `work` or, as soon as that begins a deployment, with its number. The
 * work then outlasts the request, and the lease allows one such for each stack. If it is cut off,
 * its calls fail, and the record says "interrupted" once the lease has expired.
 */
export function answerWith(
  deps: RouteDeps,
  request: ApiRequest,
  work: (context: DeployContext) => Promise<object>,
): Promise<Answer> {
  const { clock, log, stopping } = deps;
  const answer = Promise.withResolvers<Answer>();
  const cutOff = new AbortController();
  const stop = (): void => cutOff.abort(new HttpError(503, 'the daemon no longer waits for it'));
  const timer = clock.schedule(runMsMax, stop);
  request.signal.addEventListener('abort', stop);
  if (request.signal.aborted) stop();
  let deployment: number | undefined;
  withEither([stopping, cutOff.signal], (signal) => {
    const client = new LocalClient(signal, request.actor, deps);
    return work({
      client: () => client,
      print: () => {},
      note: () => {},
      nowMs: () => clock.now(),
      sleep: (ms, early) => pause(clock, ms, early),
      onInterrupt: () => () => {},
      onBegin: (number) => {
        deployment = number;
        request.signal.removeEventListener('abort', stop);
        answer.resolve(json({ Deployment: number }, 202));
      },
    });
  })
    .then((result) => answer.resolve(json(result)))
    .catch((cause: unknown) => {
      const error = errorText(cause);
      if (deployment) log.warn('deployment failed', { path: request.path, deployment, error });
      // The library refuses with plain errors.
      const status = cause instanceof ApiError ? cause.status : (statusOf(cause) ?? 400);
      answer.reject(new HttpError(status, error));
    })
    .finally(() => timer.cancel());
  return answer.promise;
}
