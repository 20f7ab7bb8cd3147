/**
 * Renders /etc/resolv.conf for containers and parses the node's own. A container's file names only
 * the node's resolver; the servers that a user asked for are the resolver's upstreams.
 */
import { isIP } from 'node:net';
import { containerNameserver } from './render-dns.ts';

export type ResolvConf = Readonly<Record<keyof ContainerDns, readonly string[]>>;

/** Try a name as it is before the search domains: most names are services, without dots. */
const defaultOptions = ['ndots:0'];

/** The DNS options of a service's spec. */
export interface ContainerDns {
  /** The resolver's upstreams. With network `host`, the servers in the file. */
  readonly nameservers: readonly string[];
  /** Empty for the node's search domains. */
  readonly search: readonly string[];
  /** `ndots` in here replaces our default. */
  readonly options: readonly string[];
}

/** Docker's value for no search domain at all. */
const noSearch = '.';

/** Splits values at white space, so that no stored value can begin another line of the file. */
function wordsOf(values: readonly string[]): readonly string[] {
  return values.flatMap((value) => value.split(/\s+/)).filter((word) => word !== '');
}

/** A link-local address has its interface at the end: fe80::1%eth0. */
function isServer(address: string): boolean {
  return /^[^%\s]+(?:%[\w.-]+)?$/.test(address) && isIP(address.split('%')[0] ?? '') !== 0;
}

/** The file of a container with network `host`: the node's, except for what the spec sets. */
export function renderHostResolvConf(dns: ContainerDns, node: ResolvConf): string {
  const orNode = (own: readonly string[], nodes: readonly string[]): readonly string[] =>
    own.length > 0 ? wordsOf(own) : nodes;
  const search = orNode(dns.search, node.search);
  const options = orNode(dns.options, node.options);
  return [
    ...(search.length === 0 ? [] : [`search ${search.join(' ')}\n`]),
    ...orNode(dns.nameservers.filter(isServer), node.nameservers).map(
      (server) => `nameserver ${server}\n`,
    ),
    ...(options.length === 0 ? [] : [`options ${options.join(' ')}\n`]),
  ].join('');
}

/** The /etc/resolv.conf of other containers. */
export function renderResolvConf(dns: ContainerDns, node: ResolvConf): string {
  const chosen = dns.search.length > 0 ? wordsOf(dns.search) : node.search;
  const search = chosen.includes(noSearch) ? [] : chosen;
  const wanted = wordsOf(dns.options);
  const hasNdots = wanted.some((option) => option.startsWith('ndots:'));
  const options = hasNdots ? wanted : [...wanted, ...defaultOptions];
  return [
    `nameserver ${containerNameserver}`,
    ...(search.length === 0 ? [] : [`search ${search.join(' ')}`]),
    `options ${options.join(' ')}`,
    '',
  ].join('\n');
}

/**
 * Parses the node's own file. Invalid server addresses are ignored; the last `search` or `domain`
 * line counts, as in the C library.
 */
export function parseResolvConf(text: string): ResolvConf {
  const nameservers: string[] = [];
  const options: string[] = [];
  let search: readonly string[] = [];
  for (const line of text.split('\n')) {
    const [keyword = '', ...values] = line.trim().split(/\s+/);
    if (keyword === 'nameserver') {
      const address = values[0] ?? '';
      if (isServer(address)) nameservers.push(address);
    } else if (keyword === 'search' || keyword === 'domain') {
      search = values;
    } else if (keyword === 'options') {
      options.push(...values);
    }
  }
  return { nameservers, search, options };
}
