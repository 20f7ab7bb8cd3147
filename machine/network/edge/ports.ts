/**
 * Keeps containers off the ports of the edge. A published port has no socket, so the kernel would
 * let both have the port and send all clients to the container. Pure.
 */
import { ShoalError } from '#lib/errors';
import { edgePortInUse, type Lack } from '#model/reasons/lacks';
import type { NetworkTable } from '#proto/gen/shoal';
import type { HostPorts, PortRequest } from '../host-ports.ts';
import { isEdge } from './peers.ts';

export const edgePorts: readonly number[] = [80, 443];
const advice = 'or exclude this node with "shoal swarm update --edge-constraint"';

export function isServing(gateway: NetworkTable | undefined, nodeId: string): boolean {
  if (gateway === undefined) return false;
  return gateway.services.some(({ routes }) => routes.length > 0) && isEdge(gateway, nodeId);
}

/** Throws `failed_precondition`, also while the proxy is not running. */
export function refuseEdgePorts(
  gateway: NetworkTable | undefined,
  nodeId: string,
  name: string,
  requests: readonly PortRequest[],
): void {
  const request = requests.find(
    ({ protocol, publishedPort, publishedPortMax = publishedPort }) =>
      protocol === 'tcp' && publishedPortMax === publishedPort && edgePorts.includes(publishedPort),
  );
  if (request === undefined || !isServing(gateway, nodeId)) return;
  throw new ShoalError(
    'failed_precondition',
    `host port ${request.publishedPort}/tcp for ${name} is already used by the swarm's routes, ` +
      `which this node serves on ports 80 and 443: publish another port, ${advice}`,
  );
}

/** Describes the containers that had a port of the edge before the first route. */
export function takenEdgePorts(
  gateway: NetworkTable | undefined,
  nodeId: string,
  hostPorts: Pick<HostPorts, 'ownersOf'>,
): Lack[] {
  const taken = edgePorts.flatMap((port) =>
    hostPorts.ownersOf('tcp', port).map((name) => edgePortInUse(`${port}/tcp`, name, advice)),
  );
  return taken.length > 0 && isServing(gateway, nodeId) ? taken : [];
}
