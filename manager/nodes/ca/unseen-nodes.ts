/**
 * Nodes that joined but never opened a session. A leaked token could fill the cluster with them, so
 * their number is limited and the leader removes them after a while.
 */

import { ShoalError } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { Timeline } from '#manager/model/timeline';
import type { RandomLoopDeps } from '#manager/state/loop/leader-loop';
import type { Raft } from '#manager/state/raft/types';
import type { Node } from '#proto/gen/swarm';

/** One manager can serve connections from this many nodes. */
export const nodesMax = 20_000;
/** More nodes than ever boot at the same time. */
export const unseenMax = 1_000;
/** Far more than the few seconds between joining and the first session. */
export const unseenMaxMs = 60 * 60_000;
const roundMs = 10 * 60_000;
/** Nodes removed in one transaction. */
const removalsMax = 100;

/** A node sends its description when it opens its first session. */
function isUnseen({ description }: Node): boolean {
  return description === undefined;
}

/** Throws `resource_exhausted` if the cluster cannot take another node. */
export function checkCapacity(nodes: readonly Node[]): void {
  if (nodes.length >= nodesMax) {
    const message = `the swarm has ${nodes.length} nodes, and no more are possible: remove some`;
    throw new ShoalError('resource_exhausted', message);
  }
  if (nodes.filter(isUnseen).length < unseenMax) return;
  throw new ShoalError(
    'resource_exhausted',
    `${unseenMax} nodes have joined and never came up: remove them with "docker node rm", or wait, ` +
      'for each is removed after an hour; if they are not yours, rotate the join tokens',
  );
}

/** Nodes that did not open a session in time, except Raft members: those run without it. */
export function overdue(
  nodes: readonly Node[],
  members: ReadonlySet<string>,
  times: Timeline,
): readonly Node[] {
  const nowMs = times.now();
  const isOver = ({ meta }: Node): boolean => {
    // Each leader waits the whole time, because the stored time may come from another clock.
    times.note(meta?.createdAt, nowMs);
    return nowMs - times.msOf(meta?.createdAt) >= unseenMaxMs;
  };
  return nodes.filter((node) => isUnseen(node) && isOver(node) && !members.has(node.id));
}

export interface UnseenNodesDeps extends RandomLoopDeps {
  readonly raft: Pick<Raft, 'status'>;
}

/** The leader's reconcile loop that removes these nodes. */
export class UnseenNodes extends ReconcileLoop {
  readonly #deps: UnseenNodesDeps;
  readonly #timeline: Timeline;

  constructor(deps: UnseenNodesDeps) {
    super({ ...deps, round: () => this.#round() });
    this.#deps = deps;
    this.#timeline = new Timeline(deps.clock);
  }

  async #round(): Promise<number> {
    const { store, raft, clock, log } = this.#deps;
    const members = new Set(raft.status().members.map(({ nodeId }) => nodeId));
    const find = (nodes: readonly Node[]) => overdue(nodes, members, this.#timeline);
    if (find(store.view.node.all()).length === 0) return clock.now() + roundMs;
    const removed = await store.update((tx) => {
      const some = find(tx.node.all()).slice(0, removalsMax);
      for (const { id } of some) tx.remove('node', id);
      return some.map(({ id }) => id);
    });
    log.info('nodes that joined and never came up were removed', { nodeIds: removed });
    return clock.now();
  }
}
