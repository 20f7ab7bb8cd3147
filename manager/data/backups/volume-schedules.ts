/** The leader's loop that begins the scheduled backups of volumes. `manager/data/volumes` runs them. */
import { explain, isShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { endOperation } from '#manager/data/volumes/end';
import { type Moment, track } from '#manager/data/volumes/identity';
import { openOperationsMax } from '#manager/data/volumes/limits';
import { type RandomLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import type { Change, ReadTx, WriteTx } from '#manager/state/store/types';
import { lookMs } from '#manager/tasks/cron/decide';
import { requireTarget } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { hostnameOf } from '#model/node/basics';
import { openOperations, volumeOperations } from '#model/volumes/operations';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { putTracked, trackedOn, trackedVolumes } from '#model/volumes/tracked';
import { OperationVolume, VolumeOperation, VolumeOperationKind } from '#proto/gen/swarm';
import { beginBackup } from './begin.ts';
import {
  type ConfiguredVolume,
  configuredVolumes,
  hasBackupSettings,
  methodOf,
} from './configured.ts';
import {
  type Attempts,
  attemptsIn,
  type DueGroup,
  never,
  planBackups,
  type SchedulePlan,
} from './schedule.ts';

/** The rest is left for the moves and restores that people ask for. */
const scheduledOperationsMax = openOperationsMax / 2;
/** Keeps a transaction small, and the event loop responsive. */
const volumesPerTransactionMax = 25;

const watchedKinds = [replicaVolumes.kind, trackedVolumes.kind, volumeOperations.kind];

export class VolumeSchedules extends ReconcileLoop {
  readonly #deps: RandomLoopDeps;
  readonly #mustWait: (target: string) => boolean;
  #attempts: Attempts = new Map();
  /** Whether a service has backup settings. If none has, only a service can wake the loop. */
  #isNeeded = false;

  /** Wake the loop when `mustWait` no longer holds for a target. */
  constructor(deps: RandomLoopDeps, mustWait: (target: string) => boolean) {
    super({
      ...deps,
      round: () => this.#round(),
      subscribe: wakeOn(deps.store, (change) => this.#matters(change)),
    });
    this.#deps = deps;
    this.#mustWait = mustWait;
  }

  #matters(change: Change): boolean {
    if (change.table === 'service') return hasBackupSettings(change.object);
    if (!this.#isNeeded) return false;
    if (change.table === 'resource') return watchedKinds.includes(change.object.kind);
    return (
      change.table === 'node' && change.object.status?.state !== change.previous?.status?.state
    );
  }

  async #round(): Promise<number> {
    const { store, clock, random } = this.#deps;
    const { view } = store;
    this.#isNeeded = view.service.all().some(hasBackupSettings);
    if (!this.#isNeeded) return never;
    const configured = configuredVolumes(view);
    const ids = new Set(configured.map(({ tracked }) => tracked?.id));
    this.#attempts = new Map([...attemptsIn(view, this.#attempts)].filter(([id]) => ids.has(id)));
    const plan = this.#plan(view, configured, clock.now());
    if (plan.starting.length + plan.due.length > 0) {
      // Decides again on the newest proposed state. The commit wakes the loop for the rest.
      await store.update((tx) => this.#write(tx, { nowMs: clock.now(), random }));
    }
    return Math.min(plan.wakeAtMs, clock.now() + lookMs);
  }

  #plan(view: ReadTx, configured: readonly ConfiguredVolume[], nowMs: number): SchedulePlan {
    const plan = planBackups(view, configured, attemptsIn(view, this.#attempts), nowMs);
    const due = plan.due.filter(({ volumes }) => !this.#mustWait(volumes[0]?.target ?? ''));
    return { ...plan, due };
  }

  #write(tx: WriteTx, moment: Moment): void {
    const { starting, due } = this.#plan(tx, configuredVolumes(tx), moment.nowMs);
    let written = 0;
    for (const group of due) {
      if (written >= volumesPerTransactionMax) return;
      if (openOperations(tx).length >= scheduledOperationsMax) break;
      const { volumes, scheduled } = group;
      if (!volumes.every((one) => this.#track(tx, one, moment, scheduled.includes(one)))) continue;
      this.#begin(tx, group, moment);
      written += volumes.length;
    }
    for (const volume of starting) {
      if (written >= volumesPerTransactionMax) return;
      if (this.#track(tx, volume, moment, true)) written += 1;
    }
  }

  /** Makes sure that the volume has a record. Returns false for an outdated copy, which gets none. */
  #track(
    tx: WriteTx,
    { nodeId, name }: ConfiguredVolume,
    moment: Moment,
    isDone: boolean,
  ): boolean {
    const node = tx.node.get(nodeId);
    try {
      const record = node && track(tx, node, name, moment);
      if (record && isDone) putTracked(tx, { ...record, backupDueAt: timestampOfMs(moment.nowMs) });
      return record !== undefined;
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#deps.log.debug('a volume gets no backup', { name, nodeId, reason: explain(error) });
      return false;
    }
  }

  #begin(tx: WriteTx, { volumes }: DueGroup, moment: Moment): void {
    const { nodeId = '', target = '' } = volumes[0] ?? {};
    const names = volumes.map(({ name }) => name);
    try {
      requireTarget(tx, target);
      beginBackup(tx, { names, nodeId, target, ...methodOf(tx, volumes) }, moment);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      recordRefusal(tx, { names, nodeId, target }, error.message, moment);
    }
  }
}

/** No client waits for a scheduled backup, so a refusal must show like any other failure. */
function recordRefusal(
  tx: WriteTx,
  { names, nodeId, target }: { names: readonly string[]; nodeId: string; target: string },
  reason: string,
  { nowMs, random }: Moment,
): void {
  const node = tx.node.get(nodeId);
  const hostname = node === undefined ? nodeId : hostnameOf(node);
  const operation = VolumeOperation.create({
    id: newId(random),
    kind: VolumeOperationKind.BACKUP,
    volumes: names.map((name) => {
      const { id = '', generation = 0 } = trackedOn(tx, nodeId, name) ?? {};
      return OperationVolume.create({ id, name, generation });
    }),
    ...{ fromNodeId: nodeId, fromHostname: hostname, toNodeId: nodeId, toHostname: hostname },
    target,
    createdAt: timestampOfMs(nowMs),
  });
  endOperation(tx, operation, reason, nowMs);
}
