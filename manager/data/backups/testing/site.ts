/**
 * For the tests of backups: the control API and the keeper on one store, with repositories in
 * memory. The test plays the nodes, and ends the operations.
 */

import { must } from '#lib/assert';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { type ModelCall, ModelStorage } from '#lib/restic/testing/model';
import type { Snapshot } from '#lib/restic/types';
import { settle } from '#lib/testing/fake-clock';
import {
  addCluster,
  addNode,
  context,
  createFixture,
  serviceSpec,
} from '#manager/control/testing/fixture';
import { endOperation } from '#manager/data/volumes/end';
import { isReady } from '#manager/data/volumes/nodes';
import { putRecord } from '#manager/state/places/records';
import { accessOf, requireTarget } from '#model/backups/targets';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { ownLevel } from '#model/levels/table';
import { openOperations } from '#model/volumes/operations';
import {
  Annotations,
  type BackupTarget,
  type BackupTargetResponse,
  BackupTargetSpec,
  ContainerSpec,
  CreateSecretRequest,
  CreateServiceRequest,
  Mount,
  MountType,
  MountVolumeOptions,
  type Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  NodeVolume,
  ReplicaVolumes,
  RunBackupRequest,
  SecretSpec,
  type Service,
  type ServiceSpec,
  TaskSpec,
  type VolumeBackupStatus,
  type VolumeOperation,
  VolumePlace,
  VolumeSupport,
} from '#proto/gen/swarm';
import type { ImageAccess } from '../images/types.ts';
import { BackupKeeper } from '../keeper.ts';
import { backupOf } from '../snapshots.ts';
import { backupStatus } from '../status.ts';

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;

/** By the name of a volume: its labels without `shoal.backup.`. */
export type Volumes = Readonly<Record<string, Readonly<Record<string, string>>>>;

export function specWith(name: string, volumes: Volumes): ServiceSpec {
  const mounts = Object.entries(volumes).map(([source, settings]) => {
    const entries = Object.entries(settings).map(([key, value]) => [`shoal.backup.${key}`, value]);
    const volumeOptions = MountVolumeOptions.create({ labels: Object.fromEntries(entries) });
    return Mount.create({ type: MountType.VOLUME, source, target: `/${source}`, volumeOptions });
  });
  const container = ContainerSpec.create({ image: 'nginx', mounts });
  return serviceSpec(name, { task: TaskSpec.create({ container }) });
}

const unanswered = () => Promise.reject(new ShoalError('unavailable', 'no answer'));

