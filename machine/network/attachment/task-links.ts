/** Connects a container that is on the gateway network to its overlays and LANs. */

import type { Kernel } from '../kernel/kernel.ts';
import type { LanLink } from '../lan/desired.ts';
import type { ContainerLans } from '../lan/lans.ts';
import { containerNamespace, type NamespaceOptions } from '../names.ts';
import type { OverlayRequest, Overlays } from '../overlay/overlays.ts';
import type { ContainerNetwork } from './container-networking.ts';
import { findInterface, freeInterface } from './interfaces.ts';
import type { TaskAttachment } from './task-attachment.ts';

export interface LinksDeps {
  readonly kernel: Pick<Kernel, 'read'>;
  readonly overlays: Overlays;
  readonly lans: ContainerLans;
}

/** Connects the networks that the container starts with. */
export async function attachLinks(
  { containerId, address, device: gatewayDevice, networking }: TaskAttachment,
  { namespacePrefix }: NamespaceOptions,
  deps: LinksDeps,
): Promise<void> {
  const namespace = containerNamespace(namespacePrefix, containerId);
  const links: LanLink[] = [];
  const overlays: OverlayRequest[] = [];
  for (const [index, network] of networking.networks.entries()) {
    const device = freeInterface([gatewayDevice], index);
    if (network.lan === undefined) {
      overlays.push({ ...network, containerId, namespace, device });
    } else {
      const { networkId, networkName, lan } = network;
      links.push({ ...lan, networkId, networkName, device });
    }
  }
  const onLans = { containerId, namespace, address, gatewayDevice, links };
  // Programs list interfaces in the order of their creation, and `eth0` must come first.
  const isLanFirst = networking.networks[0]?.lan !== undefined;
  if (isLanFirst) await deps.lans.attach(onLans);
  for (const overlay of overlays) await deps.overlays.attach(overlay);
  if (!isLanFirst && links.length > 0) await deps.lans.attach(onLans);
}

/** Connects one more overlay. A failure leaves the interface: it may be from an earlier run. */
export async function connectLink(
  { containerId, device: gatewayDevice, networking }: TaskAttachment,
  network: ContainerNetwork,
  { namespacePrefix }: NamespaceOptions,
  deps: LinksDeps,
): Promise<void> {
  const namespace = containerNamespace(namespacePrefix, containerId);
  const inside = await deps.kernel.read(namespace);
  const taken = [
    gatewayDevice,
    ...(inside?.links.map(({ name }) => name) ?? []),
    ...deps.overlays.devicesOf(containerId, network.networkId),
    ...(networking.bridgeDevices?.(gatewayDevice) ?? []),
  ];
  const device = findInterface(inside, containerId, network.addresses) ?? freeInterface(taken);
  await deps.overlays.attach({ ...network, containerId, namespace, device });
}
