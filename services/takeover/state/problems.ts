/** The reasons why a state folder cannot be read. No message contains any of its decoded data. */
import { type ErrorCode, isShoalError, ShoalError } from '#lib/errors';

const codes = {
  missing: 'not_found',
  unreadable: 'permission_denied',
  locked: 'failed_precondition',
  'wrong-key': 'invalid_argument',
  worker: 'failed_precondition',
  fips: 'unimplemented',
  unknown: 'unimplemented',
  damaged: 'data_loss',
  'too-large': 'resource_exhausted',
} as const satisfies Record<string, ErrorCode>;

export type Problem = keyof typeof codes;

export function stateError(problem: Problem, message: string, cause?: unknown): ShoalError {
  return new ShoalError(codes[problem], message, { cause, details: { problem } });
}

/** Undefined for errors that are not about a state folder. */
export function problemOf(error: unknown): string | undefined {
  return isShoalError(error) ? error.details.problem : undefined;
}

/** `place` is a file, or a record in it. */
export function damaged(place: string, why: string, cause?: unknown): ShoalError {
  const remedy = 'use the folder of another manager, or another backup';
  return stateError('damaged', `Docker's state is damaged: ${place}: ${why}; ${remedy}`, cause);
}

export function unknownFeature(what: string, remedy = 'use a newer Shoal'): ShoalError {
  const message = `the Docker Engine uses features that this version of Shoal does not know: ${what}`;
  return stateError('unknown', `${message}; ${remedy}`);
}

export function fipsMode(place: string): ShoalError {
  const remedy = 'Shoal has no FIPS mode, so deploy the services to a new swarm';
  return stateError('fips', `${place} belongs to a swarm in FIPS mode: ${remedy}`);
}

export function tooLarge(what: string, limit: string, remedy: string): ShoalError {
  return stateError('too-large', `${what}, and Shoal reads at most ${limit}: ${remedy}`);
}

/** Returns the result of `decode`. Its other errors mean that the bytes at `place` are malformed. */
export function decoded<T>(place: string, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (problemOf(error) !== undefined) throw error;
    throw damaged(place, 'its content is malformed', error);
  }
}
