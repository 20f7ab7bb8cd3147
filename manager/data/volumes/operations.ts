/**
 * Runs the open operations on the leader, each in a loop of its own. Without operations it has no
 * timer, and only looks at the kinds of the resources that change.
 */
import { ShoalError } from '#lib/errors';
import type { Commit } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { isOpen, openOperations, volumeNamesOf, volumeOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import { type VolumeOperation, VolumeOperationStatus } from '#proto/gen/swarm';
import { participantsOf } from './obstacles.ts';
import { noProgress, OperationRun, type RunDeps } from './run.ts';
import { Turns } from './turns.ts';
import type { OperationDeps } from './types.ts';

interface Running {
  /** As it was when the run began. */
  readonly operation: VolumeOperation;
  readonly run: OperationRun;
  readonly ended: Promise<void>;
}

function overlap(left: VolumeOperation, right: VolumeOperation): boolean {
  const nodes = participantsOf(right);
  return (
    [...participantsOf(left).keys()].some((id) => nodes.has(id)) &&
    volumeNamesOf(left).some((name) => volumeNamesOf(right).includes(name))
  );
}

export class VolumeOperations {
  readonly #deps: RunDeps;
  readonly #stop = new AbortController();
  readonly #running = new Map<string, Running>();
  #unwatch: (() => void) | undefined;

  constructor(deps: OperationDeps) {
    this.#deps = { ...deps, turns: new Turns(), signal: this.#stop.signal };
  }

  start(): void {
    const { store } = this.#deps;
    this.#unwatch = store.watch((commit) => this.#follow(commit));
    const age = ({ createdAt }: VolumeOperation): number => msOfTimestamp(createdAt);
    const open = [...openOperations(store.view)].sort((a, b) => age(a) - age(b));
    for (const operation of open) this.#begin(operation, true);
  }

  async stop(): Promise<void> {
    this.#unwatch?.();
    this.#stop.abort(new ShoalError('cancelled', 'this manager no longer leads'));
    await Promise.all([...this.#running.values()].map(({ ended }) => ended));
  }

  statusOf(operation: VolumeOperation): VolumeOperationStatus {
    const running = isOpen(operation) ? this.#running.get(operation.id) : undefined;
    return VolumeOperationStatus.create({ operation, ...(running?.run.progress ?? noProgress) });
  }

  #follow({ changes }: Commit): void {
    let concernsAll = false;
    const nodeIds = new Set<string>();
    for (const change of changes) {
      if (change.table === 'resource') {
        const { kind } = change.object;
        if (kind === volumeOperations.kind) this.#changed(volumeOperations.of(change.object));
        concernsAll ||= kind === trackedVolumes.kind;
      }
      if (this.#running.size === 0) continue;
      if (change.table === 'task') nodeIds.add(change.object.nodeId);
      if (change.table === 'node') nodeIds.add(change.object.id);
    }
    for (const { operation, run } of this.#running.values()) {
      const { fromNodeId, toNodeId, isRecovery } = operation;
      // Another node may have become the owner of what a recovery is about to replace.
      if ((concernsAll && isRecovery) || nodeIds.has(fromNodeId) || nodeIds.has(toNodeId)) {
        run.notice();
      }
    }
  }

  #changed(operation: VolumeOperation): void {
    const running = this.#running.get(operation.id);
    if (running !== undefined) running.run.notice();
    else if (isOpen(operation)) this.#begin(operation, false);
  }

  #begin(operation: VolumeOperation, isResumed: boolean): void {
    const { view } = this.#deps.store;
    const hasEnded = ({ id }: VolumeOperation): boolean => {
      const stored = volumeOperations.get(view, id);
      return stored === undefined || !isOpen(stored);
    };
    // The nodes first let go of what an earlier operation had of the same volumes.
    const earlier = [...this.#running.values()]
      .filter((other) => overlap(other.operation, operation) && hasEnded(other.operation))
      .map(({ ended }) => ended);
    const run = new OperationRun(operation.id, this.#deps);
    const ended = Promise.all(earlier)
      .then(() => run.run(isResumed))
      .finally(() => this.#running.delete(operation.id));
    this.#running.set(operation.id, { operation, run, ended });
  }
}
