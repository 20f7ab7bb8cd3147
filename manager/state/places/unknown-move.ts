/** Finds a volume that was moved in a state which the managers have lost. */
import type { ReadTx } from '#manager/state/store/types';
import { recordOfReported } from '#model/volumes/blocked';
import { reportedVolume } from '#model/volumes/report';
import { type Node, type VolumePlace, VolumePlaceState } from '#proto/gen/swarm';

/**
 * The node with the newest data of a place whose own node lacks the volume. A move gives a volume an
 * id and raises its generation. `manager/data/volumes/chores` follows the ids that the store knows.
 */
export function unknownMoveOf(
  view: ReadTx,
  { name, nodeId, state }: VolumePlace,
): Node | undefined {
  const home = view.node.get(nodeId);
  if (state !== VolumePlaceState.USED || home?.description?.hasUnlistedVolumes !== false)
    return undefined;
  if (reportedVolume(home, name) !== undefined) return undefined;
  const [newest] = view.node
    .all()
    .flatMap((node) => {
      const copy = reportedVolume(node, name);
      const isMoved = copy !== undefined && copy.trackedId !== '' && copy.generation > 1;
      return isMoved && !recordOfReported(view, copy) ? { node, generation: copy.generation } : [];
    })
    .sort((a, b) => b.generation - a.generation);
  return newest?.node;
}
