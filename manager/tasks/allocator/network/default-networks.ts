/**
 * Creates the networks that every swarm has: `ingress`, which is the gateway network, and the
 * node-local networks `bridge`, `host` and `none`, so that services can refer to them by name.
 */
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { ingressNetworkName, overlayDriver, predefinedLabel } from '#model/network/network';
import { Annotations, Driver, Network, NetworkSpec } from '#proto/gen/swarm';
import type { Releases } from '../releases.ts';
import { allocateNetwork, gatewayIpam } from './allocate.ts';

const drivers = { bridge: 'bridge', host: 'host', none: 'null' } as const;

function defaultSpecs(): NetworkSpec[] {
  const labels = { [predefinedLabel]: 'true' };
  const local = Object.entries(drivers).map(([name, driver]) =>
    NetworkSpec.create({
      annotations: Annotations.create({ name, labels }),
      driverConfig: Driver.create({ name: driver }),
    }),
  );
  const ingress = NetworkSpec.create({
    annotations: Annotations.create({ name: ingressNetworkName }),
    driverConfig: Driver.create({ name: overlayDriver }),
    ingress: true,
  });
  return [ingress, ...local];
}

/** Leaves out names in use, and `ingress` if there is an ingress network of any name. */
function missingSpecs(view: ReadTx): NetworkSpec[] {
  const hasIngress = view.network.all().some(({ spec }) => spec?.ingress === true);
  return defaultSpecs().filter((spec) => {
    if (spec.ingress && hasIngress) return false;
    return view.network.where('name', spec.annotations?.name ?? '').length === 0;
  });
}

/** Creates the missing default networks. Returns the number of written objects. */
export function addDefaultNetworks(tx: WriteTx, random: Random, releases: Releases): number {
  const specs = missingSpecs(tx);
  for (const spec of specs) {
    const network = Network.create({ id: newId(random), spec });
    tx.create('network', allocateNetwork(tx, network, releases));
  }
  return specs.length;
}

/** For a new swarm, before its first node. The allocator may have created `ingress` already. */
export function setGatewayRange(tx: WriteTx, range: string): void {
  for (const network of tx.network.all()) {
    if (network.spec?.ingress) tx.update('network', { ...network, ipam: gatewayIpam(range) });
  }
}
