/** Begins the moves of the volumes of drained nodes. Runs on the leader. */
import { explain, isShoalError } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import {
  fullReconcilePeriodMs,
  type RandomLoopDeps,
  wakeOn,
} from '#manager/state/loop/leader-loop';
import type { Change, WriteTx } from '#manager/state/store/types';
import { hasReadyCheck } from '#model/probes/ready';
import { isDrained } from '#model/volumes/drain';
import { beginMove } from '../begin.ts';
import { isReady } from '../nodes.ts';
import { leavingVolumes } from './plan.ts';

export class Drainer extends ReconcileLoop {
  readonly #deps: RandomLoopDeps;
  #drained: readonly string[] = [];

  constructor(deps: RandomLoopDeps) {
    super({
      clock: deps.clock,
      log: deps.log,
      round: (signal) => this.#round(signal),
      subscribe: wakeOn(deps.store, (change) => this.#matters(change)),
    });
    this.#deps = deps;
  }

  /** Room that ended tasks have freed is found by the next periodic round. */
  #matters(change: Change): boolean {
    if (this.#drained.length > 0)
      return change.table !== 'task' || hasReadyCheck(change.object.spec);
    return change.table === 'node' && isDrained(change.object);
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { store, clock } = this.#deps;
    const nodes = store.view.node.all().filter((node) => isDrained(node) && isReady(node));
    this.#drained = nodes.map(({ id }) => id);
    for (const nodeId of this.#drained) {
      const skipped = new Set<string>();
      while (!signal.aborted && (await this.#beginNext(nodeId, skipped)));
    }
    return nodes.length === 0 ? Number.POSITIVE_INFINITY : clock.now() + fullReconcilePeriodMs;
  }

  /** Returns whether there was a move to try. One that is refused must not hold up the others. */
  async #beginNext(nodeId: string, skipped: Set<string>): Promise<boolean> {
    const { store, clock, random, log } = this.#deps;
    const begin = (tx: WriteTx): boolean => {
      const node = tx.node.get(nodeId);
      const nowMs = clock.now();
      for (const { name, next } of node ? leavingVolumes(tx, node, nowMs) : []) {
        if (next === undefined || skipped.has(name)) continue;
        for (const member of next.names) skipped.add(member);
        beginMove(tx, next, { nowMs, random });
        return true;
      }
      return false;
    };
    const skippedBefore = skipped.size;
    try {
      return await store.update(begin);
    } catch (error) {
      const isRefused = isShoalError(error) && error.code === 'failed_precondition';
      if (!isRefused || skipped.size === skippedBefore) throw error;
      log.warn('a volume cannot leave its drained node', { nodeId, err: explain(error) });
      return true;
    }
  }
}
