/**
 * Stores how fit each node is, and hands the lead to a manager with better links or a faster disk.
 * The tables follow only what is stored, so a new leader changes nothing until it has its own reports.
 */
import { pause } from '#lib/clock';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import { nodesPerTransactionMax } from '#manager/nodes/dispatcher/limits';
import {
  fullReconcilePeriodMs,
  type LeaderLoopDeps,
  wakeOn,
} from '#manager/state/loop/leader-loop';
import type { Raft } from '#manager/state/raft/types';
import type { Change } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { NodeFitness } from '#proto/gen/swarm';
import type { Sights } from '../network-tables/sight.ts';
import { judgeFitness } from './judge.ts';
import { lookMs, type Streaks } from './streaks.ts';
import {
  type Handover,
  handoverOf,
  hasOnlyOwnSession,
  heirOfUndialled,
  lacksManager,
  leadsWithSlowDisk,
} from './successor.ts';

/** The swarm takes no writes during a handover, so one that has failed is not repeated at once. */
const handoverPauseMs = 30_000;

/** Longer than nodes need to find a new leader, and shorter than it waits for those whose machines are up. */
const undialledMs = 10_000;
/** While other nodes have sessions, the manager without one may just be starting. */
const partlyUndialledMs = 30_000;

const fit = NodeFitness.create();

export interface FitnessKeeperDeps extends LeaderLoopDeps {
  readonly raft: Pick<Raft, 'status' | 'transferLeadership'>;
  /** Call `wake` when a sight has changed. */
  readonly sights: Sights;
}

function matters({ table, object, previous }: Change): boolean {
  if (table === 'service') return !deepEqual(object.primary, previous?.primary);
  return table === 'node' || table === 'cluster';
}

export class FitnessKeeper extends ReconcileLoop {
  readonly #deps: FitnessKeeperDeps;
  #streaks: Streaks = new Map();
  /** On the monotonic clock. */
  #handoverAtMs = Number.NEGATIVE_INFINITY;
  #undialledSinceMs: number | undefined;

  constructor(deps: FitnessKeeperDeps) {
    const subscribe = wakeOn(deps.store, matters);
    super({ ...deps, subscribe, timing: 'rough', round: (signal) => this.#round(signal) });
    this.#deps = deps;
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { store, sights, clock, raft } = this.#deps;
    try {
      // First, so that the nodes have had the time of one look to get the last verdict.
      await this.#handOver(signal);
      const { verdicts, streaks } = judgeFitness(store.view, sights, this.#streaks);
      this.#streaks = streaks;
      await this.#store(verdicts);
    } finally {
      await pause(clock, lookMs, signal);
    }
    const isWatching = this.#streaks.size > 0 || lacksManager(store.view, raft.status());
    if (isWatching || leadsWithSlowDisk(store.view, raft.status())) this.wake();
    return clock.now() + fullReconcilePeriodMs;
  }

  async #store(verdicts: ReadonlyMap<string, NodeFitness>): Promise<void> {
    const { store, log } = this.#deps;
    const changed = [...verdicts]
      .filter(([id, fitness]) => !deepEqual(fitness, store.view.node.get(id)?.fitness ?? fit))
      .slice(0, nodesPerTransactionMax);
    if (changed.length === 0) return;
    await store.update((tx) => {
      for (const [id, verdict] of changed) {
        const node = tx.node.get(id);
        const fitness = deepEqual(verdict, fit) ? undefined : verdict;
        if (node !== undefined) tx.update('node', { ...node, fitness });
      }
    });
    for (const [nodeId, fitness] of changed) {
      log.info('the fitness of a node has changed', { nodeId, ...fitness });
    }
  }

  async #handOver(signal: AbortSignal): Promise<void> {
    const { store, sights, raft, clock, log } = this.#deps;
    const handover = handoverOf(store.view, sights, raft.status()) ?? this.#ifUndialled();
    if (handover === undefined || clock.monotonic() - this.#handoverAtMs < handoverPauseMs) return;
    this.#handoverAtMs = clock.monotonic();
    const { to, cause } = handover;
    log.warn('handing the lead to a fitter manager', { to: to.nodeId, cause });
    await abortable(raft.transferLeadership(to.raftId, cause), signal);
  }

  #ifUndialled(): Handover | undefined {
    const { store, sights, raft, clock } = this.#deps;
    const to = heirOfUndialled(store.view, sights, raft.status());
    const sinceMs = this.#undialledSinceMs ?? clock.monotonic();
    this.#undialledSinceMs = to && sinceMs;
    if (to === undefined) return undefined;
    const waitMs = hasOnlyOwnSession(store.view, raft.status()) ? undialledMs : partlyUndialledMs;
    return clock.monotonic() - sinceMs >= waitMs ? { to, cause: 'broken-link' } : undefined;
  }
}
