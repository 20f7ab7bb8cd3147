/**
 * Plans the steps from the observed to the desired state of the gateway network. Except for
 * creating links and namespaces, all lines can be repeated, so a plan for something half finished
 * only leaves out what exists.
 */

import { ipBlockHas, parseIp, requireIpv4Block } from '#lib/ip/ip-block';
import { gatewayAddress6Of, gatewaySubnet6Of } from '#proto/model/mesh/gateway-ipv6';
import { hardwareAddress } from '#proto/model/network';
import { ownAddress } from './addresses/address-pool.ts';
import * as names from './names.ts';
import {
  renderHostPorts,
  renderHostTable,
  renderHostTableRemoval,
  renderQueryLimit,
  renderSandboxMembers,
  renderSandboxTable,
} from './render-nft.ts';
import type {
  AddressPair,
  DesiredGateway,
  Endpoint,
  NetworkSettings,
  NetworkStep,
  ObservedGateway,
  ObservedNamespace,
} from './types.ts';

/** The parts of an endpoint that the kernel already has. */
export interface ObservedEndpoint {
  readonly hasNamespace: boolean;
  readonly hasLink: boolean;
}

const missingEndpoint: ObservedEndpoint = { hasNamespace: false, hasLink: false };

/** Plans the node's side and the sandbox, without containers. Leaves out what exists. */
export function planSandbox(
  desired: DesiredGateway,
  observed: ObservedGateway,
  settings: NetworkSettings,
): NetworkStep[] {
  const sandbox = names.sandboxName(settings.namespacePrefix);
  const isUsable = observed.namespaces.has(sandbox) && observed.sandbox !== undefined;
  const isDangling = observed.namespaces.has(sandbox) && observed.sandbox === undefined;
  const hasUplink =
    observed.host.links.has(names.hostLink) && observed.sandbox?.links.has(names.uplink) === true;
  const namespaceLines: string[] = isUsable ? [] : [`netns add ${sandbox}`];
  if (isDangling) namespaceLines.unshift(`netns delete ${sandbox}`);
  const hasHalfLink = !hasUplink && observed.host.links.has(names.hostLink);
  const link = [
    ...(hasHalfLink ? [`link delete ${names.hostLink}`] : []),
    ...(hasUplink ? [] : [linkLine(sandbox, settings)]),
  ];
  return [
    ...ipStep(undefined, namespaceLines),
    {
      kind: 'sysctl',
      namespace: sandbox,
      settings: desired.hasIpv6 ? { ...sandboxSysctls, ...sandboxSysctls6 } : sandboxSysctls,
    },
    ...ipStep(undefined, link),
    ...ipStep(undefined, [
      `link set ${names.hostLink} up`,
      `address replace ${names.hostAddress}/${names.uplinkPrefixLength} dev ${names.hostLink}`,
      ...(desired.hasIpv6 ? hostLines6 : []),
      ...bridgeAddressLines(desired, hasUplink ? observed.host.addresses : []),
      ...hostRoutes(desired).map((route) => `route replace ${route} via ${nextHopOf(route)}`),
      ...staleRoutes(desired, observed.host).map((route) => `route delete ${route}`),
    ]),
    ...ipStep(sandbox, [
      'link set lo up',
      `link set ${names.uplink} up`,
      `address replace ${names.uplinkAddress}/${names.uplinkPrefixLength} dev ${names.uplink}`,
      `address replace ${names.gatewayAddress}/32 dev lo`,
      `route replace default via ${names.hostAddress} dev ${names.uplink}`,
      ...(desired.hasIpv6 ? sandboxLines6 : []),
      ...bridgeAddresses(desired).map((own) => `route replace ${own} via ${names.hostAddress}`),
      // Without these routes, packets to an unused address would bounce between node and sandbox.
      ...unreachableBlocks(desired).map((block) => `route replace unreachable ${block}`),
    ]),
    { kind: 'sysctl', namespace: undefined, settings: hostSysctls },
    ...(desired.hasIpv6 ? [{ kind: 'forward-ipv6', namespace: undefined } as const] : []),
  ];
}

/** Writes both tables completely. */
export function planTables(desired: DesiredGateway, settings: NetworkSettings): NetworkStep[] {
  const sandbox = names.sandboxName(settings.namespacePrefix);
  return [
    { kind: 'nft', namespace: undefined, text: renderHostTable(desired) },
    { kind: 'nft', namespace: sandbox, text: renderSandboxTable(desired) },
  ];
}

/** Limits the DNS queries of each container, so that one cannot overload the resolver. */
export function planQueryLimit({ namespacePrefix }: NetworkSettings): NetworkStep[] {
  const sandbox = names.sandboxName(namespacePrefix);
  return [{ kind: 'nft', namespace: sandbox, text: renderQueryLimit() }];
}

