/** Services through any history of faults and changes: the orchestrators must get them right in the end. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { unreachable } from '#lib/assert';
import { Duration } from '#proto/gen/google';
import {
  NodeSpecAvailability,
  NodeStatusState,
  Placement,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type TaskSpec,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { placementCheck } from '../placement.ts';
import { isActive } from '../task.ts';
import { isPaused, isUnderWay } from '../update/status.ts';
import { comparePlans, type PlanChecks } from './compare-plans.ts';
import { TestCluster } from './test-cluster.ts';

const nodeIds = ['n1', 'n2', 'n3'] as const;

type Event =
  /** Some agents and the scheduler make progress. */
  | { readonly kind: 'step'; readonly share: number }
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'fail'; readonly victim: number }
  | { readonly kind: 'node'; readonly id: string; readonly to: NodeChange }
  | { readonly kind: 'scale'; readonly replicas: number }
  | { readonly kind: 'image'; readonly image: string }
  /** Changes to the rest of the spec, of which some replace the containers. */
  | { readonly kind: 'spec'; readonly name: string }
  | { readonly kind: 'rollback' }
  | { readonly kind: 'new-leader' };
const nodeChanges = [
  ...(['down', 'up', 'unknown', 'full', 'free'] as const),
  ...(['drain', 'careful drain', 'pause', 'active'] as const),
] as const;
type NodeChange = (typeof nodeChanges)[number];

function restartPolicy(delayS: number): RestartPolicy {
  return RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ANY,
    delay: Duration.create({ seconds: delayS }),
  });
}

const reserved = (memoryBytes: number): Partial<TaskSpec> => {
  const reservations = Resources.create({ memoryBytes });
  return { resources: ResourceRequirements.create({ reservations }) };
};
const constrained = (...constraints: string[]): Partial<TaskSpec> => ({
  placement: Placement.create({ constraints }),
});

const changes: Readonly<Record<string, Partial<TaskSpec>>> = {
  'short restart delay': { restart: restartPolicy(1) },
  'small reservation': reserved(100),
  // Seven tasks of this size and one more, as start-first updates need, fit on two of the nodes.
  'large reservation': reserved(250),
  'not on n1': constrained('node.hostname!=n1'),
  'on any node': constrained(),
  forced: { forceUpdate: 1 },
  'not forced': { forceUpdate: 0 },
};

const event: fc.Arbitrary<Event> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('step' as const),
      share: fc.double({ min: 0, max: 1, noNaN: true }),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('wait' as const),
      ms: fc.constantFrom(1, 50, 1_000, 6_000, 61_000),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('fail' as const), victim: fc.nat(50) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('node' as const),
      id: fc.constantFrom(...nodeIds),
      to: fc.constantFrom(...nodeChanges),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('scale' as const), replicas: fc.nat(7) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('image' as const),
      image: fc.constantFrom('a', 'b', 'c'),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('spec' as const),
      name: fc.constantFrom(...Object.keys(changes)),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('rollback' as const) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('new-leader' as const) }) },
);

const update: fc.Arbitrary<UpdateConfig> = fc
  .record({
    parallelism: fc.nat(3),
    delayS: fc.constantFrom(0, 0, 2),
    order: fc.constantFrom(...Object.values(UpdateConfigUpdateOrder)),
    failureAction: fc.constantFrom(...Object.values(UpdateConfigFailureAction)),
    maxFailureRatio: fc.constantFrom(0, 0.5),
  })
  .map(({ delayS, ...config }) =>
    UpdateConfig.create({ ...config, delay: Duration.create({ seconds: delayS }) }),
  );

async function setNode(cluster: TestCluster, id: string, to: NodeChange): Promise<void> {
  switch (to) {
    case 'down':
      cluster.silent.add(id);
      await cluster.setNode(id, { state: NodeStatusState.DOWN });
      return;
    case 'up':
      cluster.silent.delete(id);
      await cluster.returnNode(id);
      return;
    case 'unknown':
      await cluster.setNode(id, { state: NodeStatusState.UNKNOWN });
      return;
    case 'drain':
      await cluster.setNode(id, { availability: NodeSpecAvailability.DRAIN });
      return;
    case 'careful drain':
      await cluster.drainCarefully(id);
      return;
    case 'pause':
      await cluster.setNode(id, { availability: NodeSpecAvailability.PAUSE });
      return;
    case 'active':
      await cluster.setNode(id, { availability: NodeSpecAvailability.ACTIVE });
      return;
    case 'full':
    case 'free':
      await cluster.setFull(id, to === 'full');
      return;
    default:
      unreachable(to);
  }
}

async function happen(cluster: TestCluster, event: Event, mayScale: boolean): Promise<void> {
  switch (event.kind) {
    case 'step':
      await cluster.step(() => cluster.random.fraction() <= event.share);
      return;
    case 'wait':
      await cluster.clock.advanceAsync(event.ms);
      return;
    case 'fail': {
      const running = cluster.running('web');
      const victim = running[event.victim % Math.max(1, running.length)];
      cluster.behave = (task) => (task.id === victim?.id ? 'fails' : 'healthy');
      await cluster.step((task) => task.id === victim?.id);
      cluster.behave = () => 'healthy';
      return;
    }
    case 'node':
      await setNode(cluster, event.id, event.to);
      return;
    case 'scale':
      if (mayScale) await cluster.updateService('web', { replicas: event.replicas });
      return;
    case 'image':
      await cluster.updateService('web', { image: event.image });
      return;
    case 'spec':
      await cluster.updateService('web', { task: changes[event.name] ?? {} });
      return;
    case 'rollback': {
      const { previousSpec } = cluster.service('web');
      if (previousSpec === undefined) return;
      const { task, ...spec } = previousSpec;
      await cluster.updateService('web', { spec, task: task ?? {} });
      return;
    }
    case 'new-leader':
      await cluster.restartLeader();
      return;
    default:
      unreachable(event);
  }
}

