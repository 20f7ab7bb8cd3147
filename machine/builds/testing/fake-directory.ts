/** The client's side of a file transfer, over entries in memory. */
import { PassThrough } from 'node:stream';
import type { ClientDirectory, FileFilter, FilePacket, FileStat, FileStream } from '../types.ts';

export interface FakeEntry {
  /** A byte string. */
  readonly path: string;
  readonly type?: keyof typeof typeBits;
  /** The content of a file, or the target of a link. */
  readonly data?: string;
  /** By default the length of `data`. */
  readonly size?: number;
  readonly mode?: number;
  readonly modifiedNs?: bigint;
}

const typeBits = { file: 0, hard: 0, directory: 2 ** 31, symlink: 2 ** 27, fifo: 2 ** 25 };

function statOf(entry: FakeEntry): FileStat {
  const { path, type = 'file', data = '', mode = 0o644, modifiedNs = 0n } = entry;
  return {
    path: Buffer.from(path, 'latin1'),
    mode: typeBits[type] + (type === 'directory' ? mode | 0o700 : mode),
    size: entry.size ?? data.length,
    modifiedNs,
    linkName: Buffer.from(type === 'symlink' || type === 'hard' ? data : '', 'latin1'),
    deviceMajor: 0,
    deviceMinor: 0,
    attributes: new Map(),
  };
}

/** Of a filter, it applies only `paths`, and only whole ones. */
export class FakeDirectory implements ClientDirectory {
  readonly kind = 'directory';
  readonly key: string;
  entries: readonly FakeEntry[];
  readonly filters: FileFilter[] = [];
  /** The paths whose data the last transfer asked for. */
  requested: string[] = [];
  /** Replaces the answer to each request. */
  answer: FilePacket | undefined;

  constructor(entries: readonly FakeEntry[], key = 'key') {
    this.entries = entries;
    this.key = key;
  }

  open(filter: FileFilter, signal: AbortSignal): FileStream {
    this.filters.push(filter);
    this.requested = [];
    const { paths } = filter;
    const entries = this.entries.filter(({ path }) => paths.length === 0 || paths.includes(path));
    const packets = new PassThrough({ objectMode: true });
    const write = (packet: FilePacket): void => void packets.write(packet);
    signal.addEventListener('abort', () => packets.end());
    for (const stat of [...entries.map(statOf), undefined]) write({ kind: 'stat', stat });
    const send = (packet: FilePacket): void => {
      if (packet.kind !== 'request' || this.answer !== undefined) {
        write(this.answer ?? packet);
        return;
      }
      const { path = '', data = '' } = entries[packet.id] ?? {};
      this.requested.push(path);
      for (const part of [...(data.match(/.{1,1000}/gs) ?? []), '']) {
        write({ kind: 'data', id: packet.id, data: Buffer.from(part) });
      }
    };
    return { packets, send };
  }
}
