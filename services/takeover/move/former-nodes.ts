/**
 * Follows the nodes of the replicas that have no volume on one node. Such a replica prefers its
 * node, and starts on another if that one cannot take it. Pure.
 */
import { fullName } from '#machine/images/match';
import { isDataPath } from '#model/volumes/data-mounts';
import type { Inventory } from '#services/daemon/takeover/steps';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { GroupRecord, Tie } from '../record.ts';
import { type GroupHomes, misplacedTasks, withShoalHomes } from './homes.ts';
import { hostnameIn, type Member, type View } from './view.ts';

function isOnSomeNodesOnly(image: string, inventories: readonly Inventory[]): boolean {
  const name = fullName(image);
  const hasIt = ({ images }: Inventory): boolean =>
    images.some(
      ({ id, references }) =>
        id === image || (name !== undefined && references.some((one) => fullName(one) === name)),
    );
  return inventories.some(hasIt) && !inventories.every(hasIt);
}

/** Returns why an undo brings the replicas back to their nodes; undefined if any node will do. */
export function tieOf(spec: ServiceSpecJson, inventories: readonly Inventory[]): Tie | undefined {
  const { Image = '', Mounts = [] } = spec.TaskTemplate.ContainerSpec;
  const writes = Mounts.some(
    ({ Type = 'bind', Source = '', ReadOnly }) =>
      Type === 'bind' && !ReadOnly && isDataPath(Source),
  );
  const ports = spec.EndpointSpec?.Ports ?? [];
  if (writes || ports.some(({ PublishMode }) => PublishMode === 'host')) return 'host';
  return isOnSomeNodesOnly(Image, inventories) ? 'image' : undefined;
}

/** Follows the replicas that Shoal has moved, except those that need an image in Docker. */
export function withShoalNodes(record: GroupRecord, shoal: readonly Member[]): GroupHomes {
  const following = shoal.filter(({ id }) => record.ties[id] !== 'image');
  return withShoalHomes({ ...record, homes: record.formerNodes }, following);
}

/** One sentence for each replica that runs on another node than in Docker. */
export function displacedReplicas({ formerNodes }: GroupRecord, shoal: View): string[] {
  return shoal.members.flatMap((member) =>
    misplacedTasks(member, formerNodes[member.id]).map(({ Slot = 0, NodeID = '' }) => {
      const former = hostnameIn(shoal.nodes, formerNodes[member.id]?.[Slot] ?? '');
      const node = hostnameIn(shoal.nodes, NodeID);
      return `replica ${Slot} of service ${member.name} runs on ${node}, and no longer on ${former}`;
    }),
  );
}
