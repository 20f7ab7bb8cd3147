/** Reads what the other nodes' probes say about the machine of a node that is down. Pure. */

import { isReady } from '#manager/data/volumes/nodes';
import type { ReadTx } from '#manager/state/store/types';
import { followsTables, hasTable, isOnGateway } from '#manager/traffic/network-tables/entries';
import { isLan } from '#model/network/network';
import { conditionsOf, silentAmong } from '#model/node/conditions';
import { isOnNode } from '#model/volumes/drain';
import type { Node } from '#proto/gen/swarm';

/** Nodes probe those that have tasks on one of their overlay networks. All have the gateway network. */
function probersOf(view: ReadTx, lost: Node): readonly Node[] {
  const tasks = view.task.where('node', lost.id).filter(isOnNode);
  if (tasks.some(isOnGateway)) return view.node.all();
  const overlayIds = tasks
    .flatMap(({ networks }) => networks.flatMap(({ network }) => network ?? []))
    .filter((network) => hasTable(network) && !isLan(network))
    .map(({ id }) => id);
  const peers = [...new Set(overlayIds)].flatMap((id) => view.task.where('network', id));
  const nodeIds = new Set(peers.filter(isOnNode).map(({ nodeId }) => nodeId));
  return view.node.all().filter(({ id }) => nodeIds.has(id));
}

/** A node that probes the machine, and has not reported that it is silent. */
export function witnessOfLife(view: ReadTx, lost: Node): Node | undefined {
  const reportsSilence = (node: Node): boolean =>
    conditionsOf(node, () => false).some(
      (one) => one.code === 'silent-tunnel' && silentAmong([lost], one).length > 0,
    );
  return probersOf(view, lost).find(
    (node) => isReady(node) && followsTables(node) && !reportsSilence(node),
  );
}
