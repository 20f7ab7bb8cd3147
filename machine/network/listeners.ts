/**
 * Reads the ports on which processes of the node listen from /proc/net. These files show the
 * namespace of the reader; the agent runs in the node's own.
 */
import { isIPv6 } from 'node:net';
import { explain, ShoalError } from '#lib/errors';
import { formatIp } from '#lib/ip/ip-block';
import { ownLoopback } from '#lib/ip/own-loopback';
import { parseTableAddress } from '#lib/ip/tcp-table';
import type { TransportProtocol } from './types.ts';

export interface HostListener {
  readonly protocol: TransportProtocol;
  readonly port: number;
  /** The address without the port; IPv6 as the kernel prints it. */
  readonly host: string;
  /** For error messages: `0.0.0.0:8080`. */
  readonly address: string;
}

/** Reads a file of /proc/net; undefined when the kernel does not have it. */
export type ReadProcNet = (name: string) => Promise<string | undefined>;

const tables = [
  { name: 'tcp', protocol: 'tcp' },
  { name: 'tcp6', protocol: 'tcp' },
  { name: 'udp', protocol: 'udp' },
  { name: 'udp6', protocol: 'udp' },
] as const;

/** The socket states that accept new peers: LISTEN for TCP, unconnected for UDP. */
const openStates = { tcp: '0A', udp: '07' } as const;

/** Throws `unavailable` when the tables cannot be read now. */
export async function listListeners(read: ReadProcNet): Promise<HostListener[]> {
  const found = await Promise.all(
    tables.map(async ({ name, protocol }) => parseListeners(await textOf(name, read), protocol)),
  );
  // Published ports do not answer on that address, so they conflict with nothing there.
  return found.flat().filter(({ host }) => host !== ownLoopback);
}

async function textOf(name: string, read: ReadProcNet): Promise<string> {
  try {
    return (await read(name)) ?? '';
  } catch (error) {
    const message = `the listening ports of the node cannot be read now: ${explain(error)}`;
    throw new ShoalError('unavailable', message, { cause: error });
  }
}

/** After the header, each line has a number, the local and the remote address, and the state. */
export function parseListeners(text: string, protocol: 'tcp' | 'udp'): HostListener[] {
  // A leader has a line for each node. Skip these before the slow split into columns.
  const stateColumn = ` ${openStates[protocol]} `;
  return text
    .split('\n')
    .slice(1)
    .filter((line) => line.includes(stateColumn))
    .flatMap((line) => {
      const [, local = '', , state = ''] = line.trim().split(/\s+/);
      const [addressHex = '', portHex = ''] = local.split(':');
      if (state !== openStates[protocol] || portHex === '') return [];
      const port = Number.parseInt(portHex, 16);
      const host = formatIp(parseTableAddress(addressHex));
      const address = isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
      return [{ protocol, port, host, address }];
    });
}
