/** Takes Docker's networks, with their subnets and VNIs unless Shoal has given these to others. */
import { isShoalError, orError, refusal } from '#lib/errors';
import { networkOrigin, originOf, putOrigin } from '#manager/sources/takeover/origins';
import { validateNetworkSpec } from '#model/checks/network';
import { isPredefined, networkName, vniOf, vniOption } from '#model/network/network';
import { Driver, Network, type NetworkSpec } from '#proto/gen/swarm';
import { hasLiveTasks } from './removals.ts';
import type { Scope } from './scope.ts';

export function syncNetwork(scope: Scope, docker: Network): void {
  const { tx, needed } = scope;
  const stored = tx.network.get(docker.id);
  const [holder] = tx.network.where('name', networkName(docker).toLowerCase());
  // Shoal has its own gateway network, whatever Docker does with its ingress network.
  if (docker.spec?.ingress || (isPredefined(docker) && holder !== undefined)) return;
  const origin = networkOrigin(docker);
  const { digest } = originOf(tx, docker.id);
  if (stored === undefined && (digest === '' || needed.has(docker.id))) {
    if (holder !== undefined) {
      throw refusal('Shoal has another network of this name: remove one of the two');
    }
    tx.create('network', allocated(scope, docker));
  } else if (stored?.pendingDelete && needed.has(docker.id)) {
    tx.update('network', { ...stored, pendingDelete: false });
  } else if (stored !== undefined && digest !== origin.digest) {
    if (isInService(scope, docker.id)) return;
    tx.update('network', { ...allocated(scope, docker), meta: stored.meta });
  }
  putOrigin(tx, docker.id, origin);
}

function isInService({ tx }: Scope, networkId: string): boolean {
  const users = tx.service.where('network', networkId);
  return hasLiveTasks(tx, networkId) || users.some(({ runsInDocker }) => !runsInDocker);
}

function withVni(spec: NetworkSpec, vni: number | undefined): NetworkSpec {
  const { [vniOption]: _, ...others } = spec.driverConfig?.options ?? {};
  const options = vni === undefined ? others : { ...others, [vniOption]: String(vni) };
  return { ...spec, driverConfig: Driver.create({ ...spec.driverConfig, options }) };
}

/**
 * Asks the allocator for Docker's subnets and VNI, and then for less. A subnet that the user has
 * chosen is never replaced: the allocator's refusal is passed on.
 */
function allocated({ tx, deps }: Scope, docker: Network): Network {
  const { id, spec, ipam } = docker;
  if (isPredefined(docker)) return docker;
  validateNetworkSpec(spec);
  const allocate = (wish: NetworkSpec): Network => {
    validateNetworkSpec(wish);
    return { ...deps.allocateNetwork(tx, Network.create({ id, spec: wish })), spec };
  };
  const same = { ...spec, ipam: ipam ?? spec.ipam };
  for (const wish of [withVni(same, vniOf(docker)), withVni(same, undefined)]) {
    const allocated = orError(() => allocate(wish));
    if (!isShoalError(allocated)) return allocated;
  }
  return allocate(withVni(spec, undefined));
}
