/** Bridge networks without disk and kernel. */
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { Annotations, IPAMConfig, IPAMOptions, NetworkSpec } from '#proto/gen/swarm';
import type { Link } from '../../kernel/objects.ts';
import { Bridges, type BridgesDeps } from '../bridges.ts';
import type { BridgeNetwork, EndpointRequest } from '../types.ts';

const succeed = (): Promise<void> => Promise.resolve();

export const idleSandboxes: BridgesDeps['sandboxes'] = {
  doubt: () => undefined,
  verify: async () => [],
  devicesOf: async () => [],
  apply: succeed,
  remove: succeed,
  removeLeftovers: succeed,
  configureDefault: succeed,
  setPortTarget: succeed,
};

export function upLink(name: string): Link {
  const absent = { hardware: undefined, master: undefined, vxlan: undefined };
  return { name, isUp: true, mtu: 1_500, macvlanMode: undefined, ...absent };
}

/** The node is on the LAN 172.19.0.0/24 and has a route to 10.0.0.0/8. */
export function fakeBridges(changes: Partial<BridgesDeps> = {}): Bridges {
  const saved = new Map<string, BridgeNetwork>();
  const routes = [
    { destination: '172.19.0.0/24', device: 'eth0', isAutomatic: true },
    { destination: '10.0.0.0/8', device: 'eth0', via: '172.19.0.1', isAutomatic: false },
  ];
  const host = { links: [upLink('eth0')], routes };
  return new Bridges({
    clock: new FakeClock(),
    random: seededRandom(7),
    log: nullLogger,
    records: {
      get: (id) => saved.get(id),
      all: () => [...saved.values()],
      add: async (network) => void saved.set(network.id, network),
      remove: async (id) => void saved.delete(id),
    },
    sandboxes: idleSandboxes,
    readNode: async () => ({ host, localBlock: '172.17.0.0/16', needed: [] }),
    isUp: () => true,
    ...changes,
  });
}

export function bridgeSpec(name: string, ...pools: readonly Partial<IPAMConfig>[]): NetworkSpec {
  return NetworkSpec.create({
    annotations: Annotations.create({ name }),
    ipam: IPAMOptions.create({ configs: pools.map((pool) => IPAMConfig.create(pool)) }),
  });
}

export function requestOf(id: string, ...addresses: readonly string[]): EndpointRequest {
  return {
    containerId: id,
    containerName: id,
    aliases: [],
    addresses,
    gatewayAddress: '172.17.0.2',
  };
}
