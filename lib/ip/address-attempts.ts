/** Says how long a connection waits for one address of a name that has several. */
import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';

/**
 * Node.js closes the attempt before it tries the next address, by default after half a second. Linux
 * repeats a lost SYN only after a second, and the next address may be of a family that has no route.
 */
const attemptMsMax = 2_000;

/** Applies to all connections of the process, also to those that libraries make. */
export function allowSlowAddresses(): void {
  setDefaultAutoSelectFamilyAttemptTimeout(attemptMsMax);
}
