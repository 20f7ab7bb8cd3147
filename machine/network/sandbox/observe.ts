/** Reads the state of a namespace from the JSON output of `ip` and `bridge`. */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import type { RunCommand } from '../command.ts';
import { requireFinished } from '../command-shell.ts';
import { splitArrays, undefinedIfGone } from '../observe.ts';
import type { NamespaceName } from '../types.ts';
import type { LinkState, SandboxState } from './state.ts';

const questions = 'link show\naddress show\nroute show table all\nneighbour show\n';

/** The parts of a namespace that a reconciler manages. It ignores everything else. */
export interface Ownership {
  readonly ownsDevice: (name: string) => boolean;
  /** Whether it manages the addresses on the loopback device and unreachable routes. */
  readonly ownsLoopback: boolean;
  /** The routing rules that it manages. The default is `marks`, which includes tunnel entries. */
  readonly rules?: 'marks' | 'sources' | 'none';
}

export interface ObservedState extends SandboxState {
  /** Whether the kernel has IPv6, and thus its settings. */
  readonly hasIpv6: boolean;
}

/** Undefined when there is no namespace behind the name. Throws `unavailable`. */
export async function observeSandbox(
  run: RunCommand,
  namespace: NamespaceName,
  ownership: Ownership,
): Promise<ObservedState | undefined> {
  const { rules = 'marks' } = ownership;
  const target = namespace === undefined ? [] : ['-netns', namespace];
  const input = rules === 'none' ? questions : `${questions}rule show\n`;
  const [ip, ...others] = await Promise.all([
    run('ip', [...target, '-details', '-json', '-batch', '-'], input),
    rules === 'none' ? undefined : run('ip', ['-6', ...target, '-json', 'rule', 'show'], ''),
    rules === 'marks' ? run('bridge', [...target, '-json', 'fdb', 'show'], '') : undefined,
  ]);
  const [rules6, fdb] = others.map((result) =>
    result && requireFinished('ip', result).code === 0 ? result.stdout : '',
  );
  if (ip.code === 0) return parseState(ip.stdout, rules6 || '[]', fdb || '[]', ownership);
  if (namespace !== undefined) return undefinedIfGone(namespace, ip);
  throw new ShoalError('internal', `ip cannot show the node's links: ${ip.stderr.trim()}`);
}

/** One link of the node's own namespace, with its addresses and routes. */
export async function observeNodeLink(run: RunCommand, link: string): Promise<SandboxState> {
  const ownsDevice = (name: string): boolean => name === link;
  const ownership = { ownsDevice, ownsLoopback: false, rules: 'none' } as const;
  return must(await observeSandbox(run, undefined, ownership), "the node's namespace exists");
}

interface LinkJson {
  readonly ifname?: string;
  readonly flags?: readonly string[];
  readonly mtu?: number;
  readonly master?: string;
  readonly address?: string;
  readonly inet6_addr_gen_mode?: string;
  readonly linkinfo?: {
    readonly info_kind?: string;
    readonly info_data?: {
      readonly mode?: string;
      readonly id?: number;
      readonly port?: number;
      readonly local?: string;
      readonly local6?: string;
    };
  };
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[];
}

interface RouteJson {
  readonly type?: string;
  readonly dst?: string;
  readonly gateway?: string;
  readonly dev?: string;
  readonly table?: string;
  readonly protocol?: string;
  readonly metric?: number;
  /** Only IPv6 routes have a preference. */
  readonly pref?: string;
  readonly flags?: readonly string[];
}

interface NeighbourJson {
  readonly dst?: string;
  readonly dev?: string;
  readonly lladdr?: string;
  readonly state?: readonly string[];
}

interface RuleJson {
  readonly priority?: number;
  readonly src?: string;
  readonly srclen?: number;
  readonly fwmark?: string;
  readonly fwmask?: string;
  readonly table?: string;
}

interface TunnelJson {
  readonly mac?: string;
  readonly ifname?: string;
  readonly dst?: string;
}

