/** Adapts the optimizing compiler of Node.js 20 to a daemon that runs much code a few times each. */
import { setFlagsFromString } from 'node:v8';

/**
 * Bytecode that a function runs between two checks whether to optimize it. With the default, a
 * thirtieth of this, compiling takes a third of the processor time while containers start.
 */
const interruptBudget = 2_000_000;

export function delayOptimization(): void {
  // Later releases have no such flag.
  if (process.version.startsWith('v20.'))
    setFlagsFromString(`--interrupt-budget=${interruptBudget}`);
}
