/** Combines the nodes' probes into the state of the links between the living nodes. Pure. */
import { SetMap } from '#lib/collections';
import type { Node } from '#proto/gen/swarm';
import type { Sights } from '../network-tables/sight.ts';

export class Links {
  /** The nodes that report, and those that do not but answer one of them. */
  readonly living: readonly Node[];
  readonly #sights: Sights;
  readonly #broken = new SetMap<string, string>();
  readonly #working = new Map<string, number>();

  constructor(nodes: readonly Node[], sights: Sights) {
    this.#sights = sights;
    const answering = new Set(
      nodes.flatMap(({ id }) => [...(sights.sightOf(id)?.answeringNodes ?? [])]),
    );
    this.living = nodes.filter(({ id }) => sights.sightOf(id) !== undefined || answering.has(id));
    const ids = new Set(this.living.map(({ id }) => id));
    for (const id of ids) {
      for (const peerId of sights.sightOf(id)?.silentNodes ?? []) {
        if (peerId === id || !ids.has(peerId) || this.#works(id, peerId)) continue;
        this.#broken.add(id, peerId);
        this.#broken.add(peerId, id);
      }
    }
  }

  /** The living nodes at the other ends of the node's broken links. */
  silentPeersOf(nodeId: string): readonly string[] {
    return [...this.#broken.get(nodeId)];
  }

  /** One broken link is not enough, because it does not tell which end is at fault. */
  hasLostMost(nodeId: string): boolean {
    const broken = this.#broken.get(nodeId).size;
    // Stops early, because two nodes without tunnels give every other node two broken links.
    let working = 0;
    const makesEnough = ({ id }: Node): boolean =>
      id !== nodeId && this.#works(nodeId, id) && ++working >= broken;
    return broken > 1 && !this.living.some(makesEnough);
  }

  /** Whether the node has lost most of its links, and a node at their other end does better. */
  isCutOff(nodeId: string): boolean {
    const doesBetter = (id: string): boolean => this.#workingOf(id) > this.#workingOf(nodeId);
    return this.hasLostMost(nodeId) && this.silentPeersOf(nodeId).some(doesBetter);
  }

  #workingOf(nodeId: string): number {
    const count = (): number =>
      this.living.filter(({ id }) => id !== nodeId && this.#works(nodeId, id)).length;
    return this.#working.getOrInsertComputed(nodeId, count);
  }

  /** A probe and its answer test both directions, so one end that gets answers proves the link. */
  #works(oneId: string, otherId: string): boolean {
    return this.#reaches(oneId, otherId) || this.#reaches(otherId, oneId);
  }

  #reaches(nodeId: string, peerId: string): boolean {
    const isSilent = this.#sights.sightOf(nodeId)?.silentNodes.has(peerId) ?? true;
    return !isSilent && this.#sights.probes(nodeId, peerId);
  }
}
