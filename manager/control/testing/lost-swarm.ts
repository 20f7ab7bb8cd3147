/**
 * For the tests of a rebuild: a swarm with the real orchestrator and scheduler is backed up and lost.
 * The test plays the new machines, and ends their recoveries.
 */
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import type { Repositories } from '#lib/restic/types';
import type { BackupKeeper } from '#manager/data/backups/keeper';
import type { Found } from '#manager/data/backups/restore/doubts';
import { backupOf } from '#manager/data/backups/snapshots';
import { formerNodeOf } from '#manager/data/rebuild/machines';
import { planData } from '#manager/data/rebuild/plan';
import { addressLabelsOf, forRebuild } from '#manager/data/rebuild/prepare';
import { changeOwner } from '#manager/data/volumes/commit';
import { endOperation } from '#manager/data/volumes/end';
import { track } from '#manager/data/volumes/identity';
import { requireDestination } from '#manager/data/volumes/obstacles';
import { serviceVolumes } from '#manager/state/places/inventory';
import type { DataCluster } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { putTarget } from '#model/backups/targets';
import { defersTasks, ownMachine, putRebuild } from '#model/rebuild/record';
import { openOperations } from '#model/volumes/operations';
import { putTracked } from '#model/volumes/tracked';
import {
  AdvanceRebuildRequest,
  AdvanceRebuildRequestStep,
  Annotations,
  Backup,
  BackupTarget,
  BackupTargetSpec,
  Rebuild,
  type RebuildStatus,
  Secret,
  SecretSpec,
  StoreSnapshot,
} from '#proto/gen/swarm';
import { context, createFixture, type Fixture } from './fixture.ts';

/** A restored volume has the number of its original plus this. */
export const restoredOffset = 1_000;

export class LostSwarm {
  readonly data: DataCluster;
  readonly control: Fixture['control'];
  /** The ids of the backups that lack data. */
  readonly damagedIds: string[] = [];
  readonly #found: Found[] = [];
  /** The number of the volume that each backup has, by the backup's id. */
  readonly #contents = new Map<string, number>();

  constructor(data: DataCluster) {
    this.data = data;
    const repositories: Pick<Repositories, 'list' | 'incomplete'> = {
      list: async () => this.#found,
      incomplete: async (_, ids) => ids.filter((id) => this.damagedIds.includes(id)),
    };
    const backups = () => ({ repositories }) as BackupKeeper;
    this.control = createFixture({ store: data.store, clock: data.clock, backups }).control;
  }

  /** Backs up all volumes of these services. */
  async backUp(...serviceNames: readonly string[]): Promise<void> {
    const { store, clock } = this.data;
    const moment = { nowMs: clock.now(), random: seededRandom(this.#found.length) };
    await store.update((tx) => {
      for (const { name, nodeId, hostname, record } of serviceVolumes(tx)) {
        if (!serviceNames.includes(record.serviceName)) continue;
        const tracked = track(tx, must(tx.node.get(nodeId), 'it exists'), name, moment);
        const found = {
          ...{ id: String(this.#found.length).padStart(64, '0'), target: 'far', clusterId: 'c' },
          ...{ volumeId: tracked.id, volumeName: name, hostname, operationId: '', lineage: '' },
          ...{ timeMs: clock.now(), sizeBytes: 1 },
        };
        this.#found.push(found);
        this.#contents.set(found.id, this.data.host(nodeId).volumes.get(name) ?? 0);
        putTracked(tx, { ...tracked, lastBackup: backupOf(found, 'far') });
      }
    });
  }

  /** All machines are lost, and the state is restored for a rebuild. */
  async lose(more: Partial<Rebuild> = {}): Promise<void> {
    const { store, hosts, starts } = this.data;
    await this.data.stop();
    for (const host of hosts.values()) host.isConnected = false;
    starts.length = 0;
    await store.update((tx) => {
      const [clusters, nodes, tasks] = [tx.cluster.all(), tx.node.all(), tx.task.all()];
      const held = forRebuild(StoreSnapshot.create({ clusters, nodes, tasks }));
      for (const task of tasks) if (!held.tasks.includes(task)) tx.remove('task', task.id);
      for (const node of held.nodes) tx.update('node', { ...node, isFromBackup: true });
      for (const cluster of held.clusters) tx.update('cluster', cluster);
      const spec = SecretSpec.create({ annotations: Annotations.create({ name: 'key' }) });
      tx.create('secret', Secret.create({ id: 'key', spec }));
      const target = BackupTargetSpec.create({ name: 'far', passwordSecret: 'key' });
      putTarget(tx, BackupTarget.create({ spec: target }));
      const { volumes } = planData({ view: tx, found: this.#found }, false);
      const addressLabels = addressLabelsOf(clusters[0]);
      const fields = {
        nodes: nodes.map(formerNodeOf),
        volumes,
        addressLabels,
        state: Backup.create(),
      };
      putRebuild(tx, Rebuild.create({ ...fields, ...more }));
    });
    await this.data.changeLeader(() => undefined);
  }

  /** A machine without volumes joins. */
  async join(id: string): Promise<void> {
    await this.data.rejoin('a', id, id);
    this.data.host(id).volumes.clear();
    await this.data.run(1);
  }

  /** Makes the step, and lets the leader's loops follow. */
  async step(
    name: keyof typeof AdvanceRebuildRequestStep,
    more: Partial<AdvanceRebuildRequest> = {},
  ): Promise<RebuildStatus> {
    const request = AdvanceRebuildRequest.create({
      step: AdvanceRebuildRequestStep[name],
      ...more,
    });
    const status = await this.control.advanceRebuild(request, context);
    if (name === 'START' && !defersTasks(this.data.store.view)) await this.data.changeLeader();
    await this.data.run(name === 'START' ? 8 : 1);
    return status;
  }

  /** `machines` has the ids of the new nodes by those of the former ones. `x` restores the state. */
  async replace(machines: Readonly<Record<string, string>>): Promise<RebuildStatus> {
    const nameOf = (id: string): string => (id === 'x' ? ownMachine : id);
    const entries = Object.entries(machines);
    const named = entries.map(([former, id]) => [former, nameOf(id)]);
    await this.step('PLAN', { machines: Object.fromEntries(named) });
    const ids = entries.map(([, id]) => [nameOf(id), id]);
    return this.step('REPLACE', { machines: Object.fromEntries(ids) });
  }

  /** Ends the open recoveries, with success unless there is an error. */
  async endRecoveries(error = ''): Promise<void> {
    const { store, clock } = this.data;
    await store.update((tx) => {
      for (const operation of openOperations(tx)) {
        const { volumes } = this.data.host(operation.toNodeId);
        for (const { name, backup } of error === '' ? operation.volumes : []) {
          volumes.set(name, restoredOffset + (this.#contents.get(backup?.id ?? '') ?? 0));
        }
        if (error === '') {
          requireDestination(tx, operation);
          changeOwner(tx, operation, clock.now());
        }
        endOperation(tx, operation, error, clock.now());
      }
    });
    await this.data.run(1);
  }

  async recover(): Promise<void> {
    await this.step('RECOVER');
    await this.endRecoveries();
  }
}
