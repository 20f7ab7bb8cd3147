/**
 * A worker on a node whose agent can crash at any time, for the worker's tests. Disk, runtime and
 * network stay; the agent's memory does not. If the machine loses power, only the disk stays.
 */

import { must } from '#lib/assert';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger, streamLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { FakeDisk } from '#machine/conditions/testing/fake-disk';
import { Presence } from '#machine/containers/standalone/presence';
import { plainRecord } from '#machine/containers/standalone/testing/records';
import { TaskFiles } from '#machine/containers/task-files';
import { openGate } from '#machine/images/signatures/testing/open-gate';
import { LocalVolumes } from '#machine/volumes/volumes';
import type { AssignmentChange, Node as SwarmNode, Task } from '#proto/gen/swarm';
import {
  AssignmentChangeAssignmentAction,
  AssignmentsMessageType,
  createAnnotations,
  createAssignment,
  createAssignmentChange,
  createAssignmentsMessage,
  createContainerSpec,
  createNodeDescription,
  createTask,
  createTaskSpec,
  createTaskStatus,
  TaskState,
} from '#proto/gen/swarm';
import { noCopies } from '../../images/testing/no-copies.ts';
import { DependencyStore } from '../../secrets/dependency-store.ts';
import { SavedDependencies, type Sealing } from '../../secrets/saved-dependencies.ts';
import type { ExecutorDeps } from '../../task/executor/executor.ts';
import { makeExecutors } from '../../task/executor/executors.ts';
import { OneOffUsers } from '../../task/executor/one-off-users.ts';
import { openBootMarker } from '../boot-marker.ts';
import type { StatusUpdate } from '../reporter.ts';
import { Reporter } from '../reporter.ts';
import { TaskFile } from '../task-file.ts';
import { Worker } from '../worker.ts';
import { FakeNetwork } from './fake-network.ts';
import { NodeRuntime } from './node-runtime.ts';

/** Rounds of the event loop until a test gives up; far more than any operation needs. */
const roundsMax = 20_000;
/** Clock time per round. Retries become due, and a thousand rounds exceed the longest pause. */
const roundMs = 50;

export const image = 'web:1';

const flip = (bytes: Uint8Array): Uint8Array => bytes.map((byte) => byte ^ 0xff);
/** Hides the data, and is not encryption. */
const sealing: Sealing = { seal: flip, open: flip };

export function taskOf(id: string, desiredState: TaskState = TaskState.RUNNING): Task {
  return createTask({
    id,
    serviceId: 'service',
    slot: 1,
    nodeId: 'node1',
    serviceAnnotations: createAnnotations({ name: 'web' }),
    spec: createTaskSpec({ container: createContainerSpec({ image }) }),
    status: createTaskStatus({ state: TaskState.ASSIGNED }),
    desiredState,
  });
}

export class Node {
  readonly clock: FakeClock;
  readonly runtime: NodeRuntime;
  readonly disk: FakeDisk;
  readonly network = new FakeNetwork();
  /** The standalone containers, and whether they are up. */
  readonly standalone = new Map<string, boolean>();
  readonly presence = new Presence({
    get: (id) => {
      const isUp = this.standalone.get(id);
      return isUp === undefined ? undefined : plainRecord({ id, phase: isUp ? 'up' : 'down' });
    },
    all: () => [],
  });
  /** Tasks that get no connections although they may be RUNNING. */
  readonly unhealthy = new Set<string>();
  /** The text of `/proc/PID/net/tcp` for all containers. */
  tcpTable = '';
  /** The text of `/proc/PID/status` for all containers. */
  processStatus = '';
  /** Those of the present agent. */
  isCurrent = true;
  users = new OneOffUsers();
  /** Whether managers refuse the node. */
  isRefused = false;
  /** The node as the leader describes it. */
  described: SwarmNode | undefined;
  /** All lines of the log. */
  readonly log: string[] = [];
  /** All statuses reported to managers, in order. */
  readonly reports: StatusUpdate[] = [];
  readonly memory = new MemoryDisk();
  #worker: Worker | undefined;
  #cut: () => void = () => undefined;
  #stop = new AbortController();
  #incarnation = 0;
  #broken: unknown;
  readonly #files: TaskFile[] = [];

  private constructor(clock: FakeClock, runtime?: NodeRuntime) {
    this.clock = clock;
    this.runtime = runtime ?? new NodeRuntime(clock, this.memory);
    this.disk = new FakeDisk(clock);
  }

  /** Starts a node with an empty disk. Containers of `runtime`, if given, run there already. */
  static async boot(clock = new FakeClock(), runtime?: NodeRuntime): Promise<Node> {
    const node = new Node(clock, runtime);
    node.runtime.fake.addImage(image);
    await node.#startAgent();
    return node;
  }

