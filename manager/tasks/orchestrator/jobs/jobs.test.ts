import assert from 'node:assert/strict';
import { test } from 'node:test';
import { observedState } from '#model/base/task-state';
import { isOfIteration } from '#model/service/iteration';
import { Duration } from '#proto/gen/google';
import {
  GlobalJob,
  NodeSpecAvailability,
  NodeStatusState,
  Placement,
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { TestCluster } from '../testing/test-cluster.ts';

const { COMPLETE, FAILED, SHUTDOWN } = TaskState;
const { NONE, ON_FAILURE } = RestartPolicyRestartCondition;

async function withCluster(body: (cluster: TestCluster) => Promise<void>): Promise<void> {
  const cluster = new TestCluster();
  try {
    await cluster.addNodes('n1', 'n2', 'n3');
    await body(cluster);
  } finally {
    await cluster.stop();
  }
}

function replicated(maxConcurrent: number, totalCompletions: number): Partial<ServiceSpec> {
  return { replicatedJob: ReplicatedJob.create({ maxConcurrent, totalCompletions }) };
}

const globalJob: Partial<ServiceSpec> = { globalJob: GlobalJob.create() };

function restart(condition: RestartPolicyRestartCondition, maxAttempts = 0): RestartPolicy {
  return RestartPolicy.create({ condition, maxAttempts, delay: Duration.create({ seconds: 1 }) });
}

function current(cluster: TestCluster): Task[] {
  return cluster.tasks('job').filter((task) => isOfIteration(cluster.service('job'), task));
}

function inState(cluster: TestCluster, state: TaskState): Task[] {
  return current(cluster).filter((task) => observedState(task) === state);
}

const slotsOf = (tasks: readonly Task[]): number[] =>
  tasks.map(({ slot }) => slot).sort((a, b) => a - b);

test('replicated job: five completions, two at a time → each slot from 0 completes once', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('job', { spec: replicated(2, 5) });
    await cluster.run(1_000);
    assert.deepEqual(slotsOf(cluster.running('job')), [0, 1]);
    assert.ok(cluster.running('job').every(({ desiredState }) => desiredState === COMPLETE));
    cluster.behave = () => 'completes';
    await cluster.run(10_000);
    assert.deepEqual(slotsOf(inState(cluster, COMPLETE)), [0, 1, 2, 3, 4]);
    assert.equal(cluster.tasks('job').length, 5);
    assert.ok(cluster.tasks('job').every(({ desiredState }) => desiredState === COMPLETE));
  });
});

test('replicated job: nothing may run at once → no tasks', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('job', { spec: replicated(0, 5) });
    await cluster.run(1_000);
    assert.equal(cluster.tasks('job').length, 0);
  });
});

test('job: restart condition any → failed tasks are repeated, completed ones are not', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = ({ slot }) => (slot === 0 ? 'fails' : 'completes');
    await cluster.createService('job', { spec: replicated(2, 2) });
    await cluster.run(10_000);
    assert.deepEqual(slotsOf(inState(cluster, COMPLETE)), [1]);
    assert.equal(inState(cluster, FAILED).length, 2);
    cluster.behave = () => 'completes';
    await cluster.run(6_000);
    assert.deepEqual(slotsOf(inState(cluster, COMPLETE)), [0, 1]);
  });
});

test('job: restart condition none → a failed slot is given up and the others go on', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = ({ slot }) => (slot === 0 ? 'fails' : 'completes');
    await cluster.createService('job', {
      spec: replicated(1, 3),
      task: { restart: restart(NONE) },
    });
    await cluster.run(70_000, 100);
    assert.deepEqual(slotsOf(inState(cluster, FAILED)), [0]);
    assert.deepEqual(slotsOf(inState(cluster, COMPLETE)), [1, 2]);
    assert.equal(cluster.tasks('job').length, 3);
  });
});

test('job: two attempts allowed → three tasks, then the slot is given up', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = () => 'fails';
    const task = { restart: restart(ON_FAILURE, 2) };
    await cluster.createService('job', { spec: replicated(1, 1), task });
    await cluster.run(70_000, 100);
    assert.equal(inState(cluster, FAILED).length, 3);
    await cluster.restartLeader();
    await cluster.run(5_000);
    assert.equal(cluster.tasks('job').length, 3);
  });
});

test('job: updated when it has completed → runs again, and the history remains', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = () => 'completes';
    await cluster.createService('job', { spec: replicated(2, 2) });
    await cluster.run(2_000);
    await cluster.updateService('job', { task: { forceUpdate: 1 } });
    await cluster.run(2_000);
    assert.equal(cluster.service('job').jobStatus?.jobIteration?.index, 1);
    assert.deepEqual(slotsOf(inState(cluster, COMPLETE)), [0, 1]);
    const earlier = cluster.tasks('job').filter((task) => !current(cluster).includes(task));
    assert.deepEqual(slotsOf(earlier), [0, 1]);
    assert.ok(earlier.every(({ desiredState }) => desiredState === SHUTDOWN));
  });
});

test('job: many iterations → each slot keeps the history limit', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = () => 'completes';
    await cluster.createService('job', { spec: replicated(1, 1) });
    for (let forceUpdate = 1; forceUpdate <= 8; forceUpdate++) {
      await cluster.run(1_000);
      await cluster.updateService('job', { task: { forceUpdate } });
    }
    await cluster.run(1_000);
    assert.equal(cluster.tasks('job').length, 5);
    assert.equal(inState(cluster, COMPLETE).length, 1);
  });
});

