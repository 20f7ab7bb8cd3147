/**
 * Keeps names in tar archives that are not UTF-8. tar-stream writes only UTF-8, and reads the names
 * in pax records as UTF-8. Names are byte strings here: one character for each byte.
 */
import { isUtf8 } from 'node:buffer';
import { type Extract, extract, type Header } from 'tar-stream';
import { fromBytes } from './walk.ts';

const blockBytes = 512;

type Names = Partial<Header> & Pick<Header, 'name'>;

/** A record of GNU tar, which replaces the name (`L`) or link target (`K`) of the next entry. */
function longRecord(type: 'L' | 'K', name: string): Buffer {
  const size = name.length + 1;
  const record = Buffer.alloc(blockBytes * (1 + Math.ceil(size / blockBytes)));
  record.write('././@LongLink');
  record.write(size.toString(8).padStart(11, '0'), 124);
  // The checksum counts its own field as spaces.
  record.write(`        ${type}`, 148);
  record.write('ustar  ', 257);
  const sum = record.reduce((total, byte) => total + byte, 0);
  record.write(`${sum.toString(8).padStart(6, '0')}\0`, 148);
  record.write(name, blockBytes, 'latin1');
  return record;
}

/** Returns the entry as tar-stream takes it, and the records that must be written before it. */
export function encodeNames(entry: Names): { header: Names; records: Buffer[] } {
  const records: Buffer[] = [];
  const encode = (type: 'L' | 'K', name: string): string => {
    if (isUtf8(Buffer.from(name, 'latin1'))) return fromBytes(name);
    records.push(longRecord(type, name));
    // tar-stream might put any other text into a pax record, which would win.
    return '';
  };
  const [name, linkname] = [encode('L', entry.name), encode('K', entry.linkname ?? '')];
  return { header: { ...entry, name, linkname }, records };
}

/** What tar-stream's parser has beyond its interface. The tests fail if a version changes it. */
interface Internals {
  _header: { readonly type: string };
  _pax: Record<string, string> | null;
  _decodeLongHeader(content: Buffer): void;
}

/** Each record is `LENGTH KEY=VALUE\n`, and its length counts all of it. */
function* paxNames(records: string): Generator<[string, string]> {
  for (let rest = records; ;) {
    const length = Number.parseInt(rest, 10);
    if (!(length > 0)) return;
    const [, key, value = ''] = /^\d+ (path|linkpath)=(.*)\n$/s.exec(rest.slice(0, length)) ?? [];
    if (key !== undefined) yield [key, value];
    rest = rest.slice(length);
  }
}

/** A parser whose names and link targets are byte strings. */
export function extractByteNames(): Extract {
  const tar = extract({ filenameEncoding: 'latin1' } as Parameters<typeof extract>[0]);
  const parser = tar as unknown as Internals;
  const decode = parser._decodeLongHeader.bind(tar);
  parser._decodeLongHeader = (content) => {
    decode(content);
    if (parser._header.type !== 'pax-header') return;
    parser._pax = { ...parser._pax, ...Object.fromEntries(paxNames(content.toString('latin1'))) };
  };
  return tar;
}
