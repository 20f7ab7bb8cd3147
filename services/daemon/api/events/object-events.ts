/** The events of a node's images, volumes and networks, with Docker's attributes. */
import type { Backend } from '../backend.ts';
import { isOnNodeNetwork, localNetworkOf } from '../convert/container-network.ts';
import { shortImageName } from '../convert/image.ts';
import type { LocalNetwork } from '../convert/network.ts';
import { localNetworks } from '../routes/network/local.ts';
import type { EventDetails } from './event.ts';

type Attributes = EventDetails['attributes'];
export type EventNetwork = LocalNetwork;

export type ImageAction =
  'create' | 'delete' | 'import' | 'load' | 'pull' | 'push' | 'save' | 'tag' | 'untag';

/** As in Docker, `id` is the name for `pull` and `push`, and the labels are attributes. */
export function imageEvent(
  action: ImageAction,
  id: string,
  name: string,
  labels: Attributes = {},
): EventDetails {
  const attributes = { ...labels, name: shortImageName(name) };
  return { type: 'image', action, id, attributes, scope: 'local' };
}

export function volumeEvent(action: string, name: string, more: Attributes = {}): EventDetails {
  const attributes = { driver: 'local', ...more };
  return { type: 'volume', action, id: name, attributes, scope: 'local' };
}

export function networkEvent(
  action: string,
  { id, name, driver }: EventNetwork,
  container: string | undefined,
): EventDetails {
  const attributes = { ...(container === undefined ? {} : { container }), name, type: driver };
  return { type: 'network', action, id, attributes, scope: 'local' };
}

/**
 * The predefined network and the swarm's networks that a container is on now. Bridge networks of
 * users are left out, because they report their own events.
 */
export function networksOfContainer(backend: Backend, id: string): readonly EventNetwork[] {
  const status = backend.agentStatus(id);
  if (status.network === undefined) return [];
  const { kind, overlays } = status.network;
  const predefined = isOnNodeNetwork(status) ? localNetworks(backend) : [];
  return [
    ...predefined
      .filter(({ Name }) => Name === localNetworkOf(kind))
      .map(({ Id, Name, Driver }) => ({ id: Id, name: Name, driver: Driver })),
    ...overlays.map(({ networkId, networkName, lan }) => ({
      id: networkId,
      name: networkName,
      driver: lan === undefined ? 'overlay' : 'macvlan',
    })),
  ];
}