test('job: updated while it runs → a new task starts when an old one has stopped', async () => {
  await withCluster(async (cluster) => {
    cluster.stopMs = 3_000;
    await cluster.createService('job', { spec: replicated(2, 6) });
    await cluster.run(1_000);
    await cluster.updateService('job', { task: { forceUpdate: 1 } });
    await cluster.run(2_000);
    const isRunning = (task: Task): boolean => observedState(task) === TaskState.RUNNING;
    assert.equal(cluster.tasks('job').filter(isRunning).length, 2);
    assert.equal(cluster.running('job').length, 0);
    await cluster.run(2_000);
    assert.equal(cluster.running('job').length, 2);
  });
});

test('job: fewer completions wanted → slots above them are removed', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = () => 'completes';
    await cluster.createService('job', { spec: replicated(5, 5) });
    await cluster.run(2_000);
    await cluster.updateService('job', { spec: replicated(5, 2) });
    await cluster.run(2_000);
    assert.deepEqual([...new Set(slotsOf(cluster.tasks('job')))], [0, 1]);
  });
});

test('job: the node of a completed task is drained, down or removed → it is not repeated', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = () => 'completes';
    await cluster.createService('job', { spec: replicated(3, 3) });
    await cluster.run(2_000);
    await cluster.setNode('n1', { availability: NodeSpecAvailability.DRAIN });
    await cluster.setNode('n2', { state: NodeStatusState.DOWN });
    await cluster.removeNode('n3');
    await cluster.run(70_000, 100);
    assert.equal(cluster.tasks('job').length, 3);
    assert.equal(inState(cluster, COMPLETE).length, 3);
  });
});

test('job: the node of a running task goes down → it is repeated on another node', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('job', { spec: replicated(3, 3) });
    await cluster.run(1_000);
    cluster.silent.add('n1');
    await cluster.setNode('n1', { state: NodeStatusState.DOWN });
    await cluster.run(1_000);
    const nodes = cluster.running('job').map(({ nodeId }) => nodeId);
    assert.equal(nodes.length, 3);
    assert.ok(!nodes.includes('n1'));
  });
});

test('job: a lost node reports late that its task completed → the replacement stops', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('job', { spec: replicated(1, 1) });
    await cluster.run(1_000);
    const [first] = cluster.running('job');
    assert.ok(first);
    await cluster.setNode(first.nodeId, { state: NodeStatusState.DOWN });
    cluster.silent.add(first.nodeId);
    await cluster.run(1_000);
    assert.equal(cluster.running('job').length, 1);
    await cluster.store.update((tx) => {
      const task = tx.task.get(first.id);
      assert.ok(task?.status);
      tx.update('task', { ...task, status: { ...task.status, state: COMPLETE } });
    });
    await cluster.run(1_000);
    assert.deepEqual(
      inState(cluster, COMPLETE).map(({ id }) => id),
      [first.id],
    );
    assert.equal(cluster.running('job').length, 0);
  });
});

const nodesOf = (tasks: readonly Task[]): string[] => tasks.map(({ nodeId }) => nodeId).sort();

test('global job: a node joins later → the job completes there, too', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = () => 'completes';
    const placement = Placement.create({ constraints: ['node.hostname!=n2'] });
    await cluster.createService('job', { spec: globalJob, task: { placement } });
    await cluster.run(2_000);
    assert.deepEqual(nodesOf(inState(cluster, COMPLETE)), ['n1', 'n3']);
    await cluster.addNodes('n4');
    await cluster.run(2_000);
    assert.deepEqual(nodesOf(inState(cluster, COMPLETE)), ['n1', 'n3', 'n4']);
    assert.equal(cluster.tasks('job').length, 3);
  });
});

test('global job: a node is drained and active again → an unfinished task starts over', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = ({ nodeId }) => (nodeId === 'n1' ? 'healthy' : 'completes');
    await cluster.createService('job', { spec: globalJob });
    await cluster.run(2_000);
    await cluster.setNode('n1', { availability: NodeSpecAvailability.DRAIN });
    await cluster.setNode('n2', { availability: NodeSpecAvailability.DRAIN });
    await cluster.run(2_000);
    assert.deepEqual(nodesOf(inState(cluster, SHUTDOWN)), ['n1']);
    await cluster.setNode('n1', { availability: NodeSpecAvailability.ACTIVE });
    await cluster.setNode('n2', { availability: NodeSpecAvailability.ACTIVE });
    await cluster.run(2_000);
    assert.deepEqual(nodesOf(cluster.running('job')), ['n1']);
    assert.deepEqual(nodesOf(inState(cluster, COMPLETE)), ['n2', 'n3']);
  });
});

test('global job: a node is down for a while → its task goes on', async () => {
  await withCluster(async (cluster) => {
    await cluster.createService('job', { spec: globalJob });
    await cluster.run(1_000);
    const before = cluster.running('job').map(({ id }) => id);
    await cluster.setNode('n1', { state: NodeStatusState.DOWN });
    await cluster.run(5_000);
    await cluster.setNode('n1', { state: NodeStatusState.READY });
    await cluster.run(1_000);
    assert.deepEqual(
      cluster.running('job').map(({ id }) => id),
      before,
    );
  });
});

test('global job: a node is removed → its tasks are deleted', async () => {
  await withCluster(async (cluster) => {
    cluster.behave = () => 'completes';
    await cluster.createService('job', { spec: globalJob });
    await cluster.run(2_000);
    await cluster.removeNode('n1');
    await cluster.run(1_000);
    assert.deepEqual(nodesOf(cluster.tasks('job')), ['n2', 'n3']);
  });
});