/** `text` has one JSON array per line of `questions`; `fdb` is the output of `bridge`. */
export function parseState(
  text: string,
  rules6: string,
  fdb: string,
  ownership: Ownership,
): ObservedState {
  const [links = [], addresses = [], routes = [], neighbours = [], rules = []] = splitArrays(text);
  const parseRules = ownership.rules === 'sources' ? sourceRules : markRules;
  const owns = (device: string | undefined): device is string =>
    device !== undefined && ownership.ownsDevice(device);
  const isOwnAddress = (device: string | undefined): boolean =>
    owns(device) || (device === 'lo' && ownership.ownsLoopback);
  return {
    links: new Map(
      (links as LinkJson[]).flatMap((link) =>
        owns(link.ifname) ? [[link.ifname, parseLink(link)] as const] : [],
      ),
    ),
    addresses: new Set(
      (addresses as LinkJson[]).flatMap(({ ifname, addr_info }) =>
        isOwnAddress(ifname)
          ? (addr_info ?? []).map(({ local, prefixlen }) => `${ifname} ${local}/${prefixlen}`)
          : [],
      ),
    ),
    routes: new Map(
      (routes as RouteJson[]).flatMap((route) => {
        const isOwn = route.type === 'unreachable' ? ownership.ownsLoopback : owns(route.dev);
        const parsed = isOwn ? parseRoute(route) : undefined;
        return parsed === undefined ? [] : [parsed];
      }),
    ),
    neighbours: new Map(
      (neighbours as NeighbourJson[]).flatMap(({ dst, dev, lladdr, state }) =>
        owns(dev) && lladdr !== undefined && state?.includes('PERMANENT') === true
          ? [[`${dst} dev ${dev}`, lladdr] as const]
          : [],
      ),
    ),
    tunnels: new Set(
      (JSON.parse(fdb) as TunnelJson[]).flatMap(({ mac, ifname, dst }) =>
        owns(ifname) && dst !== undefined ? [`${mac} dev ${ifname} dst ${dst}`] : [],
      ),
    ),
    rules: parseRules(rules as RuleJson[]),
    rules6: parseRules(JSON.parse(rules6) as RuleJson[]),
    hasIpv6: (links as LinkJson[]).some((link) => link.inet6_addr_gen_mode !== undefined),
  };
}

function sourceRules(rules: readonly RuleJson[]): ReadonlySet<string> {
  const own = rules.filter(({ src = 'all', srclen }) => src !== 'all' && srclen === undefined);
  return new Set(own.map((rule) => `from ${rule.src} lookup ${rule.table} pref ${rule.priority}`));
}

function markRules(rules: readonly RuleJson[]): ReadonlySet<string> {
  return new Set(
    rules.flatMap(({ fwmark, fwmask, table }) => {
      if (fwmark === undefined) return [];
      const mask = fwmask === undefined ? '' : `/${fwmask}`;
      return [`fwmark ${fwmark}${mask} lookup ${table}`];
    }),
  );
}

function parseLink({ flags, mtu, address, master, linkinfo }: LinkJson): LinkState {
  const state = { mtu: mtu ?? 0, isUp: flags?.includes('UP') === true, hardware: address };
  if (linkinfo?.info_kind === 'macvlan')
    return { ...state, macvlan: { mode: linkinfo.info_data?.mode ?? '' } };
  if (master !== undefined) return { ...state, master };
  if (linkinfo?.info_kind !== 'vxlan') return state;
  const { id = 0, port = 0, local, local6 } = linkinfo.info_data ?? {};
  const tunnel = { vni: id, port, local: local ?? local6 ?? '', hardware: address ?? '' };
  return { ...state, tunnel };
}

const ownTypes = new Set(['unicast', 'unreachable', 'local']);
const defaultMetric6 = 1024;

/** Undefined for routes that the kernel creates itself, such as those of link-local addresses. */
function parseRoute(route: RouteJson): [string, string] | undefined {
  const { type = 'unicast', gateway, dev, protocol, flags } = route;
  if (!ownTypes.has(type) || protocol === 'kernel' || protocol === 'ra') return undefined;
  const destination = destinationOf(route);
  if (type === 'local') return [destination, `local dev ${dev}`];
  if (type === 'unreachable') return [destination, 'unreachable'];
  const via = gateway === undefined ? '' : `via ${gateway} `;
  const onlink = flags?.includes('onlink') === true ? ' onlink' : '';
  return [destination, `${via}dev ${dev}${onlink}`];
}

/** A route with another metric than ours exists beside ours. */
function destinationOf({ dst = '', gateway, table = 'main', metric, pref }: RouteJson): string {
  const isIpv6 = pref !== undefined || gateway?.includes(':') === true;
  const words = [dst === 'default' && isIpv6 ? '::/0' : dst];
  if (table !== 'main') words.push(`table ${table}`);
  if (metric && !(isIpv6 && metric === defaultMetric6)) words.push(`metric ${metric}`);
  return words.join(' ');
}
