/**
 * The leader's planner of rebalancing. It writes moves into the status of a service, and
 * `manager/tasks/orchestrator/replicated/moves.ts` carries them out. It follows nodes and tasks only while
 * some service is being rebalanced or has the policy.
 */

import { Timeline } from '#manager/model/timeline';
import type { LeaderLoopDeps, Planner } from '#manager/state/loop/leader-loop';
import type { Change, Commit, WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isRebalancing, rebalancePolicyOf } from '#model/scaling/rebalance';
import type { Timestamp } from '#proto/gen/google';
import { NodeStatusState, type Service, type TaskMove } from '#proto/gen/swarm';
import { Mirror } from '../mirror.ts';
import { type Advance, advance } from './advance.ts';
import { chooseMoves } from './choose.ts';

/** Nodes and tasks to look at before other work gets its turn: a few milliseconds. */
const objectsPerRoundMax = 5_000;
/** Nodes have six heartbeats of at most five seconds to register with a new leader. */
const registrationMs = 30_000;
/** Nodes often return together, and one check serves them all. */
const nodesSettleMs = 1_000;

function isOfInterest(service: Service): boolean {
  if (service.runsInDocker) return false;
  return isRebalancing(service) || rebalancePolicyOf(service.spec) !== undefined;
}

function changesEligibility({ object, previous }: Change & { table: 'node' }): boolean {
  return (
    object.status?.state !== previous?.status?.state || !deepEqual(object.spec, previous?.spec)
  );
}

export class Rebalancer implements Planner {
  readonly #deps: LeaderLoopDeps;
  readonly #timeline: Timeline;
  readonly #leadsSince: Timestamp;
  /** The services of interest by id, with the result of their last check. */
  readonly #watched = new Map<string, Advance>();
  /** Since when every check has found a service out of balance, by its id. */
  readonly #unevenSince = new Map<string, Timestamp>();
  readonly #queue = new Set<string>();
  #mirror: Mirror | undefined;
  #checkAllAtMs = Number.POSITIVE_INFINITY;
  #objectsLeft = 0;

  constructor(deps: LeaderLoopDeps) {
    this.#deps = deps;
    this.#timeline = new Timeline(deps.clock);
    this.#leadsSince = this.#timeline.mark();
  }

  follow(commit: Commit): boolean {
    const nowMs = this.#deps.clock.now();
    const before = this.#checkAllAtMs;
    this.#mirror?.follow(commit, this.#deps.clock.monotonic());
    for (const change of commit.changes) {
      if (change.table === 'service') this.#notice(change.object);
      if (change.table === 'node' && this.#watched.size > 0 && changesEligibility(change)) {
        this.#checkAllAtMs = Math.min(before, nowMs + nodesSettleMs);
      }
    }
    return this.#queue.size > 0 || this.#checkAllAtMs < before;
  }

  #notice(service: Service): void {
    if (!this.#watched.has(service.id) && isOfInterest(service)) this.#watched.set(service.id, {});
    if (this.#watched.has(service.id)) this.#queue.add(service.id);
  }

  collect(nowMs: number, isFull: boolean): void {
    if (isFull) for (const service of this.#deps.store.view.service.all()) this.#notice(service);
    if (isFull || nowMs >= this.#checkAllAtMs) {
      this.#checkAllAtMs = Number.POSITIVE_INFINITY;
      for (const id of this.#watched.keys()) this.#queue.add(id);
    }
    for (const [id, { dueAtMs }] of this.#watched) {
      if (dueAtMs !== undefined && dueAtMs <= nowMs) this.#queue.add(id);
    }
    this.#objectsLeft = objectsPerRoundMax;
  }

  get hasWork(): boolean {
    return this.#objectsLeft > 0 && this.#queue.size > 0;
  }

  get dueAtMs(): number {
    let first = this.#queue.size > 0 ? 0 : this.#checkAllAtMs;
    for (const { dueAtMs } of this.#watched.values()) first = Math.min(first, dueAtMs ?? first);
    return first;
  }

  /** Each service has its own transaction, so that the next one sees its moves. */
  fill(tx: WriteTx): void {
    const [id = ''] = this.#queue;
    this.#queue.delete(id);
    const service = tx.service.get(id);
    if (service === undefined || !isOfInterest(service)) {
      this.#watched.delete(id);
      this.#unevenSince.delete(id);
      if (this.#watched.size === 0) this.#mirror = undefined;
      return;
    }
    // The mirror has the committed state. A write that is not committed yet brings another check.
    const committed = this.#deps.store.view.service.get(id);
    if (!deepEqual(committed?.meta?.version, service.meta?.version)) {
      this.#watched.set(id, { ...this.#watched.get(id), dueAtMs: Number.POSITIVE_INFINITY });
      return;
    }
    const result = this.#advance(service);
    this.#watched.set(id, result);
    if (result.unevenSinceMs === undefined) this.#unevenSince.delete(id);
    else if (!this.#unevenSince.has(id)) this.#unevenSince.set(id, this.#timeline.mark());
    if (result.status === undefined || deepEqual(result.status, service.rebalance)) return;
    tx.update('service', { ...service, rebalance: result.status });
  }

  #advance(service: Service): Advance {
    const { view } = this.#deps.store;
    const timeline = this.#timeline;
    const nowMs = timeline.now();
    const underWay = [...this.#watched.keys()].flatMap(
      (id) => view.service.get(id)?.rebalance?.moves ?? [],
    );
    this.#objectsLeft -= this.#watched.size;
    const choose = (count: number, avoided: readonly string[]): TaskMove[] => {
      this.#mirror ??= new Mirror(view);
      const { nodes } = this.#mirror;
      const tasks = view.task.where('service', service.id);
      this.#objectsLeft -= nodes.size + tasks.length;
      const input = { service, tasks, underWay, avoided, nowMs: this.#deps.clock.monotonic() };
      return chooseMoves(input, nodes, count);
    };
    const awaitsNodes =
      nowMs < timeline.msOf(this.#leadsSince) + registrationMs &&
      view.node.all().some(({ status }) => status?.state === NodeStatusState.UNKNOWN);
    const unevenSince = this.#unevenSince.get(service.id);
    const unevenSinceMs = unevenSince && timeline.msOf(unevenSince);
    return advance({
      service,
      nowMs,
      msOf: (time) => timeline.msOf(time),
      unevenSinceMs,
      underWay: underWay.length,
      awaitsNodes,
      choose,
    });
  }
}
