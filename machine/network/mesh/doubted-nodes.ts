/**
 * Finds the nodes that the leader does not reach, although they answer this one. Only answers after
 * the leader's mark count, because a busy node may be late to notice that a peer has died.
 */
import type { TableNode } from '#proto/gen/shoal';

/** The first answer may have waited in its socket while the daemon got no processor time. */
const answersMin = 2;

export class DoubtedNodes {
  #nodes: readonly TableNode[] = [];
  /** By the id of a marked node: its answers since the mark, or since it was last silent. */
  #answers = new Map<string, number>();

  get answering(): readonly string[] {
    return [...this.#answers].flatMap(([id, count]) => (count >= answersMin ? [id] : [])).sort();
  }

  follow(nodes: readonly TableNode[]): void {
    if (nodes === this.#nodes) return;
    this.#nodes = nodes;
    const ids = nodes.filter(({ isDoubted }) => isDoubted).map(({ nodeId }) => nodeId);
    this.#answers = new Map(ids.map((id) => [id, this.#answers.get(id) ?? 0]));
  }

  /** Returns whether `answering` has changed. */
  answered(nodeId: string): boolean {
    const count = this.#answers.get(nodeId);
    if (count === undefined) return false;
    this.#answers.set(nodeId, count + 1);
    return count + 1 === answersMin;
  }

  /** Forgets the answers of nodes that are silent, or are no longer probed. */
  forget(isGone: (nodeId: string) => boolean): void {
    for (const id of this.#answers.keys()) if (isGone(id)) this.#answers.set(id, 0);
  }
}
