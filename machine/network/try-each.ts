/** Runs steps that do not depend on each other. */
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';

/** Logs a step that fails, and goes on. Resolves to whether all steps have succeeded. */
export async function tryEach(
  log: Logger,
  warning: string,
  steps: readonly (() => Promise<void>)[],
): Promise<boolean> {
  let hasSucceeded = true;
  for (const step of steps) {
    try {
      await step();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      log.warn(warning, { err: explain(error) });
      hasSucceeded = false;
    }
  }
  return hasSucceeded;
}
