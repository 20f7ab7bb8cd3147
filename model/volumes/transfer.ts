/**
 * When one end of a pass fails, the other end loses its link and fails too. Its error is marked, so
 * that the leader can report the cause.
 */
import { isShoalError, ShoalError } from '#lib/errors';

export function brokenLink(why: string): ShoalError {
  return new ShoalError('unavailable', `the connection between the nodes broke: ${why}`, {
    details: { link: 'broken' },
  });
}

export function isBrokenLink(error: unknown): boolean {
  return isShoalError(error) && error.details.link === 'broken';
}
