/** Deletes tracked connections, see linux/netfilter/nfnetlink_conntrack.h. */
import { constants } from 'node:os';
import { must } from '#lib/assert';
import { readSysctl } from '#lib/linux/namespaces';
import { isErrno, SystemError } from '#lib/linux/native';
import { type NetlinkSocket, withNetlink } from '#lib/linux/netlink';
import {
  Attributes,
  addressBytes,
  attribute,
  dumpFlag,
  inet,
  message,
  nested,
} from '#lib/linux/netlink-format';
import type { UdpFlowFilter } from './operations.ts';

const command = { get: 0x101, delete: 0x102, count: 0x105 } as const;
const cta = { original: 1, reply: 2, id: 12, zone: 18, filter: 25 } as const;
const tuple = { ip: 1, source4: 1, destination4: 2, source6: 3, destination6: 4 } as const;
const transport = { attribute: 2, protocol: 1, destinationPort: 3, udp: 17 } as const;
const filter = { replyFields: 2, source: 1 } as const;
const headerBytes = 4;

/** Each address is a walk through the kernel's table. For more, one list costs less. */
const flushedAddressesMax = 8;
/** The errors of this many deletions fit the default receive buffer. */
const deletionsPerBatchMax = 128;

const header = (family: number): Buffer => Buffer.of(family, 0, 0, 0);

/** Deletes the connections whose replies come from one of the addresses. Errors: `SystemError`. */
export async function deleteFlows(
  netnsPath: string | undefined,
  addresses: readonly string[],
): Promise<void> {
  // Even for an empty list, the kernel would walk the table that all namespaces share.
  if (addresses.length === 0 || !hasFlows(netnsPath)) return;
  const targets = addresses.map((text) => must(addressBytes(text), `${text} is an address`));
  await withNetlink('netfilter', netnsPath, async (socket) => {
    if (targets.length <= flushedAddressesMax && targets.every(({ length }) => length === 4)) {
      const { failures } = await socket.send(targets.map(flush), 'slow');
      if (failures.length === 0) return;
    }
    const sources = hexSet(addresses);
    await deleteListed(socket, (entry) => sources.has(replySource(entry)));
  });
}

/** Errors: `SystemError`. */
export async function deleteUdpFlows(
  netnsPath: string | undefined,
  flows: UdpFlowFilter,
): Promise<void> {
  if (!hasFlows(netnsPath)) return;
  const ports = new Set(flows.ports);
  const [addresses, spared] = [hexSet(flows.addresses), hexSet(flows.spared)];
  const isChosen = (entry: Attributes): boolean => {
    const original = entry.nested(cta.original);
    const [ip, ends] = [original.nested(tuple.ip), original.nested(transport.attribute)];
    const destination = ip.bytes(tuple.destination4) ?? ip.bytes(tuple.destination6);
    return (
      ends.bytes(transport.protocol)?.[0] === transport.udp &&
      ports.has(ends.bytes(transport.destinationPort)?.readUInt16BE() ?? 0) &&
      addresses.has(destination?.toString('hex') ?? '') &&
      !spared.has(replySource(entry))
    );
  };
  await withNetlink('netfilter', netnsPath, (socket) => deleteListed(socket, isChosen));
}

function hexSet(addresses: readonly string[]): ReadonlySet<string> {
  return new Set(addresses.flatMap((text) => addressBytes(text)?.toString('hex') ?? []));
}

/** In hexadecimal. */
function replySource(entry: Attributes): string {
  const reply = entry.nested(cta.reply).nested(tuple.ip);
  return (reply.bytes(tuple.source4) ?? reply.bytes(tuple.source6))?.toString('hex') ?? '';
}

/** Errors: `SystemError` if the kernel has no netlink interface for tracked connections. */
export async function checkFlows(netnsPath: string | undefined): Promise<void> {
  const { failures } = await withNetlink('netfilter', netnsPath, (socket) =>
    // The request may load a module.
    socket.send([message(command.count, 0, header(0))], 'quick'),
  );
  for (const { errno, text } of failures)
    throw new SystemError('count tracked connections', errno, text);
}

function hasFlows(netnsPath: string | undefined): boolean {
  try {
    return readSysctl(netnsPath, 'net.netfilter.nf_conntrack_count') !== '0';
  } catch (error) {
    // The namespace is gone, or the kernel has not loaded connection tracking.
    if (isErrno(error, 'ENOENT')) return false;
    throw error;
  }
}

/**
 * Deletes the entries whose replies come from an IPv4 address. This is much faster than a list,
 * which locks even the empty buckets of the table. Kernels that cannot filter a deletion take the
 * address for an incomplete connection, and refuse it.
 */
function flush(address: Buffer): Buffer {
  const reply = nested(cta.reply, nested(tuple.ip, attribute(tuple.source4, address)));
  const fields = attribute(filter.replyFields, Buffer.of(filter.source, 0, 0, 0));
  return message(command.delete, 0, header(inet), reply, nested(cta.filter, fields));
}

async function deleteListed(
  socket: NetlinkSocket,
  isChosen: (entry: Attributes) => boolean,
): Promise<void> {
  // One request for all families, so that the kernel walks its table once.
  const listed = await socket.dump(message(command.get, dumpFlag, header(0)), 'slow', ({ body }) =>
    isChosen(new Attributes(body, headerBytes)),
  );
  for (let at = 0; at < listed.length; at += deletionsPerBatchMax) {
    const batch = listed.slice(at, at + deletionsPerBatchMax).map(({ body }) => deletion(body));
    const { failures } = await socket.send(batch, 'slow');
    // ENOENT: the connection has ended since it was listed.
    const failure = failures.find(({ errno }) => errno !== constants.errno.ENOENT);
    if (failure !== undefined)
      throw new SystemError('delete a tracked connection', failure.errno, failure.text);
  }
}

function deletion(entry: Buffer): Buffer {
  const attributes = new Attributes(entry, headerBytes);
  // Without this attribute, the message would delete all connections.
  const original = must(attributes.bytes(cta.original), 'a connection has addresses');
  // With the id, the kernel spares a newer connection between the same ports.
  const identity = [cta.id, cta.zone].flatMap((type) => {
    const data = attributes.bytes(type);
    return data === undefined ? [] : [attribute(type, data)];
  });
  const family = header(entry.readUInt8(0));
  return message(command.delete, 0, family, nested(cta.original, original), ...identity);
}
