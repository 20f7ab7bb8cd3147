/**
 * A cluster for tests: a store, the orchestrators, and simple replacements for the control API, the
 * scheduler and the agents. Only `step` and `run` make progress, so tests can choose any
 * interleaving. Each commit is checked against the invariants of a service's tasks.
 */
import { assert, must } from '#lib/assert';
import { newId } from '#lib/ids';
import { nullLogger } from '#lib/log';
import { type Random, seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import type { Commit, Store, WriteTx } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { occupies } from '#model/node/occupancy';
import { hasReadyCheck } from '#model/probes/ready';
import { statusFor } from '#model/reasons/task';
import { newJobStatus, updatedJobStatus } from '#model/schedule/status';
import {
  Annotations,
  ContainerSpec,
  GlobalService,
  Node,
  NodeCondition,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  ReplicatedService,
  Resources,
  Service,
  ServiceSpec,
  type Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Orchestrator } from '../orchestrator.ts';
import { placementCheck } from '../placement.ts';
import { type RunningTasks, settleLostTasks } from '../restart/returned-node.ts';
import { isActive, mustDrain } from '../task.ts';
import { wayBackOf } from '../update/way-back.ts';
import { checkCommit } from './invariants.ts';

/**
 * The agent's next report of a task, if it does what the managers want. A `slow` one is started, but
 * not healthy yet. An `unready` one fails its ready check, if it has one.
 */
export type Behaviour =
  'healthy' | 'slow' | 'unready' | 'fails' | 'rejects' | 'completes' | 'stuck';

export interface ServiceChange {
  readonly replicas?: number;
  readonly image?: string;
  readonly spec?: Partial<ServiceSpec>;
  readonly task?: Partial<TaskSpec>;
}

const onTheWay: readonly TaskState[] = [
  TaskState.ASSIGNED,
  TaskState.ACCEPTED,
  TaskState.PREPARING,
  TaskState.READY,
  TaskState.STARTING,
  TaskState.RUNNING,
];

/** The time that one step of `run` takes; an agent advances each task once in it. */
const tickMs = 50;

export class TestCluster {
  readonly clock = new FakeClock();
  readonly random: Random;
  readonly store: Store;
  /** What agents do with a task. By default all tasks are healthy. */
  behave: (task: Task) => Behaviour = () => 'healthy';
  /** How long a container takes to stop. */
  stopMs = 0;
  /** Nodes whose agents do not answer. */
  readonly silent = new Set<string>();
  readonly #stopAt = new Map<string, number>();
  #orchestrator: Orchestrator;
  #violation: unknown;

  constructor(seed = 1) {
    this.random = seededRandom(seed);
    this.store = createTestStore(this.clock);
    this.store.watch((commit) => this.#check(commit));
    this.#orchestrator = this.#newOrchestrator();
  }

  /** The store ignores errors of its watchers, so the next step throws the violation. */
  #check(commit: Commit): void {
    try {
      checkCommit(this.store.view, commit, this.clock.now());
    } catch (error) {
      this.#violation ??= error;
    }
  }

  /** Replaces the orchestrators, as a change of the leader does. Only the store remains. */
  async restartLeader(): Promise<void> {
    await this.#orchestrator.stop();
    this.#orchestrator = this.#newOrchestrator();
    await this.clock.advanceAsync(0);
  }

  async stop(): Promise<void> {
    await this.#orchestrator.stop();
  }

  #newOrchestrator(): Orchestrator {
    const { clock, random, store } = this;
    const orchestrator = new Orchestrator({ clock, random, store, log: nullLogger });
    orchestrator.start();
    return orchestrator;
  }

  async addNodes(...ids: readonly string[]): Promise<void> {
    await this.store.update((tx) => {
      for (const id of ids) {
        const spec = NodeSpec.create({ annotations: Annotations.create({ name: id }) });
        const status = NodeStatus.create({ state: NodeStatusState.READY });
        const resources = Resources.create({ memoryBytes: 1000 });
        const description = NodeDescription.create({ hostname: id, resources });
        tx.create('node', Node.create({ id, spec, status, description }));
      }
    });
  }

  async setNode(
    id: string,
    change: { state?: NodeStatusState; availability?: NodeSpecAvailability },
  ): Promise<void> {
    await this.store.update((tx) => {
      const node = must(tx.node.get(id), 'the node exists');
      const status = node.status ?? NodeStatus.create();
      const spec = node.spec ?? NodeSpec.create();
      tx.update('node', {
        ...node,
        status: { ...status, state: change.state ?? status.state },
        spec: { ...spec, availability: change.availability ?? spec.availability },
      });
    });
  }

  /** Does the same as `shoal node drain`, but the label outlasts the drain. */
  async drainCarefully(id: string, volumes = 'move'): Promise<void> {
    await this.store.update((tx) => {
      const node = must(tx.node.get(id), 'the node exists');
      const labels = { 'shoal.volumes.drain': volumes };
      const annotations = Annotations.create({ name: id, labels });
      const spec = NodeSpec.create({ annotations, availability: NodeSpecAvailability.DRAIN });
      tx.update('node', { ...node, spec });
    });
  }

  /** A node with a full disk takes no new tasks. */
  async setFull(id: string, isFull: boolean): Promise<void> {
    const full = NodeCondition.create({ summary: 'disk full: /data', refusesTasks: true });
    await this.store.update((tx) => {
      const node = must(tx.node.get(id), 'the node exists');
      const description = { ...node.description, conditions: isFull ? [full] : [] };
      tx.update('node', { ...node, description: NodeDescription.create(description) });
    });
  }

  /** Does the same as the dispatcher when the node registers. */
  async returnNode(
    id: string,
    running?: RunningTasks,
    starting?: ReadonlySet<string>,
    started?: ReadonlySet<string>,
  ): Promise<void> {
    let hasMore = await this.store.update((tx) => {
      const node = must(tx.node.get(id), 'the node exists');
      tx.update('node', { ...node, status: NodeStatus.create({ state: NodeStatusState.READY }) });
      return settleLostTasks(tx, id, running, starting, started);
    });
    while (hasMore) {
      hasMore = await this.store.update((tx) =>
        settleLostTasks(tx, id, running, starting, started),
      );
    }
  }

  async removeNode(id: string): Promise<void> {
    await this.store.update((tx) => tx.remove('node', id));
  }

  async createService(id: string, change: ServiceChange = {}): Promise<void> {
    const base = ServiceSpec.create({
      annotations: Annotations.create({ name: id }),
      task: TaskSpec.create(),
    });
    const spec = changed(base, change);
    const { replicated, replicatedJob, globalJob } = spec;
    const hasMode = [replicated, replicatedJob, globalJob].some((mode) => mode !== undefined);
    const service = Service.create({
      id,
      spec: hasMode ? spec : { ...spec, global: GlobalService.create() },
      jobStatus: newJobStatus(spec, this.clock.now()),
    });
    await this.store.update((tx) => tx.create('service', service));
  }

  /** Does the same as the control API. */
  async updateService(id: string, change: ServiceChange): Promise<void> {
    await this.store.update((tx) => {
      const service = must(tx.service.get(id), 'the service exists');
      const spec = changed(must(service.spec, 'a service has a spec'), change);
      tx.update('service', {
        ...service,
        spec,
        specVersion: service.meta?.version,
        previousSpec: service.spec,
        previousSpecVersion: service.specVersion,
        updateStatus: undefined,
        wayBack: wayBackOf(tx, service, spec, service.spec),
        jobStatus: updatedJobStatus(service, spec, this.clock.now()),
      });
    });
  }

  async removeService(id: string): Promise<void> {
    await this.store.update((tx) => tx.remove('service', id));
  }

  service(id: string): Service {
    return must(this.store.view.service.get(id), 'the service exists');
  }

  tasks(serviceId: string): readonly Task[] {
    return this.store.view.task.where('service', serviceId);
  }

  /** The tasks that are active and running. */
  running(serviceId: string): Task[] {
    return this.tasks(serviceId).filter(
      (task) => isActive(task) && observedState(task) === TaskState.RUNNING,
    );
  }

  /** The scheduler assigns pending tasks, and each agent advances each of its tasks once. */
  async step(pick: (task: Task) => boolean = () => true): Promise<void> {
    await this.clock.advanceAsync(0);
    await this.store.update((tx) => {
      for (const task of tx.task.all()) {
        if (pick(task)) this.#stepTask(tx, task);
      }
    });
    await this.clock.advanceAsync(0);
    if (this.#violation !== undefined) throw this.#violation;
  }

  /** Lets time pass while the scheduler and the agents work. */
  async run(durationMs: number, stepMs = tickMs): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      await this.step();
      await this.clock.advanceAsync(stepMs);
    }
  }

  /** Runs until the condition holds. Returns the time that took. */
  async runUntil(condition: () => boolean, limitMs = 600_000): Promise<number> {
    const startMs = this.clock.now();
    while (!condition()) {
      assert(this.clock.now() - startMs < limitMs, 'the condition holds in time');
      await this.run(tickMs);
    }
    return this.clock.now() - startMs;
  }

  #stepTask(tx: WriteTx, task: Task): void {
    const state = observedState(task);
    if (state === TaskState.NEW || state === TaskState.PENDING) this.#schedule(tx, task);
    else if (state < TaskState.COMPLETE && !this.silent.has(task.nodeId)) this.#work(tx, task);
  }

  /** Assigns the task to the suitable node with the fewest tasks. */
  #schedule(tx: WriteTx, task: Task): void {
    if (task.desiredState > TaskState.COMPLETE) return;
    const isAllowed = placementCheck(task.spec?.placement);
    const reservedOf = ({ spec }: Task): number => spec?.resources?.reservations?.memoryBytes ?? 0;
    const hasRoom = ({ id, description }: Node): boolean => {
      const others = tx.task
        .where('node', id)
        .filter((other) => occupies(other) && other.id !== task.replacement?.oldTaskId);
      const taken = others.reduce((sum, other) => sum + reservedOf(other), reservedOf(task));
      return reservedOf(task) === 0 || taken <= (description?.resources?.memoryBytes ?? 0);
    };
    const usable = tx.node.all().filter((node) => {
      const isOpen = node.spec?.availability === NodeSpecAvailability.ACTIVE;
      return (
        isOpen &&
        isAllowed(node) &&
        hasRoom(node) &&
        !mustDrain(node) &&
        (task.nodeId === '' || task.nodeId === node.id)
      );
    });
    const load = (node: Node): number =>
      tx.task.where('node', node.id).filter((other) => other.desiredState <= TaskState.RUNNING)
        .length;
    usable.sort((left, right) => load(left) - load(right));
    const [node] = usable;
    if (node === undefined || this.behave(task) === 'stuck') {
      this.#report(tx, task, TaskState.PENDING, 'no suitable node');
      return;
    }
    this.#report(tx, { ...task, nodeId: node.id }, TaskState.ASSIGNED);
  }

  #work(tx: WriteTx, task: Task): void {
    if (tx.node.get(task.nodeId) === undefined) return;
    if (task.desiredState >= TaskState.SHUTDOWN) {
      const stopAtMs = this.#stopAt.get(task.id) ?? this.clock.now() + this.stopMs;
      this.#stopAt.set(task.id, stopAtMs);
      if (stopAtMs <= this.clock.now()) this.#report(tx, task, TaskState.SHUTDOWN);
      return;
    }
    const behaviour = this.behave(task);
    const state = observedState(task);
    if (behaviour === 'rejects' && state === TaskState.PREPARING) {
      this.#report(tx, task, TaskState.REJECTED, 'no such image');
      return;
    }
    const unready = hasReadyCheck(task.spec) ? 'not ready' : '';
    if (state === TaskState.RUNNING) {
      if (unready && behaviour === 'healthy') this.#report(tx, task, state);
      if (behaviour === 'unready') this.#report(tx, task, state, unready);
      if (behaviour === 'fails') this.#report(tx, task, TaskState.FAILED, 'exit code 1');
      if (behaviour === 'completes') this.#report(tx, task, TaskState.COMPLETE);
      return;
    }
    if (behaviour === 'slow' && state === TaskState.STARTING) return;
    const next = onTheWay[onTheWay.indexOf(state) + 1];
    if (next === undefined || next > task.desiredState) return;
    this.#report(tx, task, next, next === TaskState.RUNNING ? unready : '');
  }

  #report(tx: WriteTx, task: Task, state: TaskState, err = ''): void {
    const now = timestampOfMs(this.clock.now());
    const old = task.status ?? TaskStatus.create();
    if (old.state === state && old.err === err) return;
    const { reason } = statusFor(state === TaskState.PENDING ? { code: 'no-node' } : undefined);
    const status = { ...old, state, err, reason, timestamp: now, appliedAt: now };
    tx.update('task', { ...task, status });
  }

  newId(): string {
    return newId(this.random);
  }
}

function changed(spec: ServiceSpec, change: ServiceChange): ServiceSpec {
  const task = { ...(spec.task ?? TaskSpec.create()), ...change.task };
  const container =
    change.image === undefined
      ? task.container
      : ContainerSpec.create({ ...task.container, image: change.image });
  const replicated =
    change.replicas === undefined
      ? spec.replicated
      : ReplicatedService.create({ replicas: change.replicas });
  return { ...spec, replicated, ...change.spec, task: { ...task, container } };
}
