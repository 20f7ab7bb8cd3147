/**
 * Object ids: 25 characters of [0-9a-z], as in Docker Swarm. They have over 128 bits of randomness,
 * so only the store checks them for collisions.
 */
import type { Random } from './random.ts';

export const idLength = 25;
/** The fewest bytes that fill 25 base-36 digits (36^25 is about 2^129). */
const entropyBytes = 17;
const idCount = 36n ** BigInt(idLength);

export function newId(random: Random): string {
  const value = BigInt(`0x${Buffer.from(random.bytes(entropyBytes)).toString('hex')}`);
  // No `slice`: V8 compares sliced strings slowly, and the store compares ids all the time.
  return (value % idCount).toString(36).padStart(idLength, '0');
}
