/** Lists and deletes tracked connections, see linux/netfilter/nfnetlink_conntrack.h. Pure. */
import {
  attribute,
  attributeIn,
  bodiesIn,
  flag,
  type Hex,
  inet,
  littleEndian,
  message,
  nested,
  octets,
} from './wire.ts';

const command = { entry: 0x100, get: 0x101, delete: 0x102 } as const;
const cta = { original: 1, reply: 2, id: 12, zone: 18, filter: 25 } as const;
const tuple = { ip: 1, source4: 1, source6: 3 } as const;
const filter = { replyFields: 2, source: 1 } as const;
const headerBytes = 4;

/** Asks for the entries of all families, so that the kernel walks its table once. */
export const listFlows: Hex = message(command.get, flag.dump, octets(0, 0, 0, 0));

/**
 * Deletes the entries whose replies come from an IPv4 address. This is much faster than a list,
 * which locks even the empty buckets of the table. Kernels that cannot filter a deletion take the
 * address for an incomplete connection, and refuse it.
 */
export function flushFlows(address: Hex): Hex {
  const reply = nested(cta.reply, nested(tuple.ip, attribute(tuple.source4, address)));
  const fields = nested(cta.filter, attribute(filter.replyFields, littleEndian(filter.source)));
  return message(command.delete, 0, octets(inet, 0, 0, 0), reply, fields);
}

/** A message for each listed entry whose replies come from one of the addresses. */
export function flowDeletions(list: Buffer, addresses: ReadonlySet<Hex>): Hex[] {
  return bodiesIn(list, command.entry).flatMap((body) => {
    const family = body.readUInt8(0);
    const at = (...path: readonly number[]): Hex =>
      attributeIn(body.subarray(headerBytes), ...path)?.toString('hex') ?? '';
    const source = at(cta.reply, tuple.ip, family === inet ? tuple.source4 : tuple.source6);
    if (!addresses.has(source)) return [];
    // With the id, the kernel spares a newer connection between the same ports.
    const identity = [cta.id, cta.zone].map((type) => at(type) && attribute(type, at(type)));
    const original = nested(cta.original, at(cta.original));
    return [message(command.delete, 0, octets(family, 0, 0, 0), original, ...identity)];
  });
}
