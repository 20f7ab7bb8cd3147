/**
 * Reads from the kernel's TCP table which machines acknowledge our packets. A machine's kernel does
 * that even if its processes are stuck, so this tells a busy node from a dead one.
 */
import { endianness } from 'node:os';
import { type Ip, parseIp } from './ip-block.ts';

/** Returns the text of `/proc/net/tcp` or `/proc/net/tcp6`; undefined if the kernel lacks it. */
export type ReadTcpTable = (name: 'tcp' | 'tcp6') => Promise<string | undefined>;

/** Prefix of an IPv4-mapped IPv6 address; the last 32 bits are the IPv4 address. */
const mappedPrefix = 0xffffn;
const wordPattern = /[0-9A-F]{8}/g;

/** A canonical form of the address; undefined if the text is not an address. */
function canonicalAddress(address: string): string | undefined {
  const ip = parseIp(address);
  return ip && canonical(ip);
}

function canonical({ value }: Ip): string {
  return (value >> 32n === mappedPrefix ? value & 0xffffffffn : value).toString(16);
}

/** Parses an address in /proc/net. The kernel prints 32-bit words in the CPU's byte order. */
export function parseTableAddress(hex: string): Ip {
  const words = hex.match(wordPattern) ?? [];
  const bytes = words.map((word) =>
    endianness() === 'LE' ? Buffer.from(word, 'hex').reverse().toString('hex') : word,
  );
  return { family: words.length === 1 ? 4 : 6, value: BigInt(`0x${bytes.join('')}`) };
}

/**
 * Matches an established connection: remote address, unacknowledged bytes and number of
 * retransmissions. The table may have tens of thousands of lines, most of them in other states.
 */
const established = /: \S+ ([0-9A-F]+):\S+ 01 ([0-9A-F]+):\S+ \S+ +([0-9A-F]+)/g;

/**
 * Returns whether each connected machine acknowledges our packets. It does not if any connection
 * has retransmitted data that is still unacknowledged.
 */
function readPeers(table = ''): Map<string, boolean> {
  const peers = new Map<string, boolean>();
  for (const [, address = '', unacknowledged = '', resent = ''] of table.matchAll(established)) {
    const isSilent = Number.parseInt(unacknowledged, 16) > 0 && Number.parseInt(resent, 16) > 0;
    if (isSilent || !peers.has(address)) peers.set(address, !isSilent);
  }
  return new Map(
    [...peers].map(([address, answers]) => [canonical(parseTableAddress(address)), answers]),
  );
}

async function readAllPeers(read: ReadTcpTable): Promise<Map<string, boolean>> {
  const tables = await Promise.all([read('tcp'), read('tcp6')]);
  const peers = readPeers(tables[0]);
  for (const [key, answers] of readPeers(tables[1])) {
    peers.set(key, (peers.get(key) ?? true) && answers);
  }
  return peers;
}

/** Whether the machine at an address acknowledges our packets; undefined without a connection. */
export type PeerStates = (address: string) => boolean | undefined;

export async function readPeerStates(read: ReadTcpTable): Promise<PeerStates> {
  const peers = await readAllPeers(read);
  return (address) => peers.get(canonicalAddress(address) ?? '');
}

/**
 * True if there are connections to `address` and none has unacknowledged bytes. One round trip after
 * a write, this shows that the machine is up, long before the kernel would retransmit.
 */
export async function hasAcknowledgedAll(read: ReadTcpTable, address: string): Promise<boolean> {
  const tables = await Promise.all([read('tcp'), read('tcp6')]);
  const wanted = canonicalAddress(address);
  const own = [...tables.join('\n').matchAll(established)].filter(
    ([, remote = '']) => canonical(parseTableAddress(remote)) === wanted,
  );
  return own.length > 0 && own.every(([, , waiting = '']) => Number.parseInt(waiting, 16) === 0);
}
