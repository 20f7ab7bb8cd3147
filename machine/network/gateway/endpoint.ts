/** Says what the gateway network needs for one container: a namespace and a link. Pure. */
import { hardwareAddress } from '#proto/model/network';
import * as names from '../names.ts';
import type { Part, Removal } from '../sandbox/desired.ts';
import type { LinkState } from '../sandbox/state.ts';
import type { Known } from '../sandbox/write.ts';
import type {
  AddressPair,
  Endpoint,
  NetworkSettings,
  NetworkStep,
  PlanContainer,
} from '../types.ts';

const up: LinkState = { isUp: true };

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
  { containerId }: Endpoint,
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
    only(names.containerNamespace(namespacePrefix, containerId), names.containerInterface),
  ];
}

function sandboxEnd(endpoint: Endpoint, settings: NetworkSettings): Part {
  const link = names.linkName(endpoint.containerId);
  const hardware = hardwareOf(endpoint);
  const namespace = names.containerNamespace(settings.namespacePrefix, endpoint.containerId);
  const veth = { namespace, device: names.containerInterface, hardware };
  const own = addressesOf(endpoint.address);
  const addresses = new Set([`${link} ${names.gatewayAddress}/32`]);
  if (endpoint.address.v6 !== undefined) addresses.add(`${link} ${names.gatewayAddress6}/64`);
  return {
    namespace: names.sandboxName(settings.namespacePrefix),
    links: new Map([[link, { ...up, mtu: settings.mtuBytes, keepsMtu: true, veth }]]),
    addresses,
    routes: new Map(own.map((address) => [address, `dev ${link}`])),
    neighbours: new Map(own.map((address) => [`${address} dev ${link}`, hardware])),
  };
}

function containerPart(
  { containerId, address: { v4, v6 }, pid }: Endpoint,
  { namespacePrefix, planContainer }: EndpointSettings,
  hardware: string | undefined,
): Part {
  const device = names.containerInterface;
  const addresses = new Set([`${device} ${v4}/32`]);
  const routes = new Map([
    [names.gatewayAddress, `dev ${device}`],
    ['default', `via ${names.gatewayAddress} dev ${device}`],
  ]);
  if (v6 !== undefined) {
    addresses.add(`${device} ${v6}/128`);
    routes.set('::/0', `via ${names.gatewayAddress6} dev ${device} onlink`);
  }
  const links = new Map([
    ['lo', up],
    [device, { ...up, hardware }],
  ]);
  const namespace = names.containerNamespace(namespacePrefix, containerId);
  const after = planContainer?.(namespace, device) ?? [];
  return { namespace, creation: { pid }, links, addresses, routes, after };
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
  const flows: NetworkStep[] =
    address === undefined
      ? []
      : [{ kind: 'delete-flows', namespace: undefined, addresses: addressesOf(address) }];
  return [
    { kind: 'ip', namespace: sandbox, lines: [`link delete ${names.linkName(shortId)}`] },
    { kind: 'ip', namespace: undefined, lines: [`netns delete ${namespace}`] },
    ...flows,
  ];
}

function hardwareOf({ hardware, address }: Endpoint): string {
  return hardware ?? hardwareAddress(address.v4);
}

/** One address per family. */
function addressesOf({ v4, v6 }: AddressPair): string[] {
  return v6 === undefined ? [v4] : [v4, v6];
}