  get worker(): Worker {
    return must(this.#worker, 'a node that was booted has a worker');
  }

  /** Ends the agent in the middle of its work, and starts another one. */
  async crash(): Promise<void> {
    this.#cut();
    this.network.crash();
    this.#stop.abort();
    this.memory.place(
      this.#taskPath(this.#incarnation + 1),
      this.memory.contentOf(this.#taskPath()),
    );
    this.#incarnation++;
    await this.#startAgent();
  }

  /** The machine loses power and starts again. No manager is reachable until a test sends tasks. */
  async reboot(): Promise<void> {
    this.#cut();
    this.runtime.powerOff();
    this.network.powerOff();
    this.memory.powerCut(seededRandom(this.#incarnation));
    await this.crash();
  }

  async complete(tasks: readonly Task[]): Promise<void> {
    await this.apply(AssignmentsMessageType.COMPLETE, tasks.map(update));
    await this.worker.removeOrphans();
  }

  apply(type: AssignmentsMessageType, changes: readonly AssignmentChange[]): Promise<void> {
    return this.worker.apply(createAssignmentsMessage({ type, changes }));
  }

  change(updates: readonly Task[], removals: readonly Task[]): Promise<void> {
    const changes = [...updates.map(update), ...removals.map(removal)];
    return this.apply(AssignmentsMessageType.INCREMENTAL, changes);
  }

  /** Lets time pass until `isTrue`. Rejects if the agent hits a bug. */
  async until(what: string, isTrue: () => boolean | Promise<boolean>): Promise<void> {
    for (let round = 0; round < roundsMax; round++) {
      if (this.#broken !== undefined) throw this.#broken;
      if (await isTrue()) return;
      this.clock.advance(roundMs);
      await settle();
    }
    throw new Error(`never happened: ${what}`);
  }

  stateOf(taskId: string): TaskState | undefined {
    return this.worker.tasks().find(({ task }) => task.id === taskId)?.status.state;
  }

  async remove(): Promise<void> {
    this.#stop.abort();
    await this.worker.stop();
    await Promise.all(this.#files.map((file) => file.close()));
  }

  async #startAgent(): Promise<void> {
    const { runtime, cut } = this.runtime.handle();
    this.#cut = cut;
    this.#stop = new AbortController();
    const log = streamLogger('debug', { write: (line: string) => void this.log.push(line) });
    const disk = this.memory.mount();
    const shared = { clock: this.clock, random: seededRandom(1), log, disk };
    const dependencies = new DependencyStore(
      new SavedDependencies('/data', { disk, sealing, log }),
    );
    await dependencies.load();
    const readMounts = async (): Promise<string> => '';
    const volumes = new LocalVolumes({ directory: '/data/volumes' }, { ...shared, readMounts });
    const roots = { dataRoot: '/data', execRoot: '/run' };
    const runCommand = async () => ({ code: 0, stdout: '', stderr: '' });
    const volumeWork = { whileFrozen: () => Promise.reject(new Error('no task has files')) };
    const executorDeps: ExecutorDeps = {
      volumes,
      copier: noCopies,
      imageGate: openGate,
      ...shared,
      runtime,
      network: this.network,
      taskFiles: new TaskFiles(roots, { ...shared, runtime, volumes, volumeWork, runCommand }),
      dependencies,
      readKernelFile: (path) => (path.endsWith('/net/tcp') ? this.tcpTable : this.processStatus),
      describeNode: () => createNodeDescription({ hostname: 'node1' }),
      onPrimaryCheck: () => undefined,
    };
    this.users = new OneOffUsers();
    const { containers, executorOf } = makeExecutors({
      ...executorDeps,
      network: this.network,
      users: this.users,
      standalone: this.presence,
      isCurrent: () => this.isCurrent,
    });
    const reporter = new Reporter({
      ...shared,
      send: async (updates) => void this.reports.push(...updates),
    });
    const file = await TaskFile.open(disk, this.#taskPath(), nullLogger);
    this.#files.push(file);
    const onBroken = (error: unknown): void => {
      this.#broken = error;
    };
    this.unhealthy.clear();
    const setHealthy = (id: string, isHealthy: boolean): void => {
      if (isHealthy) this.unhealthy.delete(id);
      else this.unhealthy.add(id);
    };
    const isRefused = (): boolean => this.isRefused;
    const stores = { file, dependencies, diskWatch: this.disk.watch, tables: { setHealthy } };
    const marker = await openBootMarker(roots.execRoot, { disk, log, readKernelFile: () => 'id' });
    const parts = { ...stores, marker, containers, executorOf, reporter, isRefused, onBroken };
    this.#worker = new Worker({
      ...shared,
      ...parts,
      node: () => this.described,
      volumes,
      disk,
      describeNode: executorDeps.describeNode,
    });
    this.#worker.start();
    reporter.run(this.#stop.signal).catch(onBroken);
    reporter.connected();
  }

  #taskPath(incarnation = this.#incarnation): string {
    return `/data/tasks-${incarnation}`;
  }
}

function update(task: Task): AssignmentChange {
  return createAssignmentChange({
    assignment: createAssignment({ task }),
    action: AssignmentChangeAssignmentAction.UPDATE,
  });
}

function removal(task: Task): AssignmentChange {
  return createAssignmentChange({
    assignment: createAssignment({ task }),
    action: AssignmentChangeAssignmentAction.REMOVE,
  });
}

/** Runs `story` on a new node, and removes the node. */
export async function onNode(story: (node: Node) => Promise<void>): Promise<void> {
  const node = await Node.boot();
  try {
    await story(node);
  } finally {
    await node.remove();
  }
}
