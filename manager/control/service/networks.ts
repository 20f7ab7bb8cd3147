/** Resolves the networks of a service to ids, because a name can later refer to another network. */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { attachmentsOf, driverOf, isMesh, networkName } from '#model/network/network';
import type { Network, NetworkAttachmentConfig, ServiceSpec } from '#proto/gen/swarm';

/**
 * Moves the spec's networks into the task and replaces names by ids. Throws `not_found`,
 * `invalid_argument` or `failed_precondition` if the service cannot be attached to one of them.
 */
export function withNetworkIds(view: ReadTx, spec: ServiceSpec): ServiceSpec {
  const requested = attachmentsOf(spec.task, spec);
  if (requested.length === 0 || spec.task === undefined) return spec;
  const found = requested.map((config) => ({
    config,
    network: findAttachable(view, config.target),
  }));
  const attached = found.map(({ network }) => network);
  refuseDuplicates(attached);
  refuseExclusiveNetwork(spec, attached);
  const networks: NetworkAttachmentConfig[] = found.map(({ config, network }) => ({
    ...config,
    target: network.id,
  }));
  return { ...spec, networks: [], task: { ...spec.task, networks } };
}

function findAttachable(view: ReadTx, target: string): Network {
  const network = view.network.get(target) ?? view.network.where('name', target.toLowerCase())[0];
  if (network === undefined) {
    const message = `network ${target} not found: create it first, with --driver overlay`;
    throw new ShoalError('not_found', message);
  }
  const name = networkName(network);
  if (network.spec?.ingress === true) {
    const reason = 'every task is in it already';
    const message = `a service cannot be attached to the ingress network "${name}": ${reason}`;
    throw new ShoalError('invalid_argument', message);
  }
  if (network.pendingDelete) {
    const message = `network ${name} is being removed: wait for its last tasks, then create it again`;
    throw new ShoalError('failed_precondition', message);
  }
  return network;
}

function refuseDuplicates(networks: readonly Network[]): void {
  const seen = new Set<string>();
  for (const network of networks) {
    if (seen.has(network.id)) {
      const message = `network ${networkName(network)} is attached twice`;
      throw new ShoalError('invalid_argument', message);
    }
    seen.add(network.id);
  }
}

/** The networks `host` and `none` exclude all others and the ingress network. */
function refuseExclusiveNetwork(spec: ServiceSpec, networks: readonly Network[]): void {
  const alone = networks.find((network) => ['host', 'null'].includes(driverOf(network.spec)));
  if (alone === undefined) return;
  const name = networkName(alone);
  if (networks.length > 1) {
    const message = `network ${name} cannot be combined with others: leave them out`;
    throw new ShoalError('invalid_argument', message);
  }
  const port = (spec.endpoint?.ports ?? []).find(isMesh);
  if (port === undefined) return;
  const what = `port ${port.publishedPort || port.targetPort} cannot be published in mode ingress`;
  const message = `${what} by a service in network ${name}: its tasks are not in the mesh`;
  throw new ShoalError('invalid_argument', message);
}
