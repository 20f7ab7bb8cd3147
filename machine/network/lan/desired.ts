/**
 * Computes the desired state of a container's namespace for its networks on the node's LANs: a
 * macvlan link for each, default routes through the first LAN with a router, and routes for answers
 * to what arrives elsewhere. Pure.
 */
import { isIPv6 } from 'node:net';
import type { LanAttachment } from '../attachment/container-networking.ts';
import type { Route, Rule } from '../kernel/objects.ts';
import { containerHardware, gatewayAddress, gatewayAddress6, hostAddress } from '../names.ts';
import type { Part, Removal } from '../sandbox/desired.ts';
import {
  canonicalIp,
  indexAddresses,
  indexRoutes,
  indexRules,
  type LinkState,
} from '../sandbox/state.ts';
import type { AddressPair } from '../types.ts';

/**
 * A routing table in the container that sends answers to published ports back through the gateway
 * network. The number is arbitrary: nothing else creates tables there.
 */
const returnTable = 7600;
/** Between the kernel's rule for local addresses (0) and its other rules (32766). */
const returnRulePriority = 7600;

/** Together they cover all addresses, and take precedence over the default route. */
const halves4 = ['0.0.0.0/1', '128.0.0.0/1'];
const halves6 = ['::/1', '8000::/1'];

/** The container's link to one LAN. */
export interface LanLink extends LanAttachment {
  readonly networkId: string;
  readonly networkName: string;
  /** Name of the interface in the container. */
  readonly device: string;
}

export interface LanContainer {
  readonly containerId: string;
  readonly namespace: string;
  /** The container's addresses on the gateway network. */
  readonly address: AddressPair;
  readonly gatewayDevice: string;
  readonly links: readonly LanLink[];
}

/** What the container needs for one of its links. The first one has the routes for answers. */
export function lanPart(container: LanContainer, link: LanLink): Part {
  const adapt: Part['adapt'] = ({ hasIpv6 }) => partFor(container, link, hasIpv6);
  return { ...partFor(container, link, true), label: link.networkId, adapt };
}

export function lanRemoval(namespace: string): Removal {
  return { namespace, removesLink: (_, { macvlan }) => macvlan !== undefined };
}

function partFor(container: LanContainer, link: LanLink, hasIpv6: boolean): Part {
  const { containerId, namespace, links, address, gatewayDevice } = container;
  const { device, parent, mode } = link;
  const state: LinkState = {
    isUp: true,
    mtu: link.mtuBytes,
    hardware: containerHardware(containerId, link.addresses),
    macvlan: { parent, mode },
    sysctls: sysctlsOf(link, hasIpv6),
  };
  const sources = link === links[0] ? [address.v4, address.v6 ?? []].flat() : [];
  const rules = sources.map(
    (source): Rule => ({
      family: isIPv6(source) ? 6 : 4,
      source,
      table: returnTable,
      priority: returnRulePriority,
    }),
  );
  return {
    namespace,
    links: new Map([[device, state]]),
    addresses: indexAddresses(link.addresses.map((each) => ({ device, address: each }))),
    routes: indexRoutes([
      ...defaultRoutes(container, link, false),
      ...defaultRoutes(container, link, true),
      ...sources.map((source) => returnRoute(isIPv6(source), gatewayDevice)),
    ]),
    rules: indexRules(rules),
  };
}

/** Routes through the first LAN with a router. The node's resolver stays on the gateway network. */
function defaultRoutes(
  { links, gatewayDevice }: LanContainer,
  link: LanLink,
  isV6: boolean,
): Route[] {
  const routerOf = ({ gateways }: LanLink): string | undefined =>
    gateways.find((each) => isIPv6(each) === isV6);
  const router = routerOf(link);
  if (router === undefined || links.find(routerOf) !== link) return [];
  const out = (isV6 ? halves6 : halves4).map((to) => routeBy(to, canonicalIp(router), link.device));
  return isV6 ? out : [...out, routeBy(hostAddress, gatewayAddress, gatewayDevice)];
}

function returnRoute(isV6: boolean, device: string): Route {
  const [destination, via] = isV6 ? ['::/0', gatewayAddress6] : ['default', gatewayAddress];
  return { ...routeBy(destination, via, device), table: returnTable };
}

function routeBy(destination: string, via: string, device: string): Route {
  return { destination, via, device, isOnlink: true };
}

/**
 * With these settings the kernel announces the link's addresses, so that switches learn where they
 * are now. Router advertisements are ignored, because the managers assign the addresses.
 */
function sysctlsOf({ device, addresses }: LanLink, hasIpv6: boolean): Record<string, string> {
  const ipv6 = `net.ipv6.conf.${device}`;
  const settings6 = addresses.some((address) => address.includes(':'))
    ? { [`${ipv6}.accept_ra`]: '0', [`${ipv6}.ndisc_notify`]: '1' }
    : { [`${ipv6}.disable_ipv6`]: '1' };
  return { [`net.ipv4.conf.${device}.arp_notify`]: '1', ...(hasIpv6 ? settings6 : {}) };
}
