/** A manager's copies of the logs of deployments. Each is a file whose name is its stamp. */
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain, invalid, ShoalError, unlessMissing } from '#lib/errors';
import type {
  LogStamp,
  ReadLogCopyRequest,
  ReadLogCopyResponse,
  SyncLogCopiesRequest,
  SyncLogCopiesResponse,
} from '#proto/gen/shoal';
import { keptBytesMax } from './text.ts';

export interface LogCopies {
  syncLogCopies(request: SyncLogCopiesRequest): Promise<SyncLogCopiesResponse>;
  readLogCopy(request: ReadLogCopyRequest): Promise<ReadLogCopyResponse>;
}

function stampOf(name: string): LogStamp | undefined {
  const [, id, term, bytes] = /^([a-z\d]+)\.(\d+)\.(\d+)$/.exec(name) ?? [];
  return id === undefined ? undefined : { id, term: Number(term), bytes: Number(bytes) };
}

function nameOf(stamp: LogStamp | undefined): string {
  const name = `${stamp?.id}.${stamp?.term}.${stamp?.bytes}`;
  if (stampOf(name) === undefined) throw invalid('the log has no valid id');
  return name;
}

function unavailable(cause: unknown): never {
  throw new ShoalError('unavailable', `cannot keep the logs of deployments: ${explain(cause)}`);
}

export function logCopiesIn(disk: Disk, directory: string): LogCopies {
  const list = async (): Promise<string[]> => (await unlessMissing(disk.list(directory))) ?? [];
  const sync: LogCopies['syncLogCopies'] = async ({ removedIds, stamp, data, lists }) => {
    const written = stamp && nameOf(stamp);
    if (written !== undefined) await writeDurable(disk, `${directory}/${written}`, data);
    const replaced = new Set([...removedIds, stamp?.id]);
    for (const name of await list()) {
      // A file without a stamp is left from a write that was cut off.
      const id = stampOf(name)?.id;
      if (name !== written && (id === undefined || replaced.has(id)))
        await disk.remove(`${directory}/${name}`);
    }
    return { stamps: lists ? (await list()).flatMap((name) => stampOf(name) ?? []) : [] };
  };
  return {
    syncLogCopies: (request) => sync(request).catch(unavailable),
    readLogCopy: async ({ stamp }) => {
      const data = await disk.read(`${directory}/${nameOf(stamp)}`).catch(unavailable);
      if (data?.length === Math.min(stamp?.bytes ?? 0, keptBytesMax)) return { data };
      throw new ShoalError('not_found', 'the copy of the log is missing or damaged');
    },
  };
}
