/**
 * Finds the IPv4 networks that the machine uses apart from Shoal: the subnets of its addresses, its
 * routes in all tables, its routers and its name servers. The swarm's addresses must not hide them.
 */
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import { formatIpBlock, ipBlocksOverlap } from '#lib/ip/ip-block';
import { hostNetworksMax } from '#model/base/limits';
import { ipv4Blocks, widenedTo } from '#model/network/gateway-range';
import { localTable, type Snapshot } from '../kernel/objects.ts';
import { hostLink } from '../names.ts';
import { parseResolvConf } from '../resolver/resolv-conf.ts';
import { wireguardLink } from '../wireguard/numbers.ts';
import { blockOf, isPrivate, specialBlocks } from './local-block.ts';
import { nameservers, type SavedBlockDeps, savedLocalBlock } from './saved-block.ts';

const special = ipv4Blocks(specialBlocks);
/** The addresses from which swarms take theirs. */
const internal = ipv4Blocks([
  ...['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'],
  ...['100.64.0.0/10', '198.18.0.0/15'],
]);
/** Where systemd-resolved lists the servers behind its address on loopback. */
const upstreamsPath = '/run/systemd/resolve/resolv.conf';
/** A router may have a million routes, so a large table is read less often. */
const pauseMsPerRoute = 10;

/**
 * Returns at most `hostNetworksMax` networks, sorted. Of more, it leaves out the public ones and
 * widens the others until they are few enough. `others` are further addresses and subnets.
 */
export function hostNetworksOf(
  { addresses, routes }: Pick<Snapshot, 'addresses' | 'routes'>,
  others: readonly string[],
): string[] {
  const isForeign = ({ device }: { readonly device?: string | undefined }): boolean =>
    device !== hostLink && device !== wireguardLink;
  const texts = new Set([
    ...addresses.filter(isForeign).map(({ address }) => address),
    ...routes
      .filter((route) => isForeign(route) && route.type === undefined && route.table !== localTable)
      .flatMap(({ destination, via }) => (via === undefined ? destination : [destination, via])),
    ...others,
  ]);
  const all = [...texts]
    .flatMap((text) => (text.includes(':') ? [] : blockOf(text)))
    .filter((block) => isPrivate(block) && !special.some((one) => ipBlocksOverlap(one, block)));
  const kept = all.filter((block) => internal.some((one) => ipBlocksOverlap(one, block)));
  let networks = new Set(all.map(formatIpBlock));
  for (let prefix = 32; networks.size > hostNetworksMax; prefix -= 4) {
    networks = new Set(kept.map((block) => formatIpBlock(widenedTo(block, prefix))));
  }
  return [...networks].sort();
}

export class HostNetworks {
  readonly #dataRoot: string;
  readonly #deps: SavedBlockDeps & { readonly clock: Clock };
  #known: readonly string[] = [];
  #dueAtMs = 0;

  constructor(dataRoot: string, deps: SavedBlockDeps & { readonly clock: Clock }) {
    this.#dataRoot = dataRoot;
    this.#deps = deps;
  }

  /** The result of the last reading that has succeeded. */
  get known(): readonly string[] {
    return this.#known;
  }

  /** Like `read`, but spares a machine with many routes. */
  async refresh(): Promise<void> {
    if (this.#deps.clock.monotonic() >= this.#dueAtMs) await this.read();
  }

  /** Reads the networks now. After a failure, returns those that are known. */
  async read(): Promise<readonly string[]> {
    const { kernel, disk, clock, log, defaults } = this.#deps;
    try {
      const node = await kernel.read(undefined);
      const upstreams = (await disk.read(upstreamsPath))?.toString() ?? '';
      // Until the block of standalone containers has a route, the node can choose another.
      const block = await savedLocalBlock(this.#dataRoot, disk);
      const others = [
        ...nameservers(this.#deps),
        ...parseResolvConf(upstreams).nameservers,
        ...(defaults?.dns.nameservers ?? []),
        node?.routes.find(({ destination }) => destination === block)?.destination ?? '',
        defaults?.addressing.bridge?.subnet ?? '',
      ];
      if (node !== undefined) this.#known = hostNetworksOf(node, others);
      this.#dueAtMs = clock.monotonic() + (node?.routes.length ?? 0) * pauseMsPerRoute;
    } catch (error) {
      log.warn('the networks of this machine could not be read', { reason: explain(error) });
    }
    return this.#known;
  }
}
