/** Tolerates the refusals that a caller expects from a daemon. */
import { hasStatus } from '#services/shared/client/api';

export function unlessStatus<T>(call: Promise<T>, ...statuses: number[]): Promise<T | undefined> {
  return call.catch((error: unknown) => {
    if (hasStatus(error, ...statuses)) return undefined;
    throw error;
  });
}
