/**
 * Allocates addresses of networks to services and tasks, one per IP family, or explains to the user
 * why none is available.
 */
import { formatIp, parseIp } from '#lib/ip/ip-block';
import { isLan, networkName } from '#model/network/network';
import type { Network } from '#proto/gen/swarm';
import { addressQuarantineMs } from '../limits.ts';
import { hostOf, keyOf, type Releases } from '../releases.ts';
import type { AddressIndex } from './address-index.ts';
import type { AddressPool, Found } from './pool.ts';

export type AllocatedAddresses =
  /** In CIDR form, with the prefix of the subnet. */
  { readonly kind: 'addresses'; readonly addresses: readonly string[] } | NoAddress;

export interface NoAddress {
  readonly kind: 'none';
  readonly reason: string;
  /** Set if all addresses of the network are in use, so that only a release helps. */
  readonly fullNetworkId?: string;
}

export class AddressAllocator {
  readonly #index: AddressIndex;
  readonly #releases: Releases;
  readonly #nodeAddresses: () => ReadonlySet<string>;
  #nodes: ReadonlySet<string> | undefined;
  /** Networks without a free address, and why. Saves a search for each of a thousand tasks. */
  readonly #exhausted = new Map<string, NoAddress>();
  /** When the quarantine ends for the first address that a request is waiting for. */
  wakeAtMs = Number.POSITIVE_INFINITY;

  /** Create one per transaction. `nodeAddresses` is called at most once. */
  constructor(index: AddressIndex, releases: Releases, nodeAddresses: () => ReadonlySet<string>) {
    this.#index = index;
    this.#releases = releases;
    this.#nodeAddresses = nodeAddresses;
  }

  /**
   * Allocates one address of each IP family that the network has, or none at all. `requests` are
   * addresses that the user asked for.
   */
  allocate(network: Network, owner: string, requests: readonly string[] = []): AllocatedAddresses {
    const known = this.#exhausted.get(network.id);
    if (known !== undefined && requests.length === 0) return known;
    const pools = this.#index.poolsOf(network.id);
    const families = [...new Set(pools.map(({ subnet }) => subnet.family))];
    const addresses: string[] = [];
    for (const requested of requests) {
      const address = this.#requested(network, pools, requested);
      if (address === undefined) return { kind: 'none', reason: refusal(network, requested) };
      addresses.push(address);
    }
    for (const family of families) {
      if (requests.some((requested) => parseIp(requested)?.family === family)) continue;
      const ofFamily = pools.filter(({ subnet }) => subnet.family === family);
      const found = this.#find(network, ofFamily);
      if (found.kind !== 'address') return this.#noAddress(network, ofFamily, found);
      addresses.push(found.address);
    }
    if (addresses.length === 0) {
      return { kind: 'none', reason: `network ${networkName(network)} has no subnet yet` };
    }
    for (const cidr of addresses) this.#index.take(network.id, hostOf(cidr), owner);
    return { kind: 'addresses', addresses };
  }

  /** Releases addresses of an owner that could not get an address in another network. */
  release(owner: string, networkId: string, addresses: readonly string[]): void {
    for (const cidr of addresses) this.#index.free(networkId, hostOf(cidr), owner);
  }

  /** Returns the address in CIDR notation, or undefined if it is not available. */
  #requested(
    network: Network,
    pools: readonly AddressPool[],
    requested: string,
  ): string | undefined {
    const pool = pools.find((each) => each.isAvailable(requested));
    const ip = parseIp(requested);
    if (pool === undefined || ip === undefined) return undefined;
    // The quarantine and the nodes' kernels use the canonical form.
    const address = formatIp(ip);
    if (this.#quarantinedUntilMs(network, address) !== 0) return undefined;
    return `${address}/${pool.subnet.prefix}`;
  }

  #find(network: Network, pools: readonly AddressPool[]): Found {
    let untilMs = Number.POSITIVE_INFINITY;
    for (const pool of pools) {
      const found = pool.findFree((address) => this.#quarantinedUntilMs(network, address));
      if (found.kind === 'address') {
        return { kind: 'address', address: `${found.address}/${pool.subnet.prefix}` };
      }
      if (found.kind === 'quarantined') untilMs = Math.min(untilMs, found.untilMs);
    }
    return untilMs === Number.POSITIVE_INFINITY
      ? { kind: 'exhausted' }
      : { kind: 'quarantined', untilMs };
  }

  /** Infinity for the nodes' own addresses on a LAN. */
  #quarantinedUntilMs(network: Network, address: string): number {
    if (this.#isOfNode(network, address)) return Number.POSITIVE_INFINITY;
    return this.#releases.quarantinedUntilMs(keyOf.address(network, address));
  }

  #isOfNode(network: Network, address: string): boolean {
    if (!isLan(network)) return false;
    this.#nodes ??= this.#nodeAddresses();
    return this.#nodes.has(address);
  }

  #noAddress(network: Network, pools: readonly AddressPool[], found: Found): NoAddress {
    const subnets = pools.map(({ subnetText }) => subnetText).join(', ');
    const count = pools.reduce((sum, { capacity }) => sum + capacity, 0);
    const where = `network ${networkName(network)} (${subnets}) has no free address`;
    const users = isLan(network) ? 'in use or belong to nodes' : 'in use';
    const reason = `${where}: all ${count} are ${users}; remove tasks or use a network with a larger subnet`;
    let result: NoAddress = { kind: 'none', reason, fullNetworkId: network.id };
    if (found.kind === 'quarantined') {
      this.wakeAtMs = Math.min(this.wakeAtMs, found.untilMs);
      const seconds = addressQuarantineMs / 1000;
      const why = `the last ones were released a moment ago and stay reserved for ${seconds} s`;
      result = { kind: 'none', reason: `${where}: ${why}` };
    }
    this.#exhausted.set(network.id, result);
    return result;
  }
}

function refusal(network: Network, requested: string): string {
  const why = 'it is in use, was in use a moment ago, or is not in the range of the network';
  return `network ${networkName(network)} has no free address ${requested}: ${why}`;
}
