/**
 * Tracks stopping backends until no node sends them new connections, and the edges' requests to them
 * have ended. The backend's node waits for that before it sends the stop signal, so that no request
 * is lost.
 */

import { SetMap } from '#lib/collections';
import { replacedDrainMs } from '#model/edge/drain';
import type { DrainChange } from './tables.ts';

interface Drain {
  readonly nodeId: string;
  /** The version that all nodes of a network must have applied, by network id. */
  readonly requiredVersions: Map<string, number>;
  /** Whether its replacement served when the drain began. */
  readonly isReplaced: boolean;
  /** Until when it waits for the nodes to apply these versions. */
  readonly dueAtMs: number;
  /** Until when it waits for requests in flight. */
  requestsDueAtMs: number;
}

export interface DrainTerms {
  /** Limits the wait for requests in flight; 0 for a task without routes. */
  readonly requestsMs: number;
  readonly isReplaced: boolean;
}

export interface DrainProgress {
  /** Whether every node of a network has applied a version. */
  isAppliedByAll(networkId: string, version: number): boolean;
  /** Whether a stalled node of a network lacks a version. */
  isMissedByStalled(networkId: string, version: number): boolean;
  /** Whether the task still answers a request of an edge. */
  isBusy(taskId: string): boolean;
}

export class Drains {
  readonly #deadlineMs: number;
  /** These two are by task id. */
  readonly #drains = new Map<string, Drain>();
  readonly #waiting = new Map<string, Drain>();
  /** The tasks whose drains are complete, by node id. */
  readonly #done = new SetMap<string, string>();

  constructor(deadlineMs: number) {
    this.#deadlineMs = deadlineMs;
  }

  /** Starts or ends a drain. `nowMs` is monotonic time. */
  update(
    { taskId, nodeId, networkId, version }: DrainChange,
    nowMs: number,
    { requestsMs, isReplaced }: DrainTerms,
  ): void {
    const known = this.#drains.get(taskId);
    if (version === undefined) {
      known?.requiredVersions.delete(networkId);
      if (known?.requiredVersions.size === 0) this.#remove(taskId, known);
      return;
    }
    const drain = known ?? {
      nodeId,
      requiredVersions: new Map<string, number>(),
      isReplaced,
      dueAtMs: nowMs + (isReplaced ? replacedDrainMs : this.#deadlineMs),
      requestsDueAtMs: nowMs,
    };
    drain.requestsDueAtMs = Math.max(drain.requestsDueAtMs, nowMs + requestsMs);
    drain.requiredVersions.set(networkId, version);
    this.#drains.set(taskId, drain);
    if (known === undefined) this.#waiting.set(taskId, drain);
  }

  #remove(taskId: string, { nodeId }: Drain): void {
    this.#drains.delete(taskId);
    this.#waiting.delete(taskId);
    this.#done.delete(nodeId, taskId);
  }

  /** Finds the drains that have completed since the last call, and returns their backends' nodes. */
  complete(
    { isAppliedByAll, isMissedByStalled, isBusy }: DrainProgress,
    nowMs: number,
  ): Set<string> {
    // The oldest drains come first, so one answer usually holds for all others of the network.
    const lacking = new Map<string, number>();
    const applied = new Map<string, number>();
    const isApplied = ([networkId, version]: [string, number]): boolean => {
      if (version >= (lacking.get(networkId) ?? Number.POSITIVE_INFINITY)) return false;
      if (version <= (applied.get(networkId) ?? 0)) return true;
      if (isAppliedByAll(networkId, version)) {
        applied.set(networkId, version);
        return true;
      }
      lacking.set(networkId, version);
      return false;
    };
    const isKnown = ({ requiredVersions, isReplaced }: Drain): boolean =>
      [...requiredVersions].every(
        (one) => isApplied(one) && !(isReplaced && isMissedByStalled(...one)),
      );
    const nodes = new Set<string>();
    for (const [taskId, drain] of this.#waiting) {
      if (drain.dueAtMs > nowMs && !isKnown(drain)) continue;
      if (drain.requestsDueAtMs > nowMs && isBusy(taskId)) continue;
      this.#waiting.delete(taskId);
      this.#done.add(drain.nodeId, taskId);
      nodes.add(drain.nodeId);
    }
    return nodes;
  }

  /** The drained tasks of a node that have not stopped yet. */
  doneOf(nodeId: string): string[] {
    return [...this.#done.get(nodeId)];
  }

  get isWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** The next deadline of a drain in progress; infinity if there is none. */
  nextDueMs(nowMs: number): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { dueAtMs, requestsDueAtMs } of this.#waiting.values()) {
      if (dueAtMs > nowMs) nextMs = Math.min(nextMs, dueAtMs);
      if (requestsDueAtMs > nowMs) nextMs = Math.min(nextMs, requestsDueAtMs);
    }
    return nextMs;
  }
}
