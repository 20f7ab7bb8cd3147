/**
 * Stops all containers when the machine shuts down, in parallel, each with its own signal and grace
 * period. Otherwise the machine would kill them, and they could lose data.
 */

import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Runtime } from '#machine/runtime/types';

export interface StopContainersOptions {
  /** Upper limit for every container. */
  readonly limitMs: number;
  /** The grace period of a container; undefined if it has none. */
  readonly graceMs: (id: string) => number | undefined;
}

/** Docker's default. */
const graceMsDefault = 10_000;

/** Resolves when all containers have stopped, or could not be stopped. */
export async function stopContainers(
  options: StopContainersOptions,
  { runtime, log }: { readonly runtime: Pick<Runtime, 'containers'>; readonly log: Logger },
): Promise<void> {
  const containers = await runtime.containers.list();
  const alive = containers.filter(({ state }) => state === 'running' || state === 'paused');
  log.info('the machine shuts down: stopping containers', { count: alive.length });
  await Promise.all(
    alive.map(async ({ id }) => {
      const graceMs = Math.min(options.limitMs, options.graceMs(id) ?? graceMsDefault);
      try {
        await runtime.containers.stop(id, graceMs);
      } catch (error) {
        log.warn('a container was not stopped', { id, reason: explain(error) });
      }
    }),
  );
}