/** Plans one container's namespace, link, addresses and routes. */
export function planAttach(
  endpoint: Endpoint,
  settings: NetworkSettings,
  observed = missingEndpoint,
): NetworkStep[] {
  const sandbox = names.sandboxName(settings.namespacePrefix);
  const namespace = names.containerNamespace(settings.namespacePrefix, endpoint.containerId);
  const link = names.linkName(endpoint.containerId);
  const { v4: address, v6 } = endpoint.address;
  const hardware = endpoint.hardware ?? hardwareAddress(address);
  return [
    ...ipStep(undefined, observed.hasNamespace ? [] : [namespaceLine(namespace, endpoint.pid)]),
    ...ipStep(sandbox, [
      ...(observed.hasLink
        ? []
        : [
            `link add ${link} mtu ${settings.mtuBytes} type veth ` +
              `peer name ${names.containerInterface} mtu ${settings.mtuBytes} ` +
              `address ${hardware} netns ${namespace}`,
          ]),
      `link set ${link} up`,
      `address replace ${names.gatewayAddress}/32 dev ${link}`,
      `route replace ${address}/32 dev ${link}`,
      `neighbour replace ${address} dev ${link} lladdr ${hardware} nud permanent`,
      ...(v6 === undefined
        ? []
        : [
            `address replace ${names.gatewayAddress6}/64 dev ${link} nodad`,
            `route replace ${v6}/128 dev ${link}`,
            `neighbour replace ${v6} dev ${link} lladdr ${hardware} nud permanent`,
          ]),
    ]),
    // The container may have had another MAC address when the link was created.
    ...ipStep(
      namespace,
      observed.hasLink ? [`link set ${names.containerInterface} address ${hardware}`] : [],
    ),
    ...planContainerSide(endpoint, settings),
  ];
}

/** Plans the container's end of the link. */
export function planContainerSide(endpoint: Endpoint, settings: NetworkSettings): NetworkStep[] {
  const namespace = names.containerNamespace(settings.namespacePrefix, endpoint.containerId);
  const device = names.containerInterface;
  const { v4, v6 } = endpoint.address;
  return ipStep(namespace, [
    'link set lo up',
    `link set ${device} up`,
    `address replace ${v4}/32 dev ${device}`,
    `route replace ${names.gatewayAddress} dev ${device}`,
    `route replace default via ${names.gatewayAddress} dev ${device}`,
    ...(v6 === undefined
      ? []
      : [
          `address replace ${v6}/128 dev ${device} nodad`,
          `route replace ::/0 via ${names.gatewayAddress6} dev ${device} onlink`,
        ]),
  ]);
}

/** Writes the published ports of the node and the sets of containers with special rules. */
export function planPorts(desired: DesiredGateway, settings: NetworkSettings): NetworkStep[] {
  const sandbox = names.sandboxName(settings.namespacePrefix);
  return [
    { kind: 'nft', namespace: undefined, text: renderHostPorts(desired) },
    { kind: 'nft', namespace: sandbox, text: renderSandboxMembers(desired) },
  ];
}

/**
 * Removes the existing parts of an endpoint and the conntrack entries of `address`. The link goes
 * first, because the kernel destroys a deleted namespace only later.
 */
export function planDetach(
  shortId: string,
  address: AddressPair | undefined,
  settings: NetworkSettings,
  observed: ObservedEndpoint,
): NetworkStep[] {
  const sandbox = names.sandboxName(settings.namespacePrefix);
  const namespace = names.containerNamespace(settings.namespacePrefix, shortId);
  const flows: NetworkStep[] =
    address === undefined
      ? []
      : [{ kind: 'delete-flows', namespace: undefined, addresses: addressesOf(address) }];
  return [
    ...ipStep(sandbox, observed.hasLink ? [`link delete ${names.linkName(shortId)}`] : []),
    ...ipStep(undefined, observed.hasNamespace ? [`netns delete ${namespace}`] : []),
    ...flows,
  ];
}

/** Removes the sandbox, with everything in it, and the node's side. Kernel settings stay. */
export function planRemoval(
  { hasIpv6 }: Pick<DesiredGateway, 'hasIpv6'>,
  settings: NetworkSettings,
  { namespaces, host }: Pick<ObservedGateway, 'namespaces' | 'host'>,
): NetworkStep[] {
  const sandbox = names.sandboxName(settings.namespacePrefix);
  const hasLink = host.links.has(names.hostLink);
  return [
    { kind: 'nft', namespace: undefined, text: renderHostTableRemoval(hasIpv6) },
    ...ipStep(undefined, hasLink ? [`link delete ${names.hostLink}`] : []),
    ...ipStep(undefined, namespaces.has(sandbox) ? [`netns delete ${sandbox}`] : []),
  ];
}

