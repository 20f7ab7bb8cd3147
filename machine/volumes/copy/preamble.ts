/**
 * What the ends of a remote pass tell each other before rsync begins. The receiver greets, the sender
 * announces the pass and sends the paths of the changed files, and the receiver answers with one byte
 * when it has marked them.
 */
import { ShoalError } from '#lib/errors';
import type { Tuning } from './rsync.ts';
import type { ByteReader } from './streams.ts';

/** A token names a pass. It is random, and written in hexadecimal. */
export const tokenBytes = 16;
export const noToken = '00'.repeat(tokenBytes);
/** Raise it when the ends of two releases cannot work together. */
const version = 1;
const sizeBytes = 6;
/** Version, flags, token and size. */
const messageBytes = 2 + tokenBytes + sizeBytes;
/** The receiver stores the list. This is enough for ten million files. */
export const listBytesMax = 2 ** 30;

export interface Greeting {
  /** The last pass into this copy, if it succeeded and the daemon has run ever since. */
  readonly basis: string;
  readonly hasZstd: boolean;
}

export interface Announcement extends Tuning {
  readonly token: string;
  /** The size of the paths that follow; undefined if any file may have changed. */
  readonly listBytes: number | undefined;
}

interface Message {
  readonly flags: readonly boolean[];
  readonly token: string;
  readonly size: number;
}

export function encodeGreeting({ basis, hasZstd }: Greeting): Uint8Array {
  return encode({ flags: [hasZstd], token: basis, size: 0 });
}

export async function readGreeting(reader: ByteReader): Promise<Greeting> {
  const { flags, token } = await read(reader);
  return { basis: token, hasZstd: flags[0] === true };
}

export function encodeAnnouncement(announcement: Announcement): Uint8Array {
  const { token, listBytes, isSparse, isCompressed } = announcement;
  const flags = [listBytes !== undefined, isSparse, isCompressed];
  return encode({ flags, token, size: listBytes ?? 0 });
}

export async function readAnnouncement(reader: ByteReader): Promise<Announcement> {
  const { flags, token, size } = await read(reader);
  const [hasList = false, isSparse = false, isCompressed = false] = flags;
  if (size > listBytesMax) {
    const message = `the other node lists ${size} bytes of paths, and the limit is ${listBytesMax}`;
    throw new ShoalError('invalid_argument', message);
  }
  return { token, listBytes: hasList ? size : undefined, isSparse, isCompressed };
}

function encode({ flags, token, size }: Message): Uint8Array {
  const bytes = Buffer.alloc(messageBytes);
  bytes[0] = version;
  bytes[1] = flags.reduce((bits, flag, at) => bits | (Number(flag) << at), 0);
  bytes.write(token, 2, 'hex');
  bytes.writeUIntBE(size, 2 + tokenBytes, sizeBytes);
  return bytes;
}

async function read(reader: ByteReader): Promise<Message> {
  const bytes = await reader.read(messageBytes);
  if (bytes[0] !== version) {
    const message = 'the other node copies volumes in another way: run one release on both nodes';
    throw new ShoalError('failed_precondition', message);
  }
  return {
    flags: Array.from({ length: 8 }, (_, at) => (bytes.readUInt8(1) & (1 << at)) !== 0),
    token: bytes.toString('hex', 2, 2 + tokenBytes),
    size: bytes.readUIntBE(2 + tokenBytes, sizeBytes),
  };
}
