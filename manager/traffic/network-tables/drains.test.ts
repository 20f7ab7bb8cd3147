import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { replacedDrainMs } from '#model/edge/drain';
import { NodeStatusState, TaskState } from '#proto/gen/swarm';
import { drainDeadlineMs } from './limits.ts';
import { openAgent, withCluster } from './testing/small-cluster.ts';
import type { FakeAgent, TablesBench } from './testing/tables-bench.ts';

const { RUNNING, SHUTDOWN } = TaskState;

describe('network tables: drain', () => {
  it('all nodes have applied the drain → its node is told, and again after a reconnect', async () => {
    await withCluster(async (bench) => {
      const [first, second] = [await openAgent(bench, 'n1'), await openAgent(bench, 'n2')];
      await bench.setTask('t1', { state: RUNNING });
      await bench.setTask('t1', { desired: SHUTDOWN });
      await first.applyAll();
      assert.equal(first.drained.has('t1'), false);
      await second.applyAll();
      assert.equal(first.drained.has('t1'), true);
      assert.equal(second.drained.size, 0);
      await first.close();
      await first.open();
      assert.equal(first.drained.has('t1'), true);
    });
  });

  it('a node does not report → drained at the deadline, or at once if the node goes down', async () => {
    await withCluster(async (bench) => {
      const first = await openAgent(bench, 'n1');
      await bench.setTask('t1', { state: RUNNING });
      await bench.setTask('t1', { desired: SHUTDOWN });
      await first.applyAll();
      await bench.clock.advanceAsync(drainDeadlineMs - 1);
      assert.equal(first.drained.size, 0);
      await bench.clock.advanceAsync(1);
      assert.equal(first.drained.has('t1'), true);
      await bench.addTask('t5', 'web', 'n1', '10.0.1.9');
      await bench.setTask('t5', { desired: SHUTDOWN });
      await first.applyAll();
      assert.equal(first.drained.has('t5'), false);
      await bench.setNodeState('n2', NodeStatusState.DOWN);
      await first.applyAll();
      assert.equal(first.drained.has('t5'), true);
    });
  });

  it('a node is disconnected or unknown to this leader → the drain still waits for it', async () => {
    await withCluster(async (bench) => {
      const first = await openAgent(bench, 'n1');
      for (const state of [NodeStatusState.DISCONNECTED, NodeStatusState.UNKNOWN]) {
        const id = `t-${state}`;
        await bench.addTask(id, 'web', 'n1', `10.0.1.${100 + state}`);
        await bench.setNodeState('n2', state);
        await bench.setTask(id, { desired: SHUTDOWN });
        await first.applyAll();
        assert.equal(first.drained.has(id), false, id);
      }
      const second = await openAgent(bench, 'n2');
      await second.applyAll();
      await first.applyAll();
      assert.equal(first.drained.size, 2);
    });
  });

  it('a node does not use tables → not in them, and drains do not wait for it', async () => {
    await withCluster(async (bench) => {
      await bench.describeNode('n2', { level: 0 });
      const first = await openAgent(bench, 'n1');
      await bench.addTask('t6', 'web', 'n2', '10.0.1.10');
      await bench.setTask('t6', { state: RUNNING });
      await bench.setTask('t1', { state: RUNNING });
      await bench.setTask('t1', { desired: SHUTDOWN });
      await first.applyAll();
      assert.equal(first.drained.has('t1'), true);
      const { nodes = [], endpoints = [] } = first.tables.get('a') ?? {};
      assert.deepEqual(
        nodes.map(({ nodeId }) => nodeId),
        ['n1'],
      );
      assert.deepEqual(
        endpoints.map(({ taskId }) => taskId),
        ['t1'],
      );
    });
  });

  it('task with an ingress port → drained when every node has applied it', async () => {
    await withCluster(async (bench) => {
      const agents = [
        await openAgent(bench, 'n1'),
        await openAgent(bench, 'n2'),
        await openAgent(bench, 'n3'),
      ];
      await bench.addService('shop', [], 8080);
      await bench.addTask('t9', 'shop', 'n1', '');
      await bench.setTask('t9', { desired: SHUTDOWN });
      for (const [index, each] of agents.entries()) {
        assert.equal(agents[0]?.drained.has('t9'), false, `after ${index} reports`);
        await each.applyAll();
      }
      assert.equal(agents[0]?.drained.has('t9'), true);
    });
  });
});

/** Replaces t1 start-first, while the daemon of n2 does not run. Returns the agent of n1. */
async function replaceTask(bench: TablesBench): Promise<FakeAgent> {
  const agent = await openAgent(bench, 'n1');
  await bench.setTask('t1', { state: RUNNING });
  await bench.addTask('next', 'web', 'n1', '10.0.1.9');
  await bench.setTask('next', { state: RUNNING });
  await bench.setTask('t1', { desired: SHUTDOWN });
  await agent.applyAll();
  return agent;
}

describe('network tables: the drain of a replaced task', () => {
  it('a daemon stalls, goes down and outlasts a leader → the task serves until that node knows', async () => {
    await withCluster(async (bench) => {
      bench.areMachinesUp = true;
      const first = await replaceTask(bench);
      await bench.clock.advanceAsync(15_000);
      await bench.setNodeState('n2', NodeStatusState.DOWN);
      await bench.clock.advanceAsync(15_000);
      assert.equal(first.drained.has('t1'), false);
      await bench.newLeader();
      await first.open();
      await first.applyAll();
      await bench.clock.advanceAsync(15_000);
      assert.equal(first.drained.has('t1'), false);
      await bench.setNodeState('n2', NodeStatusState.READY);
      await (await openAgent(bench, 'n2')).applyAll();
      assert.equal(first.drained.has('t1'), true);
    });
  });

  it('a node never applies the table → drained at the longer deadline', async () => {
    await withCluster(async (bench) => {
      const first = await replaceTask(bench);
      await bench.clock.advanceAsync(replacedDrainMs - 1);
      assert.equal(first.drained.has('t1'), false);
      await bench.clock.advanceAsync(1);
      assert.equal(first.drained.has('t1'), true);
    });
  });

  for (const [situation, isUp, downMs] of [
    ['a machine is off', false, 0],
    ['a daemon has been down for long', true, replacedDrainMs],
  ] as const) {
    it(`${situation} → the task does not wait for it`, async () => {
      await withCluster(async (bench) => {
        bench.areMachinesUp = isUp;
        await bench.setNodeState('n2', NodeStatusState.DOWN);
        await bench.clock.advanceAsync(downMs);
        assert.equal((await replaceTask(bench)).drained.has('t1'), true);
      });
    });
  }
});
