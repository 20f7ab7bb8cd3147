/**
 * The part of DNS's wire format that updates need. Unlike a general decoder, it tells where each
 * record lies, because a signature covers the bytes before its own record.
 */
import { ShoalError } from '#lib/errors';

export const classInternet = 1;
export const classNone = 254;
export const classAny = 255;
export const typeSoa = 6;
export const typeText = 16;

const headerBytes = 12;
const labelBytesMax = 63;
const nameBytesMax = 255;
const pointerMark = 0xc0;

export function uint16(...values: readonly number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));
}

export function wireName(name: string): Buffer {
  const labels = name.replace(/\.$/, '').split('.');
  const bytes = Buffer.from(
    labels.flatMap((label) => [label.length, ...Buffer.from(label, 'latin1')]).concat(0),
  );
  const fits = labels.every(({ length }) => length > 0 && length <= labelBytesMax);
  if (fits && bytes.length <= nameBytesMax) return bytes;
  throw new ShoalError('invalid_argument', 'a DNS name is too long or has an empty label');
}

export interface NewRecord {
  readonly name: string;
  readonly type: number;
  readonly recordClass: number;
  /** In seconds, below 65,536. */
  readonly ttl: number;
  readonly data: Buffer;
}

export function record({ name, type, recordClass, ttl, data }: NewRecord): Buffer {
  return Buffer.concat([wireName(name), uint16(type, recordClass, 0, ttl, data.length), data]);
}

/** Returns the name in lower case, and where it ends. Throws `RangeError` if it is malformed. */
export function readName(bytes: Buffer, start: number): { name: string; end: number } {
  const labels: string[] = [];
  let end: number | undefined;
  let at = start;
  // The limit also ends a cycle of pointers.
  for (let steps = 0; steps < nameBytesMax; steps++) {
    const length = bytes.readUInt8(at);
    if (length === 0) return { name: labels.join('.').toLowerCase(), end: end ?? at + 1 };
    if (length >= pointerMark) {
      end ??= at + 2;
      at = bytes.readUInt16BE(at) & 0x3fff;
    } else {
      labels.push(bytes.toString('latin1', at + 1, at + 1 + length));
      at += 1 + length;
    }
  }
  throw new RangeError('a name does not end');
}

export interface RecordPlace {
  readonly name: string;
  readonly type: number;
  readonly recordClass: number;
  readonly start: number;
  readonly dataAt: number;
  readonly end: number;
}

export interface DnsMessage {
  readonly bytes: Buffer;
  readonly id: number;
  readonly responseCode: number;
  /** Of all sections, in order. */
  readonly records: readonly RecordPlace[];
}

/** Throws `RangeError` if the message is cut off or malformed. */
export function readMessage(bytes: Buffer): DnsMessage {
  const field = (index: number): number => bytes.readUInt16BE(2 * index);
  let at = headerBytes;
  for (let left = field(2); left > 0; left--) at = readName(bytes, at).end + 4;
  const records: RecordPlace[] = [];
  for (let left = field(3) + field(4) + field(5); left > 0; left--) {
    const { name, end: typeAt } = readName(bytes, at);
    const [type, recordClass] = [bytes.readUInt16BE(typeAt), bytes.readUInt16BE(typeAt + 2)];
    const dataAt = typeAt + 10;
    const end = dataAt + bytes.readUInt16BE(dataAt - 2);
    records.push({ name, type, recordClass, start: at, dataAt, end });
    at = end;
  }
  return { bytes, id: field(0), responseCode: field(1) & 0xf, records };
}
