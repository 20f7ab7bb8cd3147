/** Places routes in HAProxy. A route takes a free slot, and maps lead requests to it. */

import { sha256Hex } from '#lib/sha256';
import { fallbackHosts, isFallback } from '#model/edge/fallback';
import type { Accepted } from './accept.ts';
import { addressesOf } from './addresses.ts';
import { optionEntries } from './option-entries.ts';
import { ownerMark } from './sharing.ts';
import {
  freeSlot,
  freshRanges,
  isYoung,
  type SlotKind,
  type SlotRanges,
  slotKinds,
  slotName,
} from './slots.ts';
import type { EdgeBackend, EdgeRoute } from './types.ts';

/** In the order in which they get new entries: each is ready before another one refers to it. */
export const mapFiles = [
  'challenges.map',
  'options.map',
  'prefixes.map',
  'previews.map',
  'routes.map',
  'node.map',
] as const;
export type MapFile = (typeof mapFiles)[number];

/**
 * How the proxy talks to a server. The last three begin with the PROXY protocol, and are also the
 * keys in `node.map` of the fallback's slots.
 */
export type Link = 'h1' | 'h2' | 'tls' | 'proxy-http' | 'proxy-https' | 'proxy-tcp';

/** The servers of a route, or those of its preview. */
export interface Pool {
  readonly slot: number;
  readonly kind: SlotKind;
  /** `HOST` or `HOST/PATH`. */
  readonly route: string;
  /** Weights by the server's name. */
  readonly servers: ReadonlyMap<string, number>;
}

export interface Layout {
  readonly slots: SlotRanges;
  readonly pools: ReadonlyMap<string, Pool>;
  readonly maps: Readonly<Record<MapFile, ReadonlyMap<string, string>>>;
  /** Digests by host. */
  readonly certificates: ReadonlyMap<string, string>;
}

export interface Wanted extends Pick<Accepted, 'routes' | 'challenges' | 'usersKey' | 'isLeaving'> {
  readonly certificates: Layout['certificates'];
  /** The entries of `HoldDeadlines`. */
  readonly holds?: ReadonlyMap<string, string>;
  /** The result of `passesOf`. */
  readonly passes?: readonly string[];
}

/** The layout for a new worker. */
export function freshLayout(wanted: Wanted): Layout {
  const { pools } = place(wanted, () => 0);
  const slots = freshRanges([...pools.values()].map(({ kind }) => kind));
  return placeAmong(wanted, { slots, pools: new Map(), maps: emptyMaps() }, []).layout;
}

/**
 * The layout for the worker that has `served`, or undefined if it has too few free slots. Routes
 * keep their slots. The slots in `blocked` still have servers of earlier routes.
 */
export function nextLayout(
  wanted: Wanted,
  served: Layout,
  blocked: Iterable<number>,
): Layout | undefined {
  const { layout, isFull } = placeAmong(wanted, served, blocked);
  return isFull ? undefined : layout;
}

function placeAmong(
  wanted: Wanted,
  served: Omit<Layout, 'certificates'>,
  blocked: Iterable<number>,
): { readonly layout: Layout; readonly isFull: boolean } {
  const taken = new Set([...blocked, ...[...served.pools.values()].map(({ slot }) => slot)]);
  const slots = { ...served.slots };
  let isFull = false;
  const placed = place(wanted, (key, kind) => {
    const kept = served.pools.get(key);
    if (kept !== undefined) return kept.slot;
    const slot = isFull ? undefined : freeSlot(slots[kind], taken);
    isFull = slot === undefined;
    if (slot === undefined) return 0;
    taken.add(slot);
    slots[kind] = { ...slots[kind], next: slot };
    return slot;
  });
  return { layout: withChosenSlots({ ...placed, slots }, served), isFull };
}

/** The key of a pool without its kind, which depends on the route's options. */
function purposeOf(key: string): string {
  return key.split(' ').toSpliced(-2, 1).join(' ');
}

