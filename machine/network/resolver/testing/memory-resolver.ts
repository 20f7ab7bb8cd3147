/** Takes the place of a resolver without sockets or a process: it only keeps the directory. */
import { Directory } from '../directory/directory.ts';
import { DirectoryUpdates } from '../directory/updates.ts';
import type { PlaceResolver } from '../process/placement.ts';
import { newCounters } from '../types.ts';

/** Like the resolver's process, `directory` outlives the daemon. */
export function memoryResolver(directory = new Directory()): PlaceResolver {
  return () => {
    let updates = new DirectoryUpdates();
    return {
      counters: newCounters(),
      startInMs: Number.POSITIVE_INFINITY,
      sync: async (_hasContainers, nextUpdate) => directory.apply(nextUpdate(updates)),
      leave: async () => undefined,
      end: async () => {
        directory.apply({ addresses: [], clients: [], tables: [] });
        updates = new DirectoryUpdates();
      },
    };
  };
}
