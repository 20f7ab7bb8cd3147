/**
 * Why a call was refused, where a caller must know more than the error's code. The reason travels in
 * the details of a gRPC error, and in the header `Shoal-Refused` of the HTTP API.
 */
import { isShoalError, ShoalError } from '#lib/errors';
import { legacyRefusal } from './legacy.ts';

export type RefusalCode =
  | 'being-removed'
  | 'cancelled'
  | 'leader-lost'
  | 'no-image'
  | 'not-drained'
  | 'other-data'
  | 'out-of-sequence'
  | 'registry-denied'
  | 'replaces-files'
  | 'unknown-path'
  | 'volume-in-use'
  | 'wrong-passphrase';

export const refusedHeader = 'shoal-refused';

/** The details for a `ShoalError`. */
export function refusedAs(refusal: RefusalCode): { readonly refusal: RefusalCode } {
  return { refusal };
}

/** Marks the failure of a call that may succeed once the swarm has a leader again. */
export function asLeaderLost({ code, message, details, cause }: ShoalError): ShoalError {
  return new ShoalError(code, message, {
    cause,
    details: { ...details, ...refusedAs('leader-lost') },
  });
}

/** Takes a `ShoalError`, or the error of an HTTP client that has the code as `refusal`. */
export function isRefusedAs(error: unknown, code: RefusalCode): boolean {
  if (!(error instanceof Error)) return false;
  const fields = isShoalError(error) ? error.details : error;
  const refusal = 'refusal' in fields ? fields.refusal : undefined;
  return (refusal ?? legacyRefusal(error.message)) === code;
}
