/** Services with any dependencies without cycles, through any history of faults. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { unreachable } from '#lib/assert';
import type { Commit } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { isOfIteration } from '#model/service/iteration';
import {
  conditions,
  type Dependency,
  formatDependencies,
} from '#model/settings/types/dependencies';
import {
  Annotations,
  GlobalJob,
  NodeStatusState,
  ReplicatedJob,
  type ServiceSpec,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { type Behaviour, type ServiceChange, TestCluster } from '../../testing/test-cluster.ts';

const nodeIds = ['n1', 'n2'] as const;
const { STARTING, RUNNING, COMPLETE, READY } = TaskState;

const modes: Readonly<Record<string, ServiceChange>> = {
  replicated: { replicas: 2 },
  global: {},
  'replicated job': {
    spec: { replicatedJob: ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 2 }) },
  },
  'global job': { spec: { globalJob: GlobalJob.create() } },
};

interface Plan {
  readonly name: string;
  readonly mode: string;
  readonly dependencies: readonly Dependency[];
}

type Event =
  | { readonly kind: 'create' | 'update'; readonly index: number }
  | { readonly kind: 'step'; readonly share: number; readonly behaviour: Behaviour }
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'lose' | 'find'; readonly nodeId: string }
  | { readonly kind: 'new-leader' };

const isJobMode = (mode: string): boolean => mode.endsWith('job');

/** Each service depends only on those before it, so there are no cycles. */
const graph: fc.Arbitrary<readonly Plan[]> = fc
  .array(
    fc.record({
      mode: fc.constantFrom(...Object.keys(modes)),
      edges: fc.array(fc.record({ to: fc.nat(5), condition: fc.constantFrom(...conditions) }), {
        maxLength: 3,
      }),
    }),
    { minLength: 2, maxLength: 6 },
  )
  .map((services) =>
    services.map(({ mode, edges }, index) => {
      const targets = new Map(
        edges.map(({ to, condition }) => [to % Math.max(1, index), condition]),
      );
      const dependencies = [...targets].map(([to, wanted]) => {
        // Only jobs complete in the end.
        const mayComplete = isJobMode(services[to]?.mode ?? '');
        const condition = wanted === 'completed' && !mayComplete ? 'healthy' : wanted;
        const restarts = condition === 'healthy' && !isJobMode(mode);
        return { service: `s${to}`, condition, isOptional: false, restarts };
      });
      return { name: `s${index}`, mode, dependencies: index === 0 ? [] : dependencies };
    }),
  );

const behaviours = [
  'healthy',
  'healthy',
  'completes',
  'slow',
  'fails',
  'rejects',
  'stuck',
] as const;

const event: fc.Arbitrary<Event> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant('create' as const), index: fc.nat(5) }),
  },
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('step' as const),
      share: fc.double({ min: 0, max: 1, noNaN: true }),
      behaviour: fc.constantFrom<Behaviour>(...behaviours),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('wait' as const),
      ms: fc.constantFrom(1, 50, 6_000, 61_000),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constantFrom('lose' as const, 'find' as const),
      nodeId: fc.constantFrom(...nodeIds),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('update' as const), index: fc.nat(5) }) },
  { weight: 1, arbitrary: fc.constant<Event>({ kind: 'new-leader' }) },
);

/** Checks each first start against what the tasks of the other services have reached so far. */
class StartOrder {
  readonly #plans: ReadonlyMap<string, Plan>;
  readonly #reached = new Map<string, Set<TaskState>>();
  readonly #started = new Set<string>();
  readonly violations: string[] = [];

  constructor(plans: readonly Plan[]) {
    this.#plans = new Map(plans.map((plan) => [plan.name, plan]));
  }

  follow({ changes }: Commit): void {
    const tasks = changes.flatMap(({ table, object }) => (table === 'task' ? [object] : []));
    for (const task of tasks) if (task.desiredState > READY) this.#checkStart(task);
    for (const task of tasks) {
      const states = this.#reached.get(task.serviceId) ?? new Set();
      this.#reached.set(task.serviceId, states.add(observedState(task)));
    }
  }

