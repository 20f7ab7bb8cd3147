/**
 * Finds the nodes that have seen a state which this one does not continue, because the managers have
 * gone back to an earlier disk. Versions and terms cannot show that, since both grow again. So each
 * leader stores a random id, and a node remembers the id with the version that it has last seen.
 */
import { newId } from '#lib/ids';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { Store, WriteTx } from '#manager/state/store/types';
import { hasSeenLaterState, withLaterState } from '#model/node/later-state';
import { StoredKind } from '#model/stored/stored-kind';
import { StateLineage, type StateMark } from '#proto/gen/swarm';

export const lineages = new StoredKind('shoal.lineage', StateLineage);
const key = 'swarm';

/** Each election writes them all. The mark of a node that has missed more is not judged. */
const epochsMax = 200;

export interface LineageDeps {
  readonly store: Store;
  readonly random: Random;
  readonly log: Logger;
  /** An admin has chosen this state, by a restore or with `--force-new-cluster`. */
  readonly isChosenState?: boolean | undefined;
}

/** Whether the state with this lineage, which has reached `version`, lacks what the mark stands for. */
export function isLater(mark: StateMark, lineage: StateLineage, version: number): boolean {
  const { generation, epochs } = lineage;
  if (mark.generation !== generation) return mark.generation > generation;
  const at = epochs.findIndex(({ id }) => id === mark.epochId);
  if (at === -1) return mark.version > (epochs[0]?.afterVersion ?? 0);
  return mark.version > (epochs[at + 1]?.afterVersion ?? version);
}

export class Lineage {
  readonly #deps: LineageDeps;
  #epoch: StateLineage['epochs'][number];
  #isChosen: boolean;

  /** Call this before the leader's first write. */
  constructor(deps: LineageDeps) {
    this.#deps = deps;
    this.#epoch = this.#newEpoch();
    this.#isChosen = deps.isChosenState === true;
  }

  #newEpoch(): StateLineage['epochs'][number] {
    return { id: newId(this.#deps.random), afterVersion: this.#deps.store.version };
  }

  /** Stands for the committed state. */
  get mark(): StateMark | undefined {
    const { view, version } = this.#deps.store;
    const { generation = 0, epochs = [] } = lineages.get(view, key) ?? {};
    const epochId = epochs.at(-1)?.id;
    if (epochId === undefined) return undefined;
    const isOwn = epochId === this.#epoch.id;
    return { generation, epochId, version: isOwn ? version : this.#epoch.afterVersion };
  }

  /** Call this in the transaction that registers the node, so that it precedes all assignments. */
  check(tx: WriteTx, nodeId: string, seen: StateMark | undefined, nowMs: number): void {
    const { store, log } = this.#deps;
    const lineage = this.#begin(tx, nowMs);
    const node = tx.node.get(nodeId);
    if (seen === undefined || node === undefined || hasSeenLaterState(node)) return;
    if (!isLater(seen, lineage, store.version)) return;
    log.warn('node has seen a later state, and keeps its unknown containers', { nodeId });
    tx.update('node', withLaterState(node));
    if (seen.epochId !== this.#epoch.id) return;
    // This very process has gone back, with its machine's memory. The next nodes may come too late
    // for a comparison with the present version.
    this.#epoch = this.#newEpoch();
    this.#isChosen = false;
    this.#begin(tx, nowMs);
  }

  /** Stores this leader's epoch, unless that is done. */
  #begin(tx: WriteTx, nowMs: number): StateLineage {
    const stored = lineages.get(tx, key) ?? StateLineage.create();
    if (stored.epochs.at(-1)?.id === this.#epoch.id) return stored;
    // The time is also above the generations that began after a restored backup was made.
    const lineage = this.#isChosen
      ? { generation: Math.max(stored.generation + 1, Math.floor(nowMs)), epochs: [this.#epoch] }
      : { ...stored, epochs: [...stored.epochs, this.#epoch].slice(-epochsMax) };
    lineages.put(tx, key, lineage);
    return lineage;
  }
}
