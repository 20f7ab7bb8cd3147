/** The kernel of a simulated host, and the way of a packet through the kernels. */
import { type IpBlock, ipBlockHas, parseIp, parseIpBlock } from '#lib/ip/ip-block';
import type { Random } from '#lib/random';
import type { Route } from '#machine/network/kernel/objects';
import { ModelKernel } from '#machine/network/kernel/testing/model-kernel';
import type { SandboxState } from '#machine/network/sandbox/state';
import { modelPlaces } from '#machine/testing/model-host';

export const uplink = { name: 'eth0', hardware: '02:00:00:00:00:01', prefix: 24 } as const;
export const gatewayNamespace = `${modelPlaces.namespacePrefix}gw`;

/** A kernel after a boot: it has a new boot id, and a link with the host's address. */
export function bootKernel(address: string, random: Random): ModelKernel {
  const kernel = new ModelKernel({ isUnrecorded: true });
  kernel.sysctls.set('kernel.random.boot_id', `${random.integer(2 ** 32)}`);
  const node = kernel.namespace(undefined);
  const { name: device, prefix } = uplink;
  node.addLink(uplink);
  node.apply({ kind: 'set-link', name: device, isUp: true });
  node.apply({ kind: 'replace-address', device, address: `${address}/${prefix}` });
  return kernel;
}

/** Probes look up routes each second, and all runs have the same few destinations. */
const blocks = new Map<string, IpBlock | undefined>();

function blockOf(destination: string): IpBlock | undefined {
  if (!blocks.has(destination)) blocks.set(destination, parseIpBlock(destination));
  return blocks.get(destination);
}

/** The route of the main table with the longest prefix that has the address. */
export function routeTo({ routes }: SandboxState, address: string): Route | undefined {
  const exact = routes.get(address);
  const ip = exact === undefined ? parseIp(address) : undefined;
  if (ip === undefined) return exact;
  let best: { readonly route: Route; readonly prefix: number } | undefined;
  for (const route of routes.values()) {
    const block = route.table === undefined ? blockOf(route.destination) : undefined;
    if (block === undefined || !ipBlockHas(block, ip)) continue;
    if (block.prefix > (best?.prefix ?? -1)) best = { route, prefix: block.prefix };
  }
  return best?.route;
}

/** A state never changes: the model replaces it. */
const tunnelEnds = new WeakMap<SandboxState, Map<string, string | undefined>>();

/** The address of the host to which a namespace's tunnel carries packets for `address`. */
export function tunnelEndOf(state: SandboxState, address: string): string | undefined {
  const ends = tunnelEnds.get(state) ?? new Map<string, string | undefined>();
  if (!ends.has(address)) tunnelEnds.set(state, ends.set(address, findTunnelEnd(state, address)));
  return ends.get(address);
}

function findTunnelEnd(state: SandboxState, address: string): string | undefined {
  const { via, device = '' } = routeTo(state, address) ?? {};
  if (via === undefined || state.links.get(device)?.isUp !== true) return undefined;
  const hardware = state.neighbours.get(`${via} dev ${device}`)?.hardware;
  return [...state.tunnels.values()].find((entry) => entry.hardware === hardware)?.address;
}
