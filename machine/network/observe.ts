/**
 * Lists namespaces, nftables tables, and the node's links and routes. The state that is compared
 * with a desired one is read by sandbox/observe.ts.
 */
import { readdir } from 'node:fs/promises';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { CommandResult, RunCommand } from './command.ts';
import { requireFinished } from './command-shell.ts';
import type {
  NamespaceName,
  ObservedNamespace,
  ObservedRoute,
  PublishedPort,
  TransportProtocol,
} from './types.ts';

/** Without `table all`, `ip` would print IPv4 routes only. */
const commands = 'link show\naddress show\nroute show table all\n';

/** Undefined when there is no namespace behind the name. Throws `unavailable`. */
export async function observeNamespace(
  run: RunCommand,
  namespace: NamespaceName,
): Promise<ObservedNamespace | undefined> {
  const target = namespace === undefined ? [] : ['-netns', namespace];
  const result = await run('ip', [...target, '-json', '-batch', '-'], commands);
  if (result.code === 0) return parseNamespace(result.stdout);
  if (namespace !== undefined) return undefinedIfGone(namespace, result);
  throw new ShoalError('internal', `ip cannot show the node's links: ${result.stderr.trim()}`);
}

/** The errors of `ip` for a name that does not exist and for one that refers to nothing. */
const goneMessage =
  /^(?:Cannot open network namespace .*: No such file|setting the network namespace .*: Invalid arg)/m;

/**
 * Undefined when the error says that the namespace is gone. Throws `unavailable` for any other
 * error: if the caller then created the namespace again, it would cut off all containers in the
 * existing one.
 */
export function undefinedIfGone(namespace: string, { code, stderr }: CommandResult): undefined {
  if (goneMessage.test(stderr)) return undefined;
  const reason = stderr.trim().split('\n')[0] || `exit code ${code}`;
  throw new ShoalError('unavailable', `ip cannot look into namespace ${namespace}: ${reason}`);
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

interface LinkJson {
  readonly ifname?: string;
  readonly flags?: readonly string[];
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[];
}

interface RouteJson {
  readonly dst?: string;
  readonly type?: string;
  readonly dev?: string;
  readonly gateway?: string;
  readonly table?: string;
}

/** Parses the answers to `commands`: one JSON array per command. */
export function parseNamespace(text: string): ObservedNamespace {
  const [links, addresses, routes] = splitArrays(text) as [LinkJson[], LinkJson[], RouteJson[]];
  return {
    links: new Map(
      links.flatMap(({ ifname, flags }) =>
        ifname === undefined ? [] : [[ifname, { isUp: flags?.includes('UP') === true }] as const],
      ),
    ),
    addresses: new Set(
      addresses.flatMap(({ ifname, addr_info }) =>
        (addr_info ?? []).map(({ local, prefixlen }) => `${ifname} ${local}/${prefixlen}`),
      ),
    ),
    routes: routes.filter(({ table = 'main' }) => table === 'main').map(parseRoute),
  };
}

function parseRoute({ dst, type, dev, gateway }: RouteJson): ObservedRoute {
  return {
    destination: dst ?? '',
    device: dev,
    via: gateway,
    isUnreachable: type === 'unreachable',
  };
}

/** `ip -json -batch` prints one array per command; an empty answer may print nothing or `[ ]`. */
export function splitArrays(text: string): unknown[][] {
  const arrays = text
    .split('\n')
    .filter((line) => line.trim().startsWith('['))
    .map((line) => JSON.parse(line) as unknown[]);
  while (arrays.length < 3) arrays.push([]);
  return arrays;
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
