/**
 * Reads the records of one file of Docker's log, which has etcd's format. A frame is a length of 8
 * bytes, a record with type (1), checksum (2) and data (3), and padding to a multiple of 8. Zeros
 * follow the last frame. The checksum runs over the data of all records, across files.
 */
import { Reader, readUint64 } from '#proto/codec/runtime';
import { crc32c } from './crc32c.ts';
import type { ReadFile } from './folder.ts';
import { recordBytesMax, sizeText } from './limits.ts';
import { damaged, tooLarge } from './problems.ts';
import { noBytes } from './wire.ts';

export const recordTypes = { member: 1, entry: 2, hardState: 3, seed: 4, snapshot: 5 } as const;
export const lengthBytes = 8;
const tags = { type: 0x08, checksum: 0x10, data: 0x1a } as const;
/** The length, three tags and three varints. */
const headBytesMax = lengthBytes + 3 + 30;
/** A power cut keeps or loses each sector of a write as a whole. */
const sectorBytes = 512;
/** Real records end in a nonce or a counter, so this many zeros show an unfinished write. */
const unwrittenBytesMin = 8;
const chunkBytes = 1024 * 1024;
/** A record that Docker is writing can look damaged once for its length, its head and its data. */
const readsMax = 4;
const zeros = Buffer.alloc(sectorBytes);

export interface LogRecord {
  readonly type: number;
  readonly data: Uint8Array;
  /** The file and the offset, for errors. */
  readonly place: string;
}

interface Head {
  readonly type: number;
  readonly checksum: number;
  /** Positions in the frame. */
  readonly dataStart: number;
  readonly dataEnd: number;
}

/** What lies at an offset. After `end` and `cut`, the file must have only zeros from `next` on. */
type Frame =
  | {
      readonly kind: 'record';
      readonly head: Head;
      readonly data: Uint8Array;
      readonly next: number;
    }
  | { readonly kind: 'end' | 'cut'; readonly next: number }
  | { readonly kind: 'damaged'; readonly why: string };

function isZero(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += sectorBytes) {
    const piece = bytes.subarray(at, at + sectorBytes);
    if (zeros.compare(piece, 0, piece.length, 0, piece.length) !== 0) return false;
  }
  return true;
}

export function paddingOf(length: number): number {
  return (lengthBytes - (length % lengthBytes)) % lengthBytes;
}

/** The length is little-endian. Its top byte is 0, or 0x80 plus the bytes of padding. */
function lengthOf(frame: Uint8Array): number | undefined {
  const length = frame.subarray(0, lengthBytes - 1).reduceRight((sum, byte) => sum * 256 + byte, 0);
  const padding = paddingOf(length);
  return frame[lengthBytes - 1] === (padding === 0 ? 0 : 0x80 + padding) ? length : undefined;
}

