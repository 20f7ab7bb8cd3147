/**
 * A cluster with the real orchestrators and scheduler, and nodes whose disks hold volumes. It notes
 * each start of a container with the volume that it got. Only `step` and `run` make progress.
 */
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { eventsOf } from '#manager/state/events/derive';
import { createTestStore } from '#manager/state/store/testing/test-store';
import type { Store, WriteTx } from '#manager/state/store/types';
import { Orchestrator } from '#manager/tasks/orchestrator/orchestrator';
import { settleLostTasks } from '#manager/tasks/orchestrator/restart/returned-node';
import { isTerminal, observedState } from '#model/base/task-state';
import { durationOfMs, timestampOfMs } from '#model/base/time';
import { clusterName } from '#model/cluster/defaults';
import { ownLevel } from '#model/levels/table';
import { newJobStatus, updatedJobStatus } from '#model/schedule/status';
import { settings as labelSettings } from '#model/settings/table';
import { namesOn } from '#model/volumes/names';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  ContainerSpec,
  ContainerStatus,
  Mount,
  MountType,
  MountVolumeOptions,
  Node,
  NodeDescription,
  NodeSpec,
  NodeStatus,
  NodeStatusState,
  NodeVolume,
  Placement,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  Service,
  ServiceSpec,
  type StoreEvent,
  type Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateConfig,
  UpdateConfigUpdateOrder,
  VolumeSupport,
} from '#proto/gen/swarm';
import { Scheduler } from '../../scheduler.ts';

export class Host {
  /** The second of each volume's creation, which a volume that is created again does not share. */
  readonly volumes = new Map<string, number>();
  readonly removals = new Map<string, number>();
  /** The volumes that have only carried files. */
  readonly unwritten = new Set<string>();
  /** Whether the managers hear from it. */
  isConnected = true;
  /** `late`: the last report stays; `empty`: as after a failed read. */
  report: 'whole' | 'late' | 'empty' = 'whole';
  /** What it finds in the folders of its tasks. */
  folderKinds: Readonly<Record<string, string>> = {};
  /** The anonymous volumes of its tasks, and those of them that it reports as written. */
  anonymous: Partial<Pick<ContainerStatus, 'anonymousPaths' | 'writtenPaths'>> = {};
  rejectsTasks = false;
  stopsTasks = true;
}

export interface Start {
  readonly task: Task;
  readonly name: string;
  readonly volume: number;
}

export interface Settings {
  readonly mode: 'replicated' | 'global' | 'job';
  readonly replicas: number;
  /** Names of volumes, and paths for bind mounts. */
  readonly sources: readonly string[];
  /** The sources that are bound to a directory of the node. */
  readonly withOptions?: readonly string[];
  /** The sources that get the files of the project. */
  readonly carried?: readonly string[];
  readonly constraints: readonly string[];
  readonly maxReplicas: number;
  readonly moves: boolean;
  readonly force: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly containerLabels?: Readonly<Record<string, string>>;
  readonly restarts: boolean;
  readonly startsFirst?: boolean;
  /** Counts unless `startsFirst` is set. */
  readonly update?: UpdateConfig;
  /** What each task reserves. A node has `nodeMemoryBytes`. */
  readonly memoryBytes: number;
}

const defaults: Settings = {
  ...{ mode: 'replicated', replicas: 1, sources: ['db'], memoryBytes: 0 },
  ...{ constraints: [], maxReplicas: 0, moves: false, force: 0, labels: {}, restarts: true },
};
const stepMs = 500;
export const nodeMemoryBytes = 2 ** 30;
const volumeSupport = VolumeSupport.create({ rsyncVersion: '3.2.7', resticVersion: '0.14.0' });

