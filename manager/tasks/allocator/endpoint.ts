/**
 * Allocates the endpoint of a service: its published ports and, unless its endpoint mode is dnsrr,
 * a virtual address in each of its networks. The endpoint also holds the spec that it was made for.
 */
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isTerminal, observedState } from '#model/base/task-state';
import { attachmentsOf, isLan, isNodeLocal, networkName } from '#model/network/network';
import { specInForce } from '#model/service/depends-on';
import {
  Endpoint,
  EndpointSpecResolutionMode,
  EndpointVirtualIP,
  type Network,
  type Service,
} from '#proto/gen/swarm';
import type { AddressAllocator } from './address/address-allocator.ts';
import { type AddressIndex, meshPorts } from './address/address-index.ts';
import { arePortsComplete, choosePorts } from './ports.ts';

export type EndpointOutcome =
  | { readonly kind: 'endpoint'; readonly endpoint: Endpoint | undefined }
  | { readonly kind: 'none'; readonly reason: string };

/**
 * The ids of the networks in which the service needs a virtual address. On a LAN, nothing would
 * balance connections to one, so names resolve to the tasks there.
 */
function vipNetworks(view: ReadTx, service: Service): string[] {
  const spec = specInForce(service);
  if (spec?.endpoint?.mode === EndpointSpecResolutionMode.DNSRR) return [];
  const targets = attachmentsOf(spec?.task, spec).map(({ target }) => target);
  return [...new Set(targets)].filter((id) => {
    const network = view.network.get(id);
    return network === undefined || !(isNodeLocal(network) || isLan(network));
  });
}

/**
 * Whether the service has everything it needs, so that its tasks can be allocated. It may have
 * more: virtual addresses in networks that its older tasks still use.
 */
export function isAllocated(view: ReadTx, service: Service): boolean {
  const { endpoint } = service;
  const spec = specInForce(service);
  const networks = vipNetworks(view, service);
  if (endpoint === undefined) return spec?.endpoint === undefined && networks.length === 0;
  const ports = arePortsComplete(spec?.endpoint?.ports ?? [], endpoint.ports);
  return (
    ports &&
    deepEqual(endpoint.spec, spec?.endpoint) &&
    networks.every((id) => endpoint.virtualIps.some(({ networkId }) => networkId === id))
  );
}

/** Whether the service has virtual addresses that it no longer needs. */
export function hasSurplus(view: ReadTx, service: Service): boolean {
  const all = service.endpoint?.virtualIps ?? [];
  if (all.length === 0) return false;
  return neededVips(view, service, vipNetworks(view, service)).length < all.length;
}

/** The virtual addresses to keep: those in requested networks, and those that older tasks use. */
function neededVips(
  view: ReadTx,
  service: Service,
  requested: readonly string[],
): readonly EndpointVirtualIP[] {
  const all = service.endpoint?.virtualIps ?? [];
  if (specInForce(service)?.endpoint?.mode === EndpointSpecResolutionMode.DNSRR) return [];
  const surplus = all.filter(({ networkId }) => !requested.includes(networkId));
  if (surplus.length === 0) return all;
  const used = new Set(
    view.task
      .where('service', service.id)
      .filter((task) => !isTerminal(observedState(task)))
      .flatMap(({ networks }) => networks.map(({ network }) => network?.id ?? '')),
  );
  return all.filter(({ networkId }) => requested.includes(networkId) || used.has(networkId));
}

/** Returns the service's new endpoint. Reserves its new ports and addresses in `index`. */
export function allocateEndpoint(
  view: ReadTx,
  service: Service,
  index: AddressIndex,
  allocator: AddressAllocator,
): EndpointOutcome {
  const spec = specInForce(service)?.endpoint;
  const requested = vipNetworks(view, service);
  if (spec === undefined && requested.length === 0 && service.endpoint === undefined) {
    return { kind: 'endpoint', endpoint: undefined };
  }
  const before = service.endpoint?.ports ?? [];
  const chosen = choosePorts(index, service.id, spec?.ports ?? [], before);
  if (chosen.kind === 'none') return chosen;
  const kept = neededVips(view, service, requested);
  const made: EndpointVirtualIP[] = [];
  for (const id of requested) {
    if (kept.some(({ networkId }) => networkId === id)) continue;
    const given = allocateVips(view.network.get(id), id, service.id, allocator);
    if (given.kind === 'none') {
      for (const { networkId, addr } of made) allocator.release(service.id, networkId, [addr]);
      return given;
    }
    made.push(...given.vips);
  }
  const virtualIps = [...kept, ...made];
  const { ports } = chosen;
  for (const port of meshPorts(ports)) index.takePort(port, service.id);
  const hasNothing = spec === undefined && virtualIps.length === 0;
  const endpoint = hasNothing ? undefined : Endpoint.create({ spec, ports, virtualIps });
  return { kind: 'endpoint', endpoint };
}

type Vips =
  | { readonly kind: 'vips'; readonly vips: readonly EndpointVirtualIP[] }
  | { readonly kind: 'none'; readonly reason: string };

function allocateVips(
  network: Network | undefined,
  networkId: string,
  serviceId: string,
  allocator: AddressAllocator,
): Vips {
  if (network === undefined || network.pendingDelete) {
    return { kind: 'none', reason: unattachableReason(network, networkId) };
  }
  const given = allocator.allocate(network, serviceId);
  if (given.kind === 'none') return given;
  const vips = given.addresses.map((addr) => EndpointVirtualIP.create({ networkId, addr }));
  return { kind: 'vips', vips };
}

/** Explains that a removed network, or one that is being removed, cannot be used. */
export function unattachableReason(network: Network | undefined, id: string): string {
  const what =
    network === undefined
      ? `network ${id} is gone`
      : `network ${networkName(network)} is being removed`;
  return `${what}: update the service without it`;
}
