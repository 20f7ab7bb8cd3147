/** The ports of the nodes that operators must not publish. */
import type { Swarm } from '../backend.ts';

/** ssh, this API and the swarm. */
const usualNodePorts = [22, 2376, 2377];

export function nodePortsOf(
  swarm: Swarm,
  listeners: readonly { readonly port: number }[],
): number[] {
  const ofManagers = swarm
    .membership()
    .remoteManagers.map(({ addr }) => Number(addr.split(':').at(-1)));
  return [...usualNodePorts, ...ofManagers, ...listeners.map(({ port }) => port)];
}
