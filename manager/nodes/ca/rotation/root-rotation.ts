/**
 * The leader's reconcile loop for root rotations. All of its state is in the cluster and node
 * objects, so a new leader continues where the previous one stopped.
 */

import { ReconcileLoop } from '#lib/reconcile-loop';
import { Timeline } from '#manager/model/timeline';
import { type RandomLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import type { WriteTx } from '#manager/state/store/types';
import { IssuanceStatus, IssuanceStatusState, type Node } from '#proto/gen/swarm';
import { finishRotation } from './next-root.ts';
import { IssuerCheck, planRotation, type RotationPlan } from './plan.ts';

/** How often the nodes are checked during a rotation. */
const roundMs = 1_000;
/** Without a rotation, the loop only waits for a change of the cluster object. */
const idleMs = 60 * 60_000;

export class RootRotation extends ReconcileLoop {
  readonly #deps: RandomLoopDeps;
  readonly #timeline: Timeline;
  readonly #check = new IssuerCheck();

  constructor(deps: RandomLoopDeps) {
    super({
      ...deps,
      round: () => this.#round(),
      subscribe: wakeOn(deps.store, ({ table }) => table === 'cluster'),
    });
    this.#deps = deps;
    this.#timeline = new Timeline(deps.clock);
  }

  async #round(): Promise<number> {
    const { store, clock, log } = this.#deps;
    const [cluster] = store.view.cluster.all();
    if (cluster?.rootCa?.rootRotation === undefined) return clock.now() + idleMs;
    const plan = await store.update((tx) => this.#step(tx));
    if (plan === undefined) return clock.now() + idleMs;
    if (plan.waiting.length > 0) {
      log.debug('root rotation waits for nodes', { nodeIds: plan.waiting.map(({ id }) => id) });
      return clock.now() + roundMs;
    }
    const absent = plan.absent.map(({ id }) => id);
    log.info('the root certificate was replaced', { absent });
    return clock.now() + idleMs;
  }

  /**
   * The plan measures how long a node has been unchanged. Only the time that this leader has seen
   * counts: if its clock is a day ahead, stored times would lock out every node that is not ready.
   */
  #onPresentClock(node: Node, nowMs: number): Node {
    const { meta } = node;
    this.#timeline.note(meta?.updatedAt, nowMs);
    return {
      ...node,
      meta: meta && { ...meta, updatedAt: this.#timeline.translate(meta.updatedAt) },
    };
  }

  /** Plans and writes in one transaction, so that nodes and settings cannot change in between. */
  #step(tx: WriteTx): RotationPlan | undefined {
    const [cluster] = tx.cluster.all();
    const rootCa = cluster?.rootCa;
    const rotation = rootCa?.rootRotation;
    if (cluster === undefined || rootCa === undefined || rotation === undefined) return undefined;
    const nowMs = this.#timeline.now();
    const nodes = tx.node.all().map((node) => this.#onPresentClock(node, nowMs));
    const plan = planRotation(rootCa, rotation, nodes, nowMs, this.#check);
    for (const node of plan.renew) tx.update('node', withRenewalRequest(node));
    if (plan.waiting.length === 0) {
      const next = finishRotation(rootCa, rotation, this.#deps.random);
      tx.update('cluster', { ...cluster, rootCa: next });
    }
    return plan;
  }
}

function withRenewalRequest(node: Node): Node {
  const status = IssuanceStatus.create({ state: IssuanceStatusState.ROTATE });
  return { ...node, certificate: node.certificate && { ...node.certificate, status } };
}