export class BackupSite {
  readonly #fixture = createFixture({
    backups: () => this.keeper,
    agentOf: (nodeId) => ({
      ...{ checkTaskPorts: unanswered, findImage: unanswered },
      ...{ findPrograms: unanswered, tryEncryption: unanswered, listHostContainers: unanswered },
      measureRoom: async () => ({ roomBytes: await this.roomOf(nodeId) }),
    }),
  });
  readonly deps = this.#fixture.deps;
  readonly disk = new MemoryDisk().mount();
  readonly store = this.#fixture.store;
  readonly clock = this.#fixture.clock;
  readonly control = this.#fixture.control;
  readonly storage = new ModelStorage();
  readonly repositories = this.storage.on(this.disk);
  /** What the leader and the nodes have asked of restic. */
  readonly calls: ModelCall[] = [];
  /** Runs at the start of each call, and may delay or fail it. */
  onCall: ModelStorage['before'] = () => undefined;
  /** For the next leader. */
  imageAccess: ImageAccess | undefined;
  /** Whether a node's machine answers probes through the tunnel. It ignores all others. */
  answers = (node: Node): boolean => isReady(node);
  /** The bytes that a node can take. */
  roomOf = (_nodeId: string): number | Promise<number> => 1e12;
  keeper = this.#newKeeper();

  /** Runs `body` with the nodes w1, w2 and w3, and the secret `key`. */
  static async with(body: (site: BackupSite) => Promise<void>): Promise<void> {
    const site = new BackupSite();
    site.storage.before = (call, repository, signal) => {
      site.calls.push(call);
      return site.onCall(call, repository, signal);
    };
    await site.disk.makeDirectory('/data', 0o700);
    await addCluster(site.store);
    for (const id of ['w1', 'w2', 'w3']) await site.addNode(id);
    await site.putSecret('key', 'a long password');
    site.keeper.start();
    try {
      await body(site);
    } finally {
      await site.keeper.stop();
    }
  }

  #newKeeper(): BackupKeeper {
    const { store, clock, random } = this.#fixture.deps;
    const { repositories } = this;
    return new BackupKeeper({
      ...{ store, clock, random, repositories, log: nullLogger },
      imageAccess: this.imageAccess,
      answersInTunnel: async (subnet) =>
        store.view.node.all().some((node) => node.gatewaySubnet === subnet && this.answers(node)),
      backUpState: (repository, signal, isManual = false) => {
        const seal = async (): Promise<Uint8Array[]> => {
          const chunks: Uint8Array[] = [];
          for await (const chunk of this.store.snapshot()) chunks.push(chunk);
          return chunks;
        };
        const state = { clusterId: 'cluster-1', hostname: 'm1', isManual, seal };
        return repositories.uploadState(repository, { ...state, timeMs: clock.now() }, signal);
      },
    });
  }

  /** The swarm has no leader for `gapMs`. */
  async changeLeader(gapMs = 0): Promise<void> {
    await this.keeper.stop();
    this.clock.advance(gapMs);
    this.keeper = this.#newKeeper();
    this.keeper.start();
    await settle();
  }

  async addNode(id: string, hostname: string = id): Promise<void> {
    await addNode(this.#fixture, id);
    const volumeSupport = VolumeSupport.create({ rsyncVersion: '3', resticVersion: '0.14' });
    await this.describe(id, { hostname, volumeSupport, level: ownLevel });
    await this.store.update((tx) =>
      tx.update('node', { ...must(tx.node.get(id), 'it was added'), gatewaySubnet: id }),
    );
  }

  async describe(id: string, change: Partial<NodeDescription>): Promise<void> {
    await this.store.update((tx) => {
      const node = must(tx.node.get(id), 'the node exists');
      const description = NodeDescription.create({ ...node.description, ...change });
      tx.update('node', { ...node, description });
    });
  }

  async setState(id: string, state: keyof typeof NodeStatusState): Promise<void> {
    await this.store.update((tx) => {
      const status = NodeStatus.create({ state: NodeStatusState[state] });
      tx.update('node', { ...must(tx.node.get(id), 'the node exists'), status });
    });
    await settle();
  }

  async putSecret(name: string, text: string): Promise<void> {
    const annotations = Annotations.create({ name });
    const spec = SecretSpec.create({ annotations, data: Buffer.from(text) });
    await this.control.createSecret(CreateSecretRequest.create({ spec, replace: true }), context);
    await settle();
  }

  async addTarget(init: Partial<BackupTargetSpec> = {}): Promise<BackupTargetResponse> {
    const { name = 'far' } = init;
    const url = `rest:https://backups.test/${name}`;
    const spec = BackupTargetSpec.create({ name, url, passwordSecret: 'key', ...init });
    const response = await this.control.createBackupTarget({ spec }, context);
    await settle();
    return response;
  }

  target(name = 'far'): BackupTarget {
    return requireTarget(this.store.view, name);
  }

  /** Creates a service with one replica, which has its data there, on each of the nodes. */
  async deploy(name: string, volumes: Volumes, nodeIds = ['w1']): Promise<Service> {
    const request = CreateServiceRequest.create({ spec: specWith(name, volumes) });
    const { service } = await this.control.createService(request, context);
    for (const [at, nodeId] of nodeIds.entries()) {
      await this.place(name, at + 1, Object.keys(volumes), nodeId);
    }
    return must(service, 'the service was created');
  }

  /** The replica starts with new volumes on the node, and the store forgets any former ones. */
  async place(
    serviceName: string,
    slot: number | string,
    names: string[],
    nodeId: string,
  ): Promise<void> {
    const { hostname = '', volumes = [] } = this.store.view.node.get(nodeId)?.description ?? {};
    const createdAt = timestampOfMs(this.clock.now());
    const added = names.map((name) => NodeVolume.create({ name, nodeBound: true, createdAt }));
    await this.describe(nodeId, { volumes: [...volumes, ...added] });
    await this.store.update((tx) => {
      const places = names.map((name) => VolumePlace.create({ name, nodeId, hostname }));
      putRecord(tx, ReplicaVolumes.create({ serviceName, replica: String(slot), places }));
    });
    await settle();
  }

  get open(): readonly VolumeOperation[] {
    const age = ({ createdAt }: VolumeOperation): number => msOfTimestamp(createdAt);
    return [...openOperations(this.store.view)].sort((a, b) => age(a) - age(b));
  }

  /** Ends the open backups. With an error, only the first `uploaded` volumes of each get there. */
  async finish(
    error = '',
    uploaded: number = error === '' ? Infinity : 0,
    operations: readonly VolumeOperation[] = this.open,
  ): Promise<void> {
    for (const operation of operations) {
      const volumes = [...operation.volumes];
      for (const [at, volume] of volumes.slice(0, uploaded).entries()) {
        const snapshot = await this.upload(operation.target, {
          ...{ volumeId: volume.id, volumeName: volume.name },
          ...{ hostname: operation.fromHostname, operationId: operation.id },
          isManual: operation.isManual,
        });
        volumes[at] = { ...volume, backup: backupOf(snapshot, operation.target) };
      }
      const nowMs = this.clock.now();
      await this.store.update((tx) => endOperation(tx, { ...operation, volumes }, error, nowMs));
    }
    await settle();
  }

  async cancel(): Promise<void> {
    for (const { id } of this.open) await this.control.cancelVolumeOperation({ id }, context);
    await settle();
  }

  /** Puts a snapshot into the repository without telling the store. */
  upload(target: string, labels: Partial<Snapshot>): Promise<Snapshot> {
    const { lineage = this.target(target).lineage, ...given } = labels;
    const defaults = { clusterId: 'cluster-1', volumeId: 'v', volumeName: 'db', hostname: 'w1' };
    return this.repositories.upload(
      { ...accessOf(this.store.view, target), lineage },
      { ...defaults, operationId: '', timeMs: this.clock.now(), directory: '/data', ...given },
      context.signal,
    );
  }

  /** Deletes a file of a backup from its target. A node that is killed leaves no receipt either. */
  lose(id: string, file: 'snapshot' | 'receipt' | 'data'): void {
    for (const stored of this.storage.repositories.values()) {
      const { snapshots, receipts, lostIds = [] } = stored;
      if (file === 'data') stored.lostIds = [...lostIds, id];
      if (file === 'receipt') stored.receipts = receipts.filter((one) => one.backupId !== id);
      if (file === 'snapshot') stored.snapshots = snapshots.filter((one) => one.snapshot.id !== id);
    }
  }

  async run(volumeName: string, more: Partial<RunBackupRequest> = {}): Promise<VolumeOperation[]> {
    const request = RunBackupRequest.create({ volumeName, ...more });
    const { operations } = await this.control.runBackup(request, context);
    return operations.flatMap(({ operation }) => operation ?? []);
  }

  /** Backs the volume up, and lets a minute pass. */
  async backUp(volumeName: string, more: Partial<RunBackupRequest> = {}): Promise<void> {
    await this.run(volumeName, more);
    await this.finish();
    await this.pass(minuteMs);
  }

  /** Fires the timers that come due only once, which makes long times cheap. */
  async pass(ms: number): Promise<void> {
    this.clock.advance(ms);
    await settle();
  }

  /** An empty name gives the snapshots of the state. */
  snapshots(volumeName: string, target = 'far'): Snapshot[] {
    const { snapshots = [] } =
      this.storage.repositories.get(this.target(target).spec?.url ?? '') ?? {};
    return snapshots.map(({ snapshot }) => snapshot).filter((one) => one.volumeName === volumeName);
  }

  status(name: string): VolumeBackupStatus {
    const { volumes } = backupStatus(this.store.view, this.clock.now());
    return must(
      volumes.find(({ volume }) => volume?.name === name),
      'the volume has a status',
    );
  }

  get targetWarning(): string {
    return backupStatus(this.store.view, this.clock.now()).targets[0]?.warning ?? '';
  }
}
