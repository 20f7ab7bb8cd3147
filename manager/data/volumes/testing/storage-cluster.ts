/**
 * The leader's operations and chores with the real orchestrator and scheduler, on model nodes whose
 * tasks write all the time. Only `run` makes progress.
 */
import { must } from '#lib/assert';
import { sleep } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import type { CallOptions } from '#lib/rpc/types';
import { eventsOf } from '#manager/state/events/derive';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { DataCluster, type Settings } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { putTarget } from '#model/backups/targets';
import { deepEqual } from '#model/base/equal';
import { observedState } from '#model/base/task-state';
import { isOpen, volumeOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import { mountedNames, volumeUsers } from '#model/volumes/users';
import { CaptureVolumesRequestStep, VolumeProgress, type VolumeWork } from '#proto/gen/shoal';
import {
  Annotations,
  type Backup,
  BackupTarget,
  BackupTargetSpec,
  MoveVolumeRequest,
  NodeDescription,
  Secret,
  SecretSpec,
  type StoreEvent,
  TaskState,
  type TrackedVolume,
  type VolumeOperation,
} from '#proto/gen/swarm';
import { beginBackup } from '../../backups/begin.ts';
import { beginRestore, type RestoreRequest } from '../../backups/restore/begin.ts';
import { beginMove } from '../begin.ts';
import { VolumeChores } from '../chores/chores.ts';
import type { Moment } from '../identity.ts';
import { resolveMove } from '../move-request.ts';
import { VolumeOperations } from '../operations.ts';
import { cancelOperation } from '../transitions.ts';
import type { OperationDeps, VolumeAgent } from '../types.ts';
import { ModelNode } from './model-node.ts';

const password = 'the password of the nodes';

/** Runs around a call. It may wait, throw, or leave `proceed` out. */
export type Interceptor = (proceed: () => void, signal: AbortSignal) => void | Promise<void>;

export class StorageCluster {
  readonly data: DataCluster;
  readonly nodes = new Map<string, ModelNode>();
  /** `NAME@NODE` of each call that has reached a node. */
  readonly calls: string[] = [];
  /** By the name of the call, or `*` for all. */
  readonly interceptors = new Map<string, Interceptor>();
  /** The paths that nodes were asked for. */
  readonly bindSources: string[] = [];
  readonly events: StoreEvent[] = [];
  /** The nodes that have got the password that is meant for nodes. */
  readonly trusted = new Set<string>();
  readonly snapshots = new Map<string, readonly number[]>();
  /** The writes of running tasks, by the name of the volume. */
  readonly acknowledged = new Map<string, number[]>();
  /** `NODE/NAME` of the fenced volumes with which a task has run. */
  readonly violations: string[] = [];
  /** The nodes that were told to keep the copies of a move. */
  readonly keepers = new Set<string>();
  /** Nodes whose reports do not arrive. */
  readonly late = new Set<string>();
  operations: VolumeOperations;
  #chores: VolumeChores;
  readonly #random = seededRandom(7);
  #term = 0;
  #writes = 0;

  /** The database runs on node a, and has written something. */
  static async start(settings: Partial<Settings> = {}): Promise<StorageCluster> {
    const cluster = new StorageCluster(await DataCluster.start());
    await cluster.data.store.update((tx) => {
      const annotations = Annotations.create({ name: 'key' });
      const spec = SecretSpec.create({ annotations, data: Buffer.from('the password') });
      tx.create('secret', Secret.create({ id: 'key', spec }));
      const target = BackupTargetSpec.create({ name: 'safe', url: '/safe', passwordSecret: 'key' });
      putTarget(tx, BackupTarget.create({ spec: target }));
    });
    await cluster.data.deploy(settings);
    await cluster.run(5);
    return cluster;
  }

  private constructor(data: DataCluster) {
    this.data = data;
    for (const [id, host] of data.hosts) {
      host.report = 'late';
      this.nodes.set(id, new ModelNode(host));
    }
    data.store.watch((commit) => {
      this.events.push(...eventsOf(commit, this.view, 0).filter(({ type }) => type === 'volume'));
    });
    [this.operations, this.#chores] = this.#lead();
  }

  get view(): ReadTx {
    return this.data.store.view;
  }

  #lead(): [VolumeOperations, VolumeChores] {
    const { store, clock } = this.data;
    const deps: OperationDeps = {
      ...{ store, clock, log: nullLogger, random: this.#random, term: ++this.#term },
      agentOf: (id) => this.#agentOf(id),
      forNodes: async (access) => ({ ...access, password: Buffer.from(password) }),
      copy: async ({ work, from, to, isLast }, signal) => {
        await this.#call(isLast ? 'last-pass' : 'pass', to, { signal }, (target) => {
          this.#requireConnected(from);
          for (const volume of work.volumes) {
            target.receive(work, volume.name, this.node(from).owned(volume).writes);
          }
        });
        return { sentBytes: 0, changedBytes: 0, notes: isLast ? ['a socket was left out'] : [] };
      },
    };
    const loops: [VolumeOperations, VolumeChores] = [
      new VolumeOperations(deps),
      new VolumeChores(deps),
    ];
    for (const loop of loops) loop.start();
    return loops;
  }

  async changeLeader(): Promise<void> {
    await this.stop();
    await this.data.changeLeader();
    [this.operations, this.#chores] = this.#lead();
  }

  async stop(): Promise<void> {
    await this.operations.stop();
    await this.#chores.stop();
    await this.data.stop();
  }

  node(id: string): ModelNode {
    return must(this.nodes.get(id), 'the node exists');
  }

  /** Each step takes half a second. */
  async run(steps = 12): Promise<void> {
    for (let step = 0; step < steps; step++) {
      await this.data.run(1);
      this.#write();
      await this.data.store.update((tx) => this.#report(tx));
    }
  }

  /** Lets time pass without writes and reports. */
  async skip(ms: number): Promise<void> {
    await this.data.clock.advanceAsync(ms);
    await this.run(1);
  }

  async runUntil(condition: () => boolean): Promise<void> {
    for (let steps = 0; !condition(); steps++) {
      if (steps > 400) throw new Error('the condition does not come true');
      await this.run(1);
    }
  }

  /** Returns the ended operation, once the tasks and the chores have followed it. */
  async finish(begun: VolumeOperation | Promise<VolumeOperation>): Promise<VolumeOperation> {
    const operation = await begun;
    await this.runUntil(() => !isOpen(this.now(operation)));
    await this.run(5);
    return this.now(operation);
  }

  now({ id }: VolumeOperation): VolumeOperation {
    return must(volumeOperations.get(this.view, id), 'the operation is stored');
  }

  messageOf(operation: VolumeOperation): string {
    return this.operations.statusOf(this.now(operation)).message;
  }

  record(name = 'db'): TrackedVolume {
    const live = trackedVolumes.all(this.view).filter((one) => one.name === name && !one.isRetired);
    return must(live.length === 1 ? live[0] : undefined, 'the volume has one record');
  }

  runningOn(): string[] {
    const running = this.data.wanted().filter((task) => observedState(task) === TaskState.RUNNING);
    return running.map(({ nodeId }) => nodeId).sort();
  }

  /** Makes the calls of this name take so long. */
  delay(name: string, ms: number | (() => number)): void {
    this.interceptors.set(name, async (proceed, signal) => {
      await sleep(this.data.clock, typeof ms === 'number' ? ms : ms(), signal);
      proceed();
    });
  }

  #begin(begin: (tx: WriteTx, moment: Moment) => VolumeOperation): Promise<VolumeOperation> {
    const { store, clock } = this.data;
    return store.update((tx) => begin(tx, { nowMs: clock.now(), random: this.#random }));
  }

  move(toNode: string, request: Partial<MoveVolumeRequest> = {}): Promise<VolumeOperation> {
    const full = MoveVolumeRequest.create({ name: 'db', toNode, ...request });
    return this.#begin((tx, moment) => beginMove(tx, resolveMove(tx, full), moment));
  }

  backUp(nodeId = 'a', quiesce = 'pause', names = ['db'], before = ''): Promise<VolumeOperation> {
    const request = { names, nodeId, target: 'safe', quiesce, before };
    return this.#begin((tx, moment) => beginBackup(tx, request, moment));
  }

  restore(backup: Backup | undefined, change: Partial<RestoreRequest>): Promise<VolumeOperation> {
    const nodes = { fromNodeId: 'a', toNodeId: 'a', isRecovery: false };
    const request = { volumes: [{ name: 'db', backup }], target: 'safe', ...nodes, ...change };
    return this.#begin((tx, moment) => beginRestore(tx, request, moment));
  }

  cancel(operation: VolumeOperation): Promise<VolumeOperation> {
    return this.#begin((tx, { nowMs }) =>
      cancelOperation(tx, must(volumeOperations.get(tx, operation.id), 'it is stored'), nowMs),
    );
  }

  /** A node that is cut off goes on writing, but the test counts only what the managers can know. */
  #write(): void {
    for (const task of this.view.task.all()) {
      if (observedState(task) !== TaskState.RUNNING) continue;
      if (!this.data.host(task.nodeId).isConnected) continue;
      const node = this.node(task.nodeId);
      for (const name of mountedNames(task, undefined)) {
        const content = node.find(name);
        if (content === undefined || node.isFenced(name))
          this.violations.push(`${task.nodeId}/${name}`);
        else content.writes = [...content.writes, ++this.#writes];
        this.acknowledged.set(name, [...(this.acknowledged.get(name) ?? []), this.#writes]);
      }
    }
  }

  #report(tx: WriteTx): void {
    for (const node of tx.node.all()) {
      if (!this.data.host(node.id).isConnected || this.late.has(node.id)) continue;
      const model = this.node(node.id);
      const support = node.description?.volumeSupport;
      const description = NodeDescription.create({
        ...node.description,
        ...model.report(),
        volumeSupport: support && { ...support, operationIds: [...model.notes.keys()] },
      });
      if (!deepEqual(description, node.description)) tx.update('node', { ...node, description });
    }
  }

  #requireConnected(id: string): void {
    if (!this.data.host(id).isConnected)
      throw new ShoalError('unavailable', `${id} does not answer`);
  }

  async #call(
    name: string,
    id: string,
    { signal = new AbortController().signal }: CallOptions = {},
    work: (node: ModelNode) => void = () => {},
  ): Promise<Record<string, never>> {
    const proceed = (): void => {
      this.#requireConnected(id);
      this.calls.push(`${name}@${id}`);
      work(this.node(id));
      // Most calls take no time here, but in real time a task writes between any two.
      this.#write();
    };
    const interceptor = this.interceptors.get(name) ?? this.interceptors.get('*');
    await (interceptor ? interceptor(proceed, signal) : proceed());
    return {};
  }

  #requireIdle(id: string, names: readonly string[]): void {
    const isRunning = volumeUsers(this.view, id, names).some(
      (task) => observedState(task) === TaskState.RUNNING,
    );
    if (isRunning) throw new ShoalError('unavailable', 'a container runs with the volume');
  }

  #agentOf(id: string): VolumeAgent {
    const of = (work: VolumeWork | undefined): VolumeWork => must(work, 'the call has its work');
    return {
      ...this.#backupCalls(id, of),
      adoptVolumes: async ({ work, newIds }, options) => {
        await this.#call('adopt', id, options, (node) => node.adopt(of(work), newIds));
        return { volumes: [] };
      },
      stageVolumes: ({ work, mayReplace }, options) =>
        this.#call('stage', id, options, (node) => node.stage(of(work), mayReplace)),
      pullTaskImages: ({ bindSources }, options) =>
        this.#call('images', id, options, () => this.bindSources.push(...bindSources)),
      sealVolumes: (work, options) => this.#call('seal', id, options, (node) => node.seal(work)),
      fenceVolumes: (work, options) => this.#call('fence', id, options, (node) => node.fence(work)),
      publishVolumes: ({ work }, options) =>
        this.#call('publish', id, options, (node) => node.publish(of(work))),
      releaseVolumes: ({ operationId, keepsCopies }, options) =>
        this.#call('release', id, options, (node) => {
          if (keepsCopies) this.keepers.add(id);
          node.release(operationId);
        }),
      setAsideVolume: async ({ volume, isMoved }, options) => {
        const copy = must(volume, 'the call has a volume');
        let asideName = '';
        await this.#call('set-aside', id, options, (node) => {
          if (node.find(copy.name)?.tracking?.id === copy.id) this.#requireIdle(id, [copy.name]);
          asideName = node.setAside(copy, isMoved);
        });
        return { asideName };
      },
      releaseCopy: (_, options) => this.#call('release-copy', id, options),
      removeStackCopy: (_, options) => this.#call('remove-stack-copy', id, options),
      removeMovedCopy: ({ asideName }, options) =>
        this.#call('remove', id, options, (node) => node.removeMoved(asideName)),
    };
  }

  #backupCalls(
    id: string,
    of: (work: VolumeWork | undefined) => VolumeWork,
  ): Pick<VolumeAgent, 'captureVolumes' | 'uploadVolume' | 'downloadVolume'> {
    async function* ending(
      call: Promise<unknown>,
      backupId = '',
      backupOrder = 0,
    ): AsyncGenerator<VolumeProgress> {
      await call;
      yield VolumeProgress.create({ backupId, backupOrder, doneBytes: 10, totalBytes: 10 });
    }
    const nameIn = (work: VolumeWork | undefined): string => of(work).volumes[0]?.name ?? '';
    const { PREPARE, FINISH } = CaptureVolumesRequestStep;
    return {
      captureVolumes: ({ work, step }, options) => {
        const name = step === PREPARE ? 'prepare' : step === FINISH ? 'finish' : 'live';
        return ending(this.#call(name, id, options, (node) => node.capture(of(work))));
      },
      uploadVolume: ({ work, repository, afterOrder }, options) => {
        if (Buffer.from(repository?.password ?? '').toString() === password) this.trusted.add(id);
        const backupId = String(this.snapshots.size).padStart(64, '0');
        this.snapshots.set(backupId, []);
        const upload = (node: ModelNode): void =>
          void this.snapshots.set(backupId, node.captured(of(work), nameIn(work)));
        return ending(this.#call('upload', id, options, upload), backupId, afterOrder + 1);
      },
      downloadVolume: ({ work, repository, backupId }, options) => {
        if (Buffer.from(repository?.password ?? '').toString() === password) this.trusted.add(id);
        const writes = must(this.snapshots.get(backupId), 'the snapshot exists');
        const download = (node: ModelNode): void => node.receive(of(work), nameIn(work), writes);
        return ending(this.#call('download', id, options, download));
      },
    };
  }
}
