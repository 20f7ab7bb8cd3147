/**
 * Allocates a network's subnets and, for overlays, its VNI. Both are checked against all other
 * networks in the transaction that writes the network, so that no two networks share them.
 */

import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { vniMax } from '#model/base/limits';
import { defaultGatewayRange } from '#model/network/gateway-range';
import {
  isLan,
  isNodeLocal,
  macvlanDriver,
  networkName,
  overlayDriver,
  vniOf,
  vniOption,
} from '#model/network/network';
import {
  Driver,
  IPAMConfig,
  IPAMConfigAddressFamily,
  IPAMOptions,
  type Network,
  NetworkSpec,
} from '#proto/gen/swarm';
import { vniMin } from '../limits.ts';
import { keyOf, type Releases } from '../releases.ts';
import { allocateSubnets } from './subnets.ts';

export function isNetworkAllocated(network: Network): boolean {
  if (isNodeLocal(network)) return true;
  return network.ipam !== undefined && (isLan(network) || vniOf(network) !== undefined);
}

/** Throws `failed_precondition` if a requested resource is taken or none is free. */
export function allocateNetwork(view: ReadTx, network: Network, releases: Releases): Network {
  if (isNetworkAllocated(network)) return network;
  const spec = network.spec ?? NetworkSpec.create();
  if (isLan(network)) {
    return {
      ...network,
      driverState: Driver.create({
        name: macvlanDriver,
        options: spec.driverConfig?.options ?? {},
      }),
      ipam: allocateSubnets(view, network.id, spec, releases),
    };
  }
  const vni = chooseVni(view, network, spec, releases);
  const options = { ...spec.driverConfig?.options, [vniOption]: String(vni) };
  return {
    ...network,
    driverState: Driver.create({ name: overlayDriver, options }),
    ipam: spec.ingress ? gatewayIpam() : allocateSubnets(view, network.id, spec, releases),
  };
}

/** Each node gets a block of the gateway network and assigns addresses of it to its containers. */
export function gatewayIpam(subnet = defaultGatewayRange): IPAMOptions {
  const family = IPAMConfigAddressFamily.IPV4;
  return IPAMOptions.create({ configs: [IPAMConfig.create({ family, subnet })] });
}

function chooseVni(view: ReadTx, network: Network, spec: NetworkSpec, releases: Releases): number {
  const owners = new Map<number, Network>();
  for (const other of view.network.all()) {
    const vni = vniOf(other);
    if (vni !== undefined && other.id !== network.id) owners.set(vni, other);
  }
  const requested = Number(spec.driverConfig?.options[vniOption] ?? 0);
  if (requested !== 0) return requestedVni(requested, owners);
  const automatic = [...owners.keys()].filter((vni) => vni >= vniMin);
  if (spec.ingress && !owners.has(vniMin)) return vniMin;
  return nextVni(Math.max(vniMin, ...automatic) + 1, owners, releases);
}

function requestedVni(vni: number, owners: ReadonlyMap<number, Network>): number {
  const owner = owners.get(vni);
  // The first VNI is reserved for the gateway network, even before that network exists.
  const by = owner === undefined ? (vni === vniMin ? 'ingress' : undefined) : networkName(owner);
  if (by === undefined) return vni;
  const message = `VXLAN id ${vni} belongs to network ${by}: choose another one, or leave it out`;
  throw new ShoalError('failed_precondition', message);
}

/** Searches upwards from the highest VNI in use, then from the lowest one. */
function nextVni(start: number, owners: ReadonlyMap<number, Network>, releases: Releases): number {
  const isFree = (vni: number): boolean =>
    !owners.has(vni) && releases.quarantinedUntilMs(keyOf.vni(vni)) === 0;
  for (let vni = start; vni <= vniMax; vni++) if (isFree(vni)) return vni;
  for (let vni = vniMin + 1; vni < start && vni <= vniMax; vni++) if (isFree(vni)) return vni;
  throw new ShoalError('failed_precondition', 'no VXLAN id is free: remove networks');
}