/** Ends all faults: every node is up and every container runs. */
async function calmDown(cluster: TestCluster): Promise<void> {
  cluster.behave = () => 'healthy';
  for (const id of nodeIds) {
    await setNode(cluster, id, 'up');
    await setNode(cluster, id, 'active');
    await setNode(cluster, id, 'free');
  }
  await cluster.run(3_000);
  await cluster.run(180_000, 500);
}

function assertConverged(cluster: TestCluster, expected: number): void {
  const service = cluster.service('web');
  assert.ok(!isUnderWay(service), 'no update goes on for ever');
  const active = cluster.tasks('web').filter(isActive);
  const running = cluster.running('web');
  if (isPaused(service)) {
    // A paused update may leave both revisions, but no slot without a task.
    assert.ok(running.length >= expected);
    return;
  }
  assert.equal(running.length, expected);
  assert.equal(active.length, expected, 'one active task in each slot');
  for (const { spec } of running) assert.deepEqual(spec, service.spec?.task);
}

const delays = fc.constantFrom(0, 5);

interface Story {
  readonly events: readonly Event[];
  readonly update: UpdateConfig;
  readonly stopMs: number;
  readonly delayS: number;
  readonly seed: number;
}

const story: fc.Arbitrary<Story> = fc.record({
  events: fc.array(event, { maxLength: 40 }),
  update,
  stopMs: fc.constantFrom(0, 0, 3_000),
  delayS: delays,
  seed: fc.nat(),
});

async function play(
  story: Story,
  replicas: number | undefined,
  plans: PlanChecks,
): Promise<TestCluster> {
  const cluster = new TestCluster(story.seed);
  cluster.stopMs = story.stopMs;
  await cluster.addNodes(...nodeIds);
  await cluster.createService('web', {
    ...(replicas === undefined ? {} : { replicas }),
    image: 'a',
    spec: { update: story.update },
    task: { restart: restartPolicy(story.delayS) },
  });
  for (const event of story.events) {
    await happen(cluster, event, replicas !== undefined);
    // In every other story, the next event does not wait for the loops.
    if (story.seed % 2 === 0) continue;
    await cluster.clock.advanceAsync(1);
    plans.assertNoneMissed(cluster.store.view, 'web');
  }
  await calmDown(cluster);
  await cluster.stop();
  return cluster;
}

/**
 * A rollback finds two active tasks in the slot, of which one is held. It must not start when the
 * other one is told to stop.
 */
const rollbackWithHeldTask: Story = {
  events: [
    { kind: 'spec', name: 'not on n1' },
    { kind: 'node', id: 'n1', to: 'down' },
    { kind: 'step', share: 0.07 },
    { kind: 'new-leader' },
    { kind: 'step', share: 0 },
    { kind: 'rollback' },
  ],
  update: UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST }),
  stopMs: 0,
  delayS: 0,
  seed: 24,
};

/** Defines the tests; `runs` says how many histories each of them tries. */
export function describeConvergence(runs: { seed?: number; numRuns: number }): void {
  test('replicated: any faults, then a quiet time → the desired number of tasks, all with the current spec', async (t) => {
    const plans = comparePlans(t);
    await fc.assert(
      fc.property(story, fc.nat(6), async (story, replicas) => {
        const cluster = await play(story, replicas, plans);
        assertConverged(cluster, cluster.service('web').spec?.replicated?.replicas ?? 0);
      }),
      { ...runs, examples: [[rollbackWithHeldTask, 1]] },
    );
  });

  test('global: any faults, then a quiet time → one task with the current spec on every node', async (t) => {
    const plans = comparePlans(t);
    await fc.assert(
      fc.property(story, async (story) => {
        const cluster = await play(story, undefined, plans);
        const fits = placementCheck(cluster.service('web').spec?.task?.placement);
        const allowed = cluster.store.view.node.all().filter(fits);
        assertConverged(cluster, allowed.length);
        const nodes = cluster.running('web').map(({ nodeId }) => nodeId);
        assert.equal(new Set(nodes).size, allowed.length);
      }),
      runs,
    );
  });

  test('service removed in any state → all its tasks are deleted', async () => {
    await fc.assert(
      fc.property(story, fc.nat(6), async (story, replicas) => {
        const cluster = new TestCluster(story.seed);
        await cluster.addNodes(...nodeIds);
        await cluster.createService('web', {
          replicas,
          image: 'a',
          spec: { update: story.update },
        });
        for (const event of story.events) await happen(cluster, event, true);
        await cluster.removeService('web');
        await calmDown(cluster);
        await cluster.stop();
        assert.equal(cluster.tasks('web').length, 0);
      }),
      runs,
    );
  });
}
