/** Messages in the Graylog Extended Log Format, version 1.1. */

import { deflateSync, gzipSync } from 'node:zlib';
import { msPerSecond } from '#lib/time-units';
import type { GelfSettings } from '#model/logging/gelf-options';
import type { SentLine } from '../types.ts';

/** What each message says about the container. The names begin with `_`. */
export type GelfFields = Readonly<Record<string, string>>;

/** The levels of syslog. */
const levels = { stdout: 6, stderr: 3 } as const;

export function gelfMessage(line: SentLine, host: string, fields: GelfFields): Buffer {
  const message = {
    version: '1.1',
    host,
    short_message: line.text.toString(),
    timestamp: line.timeMs / msPerSecond,
    level: levels[line.stream],
    ...fields,
  };
  return Buffer.from(JSON.stringify(message));
}

/** Twice as fast as zlib's defaults for messages of a few hundred bytes, and as small. */
const smallMemory = { windowBits: 12, memLevel: 5, chunkSize: 2_048 };

export function compressGelf(
  message: Buffer,
  { compression, compressionLevel: level }: GelfSettings,
): Buffer {
  if (compression === 'none') return message;
  const options = { level, ...smallMemory };
  return compression === 'gzip' ? gzipSync(message, options) : deflateSync(message, options);
}

/** Small enough for a network that uses tunnels, as in Docker. */
const datagramBytesMax = 1_420;
/** The format's limit. */
const chunksMax = 128;
const chunkHeadBytes = 12;
const idBytes = 8;
const chunkMagic = [0x1e, 0x0f];

/**
 * Splits a message into datagrams. Returns none for a message that is too long for the format.
 * `createId` returns the bytes that the chunks of a message have in common.
 */
export function gelfDatagrams(
  message: Buffer,
  createId: (bytes: number) => Uint8Array,
): readonly Buffer[] {
  if (message.length <= datagramBytesMax) return [message];
  const dataBytes = datagramBytesMax - chunkHeadBytes;
  const count = Math.ceil(message.length / dataBytes);
  if (count > chunksMax) return [];
  const id = createId(idBytes);
  return Array.from({ length: count }, (_, index) => {
    const head = Buffer.from([...chunkMagic, ...id, index, count]);
    return Buffer.concat([head, message.subarray(index * dataBytes, (index + 1) * dataBytes)]);
  });
}
