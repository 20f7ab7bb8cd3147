/**
 * The leader's loop that begins recoveries for `shoal.volumes.away=recover`. The store has the time
 * at which a machine fell silent, because that bounds the loss. The waiting time is only in memory,
 * so a new leader starts it again.
 */

import { backoffMs } from '#lib/backoff';
import { explain, isShoalError } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { withoutStorageDetail } from '#lib/restic/problems';
import type { Repositories } from '#lib/restic/types';
import { shortened } from '#lib/text/printable';
import { isReady } from '#manager/data/volumes/nodes';
import { limitText } from '#manager/data/volumes/wording';
import type { RandomLoopDeps } from '#manager/state/loop/leader-loop';
import type { Change } from '#manager/state/store/types';
import { requireTarget } from '#model/backups/targets';
import { deepEqual } from '#model/base/equal';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { refusalOf } from '#model/base/validate';
import { hostnameOf, isDown } from '#model/node/basics';
import { operationOn, volumeOperations } from '#model/volumes/operations';
import { nodeOutages, trackedOn } from '#model/volumes/tracked';
import { type Node, NodeOutage } from '#proto/gen/swarm';
import type { Found } from '../restore/doubts.ts';
import { readTarget, verifiedFor } from '../restore/read.ts';
import { never } from '../schedule.ts';
import {
  beginRecovery,
  checkRecovery,
  type RecoveryGroup,
  recoveryGroups,
  recoveryRequest,
  swarmObstacle,
} from './plan.ts';
import {
  concernsRecovery,
  type LifeProbes,
  nodesWithRecoverableVolumes,
  showsLife,
} from './reach.ts';
import { witnessOfLife } from './witnesses.ts';

const lookMs = 5_000;
/** Nodes report silent peers every 20 s. A report that is missing for longer is a sign of life. */
const reportMs = 60_000;
const retry = { firstMs: 60_000, capMs: 30 * 60_000 };
const noteCharsMax = 500;

export interface RecovererDeps extends RandomLoopDeps, LifeProbes {
  readonly repositories: Repositories;
}

/** All times here are on the monotonic clock. */
interface Attempt {
  readonly count: number;
  readonly againMs: number;
  /** Why it began no operation; empty if it did. */
  readonly error: string;
}

/** What this leader has seen of a node since it is down. */
interface Watch {
  waitsSinceMs: number;
  /** When all nodes that probe it last agreed that it is silent. */
  agreedMs: number;
  /** By the name of a group. */
  readonly attempts: Map<string, Attempt>;
}

function notRecovered(why: string): string {
  return `it is not recovered: ${shortened(withoutStorageDetail(why), noteCharsMax)}`;
}

export class Recoverer extends ReconcileLoop {
  readonly #deps: RecovererDeps;
  /** By the id of the node. */
  readonly #watches = new Map<string, Watch>();

  constructor(deps: RecovererDeps) {
    super({
      ...deps,
      round: (signal) => this.#round(signal),
      subscribe: () =>
        deps.store.watch(({ changes }) => {
          for (const change of changes) this.#note(change);
        }),
    });
    this.#deps = deps;
  }

