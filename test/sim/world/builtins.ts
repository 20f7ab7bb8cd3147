/**
 * Replaces what production code takes from Node.js without injection, so that a seed decides the
 * whole run: turns of the event loop, the time within a turn, keys and signatures.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { seededKeys } from './seeded-keys.ts';
import type { World } from './world.ts';

/** Sets properties, and returns a function that restores them. */
function replace(target: object, values: Readonly<Record<string, unknown>>): () => void {
  const before = Object.fromEntries(Object.keys(values).map((k) => [k, Reflect.get(target, k)]));
  Object.assign(target, values);
  return () => Object.assign(target, before);
}

/** Runs `run` with the world's built-ins. Only one world can run at a time. */
export async function withBuiltins<T>(world: World, run: () => Promise<T>): Promise<T> {
  const restores = [
    replace(globalThis, { setImmediate: world.scheduler.nextTurn }),
    replace(performance, { now: () => world.nowMs }),
    replace(crypto, seededKeys(world.fork())),
  ];
  syncBuiltinESMExports();
  try {
    return await run();
  } finally {
    for (const restore of restores) restore();
    syncBuiltinESMExports();
  }
}