/** Returns undefined unless the record's own fields add up to the `length` of the frame. */
function headOf(frame: Uint8Array, length: number): Head | undefined {
  const end = lengthBytes + length;
  const reader = Reader.create(frame.subarray(0, end));
  reader.pos = lengthBytes;
  const read = (tag: number): number => {
    if (frame[reader.pos++] !== tag) throw new RangeError('unexpected field');
    return readUint64(reader);
  };
  try {
    const type = read(tags.type);
    const checksum = read(tags.checksum);
    const dataBytes = reader.pos === end ? 0 : read(tags.data);
    if (reader.pos + dataBytes !== end) return undefined;
    return { type, checksum, dataStart: reader.pos, dataEnd: end };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Whether a frame at `offset` ends in zeros, or has a sector of them, where data should be. */
function isPartlyWritten(frame: Uint8Array, offset: number, dataEnd: number): boolean {
  if (isZero(frame.subarray(dataEnd - unwrittenBytesMin))) return true;
  for (let at = lengthBytes; at < frame.length;) {
    const end = at + sectorBytes - ((offset + at) % sectorBytes);
    if (isZero(frame.subarray(at, end))) return true;
    at = end;
  }
  return false;
}

/** Whether the written bytes of a frame end before its head does. */
function isHeadOpen(written: Uint8Array, length: number | undefined): boolean {
  if (written.length <= lengthBytes) return true;
  // A tag and the last byte of a varint lack the top bit, so a whole head has six such bytes.
  const ended = written.subarray(lengthBytes).filter((byte) => byte < 0x80).length;
  return length !== undefined && ended < 6;
}

export class LogFile {
  /** The checksum of all records so far; undefined before the first seed. */
  checksum: number | undefined;
  /** Whether the last record is incomplete, as during a write or after a crash. */
  isCut = false;
  readonly #file: ReadFile;
  readonly #path: string;
  #offset = 0;
  #chunk = noBytes;
  #chunkOffset = 0;

  /** `checksum` is that at the end of the previous file, if it was read. */
  constructor(file: ReadFile, path: string, checksum: number | undefined) {
    this.#file = file;
    this.#path = path;
    this.checksum = checksum;
  }

  /** Returns the next record, or undefined at the end. Throws if the file is damaged. */
  async next(): Promise<LogRecord | undefined> {
    const place = `${this.#path} at byte ${this.#offset}`;
    let frame = await this.#checkedFrame(place);
    for (let read = 1; frame.kind === 'damaged' && read < readsMax; read++) {
      this.#chunk = noBytes;
      frame = await this.#checkedFrame(place);
    }
    if (frame.kind === 'damaged') throw damaged(place, frame.why);
    if (frame.kind !== 'record') {
      this.isCut = frame.kind === 'cut';
      return undefined;
    }
    this.#offset = frame.next;
    this.checksum = frame.head.checksum;
    return { type: frame.head.type, data: frame.data, place };
  }

  async #checkedFrame(place: string): Promise<Frame> {
    const frame = await this.#frame(place);
    if (frame.kind === 'record' || frame.kind === 'damaged') return frame;
    if (await this.#isEmptyFrom(frame.next)) return frame;
    return { kind: 'damaged', why: 'a record is incomplete, but the log goes on after it' };
  }

  async #frame(place: string): Promise<Frame> {
    const offset = this.#offset;
    const start = await this.#read(offset, headBytesMax);
    if (isZero(start.subarray(0, lengthBytes))) return { kind: 'end', next: offset };
    const length = lengthOf(start);
    const head = length === undefined ? undefined : headOf(start, length);
    if (head === undefined) {
      // Zeros, or the end of the file, may have taken the place of any part of the head.
      const written = start.findLastIndex((byte) => byte !== 0) + 1;
      if (isHeadOpen(start.subarray(0, written), length)) {
        return { kind: 'cut', next: offset + written };
      }
      return { kind: 'damaged', why: 'the length or the head of a record is wrong' };
    }
    if (head.dataEnd > recordBytesMax) {
      const what = `the record in ${place} has ${sizeText(head.dataEnd)}`;
      throw tooLarge(
        what,
        sizeText(recordBytesMax),
        'remove the largest service, or make it smaller',
      );
    }
    const size = head.dataEnd + paddingOf(head.dataEnd);
    const bytes = await this.#read(offset, size);
    const next = offset + size;
    if (bytes.length < size) return { kind: 'cut', next };
    const data = bytes.subarray(head.dataStart, head.dataEnd);
    if (this.#isIntact(head, data)) return { kind: 'record', head, data, next };
    if (isPartlyWritten(bytes, offset, head.dataEnd)) return { kind: 'cut', next };
    return { kind: 'damaged', why: 'the checksum of a record is wrong' };
  }

  /** A file begins with a seed, which repeats the checksum at the end of the previous file. */
  #isIntact({ type, checksum }: Head, data: Uint8Array): boolean {
    if ((type === recordTypes.seed) !== (this.#offset === 0)) return false;
    return checksum === crc32c(data, this.checksum ?? checksum);
  }

  /** Docker preallocates 64 MB. This reads the first chunk of them, and a sector of each other. */
  async #isEmptyFrom(offset: number): Promise<boolean> {
    const size = await this.#file.size();
    for (let at = offset; at < size; at += chunkBytes) {
      if (!isZero(await this.#file.read(at, at === offset ? chunkBytes : sectorBytes)))
        return false;
    }
    return true;
  }

  /** Returns fewer bytes at the end of the file. */
  async #read(offset: number, length: number): Promise<Uint8Array> {
    if (offset + length > this.#chunkOffset + this.#chunk.length) {
      this.#chunk = await this.#file.read(offset, Math.max(length, chunkBytes));
      this.#chunkOffset = offset;
    }
    const start = offset - this.#chunkOffset;
    return this.#chunk.subarray(start, start + length);
  }
}
