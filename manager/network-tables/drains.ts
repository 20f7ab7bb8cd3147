/**
 * Tracks stopping backends until no node sends them new connections. The backend's node waits for
 * that before it sends the stop signal, so that no request is lost.
 */
import type { DrainChange } from './tables.ts';

interface Drain {
  readonly nodeId: string;
  /** The version that all nodes of a network must have applied, by network id. */
  readonly requiredVersions: Map<string, number>;
  readonly dueAtMs: number;
  isDone: boolean;
}

export class Drains {
  readonly #deadlineMs: number;
  readonly #drains = new Map<string, Drain>();

  constructor(deadlineMs: number) {
    this.#deadlineMs = deadlineMs;
  }

  /** Starts or ends a drain. `nowMs` is monotonic time. */
  update({ taskId, nodeId, networkId, version }: DrainChange, nowMs: number): void {
    const known = this.#drains.get(taskId);
    if (version === undefined) {
      known?.requiredVersions.delete(networkId);
      if (known?.requiredVersions.size === 0) this.#drains.delete(taskId);
      return;
    }
    const drain = known ?? {
      nodeId,
      requiredVersions: new Map<string, number>(),
      dueAtMs: nowMs + this.#deadlineMs,
      isDone: false,
    };
    drain.requiredVersions.set(networkId, version);
    this.#drains.set(taskId, drain);
  }

  /**
   * Finds the drains that have completed since the last call and returns the nodes of their
   * backends. `isAppliedByAll` tells whether every node of a network has applied a version.
   */
  complete(
    isAppliedByAll: (networkId: string, version: number) => boolean,
    nowMs: number,
  ): Set<string> {
    // The oldest drains come first, so one answer usually holds for all others of the network.
    const lacking = new Map<string, number>();
    const isApplied = ([networkId, version]: [string, number]): boolean => {
      if (version >= (lacking.get(networkId) ?? Number.POSITIVE_INFINITY)) return false;
      if (isAppliedByAll(networkId, version)) return true;
      lacking.set(networkId, version);
      return false;
    };
    const nodes = new Set<string>();
    for (const drain of this.#drains.values()) {
      if (drain.isDone) continue;
      if (drain.dueAtMs > nowMs && ![...drain.requiredVersions].every(isApplied)) continue;
      drain.isDone = true;
      nodes.add(drain.nodeId);
    }
    return nodes;
  }

  /** The drained tasks of a node that have not stopped yet. */
  doneOf(nodeId: string): string[] {
    const done: string[] = [];
    for (const [taskId, drain] of this.#drains) {
      if (drain.isDone && drain.nodeId === nodeId) done.push(taskId);
    }
    return done;
  }

  /** The next deadline of a drain in progress; undefined if there is none. */
  get nextDueMs(): number | undefined {
    const due = [...this.#drains.values()].filter(({ isDone }) => !isDone);
    return due.length === 0 ? undefined : Math.min(...due.map(({ dueAtMs }) => dueAtMs));
  }
}
