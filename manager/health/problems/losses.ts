/** Remembers when nodes were lost without notice, and tells which ones are unsteady. */
import type { Change } from '#manager/state/store/types';
import { isDown } from '#model/node/basics';
import { isRebooting } from '#model/node/reboot';
import { type Node, NodeStatusState } from '#proto/gen/swarm';
import { calmMsAfter, returnsMin, returnsWithinMs } from './symptom.ts';

/** Times are on the monotonic clock. */
interface Loss {
  readonly atMs: number;
  /** Infinite while the node is down. */
  returnedMs: number;
}

export interface Unsteadiness {
  /** The losses within `returnsWithinMs` before the last one. A new leader knows of fewer. */
  readonly count: number;
  readonly calmMs: number;
}

function isLost(node: Node | undefined): boolean {
  return node?.status?.state === NodeStatusState.DOWN && node.status.shutdownAt === undefined;
}

export class NodeLosses {
  readonly #startedMs: number;
  /** By the id of the node; oldest first. */
  readonly #losses = new Map<string, Loss[]>();
  /** When each node last came back from being down, also after a planned stop. */
  readonly #returnedMs = new Map<string, number>();

  constructor(startedMs: number) {
    this.#startedMs = startedMs;
  }

  note({ kind, object: node, previous }: Extract<Change, { table: 'node' }>, atMs: number): void {
    if (kind === 'remove') for (const map of [this.#losses, this.#returnedMs]) map.delete(node.id);
    else if (previous && isDown(previous) && !isDown(node)) this.#returnedMs.set(node.id, atMs);
    if (kind !== 'update' || isLost(node) === isLost(previous)) return;
    const losses = this.#losses.get(node.id) ?? [];
    if (isLost(node) && !isRebooting(node)) {
      const recent = losses.filter((loss) => atMs - loss.atMs <= returnsWithinMs);
      this.#losses.set(node.id, [...recent, { atMs, returnedMs: Number.POSITIVE_INFINITY }]);
    }
    for (const loss of losses) loss.returnedMs = Math.min(loss.returnedMs, atMs);
  }

  /** Infinite unless this leader has seen the node return. */
  upMsOf(nodeId: string, nowMs: number): number {
    return nowMs - (this.#returnedMs.get(nodeId) ?? Number.NEGATIVE_INFINITY);
  }

  /** `listedCalmMs` is what the node's open problem needs. Undefined for a steady node. */
  unsteadinessOf(node: Node, listedCalmMs: number, nowMs: number): Unsteadiness | undefined {
    const losses = this.#losses.get(node.id) ?? [];
    const pauses = losses.slice(1).map(({ atMs }, at) => atMs - (losses[at]?.returnedMs ?? atMs));
    const calmMs = Math.max(listedCalmMs, losses.length < returnsMin ? 0 : calmMsAfter(pauses));
    const upMs = isLost(node) ? 0 : nowMs - (losses.at(-1)?.returnedMs ?? this.#startedMs);
    // `node` may be from before its last loss.
    return Math.max(0, upMs) < calmMs ? { count: losses.length, calmMs } : undefined;
  }
}
