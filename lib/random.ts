/**
 * Randomness as a dependency: production uses the system's generator; tests and the simulator use a
 * seed, and the same seed must give the same run.
 */
import { randomBytes, randomFillSync, randomInt } from 'node:crypto';

export interface Random {
  /** Uniform in [0, 1). */
  fraction(): number;
  /** Uniform integer in [0, bound). `bound` is a positive safe integer. */
  integer(bound: number): number;
  bytes(length: number): Uint8Array;
}

const TWO_48 = 2 ** 48;

/** A call to the system's generator costs far more than the few bytes of an id. */
const pool = new Uint8Array(2048);
const pooledBytesMax = 24;
let poolOffset = pool.length;

function systemBytes(length: number): Uint8Array {
  if (length > pooledBytesMax) return randomFillSync(new Uint8Array(length));
  if (poolOffset + length > pool.length) {
    randomFillSync(pool);
    poolOffset = 0;
  }
  const start = poolOffset;
  poolOffset += length;
  const bytes = pool.slice(start, poolOffset);
  pool.fill(0, start, poolOffset);
  return bytes;
}

export const systemRandom: Random = {
  fraction: () => randomInt(TWO_48 - 1) / TWO_48,
  integer: (bound) =>
    bound < TWO_48
      ? randomInt(bound)
      : Number(BigInt(`0x${randomBytes(16).toString('hex')}`) % BigInt(bound)),
  bytes: systemBytes,
};

/** A seeded generator (mulberry32). Its 32 bits of state suffice for schedules, never for keys. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  const next32 = (): number => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = state;
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return (mixed ^ (mixed >>> 14)) >>> 0;
  };
  const fraction = (): number => (next32() * 2 ** 21 + (next32() >>> 11)) / 2 ** 53;
  return {
    fraction,
    integer: (bound) => Math.floor(fraction() * bound),
    bytes: (length) => new Uint8Array(length).map(() => next32() & 0xff),
  };
}
