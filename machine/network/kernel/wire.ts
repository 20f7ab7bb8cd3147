/** Encodes the values in netlink messages. Pure. */
import { ShoalError } from '#lib/errors';
import {
  addressBytes,
  aligned,
  attribute,
  type Bytes,
  inet,
  inet6,
} from '#lib/linux/netlink-format';

/** NLM_F_* of linux/netlink.h. */
export const flag = {
  replace: 0x100,
  exclusive: 0x200,
  create: 0x400,
  append: 0x800,
} as const;

export function bigEndian(value: number, bytes = 4): Buffer {
  const buffer = Buffer.allocUnsafe(bytes);
  buffer.writeUIntBE(value, 0, bytes);
  return buffer;
}

export function littleEndian(value: number, bytes = 4): Buffer {
  const buffer = Buffer.allocUnsafe(bytes);
  buffer.writeUIntLE(value, 0, bytes);
  return buffer;
}

export function octets(...values: readonly number[]): Buffer {
  return Buffer.from(values);
}

export function terminated(text: string): Buffer {
  return Buffer.from(`${text}\0`);
}

/** Fills up to a multiple of four bytes. */
export function padded(data: Buffer): Buffer {
  return data.length % 4 === 0 ? data : Buffer.concat([data], aligned(data.length));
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
  const address = addressBytes(start);
  const bits = 8 * (address?.length ?? 0);
  const length = Number.parseInt(lengthText ?? `${bits}`, 10);
  if (address === undefined || !(length >= 0 && length <= bits))
    throw new ShoalError('internal', `${text} is not an IP address or subnet`);
  return { family: bits === 32 ? inet : inet6, address, length };
}

export function addressOf(text: string): Buffer {
  return addressBytes(text) ?? prefixOf(text).address;
}

/** An attribute, if there is a value. */
export function optional<T>(
  type: number,
  value: T | undefined,
  encode: (value: T) => Buffer,
): Bytes {
  return value !== undefined && attribute(type, encode(value));
}
