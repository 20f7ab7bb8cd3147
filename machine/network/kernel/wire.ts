/** Encodes the values in netlink messages, and leaves out absent attributes. Pure. */
import { ShoalError } from '#lib/errors';
import * as format from '#lib/linux/netlink-format';

export { inet, inet6 } from '#lib/linux/netlink-format';

/** NLM_F_* of linux/netlink.h. */
export const flag = {
  replace: 0x100,
  exclusive: 0x200,
  create: 0x400,
  append: 0x800,
} as const;

/** Optional attributes are passed as `undefined` or `false`. */
export type Bytes = Buffer | undefined | false;

export function concat(parts: readonly Bytes[]): Buffer {
  return Buffer.concat(parts.filter((part) => typeof part === 'object'));
}

export function bigEndian(value: number, bytes = 4): Buffer {
  const buffer = Buffer.allocUnsafe(bytes);
  buffer.writeUIntBE(value, 0, bytes);
  return buffer;
}

export function littleEndian(value: number, bytes = 4): Buffer {
  return bigEndian(value, bytes).reverse();
}

export function octets(...values: readonly number[]): Buffer {
  return Buffer.from(values);
}

export function terminated(text: string): Buffer {
  return Buffer.from(`${text}\0`);
}

/** Fills up to a multiple of four bytes. */
export function padded(data: Buffer): Buffer {
  return data.length % 4 === 0 ? data : Buffer.concat([data], format.aligned(data.length));
}

export function hardwareOf(text: string): Buffer {
  const bytes = Buffer.from(text.replaceAll(':', ''), 'hex');
  if (bytes.length !== 6) throw new ShoalError('internal', `${text} is not a hardware address`);
  return bytes;
}

export interface Prefix {
  readonly family: number;
  readonly address: Buffer;
  readonly length: number;
}

/** From `ADDRESS` or `ADDRESS/LENGTH`. */
export function prefixOf(text: string): Prefix {
  const [start = '', lengthText] = text.split('/');
  const address = format.addressBytes(start);
  const bits = 8 * (address?.length ?? 0);
  const length = Number.parseInt(lengthText ?? `${bits}`, 10);
  if (address === undefined || !(length >= 0 && length <= bits))
    throw new ShoalError('internal', `${text} is not an IP address or subnet`);
  return { family: bits === 32 ? format.inet : format.inet6, address, length };
}

export function addressOf(text: string): Buffer {
  return prefixOf(text).address;
}

export function attribute(type: number, ...parts: readonly Bytes[]): Buffer {
  return format.attribute(type, concat(parts));
}

/** An attribute, if there is a value. */
export function optional<T>(
  type: number,
  value: T | undefined,
  encode: (value: T) => Buffer,
): Bytes {
  return value !== undefined && attribute(type, encode(value));
}

export function nested(type: number, ...attributes: readonly Bytes[]): Buffer {
  return format.nested(type, concat(attributes));
}

/** The socket sets the sequence number. */
export function message(type: number, flags: number, ...parts: readonly Bytes[]): Buffer {
  return format.message(type, flags, concat(parts));
}
