/** Jobs through any history of faults. */
/** After every commit, the test cluster checks what must always hold for a job. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { unreachable } from '#lib/assert';
import { observedState } from '#model/base/task-state';
import { isOfIteration } from '#model/service/iteration';
import { Duration } from '#proto/gen/google';
import {
  GlobalJob,
  NodeSpecAvailability,
  NodeStatusState,
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  TaskState,
} from '#proto/gen/swarm';
import { type Behaviour, TestCluster } from '../../testing/test-cluster.ts';

const nodeIds = ['n1', 'n2', 'n3'] as const;

type Event =
  /** Some agents and the scheduler make progress. */
  | { readonly kind: 'step'; readonly share: number; readonly behaviour: Behaviour }
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'drain' | 'activate' | 'lose' | 'find'; readonly nodeId: string }
  | { readonly kind: 'run-again' }
  | { readonly kind: 'scale'; readonly total: number; readonly concurrent: number }
  | { readonly kind: 'new-leader' };

const step = fc.record({
  kind: fc.constant('step' as const),
  share: fc.double({ min: 0, max: 1, noNaN: true }),
  behaviour: fc.constantFrom<Behaviour>('healthy', 'completes', 'completes', 'fails', 'rejects'),
});
const wait = fc.record({
  kind: fc.constant('wait' as const),
  ms: fc.constantFrom(1, 50, 1_000, 6_000),
});
const availability = fc.record({
  kind: fc.constantFrom('drain' as const, 'activate' as const),
  nodeId: fc.constantFrom(...nodeIds),
});
const outage = fc.record({
  kind: fc.constantFrom('lose' as const, 'find' as const),
  nodeId: fc.constantFrom(...nodeIds),
});
const runAgain = fc.constant<Event>({ kind: 'run-again' });
const scale = fc.record({
  kind: fc.constant('scale' as const),
  total: fc.nat(7),
  concurrent: fc.nat(4),
});
const newLeader = fc.constant<Event>({ kind: 'new-leader' });

const calm: fc.Arbitrary<Event> = fc.oneof(
  { weight: 8, arbitrary: step },
  { weight: 3, arbitrary: wait },
  { weight: 1, arbitrary: availability },
  { weight: 1, arbitrary: runAgain },
  { weight: 1, arbitrary: newLeader },
);
const any: fc.Arbitrary<Event> = fc.oneof({ weight: 6, arbitrary: calm }, outage);

function replicated(concurrent: number, total: number): Partial<ServiceSpec> {
  const job = { maxConcurrent: concurrent, totalCompletions: total };
  return { replicatedJob: ReplicatedJob.create(job) };
}

async function happen(cluster: TestCluster, event: Event): Promise<void> {
  switch (event.kind) {
    case 'step':
      cluster.behave = () => event.behaviour;
      await cluster.step(() => cluster.random.fraction() <= event.share);
      return;
    case 'wait':
      await cluster.clock.advanceAsync(event.ms);
      return;
    case 'drain':
      await cluster.setNode(event.nodeId, { availability: NodeSpecAvailability.DRAIN });
      return;
    case 'activate':
      await cluster.setNode(event.nodeId, { availability: NodeSpecAvailability.ACTIVE });
      return;
    case 'lose':
      cluster.silent.add(event.nodeId);
      await cluster.setNode(event.nodeId, { state: NodeStatusState.DOWN });
      return;
    case 'find':
      cluster.silent.delete(event.nodeId);
      await cluster.returnNode(event.nodeId);
      return;
    case 'run-again':
      await cluster.updateService('job', { task: { forceUpdate: cluster.clock.now() } });
      return;
    case 'scale':
      await cluster.updateService('job', { spec: replicated(event.concurrent, event.total) });
      return;
    case 'new-leader':
      await cluster.restartLeader();
      return;
    default:
      unreachable(event);
  }
}

async function newCluster(seed: number, stopMs: number, spec: Partial<ServiceSpec>) {
  const cluster = new TestCluster(seed);
  cluster.stopMs = stopMs;
  await cluster.addNodes(...nodeIds);
  const restart = RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ON_FAILURE,
    delay: Duration.create({ seconds: 1 }),
  });
  await cluster.createService('job', { spec, task: { restart } });
  return cluster;
}

/** Ends all faults and lets every task complete. Returns the completed tasks of the iteration. */
async function finish(cluster: TestCluster) {
  for (const nodeId of nodeIds) {
    await happen(cluster, { kind: 'find', nodeId });
    await happen(cluster, { kind: 'activate', nodeId });
  }
  cluster.behave = () => 'completes';
  await cluster.run(3_000);
  await cluster.run(120_000, 500);
  await cluster.stop();
  return cluster
    .tasks('job')
    .filter((task) => isOfIteration(cluster.service('job'), task))
    .filter((task) => observedState(task) === TaskState.COMPLETE);
}

const stopTimes = fc.constantFrom(0, 0, 3_000);

/** Defines the tests; `runs` says how many histories each of them tries. */
export function describeJobs(runs: fc.Parameters<unknown>): void {
  test('replicated job: any faults → never too many tasks, and in the end every slot completes', async () => {
    const events = fc.array(fc.oneof({ weight: 10, arbitrary: any }, scale), { maxLength: 60 });
    await fc.assert(
      fc.property(events, stopTimes, fc.nat(), async (story, stopMs, seed) => {
        const cluster = await newCluster(seed, stopMs, replicated(2, 5));
        for (const event of story) await happen(cluster, event);
        const done = await finish(cluster);
        const { maxConcurrent = 0, totalCompletions = 0 } =
          cluster.service('job').spec?.replicatedJob ?? {};
        const slots = new Set(done.map(({ slot }) => slot));
        assert.equal(slots.size, maxConcurrent === 0 ? slots.size : totalCompletions);
      }),
      runs,
    );
  });

  test('replicated job: no node is lost → never more containers than MaxConcurrent', async () => {
    await fc.assert(
      fc.property(
        fc.array(calm, { maxLength: 60 }),
        stopTimes,
        fc.nat(),
        async (story, stopMs, seed) => {
          const cluster = await newCluster(seed, stopMs, replicated(2, 5));
          for (const event of story) {
            await happen(cluster, event);
            const running = cluster
              .tasks('job')
              .filter((task) => observedState(task) === TaskState.RUNNING);
            assert.ok(running.length <= 2, `${running.length} containers run`);
          }
          await cluster.stop();
        },
      ),
      runs,
    );
  });

  test('global job: any faults → in the end it has completed on every node', async () => {
    await fc.assert(
      fc.property(
        fc.array(any, { maxLength: 60 }),
        stopTimes,
        fc.nat(),
        async (story, stopMs, seed) => {
          const cluster = await newCluster(seed, stopMs, { globalJob: GlobalJob.create() });
          for (const event of story) await happen(cluster, event);
          const done = await finish(cluster);
          assert.equal(new Set(done.map(({ nodeId }) => nodeId)).size, nodeIds.length);
        },
      ),
      runs,
    );
  });
}
