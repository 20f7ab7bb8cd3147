/** Decides which nodes are at fault when paths between nodes fail. Pure. */

/** The ids of the node that has found the failure, and of the other end. */
export type Path = readonly [reporterId: string, peerId: string];

/** The other ends of each node's paths, in either direction. */
function peersByNode(paths: readonly Path[]): Map<string, Set<string>> {
  const peers = new Map<string, Set<string>>();
  for (const [one, other] of paths) {
    peers.getOrInsertComputed(one, () => new Set()).add(other);
    peers.getOrInsertComputed(other, () => new Set()).add(one);
  }
  return peers;
}

/**
 * Returns the nodes at fault, each with the other ends of its failing paths. A path counts against
 * the end that has more failing paths, and against both if they have equally many.
 *
 * If neither end has another one, the link itself is at fault. One end then stands for it, with a
 * single peer: the one that is already listed, or else one that has reported it.
 */
export function blame(
  paths: readonly Path[],
  isListed: (nodeId: string) => boolean = () => false,
): Map<string, ReadonlySet<string>> {
  const peers = peersByNode(paths);
  const reporters = new Set(paths.map(([reporterId]) => reporterId));
  const countOf = (id: string): number => peers.get(id)?.size ?? 0;
  const isAtFault = (id: string, peerId: string): boolean => {
    if (countOf(id) > 1 || countOf(peerId) > 1) return countOf(id) >= countOf(peerId);
    if (isListed(id) !== isListed(peerId)) return isListed(id);
    return reporters.has(id) === reporters.has(peerId) ? id < peerId : reporters.has(id);
  };
  return new Map([...peers].filter(([id, ends]) => [...ends].some((end) => isAtFault(id, end))));
}
