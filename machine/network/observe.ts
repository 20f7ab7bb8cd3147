/**
 * Lists namespaces, nftables tables, and the node's links and routes. The state that is compared
 * with a desired one is read by sandbox/observe.ts.
 */
import { readdir } from 'node:fs/promises';
import { must } from '#lib/assert';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { type RunCommand, requireFinished } from './command.ts';
import type { Kernel } from './kernel/kernel.ts';
import type { ObservedNamespace, PublishedPort, TransportProtocol } from './types.ts';

/** The node's links, addresses and main routing table. Throws `unavailable`. */
export async function observeNode(kernel: Kernel): Promise<ObservedNamespace> {
  const { links, addresses, routes } = must(await kernel.read(undefined), 'the node has one');
  return {
    links: new Map(links.map(({ name, isUp }) => [name, { isUp }])),
    addresses: new Set(addresses.map(({ device, address }) => `${device} ${address}`)),
    routes: routes
      .filter(({ table }) => table === undefined)
      .map(({ destination, device, via, type }) => ({
        destination: destination === '::/0' ? 'default' : destination,
        device,
        via,
        isUnreachable: type === 'unreachable',
      })),
  };
}

/** Attempts of a reading that the daemon needs in order to start. */
const readAttemptsMax = 5;

/** Repeats a reading of the kernel that has timed out or could not run. */
export async function readPatiently<T>(read: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read();
    } catch (error) {
      if (attempt === readAttemptsMax || !isShoalError(error, 'unavailable')) throw error;
    }
  }
}

/** Names of our network namespaces. Throws `unavailable`. */
export async function listNamespaces(
  netnsDirectory: string,
  prefix: string,
): Promise<ReadonlySet<string>> {
  try {
    const names = await readdir(netnsDirectory);
    return new Set(names.filter((name) => name.startsWith(prefix)));
  } catch (error) {
    // `ip netns add` creates the directory with the first namespace.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return new Set();
    const message = `the network namespaces cannot be listed now: ${explain(error)}`;
    throw new ShoalError('unavailable', message, { cause: error });
  }
}

/** The nftables table as text; empty when it does not exist. Throws `unavailable`. */
export async function listTable(
  run: RunCommand,
  netnsPath: string | undefined,
  family: string,
  table: string,
): Promise<string> {
  const args = ['list', 'table', family, table];
  const result =
    netnsPath === undefined
      ? await run('nft', args, '')
      : await run('nsenter', [`--net=${netnsPath}`, 'nft', ...args], '');
  return requireFinished('nft', result).code === 0 ? result.stdout : '';
}

/** The table's text without the elements of its sets and maps, which change often. */
export function withoutElements(table: string): string {
  return table.replaceAll(/\n\s*elements = \{[^}]*\}/g, '');
}

/** The IPv4 addresses in one of the sets of the sandbox's table. */
export function parseMembers(table: string, set: 'closed' | 'bridged'): ReadonlySet<string> {
  const elements = new RegExp(`set ${set} \\{[^{}]*elements = \\{([^}]*)\\}`).exec(table)?.[1];
  return new Set(elements?.match(/[\d.]+/g) ?? []);
}

/** The published ports in the text of the node's table. */
export function parsePorts(table: string): { address: string; port: PublishedPort }[] {
  const maps = table.matchAll(/map (tcp|udp|sctp)_(?:ports|bound) \{[^{}]*elements = \{([^}]*)\}/g);
  return [...maps].flatMap(([, protocol, elements = '']) =>
    [...elements.matchAll(/(?:([\da-f.:]+) \. )?(\d+) : ([\da-f.:]+) \. (\d+)/g)].map(
      ([, hostIp, publishedPort, address = '', targetPort]) => ({
        address,
        port: {
          protocol: protocol as TransportProtocol,
          publishedPort: Number(publishedPort),
          targetPort: Number(targetPort),
          ...(hostIp === undefined ? {} : { hostIp }),
        },
      }),
    ),
  );
}
