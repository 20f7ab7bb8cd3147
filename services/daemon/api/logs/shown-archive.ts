/** The logs in NATS as a request may see them: searched here, and without what an admin has erased. */
import { selectInRun } from '#model/logging/line-search';
import type { Search } from '#model/logging/search';
import type { LogErasure } from '#proto/gen/swarm';
import type { Archive } from '../archive/types.ts';
import { serviceNameOf } from './entries.ts';
import type { LogEntry } from './types.ts';

/** Searches the lines of one task, for the sources that cannot do that themselves. */
export function searcherOf(
  search: Search | undefined,
): (entries: readonly LogEntry[]) => Promise<readonly LogEntry[]> {
  const lines = search?.inLog<LogEntry>();
  return async (entries) => {
    if (search === undefined || lines === undefined) return entries;
    const found: (readonly LogEntry[])[] = [];
    for (const entry of entries) found.push(await search.step(() => selectInRun(lines, entry)));
    return found.flat();
  };
}

/** A tail counts matches, which such a source does not know. It sends all lines instead. */
export function tailWithout(
  search: Search | undefined,
  tail: number | undefined,
): number | undefined {
  return search === undefined || tail === 0 ? tail : undefined;
}

/** A node that was away during an erasure may send its lines again before it learns of it. */
export function shownArchive(
  archive: Pick<Archive, 'log'>,
  search: Search | undefined,
  erasures: readonly LogErasure[],
): Pick<Archive, 'log'> {
  const erasedAt = new Map(erasures.map(({ service, requestedAtMs }) => [service, requestedAtMs]));
  const isErased = (entry: LogEntry): boolean =>
    [entry.task.serviceId, serviceNameOf(entry)].some((service) => {
      return erasedAt.has(service) && Date.parse(entry.time) <= (erasedAt.get(service) ?? 0);
    });
  return {
    async *log(task, query, signal) {
      const select = searcherOf(search);
      const tail = tailWithout(search, query.tail);
      for await (const entries of archive.log(task, { ...query, tail }, signal)) {
        yield await select(entries.filter((entry) => !isErased(entry)));
      }
    },
  };
}