function specOf(name: string, settings: Settings): ServiceSpec {
  const { mode, replicas, sources, constraints, maxReplicas, moves, force, labels, restarts } =
    settings;
  const carried = settings.carried?.map((name) => `${name}=files`).join();
  const options = { type: 'none', o: 'bind', device: '/srv' };
  const bound = MountVolumeOptions.create({ driverConfig: { name: 'local', options } });
  const mounts = sources.map((source, index) => {
    const volumeOptions = settings.withOptions?.includes(source) ? bound : undefined;
    const type = source.startsWith('/') ? MountType.BIND : MountType.VOLUME;
    return Mount.create({ type, source, target: `/${index}`, volumeOptions });
  });
  return ServiceSpec.create({
    annotations: Annotations.create({
      name,
      labels: moves ? { ...labels, [labelSettings.volumesAway.name]: 'move' } : labels,
    }),
    replicated: mode === 'replicated' ? { replicas } : undefined,
    global: mode === 'global' ? {} : undefined,
    replicatedJob: mode === 'job' ? { maxConcurrent: 1, totalCompletions: replicas } : undefined,
    update: settings.startsFirst
      ? UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST })
      : settings.update,
    task: TaskSpec.create({
      container: ContainerSpec.create({
        image: 'db',
        mounts,
        labels: {
          ...settings.containerLabels,
          ...(carried ? { [labelSettings.filesVolumes.name]: carried } : {}),
        },
      }),
      placement: Placement.create({ constraints, maxReplicas }),
      restart: RestartPolicy.create({ condition: restarts ? 2 : 0, delay: durationOfMs(stepMs) }),
      resources: ResourceRequirements.create({
        reservations: Resources.create({ memoryBytes: settings.memoryBytes }),
      }),
      forceUpdate: force,
    }),
  });
}

function newNode(id: string, hostname: string): Node {
  const status = NodeStatus.create({ state: NodeStatusState.READY });
  const resources = Resources.create({ memoryBytes: nodeMemoryBytes });
  const description = NodeDescription.create({
    hostname,
    volumeSupport,
    resources,
    level: ownLevel,
  });
  return Node.create({ id, spec: NodeSpec.create(), status, description });
}

export class DataCluster {
  readonly clock = new FakeClock();
  readonly store: Store = createTestStore(this.clock);
  readonly hosts = new Map<string, Host>();
  readonly starts: Start[] = [];
  readonly resets: StoreEvent[] = [];
  /** Set while an older leader rules: chooses the node of each task, and records nothing. */
  #olderLeader: ((task: Task) => string | undefined) | undefined;
  readonly #settings = new Map<string, Settings>();
  readonly #random = seededRandom(1);
  #loops: readonly (Orchestrator | Scheduler)[] = [];
  #count = 0;

  static async start(historyLimit = 5): Promise<DataCluster> {
    const cluster = new DataCluster();
    const { store } = cluster;
    store.watch((commit) => {
      const events = eventsOf(commit, store.view, 0);
      cluster.resets.push(...events.filter(({ action }) => action === 'reset'));
    });
    await store.update((tx) => {
      const annotations = Annotations.create({ name: clusterName });
      const orchestration = { taskHistoryRetentionLimit: historyLimit };
      tx.create(
        'cluster',
        Cluster.create({ id: 'c', spec: ClusterSpec.create({ annotations, orchestration }) }),
      );
      for (const id of ['a', 'b', 'c']) {
        cluster.hosts.set(id, new Host());
        tx.create('node', newNode(id, id));
      }
    });
    await cluster.changeLeader();
    return cluster;
  }

