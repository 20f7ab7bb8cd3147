/** Deletes tracked connections. */
import { must } from '#lib/assert';
import { SystemError } from '#lib/linux/native';
import { type NetlinkSocket, withNetlink } from '#lib/linux/netlink';
import { addressBytes, attribute, inet, message, nested } from '#lib/linux/netlink-format';
import {
  changeFlows,
  command,
  cta,
  type Flow,
  hasFlows,
  header,
  listFlows,
  oneOf,
  tuple,
  udp,
} from './conntrack.ts';
import type { UdpFlowFilter } from './operations.ts';

const filter = { replyFields: 2, source: 1 } as const;

/** Each address is a walk through the kernel's table. For more, one list costs less. */
const flushedAddressesMax = 8;

/** Deletes the connections whose replies come from one of the addresses. Errors: `SystemError`. */
export async function deleteFlows(
  netnsPath: string | undefined,
  addresses: readonly string[],
): Promise<void> {
  if (addresses.length === 0 || !hasFlows(netnsPath)) return;
  const targets = addresses.map((text) => must(addressBytes(text), `${text} is an address`));
  await withNetlink('netfilter', netnsPath, async (socket) => {
    if (targets.length <= flushedAddressesMax && targets.every(({ length }) => length === 4)) {
      const { failures } = await socket.send(targets.map(flush), 'slow');
      if (failures.length === 0) return;
    }
    const isTarget = oneOf(addresses);
    await deleteListed(socket, (flow) => isTarget(flow.tuple('reply').source));
  });
}

/** Errors: `SystemError`. */
export async function deleteUdpFlows(
  netnsPath: string | undefined,
  flows: UdpFlowFilter,
): Promise<void> {
  if (!hasFlows(netnsPath)) return;
  const ports = new Set(flows.ports);
  const [isOwn, isSpared] = [oneOf(flows.addresses), oneOf(flows.spared)];
  const isChosen = (flow: Flow): boolean => {
    const { protocol, destination, destinationPort } = flow.tuple('original');
    const isForPort = protocol === udp && ports.has(destinationPort) && isOwn(destination);
    return isForPort && !isSpared(flow.tuple('reply').source);
  };
  await withNetlink('netfilter', netnsPath, (socket) => deleteListed(socket, isChosen));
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
  isChosen: (flow: Flow) => boolean,
): Promise<void> {
  const deletions = (await listFlows(socket, isChosen)).map((flow) => flow.request('delete'));
  await changeFlows(socket, deletions);
}
