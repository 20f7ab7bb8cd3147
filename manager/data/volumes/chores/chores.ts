/**
 * The leader's loop for what is left after operations: it has outdated copies set aside and expired
 * ones removed, lifts forgotten fences, notes the copies of clones, has the volumes of removed stack
 * copies deleted, releases anonymous volumes, and corrects the records. It does not poll.
 */

import { backoffMs } from '#lib/backoff';
import { isShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { printable } from '#lib/text/printable';
import { stackCopies } from '#manager/model/stack-copies';
import { changesPerTransactionMax, wakeOn } from '#manager/state/loop/leader-loop';
import type { Change, ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { volumeOperations } from '#model/volumes/operations';
import { movedCopyKeptMs, trackedVolumes } from '#model/volumes/tracked';
import type { Node } from '#proto/gen/swarm';
import * as limits from '../limits.ts';
import type { VolumeDeps } from '../types.ts';
import { type Chore, choreKey, planChores } from './plan.ts';
import {
  applyCorrection,
  type Correction,
  noteRemoved,
  noteSetAside,
  planCorrections,
  planSurplus,
} from './records.ts';
import { noteTwin } from './twins.ts';

const never = Number.POSITIVE_INFINITY;
/** The delays of this many attempts add up to about a minute. */
const failuresBeforeWarning = 8;

interface Attempts {
  readonly failures: number;
  /** On the monotonic clock. */
  readonly nextAtMs: number;
}

function hasVolumeWork({ description }: Node): boolean {
  const { volumes = [], volumeSupport } = description ?? {};
  const { operationIds = [], copyIds = [] } = volumeSupport ?? {};
  return (
    operationIds.length + copyIds.length > 0 || volumes.some(({ trackedId }) => trackedId !== '')
  );
}

/** A clone may also have volumes of which there is no record. */
function mayShowTwin({ kind, object, previous }: Change & { table: 'node' }): boolean {
  const volumes = object.description?.volumes ?? [];
  if (volumes.length === 0) return false;
  if (kind === 'remove' || object.status?.state !== previous?.status?.state) return true;
  return !deepEqual(volumes, previous?.description?.volumes);
}

/** `keeping` has the ids of the services for whose replicas nodes keep anonymous volumes. */
function matters(change: Change, view: ReadTx, keeping: ReadonlySet<string>): boolean {
  if (change.table === 'service') return keeping.has(change.object.id);
  if (change.table === 'task') return keeping.has(change.object.serviceId);
  if (change.table === 'resource') {
    return [trackedVolumes.kind, volumeOperations.kind, stackCopies.kind].includes(
      change.object.kind,
    );
  }
  if (change.table !== 'node') return false;
  return (
    hasVolumeWork(change.object) ||
    mayShowTwin(change) ||
    view.resource.where('kind', trackedVolumes.kind).length > 0
  );
}

export class VolumeChores extends ReconcileLoop {
  readonly #deps: VolumeDeps;
  /** By node id: each node does one chore at a time, and a slow one holds up no other. */
  readonly #busy = new Map<string, Promise<void>>();
  #attempts = new Map<string, Attempts>();
  /** When each moved copy may go, on the monotonic clock: the time of day may jump. */
  readonly #expiries = new Map<string, number>();
  /** Since when the reports contradict a record, by its id and generation. */
  #doubts = new Map<string, number>();

  /** See `matters`. */
  readonly #keeping: Set<string>;

  constructor(deps: VolumeDeps) {
    const keeping = new Set<string>();
    super({
      ...deps,
      round: (signal) => this.#round(signal),
      subscribe: wakeOn(deps.store, (change) => matters(change, deps.store.view, keeping)),
    });
    this.#deps = deps;
    this.#keeping = keeping;
  }

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#busy.values());
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { store, clock } = this.#deps;
    this.#keeping.clear();
    for (const { description } of store.view.node.all()) {
      for (const { discarded } of description?.volumes ?? [])
        if (discarded?.isKept) this.#keeping.add(discarded.serviceId);
    }
    const retryAtMs = this.#begin(planChores(store.view), signal);
    const doubtAtMs = await this.#correct();
    await this.#trim();
    return clock.now() + Math.min(retryAtMs, doubtAtMs) - clock.monotonic();
  }

  /** Returns when the next of the chores may be tried again, on the monotonic clock. */
  #begin(chores: readonly Chore[], signal: AbortSignal): number {
    const nowMs = this.#deps.clock.monotonic();
    const keys = new Set(chores.map(choreKey));
    this.#attempts = new Map(
      [...this.#attempts].filter(([key, { nextAtMs }]) => keys.has(key) || nextAtMs > nowMs),
    );
    let dueAtMs = never;
    for (const chore of chores) {
      const key = choreKey(chore);
      const isNew = chore.kind === 'remove-copy' && !this.#expiries.has(key);
      if (isNew) this.#expiries.set(key, nowMs + movedCopyKeptMs);
      const nextAtMs = this.#attempts.get(key)?.nextAtMs ?? this.#expiries.get(key) ?? nowMs;
      if (nextAtMs > nowMs) dueAtMs = Math.min(dueAtMs, nextAtMs);
      else if (!this.#busy.has(chore.nodeId))
        this.#busy.set(chore.nodeId, this.#try(chore, signal));
    }
    return dueAtMs;
  }

  async #try(chore: Chore, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    const key = choreKey(chore);
    const before = this.#attempts.get(key)?.failures ?? 0;
    try {
      await this.#do(chore, signal);
      this.#expiries.delete(key);
      this.#attempts.set(key, { failures: 0, nextAtMs: clock.monotonic() + limits.chorePauseMs });
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const retry = { firstMs: limits.urgentRetryDelayMs, capMs: limits.choreRetryMsMax };
      const delayMs = backoffMs(retry, before);
      this.#attempts.set(key, { failures: before + 1, nextAtMs: clock.monotonic() + delayMs });
      // The first attempts often fail, because a node that returns has yet to stop its tasks.
      const level = before === failuresBeforeWarning ? 'warn' : 'debug';
      log[level]('a node has not finished with a volume', { chore: key, reason: error.message });
    }
    this.#busy.delete(chore.nodeId);
    this.wake();
  }

  async #do(chore: Chore, signal: AbortSignal): Promise<void> {
    const { store, clock, log, random, term } = this.#deps;
    const agent = this.#deps.agentOf(chore.nodeId);
    const options = { signal, deadlineMs: limits.callMsMax };
    if (chore.kind === 'release') {
      const { operationId, keepsCopies } = chore;
      await agent.releaseVolumes({ operationId, term, volumes: [], keepsCopies }, options);
    } else if (chore.kind === 'remove-stack-copy') {
      await agent.removeStackCopy(chore, { signal, deadlineMs: limits.longCallMsMax });
    } else if (chore.kind === 'release-copy') {
      await agent.releaseCopy(chore, options);
    } else if (chore.kind === 'note-twin') {
      // Without volumes this call changes nothing, and every node that has operations answers it.
      const work = { operationId: newId(random), term, volumes: [], keepsCopies: false };
      await agent.adoptVolumes({ work, newIds: [], isExclusive: false }, options);
      await store.update((tx) => noteTwin(tx, chore, { nowMs: clock.now(), random }));
      const fields = { node: chore.twinId, owner: chore.nodeId, volumes: chore.names.join() };
      log.warn('the volumes of a clone are old copies, and no replica continues with them', fields);
    } else if (chore.kind === 'set-aside') {
      const { volume, isMoved } = chore;
      const { asideName } = await agent.setAsideVolume({ term, volume, isMoved }, options);
      const name = printable(asideName, limits.volumeNameCharsMax);
      await store.update((tx) => noteSetAside(tx, chore, name, clock.now()));
    } else {
      const { volume, asideName } = chore;
      await agent.removeMovedCopy(
        { volume, asideName },
        { signal, deadlineMs: limits.longCallMsMax },
      );
      await store.update((tx) => noteRemoved(tx, chore));
    }
  }

  /** Returns when the next doubt ends, on the monotonic clock. */
  async #correct(): Promise<number> {
    const { store, clock } = this.#deps;
    const nowMs = clock.monotonic();
    const keyOf = ({ before }: Correction): string => `${before.id}/${before.generation}`;
    const planned = planCorrections(store.view);
    const doubtful = planned.filter(({ isDoubtful }) => isDoubtful).map(keyOf);
    this.#doubts = new Map(doubtful.map((key) => [key, this.#doubts.get(key) ?? nowMs]));
    const endOf = (sinceMs = nowMs): number => sinceMs + limits.reportDelayMsMax;
    const isDue = (one: Correction): boolean =>
      !one.isDoubtful || endOf(this.#doubts.get(keyOf(one))) <= nowMs;
    if (planned.some(isDue)) {
      await store.update((tx) => {
        const due = planCorrections(tx).filter(isDue).slice(0, changesPerTransactionMax);
        for (const correction of due) applyCorrection(tx, correction);
      });
    }
    return Math.min(
      ...[...this.#doubts.values()].map((sinceMs) => endOf(sinceMs)).filter((atMs) => atMs > nowMs),
    );
  }

  async #trim(): Promise<void> {
    const { store, clock } = this.#deps;
    const { operationIds, recordIds } = planSurplus(store.view, clock.now());
    if (operationIds.length + recordIds.length === 0) return;
    await store.update((tx) => {
      const surplus = planSurplus(tx, clock.now());
      const part = (ids: readonly string[]): string[] => ids.slice(0, changesPerTransactionMax);
      for (const id of part(surplus.operationIds)) volumeOperations.put(tx, id, undefined);
      for (const id of part(surplus.recordIds)) trackedVolumes.put(tx, id, undefined);
    });
  }
}
