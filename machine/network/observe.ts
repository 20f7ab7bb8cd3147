/**
 * Reads the node's links and routes. The state that is compared with a desired one is read by
 * sandbox/observe.ts.
 */
import { must } from '#lib/assert';
import { isShoalError } from '#lib/errors';
import type { Kernel } from './kernel/kernel.ts';
import type { Snapshot } from './kernel/objects.ts';

/** The node's own namespace, with only its main routing table. Throws `unavailable`. */
export async function observeNode(kernel: Kernel): Promise<Snapshot> {
  const node = must(await kernel.read(undefined), 'the node has one');
  const routes = node.routes
    .filter(({ table }) => table === undefined)
    .map((route) => (route.destination === '::/0' ? { ...route, destination: 'default' } : route));
  return { ...node, routes };
}

/** Attempts of a reading that the daemon needs in order to start. */
const readAttemptsMax = 5;

/** Repeats a reading of the kernel that has timed out or could not run. */
export async function readPatiently<T>(read: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read();
    } catch (error) {
      if (attempt === readAttemptsMax || !isShoalError(error, 'unavailable')) throw error;
    }
  }
}