/** Whether node and sandbox have everything that `planSandbox` creates, as far as `ip` shows it. */
export function isSandboxComplete(desired: DesiredGateway, observed: ObservedGateway): boolean {
  const { host, sandbox } = observed;
  if (sandbox === undefined) return false;
  const length = names.uplinkPrefixLength;
  return (
    host.links.get(names.hostLink)?.isUp === true &&
    sandbox.links.get(names.uplink)?.isUp === true &&
    host.addresses.has(`${names.hostLink} ${names.hostAddress}/${length}`) &&
    sandbox.addresses.has(`${names.uplink} ${names.uplinkAddress}/${length}`) &&
    sandbox.addresses.has(`lo ${names.gatewayAddress}/32`) &&
    hasRoute(sandbox, 'default', names.hostAddress) &&
    (!desired.hasIpv6 || isSandboxComplete6(host, sandbox)) &&
    unreachableBlocks(desired).every((block) => hasUnreachable(sandbox, block)) &&
    hostRoutes(desired).every((route) => hasRoute(host, route, nextHopOf(route))) &&
    bridgeAddresses(desired).every((own) => hasRoute(sandbox, own, names.hostAddress)) &&
    bridgeAddressLines(desired, host.addresses).length === 0 &&
    staleRoutes(desired, host).length === 0
  );
}

function isSandboxComplete6(host: ObservedNamespace, sandbox: ObservedNamespace): boolean {
  const length = names.uplinkPrefixLength6;
  return (
    host.addresses.has(`${names.hostLink} ${names.hostAddress6}/${length}`) &&
    hasLinkRoute(host, localhost6, names.hostLink) &&
    sandbox.addresses.has(`${names.uplink} ${names.uplinkAddress6}/${length}`) &&
    hasRoute(sandbox, 'default', names.hostAddress6)
  );
}

/** Whether the sandbox's side of an endpoint is complete. */
export function isEndpointComplete({ containerId, address }: Endpoint, sandbox: ObservedNamespace) {
  const link = names.linkName(containerId);
  return (
    sandbox.links.get(link)?.isUp === true &&
    sandbox.addresses.has(`${link} ${names.gatewayAddress}/32`) &&
    (address.v6 === undefined || sandbox.addresses.has(`${link} ${names.gatewayAddress6}/64`)) &&
    addressesOf(address).every((text) => hasLinkRoute(sandbox, text, link))
  );
}

/** Whether the container's side of an endpoint is complete. */
export function isContainerSideComplete(endpoint: Endpoint, inside: ObservedNamespace): boolean {
  const device = names.containerInterface;
  const { v4, v6 } = endpoint.address;
  return (
    inside.links.get(device)?.isUp === true &&
    inside.addresses.has(`${device} ${v4}/32`) &&
    hasRoute(inside, 'default', names.gatewayAddress) &&
    (v6 === undefined ||
      (inside.addresses.has(`${device} ${v6}/128`) &&
        hasRoute(inside, 'default', names.gatewayAddress6)))
  );
}

/** The endpoint without IPv6 if the container has disabled it for itself. */
export function withoutDisabledIpv6(endpoint: Endpoint, inside: ObservedNamespace): Endpoint {
  const { v4 } = endpoint.address;
  return inside.addresses.has(`lo ${localhost6}/128`) ? endpoint : { ...endpoint, address: { v4 } };
}

/**
 * The sandbox forwards packets of all containers. Strict reverse-path filtering on their links
 * prevents spoofed source addresses.
 */
const sandboxSysctls = {
  'net.ipv4.ip_forward': '1',
  'net.ipv4.conf.all.rp_filter': '0',
  'net.ipv4.conf.default.rp_filter': '1',
  'net.ipv4.conf.all.send_redirects': '0',
  'net.ipv4.conf.default.send_redirects': '0',
  // No limit per client: each refused connection gets an ICMP error instead of a timeout.
  'net.ipv4.icmp_ratelimit': '0',
  // No global limit: a container that is refused a thousand times per second would use it up, and
  // other nodes would take this one for dead, because it answers probes with ICMP errors.
  'net.ipv4.icmp_ratemask': '0',
} as const;

const sandboxSysctls6 = {
  'net.ipv6.conf.all.forwarding': '1',
  'net.ipv6.icmp.ratelimit': '0',
} as const;

const localhost6 = '::1';

const hostLines6 = [
  `address replace ${names.hostAddress6}/${names.uplinkPrefixLength6} dev ${names.hostLink} nodad`,
  // Replies to connections from localhost arrive on this link. IPv4 has `route_localnet` for that.
  `route replace local ${localhost6} dev ${names.hostLink} table local`,
];