/**
 * A waiting request has chosen its slot. If other options give the route another one, the former slot
 * therefore stays, with the route's hold and servers, until a layout has released its requests.
 */
function withChosenSlots(next: Layout, served: Pick<Layout, 'pools' | 'maps'>): Layout {
  const wasHeld = ([, { slot }]: [string, Pool]): boolean =>
    served.maps['node.map'].has(slotName(slot));
  const held = new Set([...served.pools].filter(wasHeld).map(([key]) => purposeOf(key)));
  if (held.size === 0) return next;
  const [pools, entries] = [new Map(next.pools), new Map(next.maps['node.map'])];
  const successors = Map.groupBy([...next.pools], ([key]) => purposeOf(key));
  for (const [key, pool] of served.pools) {
    if (pools.has(key) || !held.has(purposeOf(key))) continue;
    const successor = successors.get(purposeOf(key))?.[0]?.[1];
    if (successor === undefined) continue;
    pools.set(key, { ...pool, servers: successor.servers });
    const hold = entries.get(slotName(successor.slot));
    if (hold !== undefined) entries.set(slotName(pool.slot), hold);
  }
  return { ...next, pools, maps: { ...next.maps, 'node.map': entries } };
}

function emptyMaps(): Record<MapFile, Map<string, string>> {
  const empty = mapFiles.map((file) => [file, new Map()]);
  return Object.fromEntries(empty);
}

/** Whether to reload now, while no new route waits for it. */
export function isNearlyFull({ pools, slots }: Layout): boolean {
  const used = Map.groupBy([...pools.values()], ({ kind }) => kind);
  return slotKinds.some((kind) => (used.get(kind)?.length ?? 0) > (slots[kind].count * 7) / 8);
}

const fallbackLinks: Readonly<Record<string, readonly Link[]>> = {
  [fallbackHosts.http]: ['proxy-http'],
  [fallbackHosts.https]: ['proxy-https', 'proxy-tcp'],
};

/** A route has one pool for each. */
type Use = 'requests' | 'preview' | 'questions';

/** The kinds of the route's slots. A second slot takes the safe requests. */
function kindsOf(
  { options, mayRepeat }: EdgeRoute,
  link: Link,
  use: Use,
): readonly [SlotKind, SlotKind?] {
  if (use === 'questions') return ['login'];
  if (link === 'proxy-tcp') return ['tcp'];
  const kind = options?.compress ? 'gzip' : 'plain';
  // `lostRequestChain` recognizes a request to a lost node only in plain HTTP/1.1.
  return mayRepeat && link === 'h1' ? [`young-${kind}`, `safe-${kind}`] : [kind];
}

/** Returns a function that gives a route its slots for one use, and returns the name of the first. */
function poolAdder(
  pools: Map<string, Pool>,
  maps: Readonly<Record<MapFile, Map<string, string>>>,
  holds: Wanted['holds'],
  slotFor: (key: string, kind: SlotKind) => number,
): (route: EdgeRoute, link: Link, use?: Use) => string {
  const entries = maps['options.map'];
  return (route, link, use = 'requests') => {
    const servers = new Map(route.backends.map((one) => [serverName(one, link), one.weight]));
    const take = (kind: SlotKind): string => {
      // Another service takes another slot, so that its tasks never meet the options of this one.
      const key = [route.host + route.path, route.owner, kind, use].join(' ');
      const slot = pools.get(key)?.slot ?? slotFor(key, kind);
      pools.set(key, { slot, kind, route: route.host + route.path, servers });
      return slotName(slot);
    };
    const [kind, safeKind] = kindsOf(route, link, use);
    const name = take(kind);
    for (const [lot, backend] of route.lots.entries())
      entries.set(`${lot}:${name}`, serverName(backend, link));
    if (isYoung(kind)) entries.set(name + ownerMark, route.owner);
    if (safeKind !== undefined) entries.set(`${name}:safe`, take(safeKind));
    const hold = route.hold && holds?.get(route.owner);
    if (hold !== undefined) maps['node.map'].set(name, hold);
    return name;
  };
}

