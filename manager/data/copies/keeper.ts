/**
 * The leader's loop for copies of stacks. It lets their tasks start when the volumes are restored, and
 * removes the copies that have expired or failed. Without copies it has no timer.
 */

import { ReconcileLoop } from '#lib/reconcile-loop';
import { stackCopies } from '#manager/model/stack-copies';
import { type LeaderLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import { nextTaskOf } from '#manager/state/places/inventory';
import { placeOn } from '#manager/state/places/places';
import { putRecord, storedRecord } from '#manager/state/places/records';
import type { Change, ReadTx, WriteTx } from '#manager/state/store/types';
import { lookMs } from '#manager/tasks/cron/decide';
import { msOfTimestamp } from '#model/base/time';
import { desiredReplicas } from '#model/scaling/replicas';
import { namesOn } from '#model/volumes/names';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { isOpen, volumeOperations } from '#model/volumes/operations';
import {
  RebuildVolumeOutcome as Outcome,
  StackCopyPhase as Phase,
  type Service,
  type StackCopy,
} from '#proto/gen/swarm';
import { advanceRemoval, beginRemoval, ownedBy } from './removal.ts';

/** An update carries the whole service, whose spec may be large. */
const servicesPerTransactionMax = 2;

function matters(change: Change, view: ReadTx): boolean {
  if (change.table === 'resource')
    return [stackCopies.kind, volumeOperations.kind].includes(change.object.kind);
  if (change.table === 'task') return change.kind === 'remove' && isAwaited(change.object);
  if (change.table === 'node') return stackCopies.resources(view).length > 0;
  return 'copyId' in change.object && change.object.copyId !== '';
}

function isAwaited({ copyId, spec }: (Change & { table: 'task' })['object']): boolean {
  return copyId !== '' || spec?.attachment !== undefined;
}

function advanceRestore(tx: WriteTx, copy: StackCopy): void {
  const operations = copy.operationIds.map((id) => volumeOperations.get(tx, id));
  // The client shows why. Half of the data is of no use, and takes the room of the next attempt.
  if (operations.some((one) => one === undefined || one.error !== '')) beginRemoval(tx, copy);
  else if (!operations.some((one) => one && isOpen(one))) {
    const volumes = copy.volumes.map((one) =>
      one.backup ? { ...one, outcome: Outcome.RESTORED } : one,
    );
    stackCopies.put(tx, copy.stack, { ...copy, volumes, phase: Phase.STARTING });
  }
}

/** Otherwise a replica whose first task fails before it starts may go to another node, and start empty. */
function tieToVolumes(tx: WriteTx, { volumes }: StackCopy, service: Service): void {
  const { annotations, replicated, replicatedJob } = service.spec ?? {};
  const serviceName = annotations?.name.toLowerCase() ?? '';
  const length = replicated ? desiredReplicas(service) : replicatedJob?.totalCompletions;
  const slots = Array.from({ length: length ?? 0 }, (_, at) => String(replicated ? at + 1 : at));
  for (const { toName, toNodeId } of volumes.filter(({ backup }) => backup !== undefined)) {
    const node = tx.node.get(toNodeId) ?? { id: toNodeId, description: undefined };
    for (const replica of length === undefined ? [toNodeId] : slots) {
      const record = storedRecord(tx, { serviceName, replica });
      const task = nextTaskOf(service, record);
      // An earlier stack of this name may have had the volume.
      const kept = record.places.filter(({ name }) => name !== toName);
      if (namesOn(task, nodeBoundSources(task.spec), node).includes(toName))
        putRecord(tx, { ...record, places: [...kept, placeOn(node, toName)] });
    }
  }
}

function releaseServices(tx: WriteTx, copy: StackCopy): void {
  const waiting = tx.service.all().filter((one) => one.copyId === copy.id && one.awaitsData);
  for (const service of waiting.slice(0, servicesPerTransactionMax)) {
    tieToVolumes(tx, copy, service);
    tx.update('service', { ...service, awaitsData: false });
  }
}

export class CopyKeeper extends ReconcileLoop {
  readonly #deps: LeaderLoopDeps;
  /** The ids of the copies whose requests have ended with the former leader. */
  readonly #orphans: ReadonlySet<string>;

  constructor(deps: LeaderLoopDeps) {
    super({
      ...deps,
      round: () => this.#round(),
      subscribe: wakeOn(deps.store, (change) => matters(change, deps.store.view)),
    });
    this.#deps = deps;
    const begun = stackCopies.all(deps.store.view).filter(({ phase }) => phase === Phase.CLONING);
    this.#orphans = new Set(begun.map(({ id }) => id));
  }

  async #round(): Promise<number> {
    const { store, clock } = this.#deps;
    const copies = stackCopies.all(store.view);
    for (const { stack } of copies) await store.update((tx) => this.#advance(tx, stack));
    if (copies.length === 0) return Number.POSITIVE_INFINITY;
    const nowMs = clock.now();
    const endsMs = copies.map(({ expiresAt }) => msOfTimestamp(expiresAt));
    return Math.min(nowMs + lookMs, ...endsMs.filter((endMs) => endMs > nowMs));
  }

  #advance(tx: WriteTx, stack: string): void {
    const { clock, log } = this.#deps;
    const copy = stackCopies.get(tx, stack);
    if (copy === undefined) return;
    const reason = copy.phase === Phase.REMOVING ? undefined : this.#whyOver(tx, copy);
    if (reason !== undefined) {
      log.info('a copy of a stack is removed', { stack, source: copy.source, reason });
      beginRemoval(tx, copy);
    } else if (copy.phase === Phase.REMOVING) advanceRemoval(tx, copy, clock.now());
    else if (copy.phase === Phase.RESTORING) advanceRestore(tx, copy);
    else if (copy.phase !== Phase.CLONING) releaseServices(tx, copy);
  }

  #whyOver(view: ReadTx, copy: StackCopy): string | undefined {
    if (msOfTimestamp(copy.expiresAt) <= this.#deps.clock.now()) return 'it has expired';
    if (copy.phase === Phase.CLONING)
      return this.#orphans.has(copy.id) ? 'the leader has changed while it was made' : undefined;
    // As after `docker stack rm`.
    return ownedBy(view, copy).length === 0 ? 'all its objects were removed' : undefined;
  }
}
