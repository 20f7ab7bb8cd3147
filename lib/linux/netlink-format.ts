/** Encodes and decodes netlink's messages and attributes, for little-endian machines. Pure. */
import { isIPv4 } from 'node:net';
import { formatIp, parseIp } from '../ip/ip-block.ts';

export const inet = 2;
export const inet6 = 10;
export const dumpFlag = 0x300;
export const headerBytes = 16;
const requestFlag = 0x1;
export const nestedFlag = 0x8000;
const typeMask = 0x3fff;
export const attributeHeaderBytes = 4;

export const aligned = (length: number): number => (length + 3) & ~3;

/** Optional attributes are passed as `undefined` or `false`. */
export type Bytes = Uint8Array | undefined | false;

export function concat(parts: readonly Bytes[]): Buffer {
  return joined(0, parts, lengthOf(parts));
}

function lengthOf(parts: readonly Bytes[]): number {
  let length = 0;
  for (const part of parts) length += part ? part.length : 0;
  return length;
}

/**
 * Copies the parts to `start` in a buffer of `size` bytes, whose other bytes are zero. It comes
 * from the pool: a chain with many backends has thousands of small attributes.
 */
function joined(start: number, parts: readonly Bytes[], size: number): Buffer {
  const bytes = Buffer.allocUnsafe(size);
  let at = 0;
  while (at < start) bytes[at++] = 0;
  for (const part of parts) {
    if (!part) continue;
    bytes.set(part, at);
    at += part.length;
  }
  while (at < size) bytes[at++] = 0;
  return bytes;
}

/** The socket sets the sequence number. */
export function message(type: number, flags: number, ...parts: readonly Bytes[]): Buffer {
  const bytes = joined(headerBytes, parts, headerBytes + lengthOf(parts));
  bytes.writeUInt32LE(bytes.length);
  bytes.writeUInt16LE(type, 4);
  bytes.writeUInt16LE(flags | requestFlag, 6);
  return bytes;
}

export function attribute(type: number, ...parts: readonly Bytes[]): Buffer {
  const length = attributeHeaderBytes + lengthOf(parts);
  const bytes = joined(attributeHeaderBytes, parts, aligned(length));
  bytes.writeUInt16LE(length);
  bytes.writeUInt16LE(type, 2);
  return bytes;
}

export function nested(type: number, ...attributes: readonly Bytes[]): Buffer {
  return attribute(type | nestedFlag, ...attributes);
}

/** The 4 or 16 bytes of an IP address; undefined for other text. */
export function addressBytes(text: string): Buffer | undefined {
  if (isIPv4(text)) return ipv4Bytes(text);
  const ip = parseIp(text);
  return ip && Buffer.from(ip.value.toString(16).padStart(ip.family === 4 ? 8 : 32, '0'), 'hex');
}

function ipv4Bytes(text: string): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  let [at, value] = [0, 0];
  for (const character of text) {
    if (character === '.') [at, value] = [at + 1, 0];
    else value = 10 * value + Number(character);
    bytes[at] = value;
  }
  return bytes;
}

/** The attributes that follow a fixed header. Each reader returns undefined for a missing one. */
export class Attributes {
  readonly #bytes: Buffer;
  readonly #start: number;

  constructor(bytes: Buffer, start = 0) {
    this.#bytes = bytes;
    this.#start = start;
  }

  bytes(type: number): Buffer | undefined {
    const bytes = this.#bytes;
    for (let at = this.#start; at + attributeHeaderBytes <= bytes.length;) {
      const length = Math.max(attributeHeaderBytes, bytes.readUInt16LE(at));
      if ((bytes.readUInt16LE(at + 2) & typeMask) === type)
        return bytes.subarray(at + attributeHeaderBytes, at + length);
      at += aligned(length);
    }
    return undefined;
  }

  /** Empty if the attribute is missing. */
  nested(type: number): Attributes {
    return new Attributes(this.bytes(type) ?? Buffer.alloc(0));
  }

  number(type: number): number | undefined {
    return this.bytes(type)?.readUInt32LE(0);
  }

  text(type: number): string | undefined {
    return this.bytes(type)?.toString().split('\0', 1)[0];
  }

  /** An IP address, in the spelling of `formatIp`. */
  address(type: number): string | undefined {
    const bytes = this.bytes(type);
    if (bytes?.length === 4) return bytes.join('.');
    if (bytes?.length !== 16) return undefined;
    return formatIp({ family: 6, value: BigInt(`0x${bytes.toString('hex')}`) });
  }

  hardware(type: number): string | undefined {
    return this.bytes(type)?.toString('hex').match(/../g)?.join(':');
  }
}
