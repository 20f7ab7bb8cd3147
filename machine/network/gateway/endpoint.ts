/** Says what the gateway network needs for one container: a namespace and a link. Pure. */
import { hardwareAddress } from '#model/network/network';
import { firstInterface } from '../attachment/interfaces.ts';
import type { Address, Route } from '../kernel/objects.ts';
import { type Operation, routedSubnet } from '../kernel/operations.ts';
import * as names from '../names.ts';
import type { Part, Removal } from '../sandbox/desired.ts';
import { indexAddresses, indexNeighbours, indexRoutes, type LinkState } from '../sandbox/state.ts';
import type { Known } from '../sandbox/write.ts';
import type {
  AddressPair,
  Endpoint,
  NetworkSettings,
  NetworkStep,
  PlanContainer,
} from '../types.ts';

const up: LinkState = { isUp: true };
/**
 * Programs get their addresses in the order of the interfaces' indexes, on older kernels modulo 256.
 * The gateway's interface is created first, but must come last.
 */
const lastIndex = 255;

export interface EndpointSettings extends NetworkSettings {
  /** Further steps for each container's namespace, once its interface `device` exists. */
  readonly planContainer?: PlanContainer;
}

/**
 * Returns both ends of the container's link. The MAC address is set only while the container
 * attaches: the link of an earlier run may have another one, and the container may change it later.
 */
export function endpointParts(
  endpoint: Endpoint,
  settings: EndpointSettings,
  isAttaching: boolean,
): readonly [outside: Part, inside: Part] {
  const hardware = isAttaching ? hardwareOf(endpoint) : undefined;
  const inside = (address: AddressPair): Part =>
    containerPart({ ...endpoint, address }, settings, hardware);
  const { address } = endpoint;
  // A container may disable IPv6 for itself.
  const adapt: Part['adapt'] = ({ addresses }) =>
    inside(addresses.has('lo ::1/128') ? address : { v4: address.v4 });
  return [sandboxEnd(endpoint, settings), { ...inside(address), adapt }];
}

/**
 * Returns the assumed state of an attaching container: nothing, or only its link after a restart.
 * Writing all other entries costs less than reading them.
 */
export function assumedEndpoint(
  { containerId, device }: Endpoint,
  { namespacePrefix }: NetworkSettings,
  isLeftover: boolean,
): Known {
  const sandbox = names.sandboxName(namespacePrefix);
  if (!isLeftover) return [{ namespace: sandbox }, undefined];
  const only = (namespace: string, link: string): Part => ({
    namespace,
    links: new Map([[link, { isUp: false }]]),
  });
  return [
    only(sandbox, names.linkName(containerId)),
    only(names.containerNamespace(namespacePrefix, containerId), device),
  ];
}

function sandboxEnd(endpoint: Endpoint, settings: NetworkSettings): Part {
  const link = names.linkName(endpoint.containerId);
  const hardware = hardwareOf(endpoint);
  const namespace = names.containerNamespace(settings.namespacePrefix, endpoint.containerId);
  const { device } = endpoint;
  const veth = {
    namespace,
    device,
    hardware,
    ...(device !== firstInterface && { index: lastIndex }),
  };
  const own = addressesOf(endpoint.address);
  const addresses = [`${names.gatewayAddress}/32`];
  if (endpoint.address.v6 !== undefined) addresses.push(`${names.gatewayAddress6}/64`);
  return {
    namespace: names.sandboxName(settings.namespacePrefix),
    links: new Map([[link, { ...up, mtu: settings.mtuBytes, keepsMtu: true, veth }]]),
    addresses: indexAddresses(addresses.map((address) => ({ device: link, address }))),
    routes: indexRoutes(own.map((destination) => ({ destination, device: link }))),
    neighbours: indexNeighbours(own.map((address) => ({ address, device: link, hardware }))),
  };
}

function containerPart(
  { containerId, address: { v4, v6 }, device, prefixLength, pid, firstId }: Endpoint,
  { namespacePrefix, planContainer }: EndpointSettings,
  hardware: string | undefined,
): Part {
  const addresses: Address[] = [{ device, address: `${v4}/${prefixLength}`, ...routedSubnet }];
  const routes: Route[] = [
    { destination: names.gatewayAddress, device },
    { destination: 'default', via: names.gatewayAddress, device },
  ];
  if (v6 !== undefined) {
    addresses.push({ device, address: `${v6}/128` });
    routes.push({ destination: '::/0', via: names.gatewayAddress6, device, isOnlink: true });
  }
  const links = new Map([
    ['lo', up],
    [device, { ...up, hardware }],
  ]);
  const namespace = names.containerNamespace(namespacePrefix, containerId);
  const after = planContainer?.(namespace, device) ?? [];
  return {
    namespace,
    creation: { pid, firstId },
    links,
    addresses: indexAddresses(addresses),
    routes: indexRoutes(routes),
    after,
  };
}

export function endpointRemoval(shortId: string, { namespacePrefix }: NetworkSettings): Removal[] {
  const removesLink = (name: string): boolean => name === names.linkName(shortId);
  const namespace = names.containerNamespace(namespacePrefix, shortId);
  return [
    { namespace: names.sandboxName(namespacePrefix), removesLink },
    { namespace, removesLink, removesNamespace: true },
  ];
}

/**
 * Does the same as `endpointRemoval` without reading the kernel, and deletes the conntrack entries
 * of `address`. The sandbox must exist.
 */
export function planDetach(
  shortId: string,
  address: AddressPair | undefined,
  { namespacePrefix }: NetworkSettings,
): NetworkStep[] {
  const sandbox = names.sandboxName(namespacePrefix);
  const namespace = names.containerNamespace(namespacePrefix, shortId);
  const onNode: Operation[] = [{ kind: 'delete-namespace', name: namespace }];
  if (address !== undefined) onNode.push({ kind: 'delete-flows', addresses: addressesOf(address) });
  return [
    { namespace: sandbox, operations: [{ kind: 'delete-link', name: names.linkName(shortId) }] },
    { namespace: undefined, operations: onNode },
  ];
}

function hardwareOf({ hardware, address }: Endpoint): string {
  return hardware ?? hardwareAddress(address.v4);
}

/** One address per family. */
function addressesOf({ v4, v6 }: AddressPair): string[] {
  return v6 === undefined ? [v4] : [v4, v6];
}
