/**
 * Encodes netlink messages for little-endian machines. Messages are hexadecimal text, because they
 * travel to the relay in lines and contain placeholders that only the relay can fill. Pure.
 */
import { parseIp } from '#lib/ip/ip-block';

export type Hex = string;

/** The relay replaces these by the index of a device and by the descriptor of a namespace. */
export const deviceIndex: Hex = 'iiiiiiii';
export const namespaceDescriptor: Hex = 'nnnnnnnn';

/** NLM_F_* of linux/netlink.h. */
export const flag = {
  request: 0x1,
  replace: 0x100,
  exclusive: 0x200,
  dump: 0x300,
  create: 0x400,
  append: 0x800,
} as const;

export const inet = 2;
export const inet6 = 10;
const nestedFlag = 0x8000;
const messageHeaderBytes = 16;
const attributeHeaderBytes = 4;

/** Thrown for input that has no encoding here. The program that knows all of it gets it instead. */
export class Unsupported extends Error {}

export function unsupported(): never {
  throw new Unsupported();
}

/** The result of `encode`; undefined if it meets unsupported input. */
export function ifSupported<T>(encode: () => T): T | undefined {
  try {
    return encode();
  } catch (error) {
    if (error instanceof Unsupported) return undefined;
    throw error;
  }
}

export function bigEndian(value: number, bytes = 4): Hex {
  if (!Number.isInteger(value) || value < 0 || value >= 256 ** bytes) unsupported();
  return value.toString(16).padStart(2 * bytes, '0');
}

export function littleEndian(value: number, bytes = 4): Hex {
  const digits = bigEndian(value, bytes);
  let result = '';
  for (let at = digits.length; at > 0; at -= 2) result += digits.slice(at - 2, at);
  return result;
}

export function octets(...values: readonly number[]): Hex {
  return values.map((value) => bigEndian(value, 1)).join('');
}

export function hexOf(text: string): Hex {
  return Buffer.from(text).toString('hex');
}

export function terminated(text: string): Hex {
  return `${hexOf(text)}00`;
}

/** Fills up to a multiple of four bytes. */
export function padded(data: Hex): Hex {
  return data.padEnd(8 * Math.ceil(data.length / 8), '0');
}

export interface Prefix {
  readonly family: typeof inet | typeof inet6;
  readonly address: Hex;
  readonly length: number;
}

/** From `ADDRESS` or `ADDRESS/LENGTH`. */
export function prefixOf(text: string): Prefix {
  const [, address = '', length] = /^([^/]+)(?:\/(\d+))?$/.exec(text) ?? [];
  const { family, value } = parseIp(address) ?? unsupported();
  const bits = family === 4 ? 32 : 128;
  return {
    family: family === 4 ? inet : inet6,
    address: value.toString(16).padStart(bits / 4, '0'),
    length: Number(length ?? bits),
  };
}

/** One address, which must be of `family` if that is given. */
export function addressOf(text: string, family?: number): Hex {
  const prefix = prefixOf(text);
  if (text.includes('/') || (family !== undefined && family !== prefix.family)) unsupported();
  return prefix.address;
}

export function attribute(type: number, data: Hex): Hex {
  const length = attributeHeaderBytes + data.length / 2;
  return littleEndian(length, 2) + littleEndian(type, 2) + padded(data);
}

export function nested(type: number, ...attributes: readonly Hex[]): Hex {
  return attribute(type | nestedFlag, attributes.join(''));
}

/** Sequence number and port are zero: the relay has one request at a time in the kernel. */
export function message(type: number, flags: number, ...parts: readonly Hex[]): Hex {
  const body = parts.join('');
  const length = littleEndian(messageHeaderBytes + body.length / 2);
  const header = length + littleEndian(type, 2) + littleEndian(flags | flag.request, 2);
  return header.padEnd(2 * messageHeaderBytes, '0') + body;
}

/** The bodies of the messages of one type in an answer of the kernel. */
export function bodiesIn(bytes: Buffer, type: number): Buffer[] {
  const bodies: Buffer[] = [];
  for (let at = 0; at + messageHeaderBytes <= bytes.length; ) {
    const length = Math.max(messageHeaderBytes, bytes.readUInt32LE(at));
    if (bytes.readUInt16LE(at + 4) === type)
      bodies.push(bytes.subarray(at + messageHeaderBytes, at + length));
    at += 4 * Math.ceil(length / 4);
  }
  return bodies;
}

/** The data of the attribute at a path of types through nested attributes. */
export function attributeIn(bytes: Buffer, ...path: readonly number[]): Buffer | undefined {
  const [type, ...rest] = path;
  if (type === undefined) return bytes;
  for (let at = 0; at + attributeHeaderBytes <= bytes.length; ) {
    const length = Math.max(attributeHeaderBytes, bytes.readUInt16LE(at));
    if ((bytes.readUInt16LE(at + 2) & ~nestedFlag) === type)
      return attributeIn(bytes.subarray(at + attributeHeaderBytes, at + length), ...rest);
    at += 4 * Math.ceil(length / 4);
  }
  return undefined;
}