  #note(change: Change): void {
    if (concernsRecovery(change)) this.wake();
    const { table, kind, object, previous } = change;
    if (table !== 'node' || (kind !== 'remove' && isDown(object) === isDown(previous))) return;
    this.#watches.delete(object.id);
    this.wake();
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { store, clock } = this.#deps;
    const { view } = store;
    for (const { nodeId } of nodeOutages.all(view)) {
      const node = view.node.get(nodeId);
      if (node !== undefined && !isReady(node)) continue;
      await store.update((tx) => nodeOutages.put(tx, nodeId, undefined));
    }
    const down = view.node.all().filter(isDown);
    if (down.length === 0) return never;
    const ids = nodesWithRecoverableVolumes(view);
    // A machine that has been watched stays so, because its stored time must remain true.
    for (const { nodeId } of nodeOutages.all(view)) ids.add(nodeId);
    for (const node of down)
      if (ids.has(node.id) && !signal.aborted) await this.#attend(node, signal);
    return ids.size === 0 ? never : clock.now() + lookMs;
  }

  async #attend(node: Node, signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    const groups = recoveryGroups(store.view, node.id);
    const stored = nodeOutages.get(store.view, node.id);
    if (groups.length === 0 && stored === undefined) return;
    const atMs = clock.monotonic();
    const watch: Watch = this.#watches.getOrInsertComputed(node.id, () => ({
      waitsSinceMs: atMs,
      agreedMs: atMs,
      attempts: new Map(),
    }));
    const witness = witnessOfLife(store.view, node);
    if (witness === undefined) watch.agreedMs = atMs;
    const isWitnessed = witness !== undefined && atMs - watch.agreedMs >= reportMs;
    const isAlive = isWitnessed || (await showsLife(this.#deps, node));
    if (isAlive || swarmObstacle(store.view) !== undefined) watch.waitsSinceMs = atMs;
    const silentSince = isAlive ? undefined : (stored?.silentSince ?? timestampOfMs(clock.now()));
    const outage = NodeOutage.create({ ...stored, nodeId: node.id, silentSince });
    const prober = isWitnessed ? `node ${hostnameOf(witness)}` : 'the leader';
    const alive = notRecovered(`the machine answers ${prober}, so its tasks may still run`);
    const notes: Record<string, string> = {};
    const due: RecoveryGroup[] = [];
    for (const group of groups) {
      const obstacle = isAlive ? alive : this.#obstacleOf(group, outage, watch);
      const wait = `it is recovered once the node has been silent for ${limitText(group.afterMs)}`;
      for (const name of group.names) notes[name] = obstacle ?? wait;
      const hasWaited = atMs - watch.waitsSinceMs >= group.afterMs;
      if (obstacle === undefined && witness === undefined && hasWaited) due.push(group);
    }
    const next = { ...outage, notes };
    if (!deepEqual(next, stored)) await store.update((tx) => nodeOutages.put(tx, node.id, next));
    for (const group of due) await this.#attempt(group, watch, signal);
  }

  /** A note for users if something other than the waiting time is in the way. */
  #obstacleOf(group: RecoveryGroup, outage: NodeOutage, { attempts }: Watch): string | undefined {
    const { store, clock } = this.#deps;
    const { view } = store;
    const open = operationOn(view, group.nodeId, group.name);
    if (open?.isRecovery && open.fromNodeId === group.nodeId)
      return `it is being recovered on node ${open.toHostname}`;
    const last = volumeOperations.get(view, outage.operationIds[group.name] ?? '');
    if (last?.isCancelled) return notRecovered(last.error);
    const [refusal] = refusalOf(() =>
      checkRecovery(view, group, msOfTimestamp(outage.silentSince)),
    );
    if (refusal !== undefined) return notRecovered(refusal.message);
    const attempt = attempts.get(group.name);
    if (attempt === undefined || clock.monotonic() >= attempt.againMs) return undefined;
    return `${notRecovered(attempt.error || (last?.error ?? ''))}; the leader will try again`;
  }

  async #attempt(group: RecoveryGroup, watch: Watch, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    const count = watch.attempts.get(group.name)?.count ?? 0;
    let error = '';
    try {
      const isBegun = await this.#begin(group, watch, await this.#backupsOf(group, signal));
      if (!isBegun) return;
    } catch (thrown) {
      if (!isShoalError(thrown) || signal.aborted) throw thrown;
      error = explain(thrown);
      log.warn('cannot recover a volume', { volume: group.name, reason: error });
    }
    const againMs = clock.monotonic() + backoffMs(retry, count);
    watch.attempts.set(group.name, { count: count + 1, againMs, error });
  }

  /** Reads only the targets of the last backups, so that a broken other one holds nothing up. */
  async #backupsOf(group: RecoveryGroup, signal: AbortSignal): Promise<readonly Found[]> {
    const { store, repositories } = this.#deps;
    const { view } = store;
    const targets = group.names.flatMap(
      (name) => trackedOn(view, group.nodeId, name)?.lastBackup?.target ?? [],
    );
    const found: Found[] = [];
    for (const target of new Set(targets)) {
      const stored = requireTarget(view, target);
      for (const one of await readTarget(view, stored, repositories, signal)) found.push(one);
    }
    return verifiedFor({ view, found }, recoveryRequest(group), repositories, signal);
  }

  /** Returns false if the node or the settings have changed while the backups were read. */
  #begin(group: RecoveryGroup, watch: Watch, found: readonly Found[]): Promise<boolean> {
    const { store, clock, random } = this.#deps;
    const { nodeId, name } = group;
    return store.update((tx) => {
      const outage = nodeOutages.get(tx, nodeId);
      const isSame = recoveryGroups(tx, nodeId).some((one) => deepEqual(one, group));
      if (outage === undefined || !isSame || this.#watches.get(nodeId) !== watch) return false;
      const silentMs = msOfTimestamp(outage.silentSince);
      const { id } = beginRecovery(tx, group, found, silentMs, { nowMs: clock.now(), random });
      nodeOutages.put(tx, nodeId, {
        ...outage,
        operationIds: { ...outage.operationIds, [name]: id },
      });
      return true;
    });
  }
}