  #checkStart({ serviceId, desiredState }: Task): void {
    if (desiredState > COMPLETE || this.#started.has(serviceId)) return;
    this.#started.add(serviceId);
    for (const { service, condition } of this.#plans.get(serviceId)?.dependencies ?? []) {
      const state = { started: STARTING, healthy: RUNNING, completed: COMPLETE }[condition];
      if (this.#reached.get(service)?.has(state) === true) continue;
      this.violations.push(`${serviceId} starts before ${service} is ${condition}`);
    }
  }
}

class History {
  readonly cluster: TestCluster;
  readonly order: StartOrder;
  readonly #plans: readonly Plan[];
  readonly #created = new Set<string>();

  constructor(plans: readonly Plan[], seed: number) {
    this.cluster = new TestCluster(seed);
    this.order = new StartOrder(plans);
    this.#plans = plans;
    this.cluster.store.watch((commit) => this.order.follow(commit));
  }

  async create(plan: Plan | undefined): Promise<void> {
    if (plan === undefined || this.#created.has(plan.name)) return;
    this.#created.add(plan.name);
    const text = formatDependencies(plan.dependencies);
    const labels: Record<string, string> = text === '' ? {} : { 'shoal.depends-on': text };
    const annotations = Annotations.create({ name: plan.name, labels });
    const { spec, ...change } = modes[plan.mode] ?? {};
    const own: Partial<ServiceSpec> = { ...spec, annotations };
    await this.cluster.createService(plan.name, { ...change, spec: own });
  }

  async happen(event: Event): Promise<void> {
    const { cluster } = this;
    switch (event.kind) {
      case 'create':
        await this.create(this.#plans[event.index]);
        return;
      case 'update': {
        const name = `s${event.index}`;
        if (!this.#created.has(name)) return;
        await cluster.updateService(name, { image: String(cluster.clock.now()) });
        return;
      }
      case 'step':
        cluster.behave = () => event.behaviour;
        await cluster.step(() => cluster.random.fraction() <= event.share);
        return;
      case 'wait':
        await cluster.clock.advanceAsync(event.ms);
        return;
      case 'lose':
        cluster.silent.add(event.nodeId);
        await cluster.setNode(event.nodeId, { state: NodeStatusState.DOWN });
        return;
      case 'find':
        cluster.silent.delete(event.nodeId);
        await cluster.returnNode(event.nodeId);
        return;
      case 'new-leader':
        await cluster.restartLeader();
        return;
      default:
        unreachable(event);
    }
  }

  /** Ends all faults. Jobs complete, and all other tasks run. */
  async finish(): Promise<void> {
    for (const nodeId of nodeIds) await this.happen({ kind: 'find', nodeId });
    for (const plan of this.#plans) await this.create(plan);
    const jobs = this.#plans.filter(({ mode }) => isJobMode(mode)).map(({ name }) => name);
    this.cluster.behave = ({ serviceId }) => (jobs.includes(serviceId) ? 'completes' : 'healthy');
    await this.cluster.run(5_000);
    await this.cluster.run(120_000, 1_000);
    await this.cluster.stop();
  }

  /** The number of tasks that run or, of a job, have completed. */
  countDone({ name, mode }: Plan): number {
    if (!isJobMode(mode)) return this.cluster.running(name).length;
    const service = this.cluster.service(name);
    const tasks = this.cluster.tasks(name).filter((task) => isOfIteration(service, task));
    const completed = tasks.filter((task) => observedState(task) === COMPLETE);
    return new Set(completed.map(({ slot, nodeId }) => (mode === 'global job' ? nodeId : slot)))
      .size;
  }
}

/** Defines the test; `runs` says how many histories it tries. */
export function describeStartOrder(runs: fc.Parameters<unknown>): void {
  test('depends on: any services and faults → none starts too early, and in the end all have run', async () => {
    const events = fc.array(event, { maxLength: 60 });
    await fc.assert(
      fc.property(graph, events, fc.nat(), async (plans, events, seed) => {
        const history = new History(plans, seed);
        await history.cluster.addNodes(...nodeIds);
        for (const event of events) await history.happen(event);
        await history.finish();
        assert.deepEqual(history.order.violations, []);
        for (const plan of plans) assert.equal(history.countDone(plan), 2, JSON.stringify(plan));
      }),
      runs,
    );
  });
}
