/**
 * IPv4 and IPv6 addresses and CIDR blocks as numbers, for arithmetic on address pools. The `format`
 * functions return canonical text, which can be compared.
 */
import { isIPv4, isIPv6 } from 'node:net';
import { ShoalError } from '#lib/errors';

export type IpFamily = 4 | 6;

export interface Ip {
  readonly family: IpFamily;
  readonly value: bigint;
}

export interface IpBlock {
  readonly family: IpFamily;
  /** The first address: all host bits are zero. */
  readonly first: bigint;
  readonly prefix: number;
}

export function bitsOf(family: IpFamily): number {
  return family === 4 ? 32 : 128;
}

/** Returns undefined for text that is not an address. */
export function parseIp(text: string): Ip | undefined {
  if (isIPv4(text)) {
    const value = text.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
    return { family: 4, value: BigInt(value) };
  }
  if (!isIPv6(text) || text.includes('%')) return undefined;
  return { family: 6, value: joined(expandGroups(text), 16n) };
}

function joined(parts: readonly number[], bits: bigint): bigint {
  return parts.reduce((sum, part) => (sum << bits) | BigInt(part), 0n);
}

const groupCount = 8;
const groupShifts = [112n, 96n, 80n, 64n, 48n, 32n, 16n, 0n];

function expandGroups(text: string): number[] {
  const [left = '', right] = text.split('::');
  const head = parseGroups(left);
  const tail = right === undefined ? [] : parseGroups(right);
  const zeros = new Array<number>(groupCount - head.length - tail.length).fill(0);
  return [...head, ...zeros, ...tail];
}

function parseGroups(text: string): number[] {
  if (text === '') return [];
  return text.split(':').flatMap((group) => {
    if (!group.includes('.')) return [Number.parseInt(group, 16)];
    const [a = 0, b = 0, c = 0, d = 0] = group.split('.').map(Number);
    return [a * 256 + b, c * 256 + d];
  });
}

export function formatIp({ family, value }: Ip): string {
  if (family === 4) {
    const bits = Number(BigInt.asUintN(32, value));
    return `${bits >>> 24}.${(bits >>> 16) & 0xff}.${(bits >>> 8) & 0xff}.${bits & 0xff}`;
  }
  const groups = groupShifts.map((shift) => Number((value >> shift) & 0xffffn));
  const { at, length } = longestZeroRun(groups);
  const hex = (part: readonly number[]): string =>
    part.map((group) => group.toString(16)).join(':');
  if (length < 2) return hex(groups);
  return `${hex(groups.slice(0, at))}::${hex(groups.slice(at + length))}`;
}

function longestZeroRun(groups: readonly number[]): { at: number; length: number } {
  let best = { at: 0, length: 0 };
  let at = 0;
  for (const [index, group] of groups.entries()) {
    if (group !== 0) at = index + 1;
    else if (index + 1 - at > best.length) best = { at, length: index + 1 - at };
  }
  return best;
}

/** Parses CIDR text whose host bits may be set, and returns the block that contains the address. */
export function blockAround(text: string): IpBlock | undefined {
  return parseCidr(text)?.block;
}

function parseCidr(text: string): { ip: Ip; block: IpBlock } | undefined {
  const slash = text.indexOf('/');
  const length = text.slice(slash + 1);
  const ip = slash >= 0 && /^\d{1,3}$/.test(length) ? parseIp(text.slice(0, slash)) : undefined;
  if (ip === undefined) return undefined;
  const prefix = Number(length);
  const bits = bitsOf(ip.family);
  if (prefix > bits) return undefined;
  const hostBits = BigInt(bits - prefix);
  return { ip, block: { family: ip.family, first: (ip.value >> hostBits) << hostBits, prefix } };
}

/** Parses CIDR text. Returns undefined for other text and for a block with host bits set. */
export function parseIpBlock(text: string): IpBlock | undefined {
  const cidr = parseCidr(text);
  return cidr?.ip.value === cidr?.block.first ? cidr?.block : undefined;
}

/** Like `parseIpBlock`, but an address alone is a block of one. */
export function parseIpOrBlock(text: string): IpBlock | undefined {
  const ip = parseIp(text);
  return parseIpBlock(ip === undefined ? text : `${text}/${bitsOf(ip.family)}`);
}

/** Like `parseIpBlock`, but also undefined for IPv6. */
export function parseIpv4Block(text: string): IpBlock | undefined {
  const block = parseIpBlock(text);
  return block?.family === 4 ? block : undefined;
}

/** Throws `invalid_argument` unless the text is an IPv4 block in CIDR notation. */
export function requireIpv4Block(text: string): IpBlock {
  const block = parseIpv4Block(text);
  if (block !== undefined) return block;
  throw new ShoalError(
    'invalid_argument',
    `"${text}" is not a block of IPv4 addresses such as 10.240.4.0/23`,
  );
}

export function formatIpBlock({ family, first, prefix }: IpBlock): string {
  return `${formatIp({ family, value: first })}/${prefix}`;
}

/** Returns the number of addresses in the block. */
export function ipBlockSize({ family, prefix }: IpBlock): bigint {
  return 1n << BigInt(bitsOf(family) - prefix);
}

export function ipBlocksOverlap(left: IpBlock, right: IpBlock): boolean {
  if (left.family !== right.family) return false;
  return (
    left.first < right.first + ipBlockSize(right) && right.first < left.first + ipBlockSize(left)
  );
}

/** Returns whether `outer` contains all of `inner`. */
export function ipBlockCovers(outer: IpBlock, inner: IpBlock): boolean {
  return outer.prefix <= inner.prefix && ipBlocksOverlap(outer, inner);
}

export function ipBlockHas(block: IpBlock, { family, value }: Ip): boolean {
  return (
    family === block.family && value >= block.first && value < block.first + ipBlockSize(block)
  );
}
