/**
 * Places routes in HAProxy. HAProxy cannot add a backend while it runs, so its configuration has a
 * number of equal backends, the slots. A route takes a free slot, and maps lead requests to it.
 */
import { sha256Hex } from '#lib/sha256';
import type { Accepted } from './accept.ts';
import type { EdgeBackend, EdgeRoute } from './types.ts';

/** An empty slot costs about 8 KiB. */
export const slotsMin = 256;

export const mapFiles = ['routes.map', 'previews.map', 'challenges.map', 'node.map'] as const;
export type MapFile = (typeof mapFiles)[number];

/** The servers of a route, or those of its preview. */
export interface Pool {
  readonly slot: number;
  /** `HOST` or `HOST/PATH`. */
  readonly route: string;
  /** Weights by the server's name. */
  readonly servers: ReadonlyMap<string, number>;
}

export interface Layout {
  readonly slotCount: number;
  /** Slots are taken in turn, so that a retried request does not meet the slot's next route. */
  readonly nextSlot: number;
  readonly pools: ReadonlyMap<string, Pool>;
  readonly maps: Readonly<Record<MapFile, ReadonlyMap<string, string>>>;
  /** Digests by host. */
  readonly certificates: ReadonlyMap<string, string>;
}

export interface Wanted extends Pick<Accepted, 'routes' | 'challenges'> {
  readonly certificates: Layout['certificates'];
  readonly isLeaving?: boolean;
}

/** The layout for a new worker, in which at least half of the slots are free. */
export function freshLayout(wanted: Wanted): Layout {
  const needed = wanted.routes.length + wanted.routes.filter(hasPreview).length;
  let slot = 0;
  const placed = place(wanted, () => slot++);
  return { ...placed, slotCount: Math.max(slotsMin, 2 * needed), nextSlot: slot };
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
  const { slotCount } = served;
  const taken = new Set([...blocked, ...[...served.pools.values()].map(({ slot }) => slot)]);
  let nextSlot = served.nextSlot;
  let isFull = false;
  const placed = place(wanted, (key) => {
    const kept = served.pools.get(key);
    if (kept !== undefined) return kept.slot;
    isFull ||= taken.size >= slotCount;
    if (isFull) return 0;
    while (taken.has(nextSlot)) nextSlot = (nextSlot + 1) % slotCount;
    taken.add(nextSlot);
    return nextSlot;
  });
  return isFull ? undefined : { ...placed, slotCount, nextSlot };
}

/** Whether to reload now, while no new route waits for it. */
export function isNearlyFull({ pools, slotCount }: Layout): boolean {
  return pools.size > (slotCount * 7) / 8;
}

function place(
  { routes, challenges, certificates, isLeaving }: Wanted,
  slotFor: (key: string) => number,
): Pick<Layout, 'pools' | 'maps' | 'certificates'> {
  const pools = new Map<string, Pool>();
  const targets = new Map<string, string>();
  const previews = new Map<string, string>();
  for (const each of routes) {
    const route = each.host + each.path;
    const addPool = (key: string, backends: readonly EdgeBackend[]): string => {
      const slot = slotFor(key);
      const servers = new Map(backends.map((one) => [serverName(one, each.isH2c), one.weight]));
      pools.set(key, { slot, route, servers });
      return slotName(slot);
    };
    const target = `${addPool(route, each.backends)}:${each.allowsHttp ? 'http' : 'https'}`;
    // The host of a request has no colon, so it cannot pose as a host with a path.
    targets.set(`${each.host}:${each.path}/`, target);
    if (!hasPreview(each)) continue;
    const backends = each.backends.filter(({ isPreview }) => isPreview);
    previews.set(
      sha256Hex(each.previewToken).toUpperCase() + target,
      addPool(
        `${route} preview`,
        backends.map((backend) => ({ ...backend, weight: 1 })),
      ),
    );
  }
  const maps = {
    'routes.map': targets,
    'previews.map': previews,
    'challenges.map': challenges,
    'node.map': new Map<string, string>(isLeaving ? [['leaving', 'true']] : []),
  };
  return { pools, maps, certificates };
}

function hasPreview({ previewToken, backends }: EdgeRoute): boolean {
  return previewToken !== '' && backends.some(({ isPreview }) => isPreview);
}

export function slotName(slot: number): string {
  return `r${slot}`;
}

/** Undefined for the other sections of the configuration. Also accepts `SLOT/SERVER`. */
export function slotOf(name: string): number | undefined {
  const digits = /^r(\d+)(\/|$)/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The name has all that cannot change while a server exists: another address is another server. */
function serverName({ taskId, address, port, source }: EdgeBackend, isH2c: boolean): string {
  return [taskId, address, port, source, isH2c ? 'h2' : 'h1'].join(':');
}

export interface ServerIdentity {
  readonly taskId: string;
  /** With the port. */
  readonly address: string;
  readonly source: string;
  readonly isH2c: boolean;
}

export function parseServerName(name: string): ServerIdentity {
  const [taskId = '', address, port, source = '', protocol] = name.split(':');
  return { taskId, address: `${address}:${port}`, source, isH2c: protocol === 'h2' };
}

/** Weights by `SLOT/SERVER`, as commands name a server. */
export function serversOf({ pools }: Layout): Map<string, number> {
  const all = new Map<string, number>();
  for (const { slot, servers } of pools.values()) {
    for (const [name, weight] of servers) all.set(`${slotName(slot)}/${name}`, weight);
  }
  return all;
}