  async changeLeader(older?: (task: Task) => string | undefined): Promise<void> {
    await this.stop();
    this.#olderLeader = older;
    const deps = { store: this.store, clock: this.clock, random: this.#random, log: nullLogger };
    this.#loops = [new Orchestrator(deps), ...(older ? [] : [new Scheduler(deps)])];
    for (const loop of this.#loops) loop.start();
  }

  async stop(): Promise<void> {
    for (const loop of this.#loops) await loop.stop();
  }

  host(id: string): Host {
    return must(this.hosts.get(id), 'the host exists');
  }

  /** Creates or updates the service. It keeps its other settings, also after a removal. */
  async deploy(change: Partial<Settings> = {}, name = 'db'): Promise<void> {
    const settings = { ...defaults, ...this.#settings.get(name), ...change };
    this.#settings.set(name, settings);
    const spec = specOf(name, settings);
    const nowMs = this.clock.now();
    await this.store.update((tx) => {
      const [old] = tx.service.where('name', name);
      if (old === undefined) {
        const fields = { spec, specVersion: { index: 0 }, jobStatus: newJobStatus(spec, nowMs) };
        const id = `s${++this.#count}`;
        return tx.create('service', Service.create({ id, hostnameSeed: name, ...fields }));
      }
      const jobStatus = updatedJobStatus(old, spec, nowMs);
      const specVersion = old.meta?.version;
      return tx.update('service', {
        ...old,
        spec,
        specVersion,
        jobStatus,
        updateStatus: undefined,
      });
    });
  }

  restart(): Promise<void> {
    return this.deploy({ force: ++this.#count });
  }

  async removeService(name = 'db'): Promise<void> {
    await this.store.update((tx) => {
      for (const { id } of tx.service.where('name', name)) tx.remove('service', id);
    });
  }

  async changeNode(id: string, change: Partial<NodeSpec>): Promise<void> {
    await this.store.update((tx) => {
      const node = tx.node.get(id);
      if (node) tx.update('node', { ...node, spec: NodeSpec.create({ ...node.spec, ...change }) });
    });
  }

  async connect(id: string, isConnected: boolean): Promise<void> {
    this.host(id).isConnected = isConnected;
    const state = isConnected ? NodeStatusState.READY : NodeStatusState.DOWN;
    await this.store.update((tx) => {
      const node = tx.node.get(id);
      if (node === undefined) return;
      tx.update('node', { ...node, status: NodeStatus.create({ state }) });
      if (isConnected) settleLostTasks(tx, id, undefined);
    });
  }

  async removeNode(id: string): Promise<void> {
    this.host(id).isConnected = false;
    await this.store.update((tx) => {
      for (const task of this.#unfinished(tx, id)) this.#report(tx, task, TaskState.ORPHANED);
      if (tx.node.get(id) !== undefined) tx.remove('node', id);
    });
  }

  /** The node's machine leaves, and joins again with its volumes but without its labels. */
  async rejoin(id: string, newId: string, hostname = id): Promise<void> {
    const host = new Host();
    for (const [name, volume] of this.host(id).volumes) host.volumes.set(name, volume);
    await this.connect(id, false);
    this.hosts.set(newId, host);
    await this.store.update((tx) => tx.create('node', newNode(newId, hostname)));
  }

  /** Returns the number of the volume; undefined if the node has none or refuses. */
  removeVolume(id: string, name: string): number | undefined {
    const { volumes, removals } = this.host(id);
    const volume = volumes.get(name);
    const isUsed = this.#unfinished(this.store.view, id).some((task) =>
      this.#namesOf(task).includes(name),
    );
    if (volume === undefined || isUsed) return undefined;
    volumes.delete(name);
    removals.set(name, ++this.#count);
    return volume;
  }

  /** Ends the running containers of the node. */
  async end(id: string, state: TaskState = TaskState.FAILED): Promise<void> {
    if (!this.host(id).isConnected) return;
    await this.store.update((tx) => {
      const running = this.#unfinished(tx, id).filter(
        (task) => observedState(task) === TaskState.RUNNING,
      );
      for (const task of running) this.#report(tx, task, state);
    });
  }

  /** The tasks that should run. */
  wanted(name = 'db'): readonly Task[] {
    const { view } = this.store;
    const tasks = view.service
      .where('name', name)
      .flatMap(({ id }) => view.task.where('service', id));
    return tasks.filter(
      (task) => task.desiredState <= TaskState.COMPLETE && !isTerminal(observedState(task)),
    );
  }

  async run(steps = 12): Promise<void> {
    for (let step = 0; step < steps; step++) {
      await this.clock.advanceAsync(stepMs);
      await this.store.update((tx) => {
        for (const node of tx.node.all()) this.#describe(tx, node);
        for (const task of tx.task.all()) this.#advance(tx, task);
      });
    }
    await this.clock.advanceAsync(0);
  }

  #unfinished({ task }: Pick<WriteTx, 'task'>, nodeId: string): readonly Task[] {
    const isAssigned = (one: Task): boolean => observedState(one) >= TaskState.ASSIGNED;
    return task
      .where('node', nodeId)
      .filter((one) => isAssigned(one) && !isTerminal(observedState(one)));
  }

  #namesOf(task: Task): readonly string[] {
    const sources = (task.spec?.container?.mounts ?? []).map(({ source }) => source);
    return namesOn(task, sources, this.store.view.node.get(task.nodeId));
  }

  #describe(tx: WriteTx, node: Node): void {
    const host = this.host(node.id);
    if (!host.isConnected || host.report === 'late') return;
    const listed = (all: ReadonlyMap<string, number>): NodeVolume[] =>
      [...(host.report === 'whole' ? all : [])].map(([name, number]) =>
        NodeVolume.create({
          name,
          nodeBound: true,
          isUnwritten: host.unwritten.has(name),
          createdAt: timestampOfMs(Math.floor(number) * 1000),
          createdMs: 1 + Math.round((number % 1) * 100),
        }),
      );
    const lists = { volumes: listed(host.volumes), removedVolumes: listed(host.removals) };
    const description = NodeDescription.create({ ...node.description, ...lists });
    if (JSON.stringify(description) !== JSON.stringify(node.description))
      tx.update('node', { ...node, description });
  }

  #advance(tx: WriteTx, task: Task): void {
    const state = observedState(task);
    const isWanted = task.desiredState <= TaskState.COMPLETE;
    if (state === TaskState.NEW) this.#report(tx, task, TaskState.PENDING);
    if (state === TaskState.PENDING && isWanted) {
      const nodeId = this.#olderLeader?.(task);
      if (nodeId !== undefined) this.#report(tx, { ...task, nodeId }, TaskState.ASSIGNED);
    }
    if (state < TaskState.ASSIGNED || isTerminal(state) || !this.host(task.nodeId).isConnected)
      return;
    if (!isWanted && !this.host(task.nodeId).stopsTasks) return;
    if (!isWanted) this.#report(tx, task, TaskState.SHUTDOWN);
    else if (state < TaskState.READY) this.#prepare(tx, task);
    else if (state === TaskState.READY && task.desiredState > TaskState.READY)
      this.#start(tx, task);
  }

  /** Does what `LocalVolumes.provide` does. */
  #prepare(tx: WriteTx, task: Task): void {
    const { volumes, removals, rejectsTasks } = this.host(task.nodeId);
    const sources = (task.spec?.container?.mounts ?? []).map(({ source }) => source);
    for (const [index, name] of this.#namesOf(task).entries()) {
      if (volumes.has(name)) continue;
      if (task.localVolumes?.expected.includes(sources[index] ?? '')) {
        if (removals.has(name)) removals.set(name, ++this.#count);
        else this.#report(tx, task, TaskState.REJECTED);
        return;
      }
      volumes.set(name, ++this.#count);
      removals.delete(name);
    }
    this.#report(tx, task, rejectsTasks ? TaskState.REJECTED : TaskState.READY);
  }

  #start(tx: WriteTx, task: Task): void {
    for (const name of this.#namesOf(task)) {
      this.starts.push({ task, name, volume: this.host(task.nodeId).volumes.get(name) ?? 0 });
    }
    this.#report(tx, task, TaskState.RUNNING);
  }

  #report(tx: WriteTx, task: Task, state: TaskState): void {
    const timestamp = timestampOfMs(this.clock.now());
    const container =
      state === TaskState.READY
        ? ContainerStatus.create({
            ...this.host(task.nodeId).anonymous,
            containerId: task.id,
            folderKinds: this.host(task.nodeId).folderKinds,
          })
        : task.status?.container;
    tx.update('task', {
      ...task,
      status: TaskStatus.create({ state, container, timestamp, appliedAt: timestamp }),
    });
  }
}
