/**
 * Merges the settings of a network that Docker keeps on each node (`--config-from`). Shoal's
 * managers give out the addresses of all nodes, so the network needs one set of settings.
 */
import { sum } from '#lib/collections';
import {
  blockAround,
  formatIp,
  formatIpBlock,
  type IpBlock,
  ipBlockCovers,
  ipBlockSize,
  parseIpBlock,
} from '#lib/ip/ip-block';
import { deepEqual } from '#model/base/equal';
import { driverOf } from '#model/network/network';
import { Driver, IPAMConfig, IPAMOptions, type NetworkSpec } from '#proto/gen/swarm';
import type { Inventory, NetworkSettings } from '#services/daemon/takeover/steps';

export type Merged =
  | { readonly kind: 'merged'; readonly spec: NetworkSpec }
  /** No examined node has the settings. */
  | { readonly kind: 'missing' }
  | { readonly kind: 'disputed'; readonly what: string };

/** Returns the block that the ranges fill without a gap, if there is one. */
function joinedRange(texts: readonly string[]): string | undefined {
  const distinct = [...new Set(texts)];
  if (distinct.length === 1) return distinct[0];
  const ranges = distinct.flatMap((text) => parseIpBlock(text) ?? []);
  const [first] = ranges;
  if (first === undefined || ranges.length < distinct.length) return undefined;
  const isOuter = (range: IpBlock): boolean =>
    !ranges.some((other) => other !== range && ipBlockCovers(other, range));
  const size = sum(ranges.filter(isOuter).map((range) => Number(ipBlockSize(range))));
  const address = formatIp({ family: first.family, value: first.first });
  for (let prefix = first.prefix; prefix >= 0; prefix--) {
    const around = blockAround(`${address}/${prefix}`);
    if (around === undefined || !ranges.every((range) => ipBlockCovers(around, range))) continue;
    return Number(ipBlockSize(around)) === size ? formatIpBlock(around) : undefined;
  }
  return undefined;
}

function subnetsOf({ pools }: NetworkSettings): string[] {
  return pools.map(({ subnet, gateway }) => `${subnet} ${gateway}`).sort();
}

/** `spec.network` names the settings. Nodes without them run no task of the network. */
export function mergeSettings(spec: NetworkSpec, inventories: readonly Inventory[]): Merged {
  const all = inventories.flatMap(({ networkSettings }) =>
    networkSettings.filter(({ name }) => name === spec.network),
  );
  const [first] = all;
  if (first === undefined) return { kind: 'missing' };
  if (!all.every(({ options }) => deepEqual(options, first.options))) {
    return { kind: 'disputed', what: 'options' };
  }
  if (!all.every((one) => deepEqual(subnetsOf(one), subnetsOf(first)))) {
    return { kind: 'disputed', what: 'subnets or gateways' };
  }
  const configs: IPAMConfig[] = [];
  for (const { subnet, gateway } of first.pools) {
    const pools = all.flatMap((one) => one.pools.filter((pool) => pool.subnet === subnet));
    const range = joinedRange(pools.map((pool) => pool.range));
    if (range === undefined)
      return { kind: 'disputed', what: 'ranges, which form no single block' };
    configs.push(IPAMConfig.create({ subnet, gateway, range }));
  }
  const merged: NetworkSpec = {
    ...spec,
    network: undefined,
    driverConfig: Driver.create({ name: driverOf(spec), options: first.options }),
    ipv6Enabled: configs.some(({ subnet }) => subnet.includes(':')),
    ipam: IPAMOptions.create({ configs }),
  };
  return { kind: 'merged', spec: merged };
}