function place(
  { routes, challenges, certificates, isLeaving, usersKey, holds, passes = [] }: Wanted,
  slotFor: (key: string, kind: SlotKind) => number,
): Omit<Layout, 'slots'> {
  const pools = new Map<string, Pool>();
  const maps = emptyMaps();
  const addPool = poolAdder(pools, maps, holds, slotFor);
  const logins = loginsAmong(routes);
  const written = new Set<string>();
  for (const { route, key, guardedPaths } of addressesOf(routes)) {
    if (isFallback(route)) {
      for (const link of fallbackLinks[route.host] ?? []) {
        maps['node.map'].set(link, addPool({ ...route, lots: [] }, link));
      }
      continue;
    }
    const link = route.options?.isTls ? 'tls' : route.isH2c ? 'h2' : 'h1';
    const { summary, exact, prefixes } = optionEntries(route, guardedPaths, usersKey);
    if (!written.has(summary)) {
      for (const entry of exact()) maps['options.map'].set(...entry);
      for (const entry of prefixes()) maps['prefixes.map'].set(...entry);
    }
    written.add(summary);
    const target = `${addPool(route, link)}:${route.allowsHttp ? 'http' : 'https'}:${summary}`;
    maps['routes.map'].set(key, target);
    maps['node.map'].set(`${route.host}:`, 'routed');
    if (logins.has(route)) {
      maps['options.map'].set(`${target}:login`, addPool(route, link, 'questions'));
    }
    const preview = previewOf(route);
    if (preview === undefined) continue;
    const token = sha256Hex(route.previewToken).toUpperCase();
    maps['previews.map'].set(token + target, addPool(preview, link, 'preview'));
  }
  for (const key of passes) maps['node.map'].set(key, 'passes');
  if (isLeaving) maps['node.map'].set('leaving', 'true');
  return { pools, maps: { ...maps, 'challenges.map': challenges }, certificates };
}

/** The routes that may get the questions of `login.ts`. `loginRouteOf` has the same rules. */
function loginsAmong(routes: readonly EdgeRoute[]): ReadonlySet<EdgeRoute> {
  const hosts = new Set(routes.map(({ options }) => options?.authHost));
  const open = routes.filter(
    ({ host, options }) => hosts.has(host) && !options?.authHost && !options?.users.length,
  );
  const isBelow = ({ host, path, owner }: EdgeRoute, outer: EdgeRoute): boolean =>
    outer.host === host && outer.owner !== owner && path.startsWith(`${outer.path}/`);
  return new Set(open.filter((route) => !open.some((outer) => isBelow(route, outer))));
}

function previewOf(route: EdgeRoute): EdgeRoute | undefined {
  const backends = route.backends.filter(({ isPreview }) => isPreview);
  if (route.previewToken === '' || backends.length === 0) return undefined;
  const weighted = backends.map((backend) => ({ ...backend, weight: 1 }));
  return { ...route, backends: weighted, lots: route.previewLots };
}

/** The name has all that cannot change while a server exists: another address is another server. */
function serverName({ taskId, address, port, source }: EdgeBackend, link: Link): string {
  return [taskId, address, port, source, link].join(':');
}

export interface ServerIdentity {
  readonly taskId: string;
  /** With the port. */
  readonly address: string;
  readonly source: string;
  readonly link: Link;
}

export function parseServerName(name: string): ServerIdentity {
  const [taskId = '', address, port, source = '', link] = name.split(':');
  return { taskId, address: `${address}:${port}`, source, link: link as Link };
}

/** Weights by `SLOT/SERVER`, as commands name a server. */
export function serversOf({ pools }: Layout): Map<string, number> {
  const all = new Map<string, number>();
  for (const { slot, servers } of pools.values()) {
    for (const [name, weight] of servers) all.set(`${slotName(slot)}/${name}`, weight);
  }
  return all;
}
