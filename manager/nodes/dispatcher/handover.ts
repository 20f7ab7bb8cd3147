/**
 * What a new leader does with the nodes that were ready under the former one. It marks them as
 * unknown until they register. That takes two writes per node, and each wakes the leader's loops. So
 * the workers of a large cluster stay ready for a while, and those that return in time cost no write.
 */
import type { Clock, Timer } from '#lib/clock';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { openOperations } from '#model/volumes/operations';
import { type Node, NodeRole, NodeStatusState } from '#proto/gen/swarm';
import { nodesPerTransactionMax, workerReturnMs } from './limits.ts';
import { awayMsOf, isRefused, restartMsOf, setNodeState } from './node-writes.ts';

export interface HandoverDeps {
  readonly clock: Clock;
  /** Writes in the background. */
  readonly write: (body: (tx: WriteTx) => void) => void;
}

/**
 * Whether the node may stay ready without a session. A manager may be the one that was lost. Of a
 * Docker Engine, an update takes the silence for success while the node is ready.
 */
function mayStayReady(node: Node): boolean {
  const isReady = node.status?.state === NodeStatusState.READY;
  return isReady && node.role === NodeRole.WORKER && awayMsOf(node) === workerReturnMs;
}

function markUnknown(tx: WriteTx, nodeId: string): void {
  const node = tx.node.get(nodeId);
  if (node === undefined || node.status?.state === NodeStatusState.DOWN) return;
  if (restartMsOf(node) !== undefined || isRefused(node)) return;
  setNodeState(tx, nodeId, NodeStatusState.UNKNOWN, 'the leader changed: waiting for the node');
}

export class Handover {
  readonly #deps: HandoverDeps;
  /** The nodes that are still ready and have not begun to register. */
  readonly #awaited = new Set<string>();
  #timer: Timer | undefined;

  constructor(deps: HandoverDeps) {
    this.#deps = deps;
  }

  /** Call before any node registers. Workers stay ready for `graceMs`. */
  start(view: ReadTx, graceMs: number): void {
    const nodes = view.node.all();
    if (graceMs > 0) {
      for (const node of nodes) if (mayStayReady(node)) this.#awaited.add(node.id);
      // An operation on volumes calls its nodes as soon as they are ready.
      for (const { fromNodeId, toNodeId } of openOperations(view)) {
        this.#awaited.delete(fromNodeId);
        this.#awaited.delete(toNodeId);
      }
      this.#timer = this.#deps.clock.schedule(graceMs, () => {
        this.#mark([...this.#awaited]);
        this.#awaited.clear();
      });
    }
    this.#mark(nodes.map(({ id }) => id).filter((id) => !this.#awaited.has(id)));
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Notes that the node registers. Returns whether it has stayed ready since the former leader. */
  arrives(nodeId: string): boolean {
    return this.#awaited.delete(nodeId);
  }

  #mark(nodeIds: readonly string[]): void {
    for (let at = 0; at < nodeIds.length; at += nodesPerTransactionMax) {
      const part = nodeIds.slice(at, at + nodesPerTransactionMax);
      this.#deps.write((tx) => {
        for (const nodeId of part) markUnknown(tx, nodeId);
      });
    }
  }
}