const sandboxLines6 = [
  `address replace ${names.uplinkAddress6}/${names.uplinkPrefixLength6} dev ${names.uplink} nodad`,
  `route replace ::/0 via ${names.hostAddress6} dev ${names.uplink}`,
];

const hostSysctls = {
  'net.ipv4.ip_forward': '1',
  // Replies to connections from localhost arrive on this link.
  [`net.ipv4.conf.${names.hostLink}.route_localnet`]: '1',
  [`net.ipv4.conf.${names.hostLink}.rp_filter`]: '0',
} as const;

function linkLine(sandbox: string, { mtuBytes }: NetworkSettings): string {
  return (
    `link add ${names.hostLink} mtu ${mtuBytes} type veth ` +
    `peer name ${names.uplink} mtu ${mtuBytes} netns ${sandbox}`
  );
}

/** Creates the namespace. If a running process still has it, gives it its name back. */
function namespaceLine(namespace: string, pid: number | undefined): string {
  return pid === undefined ? `netns add ${namespace}` : `netns attach ${namespace} ${pid}`;
}

/** Routes to the address blocks, and to addresses of earlier blocks that containers still have. */
function hostRoutes(desired: DesiredGateway): string[] {
  const subnets = blocksOf(desired);
  const blocks = [desired.block, desired.localBlock].flatMap((block) =>
    block === undefined ? [] : [requireIpv4Block(block)],
  );
  const oldAddresses = desired.endpoints
    .map(({ address }) => address.v4)
    .filter((address) => {
      const ip = parseIp(address);
      return ip === undefined || !blocks.some((block) => ipBlockHas(block, ip));
    });
  const routes6 = desired.hasIpv6
    ? [...subnets.map(gatewaySubnet6Of), ...oldAddresses.map(gatewayAddress6Of)]
    : [];
  return [...subnets, ...oldAddresses, ...routes6];
}

/** The node has the first address of its own block: many setups expect it at 172.17.0.1. */
function bridgeAddresses({ localBlock }: DesiredGateway): string[] {
  return localBlock === undefined ? [] : [ownAddress(requireIpv4Block(localBlock))];
}

/** Adds that address if the node lacks it, and removes those of earlier blocks. */
function bridgeAddressLines(desired: DesiredGateway, observed: Iterable<string>): string[] {
  const wanted = bridgeAddresses(desired).map((address) => `${address}/32`);
  const present = [...observed].flatMap((text) => {
    const [device, address = ''] = text.split(' ');
    return device === names.hostLink && address.endsWith('/32') ? [address] : [];
  });
  return [
    ...wanted.filter((each) => !present.includes(each)).map((each) => `replace ${each}`),
    ...present.filter((each) => !wanted.includes(each)).map((each) => `delete ${each}`),
  ].map((change) => `address ${change} dev ${names.hostLink}`);
}

function nextHopOf(route: string): string {
  return route.includes(':') ? names.uplinkAddress6 : names.uplinkAddress;
}

function hasRoute({ routes }: ObservedNamespace, wanted: string, gateway: string): boolean {
  return routes.some(({ destination, via }) => destination === wanted && via === gateway);
}

function hasLinkRoute({ routes }: ObservedNamespace, wanted: string, link: string): boolean {
  return routes.some(({ destination, device }) => destination === wanted && device === link);
}

/** Routes to the sandbox that nothing needs, for example to an earlier block without containers. */
function staleRoutes(desired: DesiredGateway, host: ObservedNamespace): string[] {
  // Before the address block is known, keep all routes: containers may need them.
  if (desired.block === undefined && desired.localBlock === undefined) return [];
  const wanted = new Set(hostRoutes(desired));
  return host.routes
    .filter(({ via, destination }) => via === nextHopOf(destination) && !wanted.has(destination))
    .map(({ destination }) => destination);
}

/** The node's own blocks, and the subnets that contain the blocks of the other nodes. */
function blocksOf({ block, localBlock, mesh }: DesiredGateway): string[] {
  const own = [block, localBlock].flatMap((each) => each ?? []);
  return [...new Set([...own, ...(mesh?.subnets ?? [])])];
}

function unreachableBlocks(desired: DesiredGateway): string[] {
  const blocks = blocksOf(desired);
  return desired.hasIpv6 ? [...blocks, ...blocks.map(gatewaySubnet6Of)] : blocks;
}

function hasUnreachable({ routes }: ObservedNamespace, block: string): boolean {
  return routes.some(({ isUnreachable, destination }) => isUnreachable && destination === block);
}

/** One address per family. */
function addressesOf({ v4, v6 }: AddressPair): string[] {
  return v6 === undefined ? [v4] : [v4, v6];
}

function ipStep(namespace: string | undefined, lines: readonly string[]): NetworkStep[] {
  return lines.length === 0 ? [] : [{ kind: 'ip', namespace, lines }];
}
