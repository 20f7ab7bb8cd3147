/**
 * Orders the changes of the gateway network: namespaces first, then the parts of desired.ts as
 * sandbox/part.ts compares them. Pure.
 */
import * as names from '../names.ts';
import { type Comparison, comparePart } from '../sandbox/part.ts';
import { emptyState, type SandboxState } from '../sandbox/state.ts';
import type {
  AddressPair,
  DesiredGateway,
  Endpoint,
  NetworkSettings,
  NetworkStep,
} from '../types.ts';
import {
  addressesOf,
  containerPart,
  endpointPart,
  hardwareOf,
  hostSysctls,
  nodePart,
  sandboxPart,
  sandboxSysctls,
  sandboxSysctls6,
} from './desired.ts';
import { renderHostTableRemoval } from './rules.ts';

export interface ObservedGateway {
  /** Names of our network namespaces. */
  readonly namespaces: ReadonlySet<string>;
  readonly host: SandboxState;
  /** Undefined when the sandbox does not exist. */
  readonly sandbox: SandboxState | undefined;
}

/** The parts of an endpoint that the kernel already has. */
export interface ObservedEndpoint {
  readonly hasNamespace: boolean;
  readonly hasLink: boolean;
}

const missingEndpoint: ObservedEndpoint = { hasNamespace: false, hasLink: false };
export const wholeEndpoint: ObservedEndpoint = { hasNamespace: true, hasLink: true };

/** Plans the node's side and the sandbox, without containers; empty if both are complete. */
export function planSandbox(
  desired: DesiredGateway,
  { namespaces, host, sandbox }: ObservedGateway,
  settings: NetworkSettings,
): NetworkStep[] {
  const namespace = names.sandboxName(settings.namespacePrefix);
  const hasUplink = sandbox?.links.has(names.uplink) === true;
  const steps = [
    ...comparePart(sandboxPart(desired, settings), sandbox ?? emptyState).steps,
    ...comparePart(nodePart(desired), hasUplink ? host : emptyState).steps,
  ];
  if (steps.length === 0) return [];
  const sysctls = desired.hasIpv6 ? { ...sandboxSysctls, ...sandboxSysctls6 } : sandboxSysctls;
  return [
    ...ipStep(undefined, [
      ...(!hasUplink && host.links.has(names.hostLink) ? [`link delete ${names.hostLink}`] : []),
      ...(sandbox === undefined && namespaces.has(namespace) ? [`netns delete ${namespace}`] : []),
      ...(sandbox === undefined ? [`netns add ${namespace}`] : []),
    ]),
    { kind: 'sysctl', namespace, settings: sysctls },
    ...steps,
    { kind: 'sysctl', namespace: undefined, settings: hostSysctls },
    ...(desired.hasIpv6 ? [{ kind: 'forward-ipv6', namespace: undefined } as const] : []),
  ];
}

/** Plans a container's namespace and link. Writing all entries costs less than reading them. */
export function planAttach(
  endpoint: Endpoint,
  settings: NetworkSettings,
  { hasNamespace, hasLink } = missingEndpoint,
): NetworkStep[] {
  const { containerId, pid } = endpoint;
  const namespace = names.containerNamespace(settings.namespacePrefix, containerId);
  const only = (link: string): SandboxState =>
    hasLink ? { ...emptyState, links: new Map([[link, { isUp: false }]]) } : emptyState;
  // The container may have had another MAC address when the link was created.
  const inside = containerPart(endpoint, settings, hardwareOf(endpoint));
  return [
    ...ipStep(undefined, hasNamespace ? [] : [namespaceLine(namespace, pid)]),
    ...comparePart(endpointPart(endpoint, settings), only(names.linkName(containerId))).steps,
    ...comparePart(inside, only(names.containerInterface)).steps,
  ];
}

/** A container may disable IPv6 for itself. */
export function compareContainer(
  endpoint: Endpoint,
  settings: NetworkSettings,
  inside: SandboxState,
): Comparison {
  const hasIpv6 = inside.addresses.has('lo ::1/128');
  const address = hasIpv6 ? endpoint.address : { v4: endpoint.address.v4 };
  return comparePart(containerPart({ ...endpoint, address }, settings), inside);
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

/** Creates the namespace. If a running process still has it, gives it its name back. */
function namespaceLine(namespace: string, pid: number | undefined): string {
  return pid === undefined ? `netns add ${namespace}` : `netns attach ${namespace} ${pid}`;
}

function ipStep(namespace: string | undefined, lines: readonly string[]): NetworkStep[] {
  return lines.length === 0 ? [] : [{ kind: 'ip', namespace, lines }];
}
