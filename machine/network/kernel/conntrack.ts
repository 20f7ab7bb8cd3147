/** Lists and changes tracked connections, see linux/netfilter/nfnetlink_conntrack.h. */
import { constants } from 'node:os';
import { must } from '#lib/assert';
import { readSysctl } from '#lib/linux/namespaces';
import { isErrno, SystemError } from '#lib/linux/native';
import type { NetlinkSocket } from '#lib/linux/netlink';
import {
  Attributes,
  addressBytes,
  attribute,
  dumpFlag,
  message,
  nested,
} from '#lib/linux/netlink-format';

export const command = { change: 0x100, get: 0x101, delete: 0x102, count: 0x105 } as const;
export const cta = {
  original: 1,
  reply: 2,
  state: 4,
  mark: 8,
  id: 12,
  zone: 18,
  filter: 25,
} as const;
export const tuple = { ip: 1, source4: 1, destination4: 2, source6: 3, destination6: 4 } as const;
const transport = { attribute: 2, protocol: 1, sourcePort: 2, destinationPort: 3 } as const;
export const udp = 17;
const headerBytes = 4;
const noAddress = Buffer.alloc(0);

/** The errors of this many changes fit the default receive buffer. */
const changesPerBatchMax = 128;

export const header = (family: number): Buffer => Buffer.of(family, 0, 0, 0);

/** The packets of one direction as they arrive, before addresses are translated. */
export interface Tuple {
  readonly protocol: number;
  readonly source: Buffer;
  readonly destination: Buffer;
  readonly sourcePort: number;
  readonly destinationPort: number;
}

/** One entry of the kernel's table. It decodes only what is asked for. */
export class Flow {
  readonly #family: number;
  readonly #attributes: Attributes;

  constructor(body: Buffer) {
    this.#family = body.readUInt8(0);
    this.#attributes = new Attributes(body, headerBytes);
  }

  tuple(direction: 'original' | 'reply'): Tuple {
    const both = this.#attributes.nested(cta[direction]);
    const [ip, ports] = [both.nested(tuple.ip), both.nested(transport.attribute)];
    return {
      protocol: ports.bytes(transport.protocol)?.[0] ?? 0,
      source: ip.bytes(tuple.source4) ?? ip.bytes(tuple.source6) ?? noAddress,
      destination: ip.bytes(tuple.destination4) ?? ip.bytes(tuple.destination6) ?? noAddress,
      sourcePort: ports.bytes(transport.sourcePort)?.readUInt16BE() ?? 0,
      destinationPort: ports.bytes(transport.destinationPort)?.readUInt16BE() ?? 0,
    };
  }

  /** TCP_CONNTRACK_*; undefined for other protocols. */
  get tcpState(): number | undefined {
    return this.#attributes.nested(cta.state).nested(1).bytes(1)?.[0];
  }

  get mark(): number {
    return this.#attributes.bytes(cta.mark)?.readUInt32BE() ?? 0;
  }

  /** A message that changes or deletes this entry. */
  request(verb: 'change' | 'delete', ...changes: readonly Buffer[]): Buffer {
    // Without this attribute, a deletion would apply to all connections.
    const original = must(this.#attributes.bytes(cta.original), 'a connection has addresses');
    // With the id, a deletion spares a newer connection between the same ports.
    const identity = [cta.id, cta.zone].flatMap((type) => {
      const data = this.#attributes.bytes(type);
      return data === undefined ? [] : [attribute(type, data)];
    });
    const parts = [nested(cta.original, original), ...identity, ...changes];
    return message(command[verb], 0, header(this.#family), ...parts);
  }
}

export type AddressTest = (address: Buffer) => boolean;

export function oneOf(addresses: readonly string[]): AddressTest {
  const all = new Set(addresses.map((text) => addressBytes(text)?.toString('hex')));
  return (address) => all.has(address.toString('hex'));
}

/** Ask this first: even for an empty list, the kernel walks the table that all namespaces share. */
export function hasFlows(netnsPath: string | undefined): boolean {
  try {
    return readSysctl(netnsPath, 'net.netfilter.nf_conntrack_count') !== '0';
  } catch (error) {
    // The namespace is gone, or the kernel has not loaded connection tracking.
    if (isErrno(error, 'ENOENT')) return false;
    throw error;
  }
}

export async function listFlows(
  socket: NetlinkSocket,
  isChosen: (flow: Flow) => boolean,
): Promise<Flow[]> {
  // One request for all families, so that the kernel walks its table once.
  const request = message(command.get, dumpFlag, header(0));
  const listed = await socket.dump(request, 'slow', ({ body }) => isChosen(new Flow(body)));
  return listed.map(({ body }) => new Flow(body));
}

/** Sends messages of `Flow.request`. Errors: `SystemError`. */
export async function changeFlows(
  socket: NetlinkSocket,
  requests: readonly Buffer[],
): Promise<void> {
  for (let at = 0; at < requests.length; at += changesPerBatchMax) {
    const { failures } = await socket.send(requests.slice(at, at + changesPerBatchMax), 'slow');
    // ENOENT: the connection has ended since it was listed.
    const failure = failures.find(({ errno }) => errno !== constants.errno.ENOENT);
    if (failure !== undefined)
      throw new SystemError('change a tracked connection', failure.errno, failure.text);
  }
}
