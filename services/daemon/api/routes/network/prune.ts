/** `POST /networks/prune`: removes unused networks of this node and of the swarm. */

import { explain, isShoalError } from '#lib/errors';
import { RemoveNetworkRequest } from '#proto/gen/swarm';
import { bridgeNetworkJson, type NetworkJson, networkJson } from '../../convert/network.ts';
import { emitPrune } from '../../events/prune-event.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { parseUntil } from '../../http/times.ts';
import { callOptions } from '../cluster/control.ts';
import type { RouteDeps } from '../deps.ts';
import { isRemoved } from '../prune.ts';
import { swarmNetworks } from './find.ts';
import { usedNetworks } from './usage.ts';

const filterKeys = ['label', 'label!', 'until'] as const;

async function unusedSwarmNetworks(deps: RouteDeps, request: ApiRequest): Promise<NetworkJson[]> {
  // A worker knows only the networks of its tasks, which are in use.
  if (!deps.backend.swarm.membership().controlAvailable) return [];
  const networks = await swarmNetworks(deps, request);
  if (networks.length === 0) return [];
  const used = await usedNetworks(deps.backend.swarm.control(), request);
  return networks.filter(({ id }) => !used.has(id)).map(networkJson);
}

export async function pruneNetworks(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const filters = request.filters(filterKeys);
  const [until] = filters.get('until');
  const nowMs = deps.clock.now();
  const beforeMs = until === undefined ? nowMs : parseUntil(until, nowMs);
  const { bridges, swarm } = deps.backend;
  const matches = ({ Labels, Created, Ingress }: NetworkJson): boolean =>
    !Ingress && filters.allowsLabels(Labels) && Date.parse(Created) <= beforeMs;
  const deleted: string[] = [];
  const unused = await unusedSwarmNetworks(deps, request).catch((error: unknown) => {
    // `system prune` ends at the first error, and must free a full disk that has stopped the manager.
    if (!isShoalError(error, 'unavailable')) throw error;
    deps.log.warn("the swarm's networks are not pruned", { reason: explain(error) });
    return [];
  });
  for (const { Id, Name } of unused.filter(matches)) {
    const query = RemoveNetworkRequest.create({ networkId: Id });
    const removal = swarm.control().removeNetwork(query, callOptions(request));
    if (await isRemoved(removal, 'failed_precondition')) deleted.push(Name);
  }
  for (const { Id, Name } of bridges.list().map(bridgeNetworkJson).filter(matches)) {
    if (await isRemoved(bridges.remove(Id), 'permission_denied')) deleted.push(Name);
  }
  emitPrune(deps, 'network', 0);
  return json({ NetworksDeleted: deleted.length === 0 ? null : deleted });
}
