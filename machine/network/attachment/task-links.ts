/** Connects a container that is on the gateway network to its overlays and LANs. */
import type { LanLink } from '../lan/desired.ts';
import type { ContainerLans } from '../lan/lans.ts';
import type { Overlays } from '../overlay/overlays.ts';
import type { AddressPair } from '../types.ts';
import { type ContainerNetwork, interfaceNameAt } from './container-networking.ts';

export interface LinkedContainer {
  readonly containerId: string;
  readonly namespace: string;
  /** On the gateway network. */
  readonly address: AddressPair;
}

export async function attachLinks(
  { containerId, namespace, address }: LinkedContainer,
  networks: readonly ContainerNetwork[],
  deps: { readonly overlays: Overlays; readonly lans: ContainerLans },
): Promise<void> {
  const links: LanLink[] = [];
  for (const [index, network] of networks.entries()) {
    const device = interfaceNameAt(index);
    if (network.lan === undefined) {
      await deps.overlays.attach({ ...network, containerId, namespace, device });
    } else {
      const { networkId, networkName, lan } = network;
      links.push({ ...lan, networkId, networkName, device });
    }
  }
  if (links.length > 0) await deps.lans.attach({ containerId, namespace, address, links });
}
