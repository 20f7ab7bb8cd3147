import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { yieldsToOthers } from '#manager/tasks/orchestrator/serving';
import { EndpointState } from '#proto/gen/shoal';
import { ContainerSpec, PrimaryStatus, TaskSpec, TaskState, TaskStatus } from '#proto/gen/swarm';
import { openAgent, withCluster } from './testing/small-cluster.ts';
import type { TablesBench } from './testing/tables-bench.ts';

const container = ContainerSpec.create({ labels: { 'shoal.ready-http': ':80' } });

async function report(bench: TablesBench, id: string, isReady: boolean): Promise<void> {
  const status = TaskStatus.create({ state: TaskState.RUNNING, err: isReady ? '' : 'not ready' });
  const task = must(bench.store.view.task.get(id), 'the cluster has it');
  await bench.store.update((tx) =>
    tx.update('task', { ...task, status, spec: TaskSpec.create({ container }) }),
  );
  await bench.clock.advanceAsync(1_000);
}

test('unready task: another one is ready or not → it serves only without one, under any leader', () =>
  withCluster(async (bench) => {
    const agent = await openAgent(bench, 'n2');
    const serving = (): string[] =>
      (agent.tables.get('a')?.endpoints ?? [])
        .flatMap(({ state, taskId }) => (state === EndpointState.ENDPOINT_READY ? taskId : []))
        .sort();
    for (const id of ['t1', 't2']) await report(bench, id, false);
    assert.deepEqual(serving(), ['t1', 't2']);
    await report(bench, 't1', true);
    assert.deepEqual(serving(), ['t1']);
    await bench.newLeader();
    await agent.open();
    assert.deepEqual(serving(), ['t1']);
    await report(bench, 't1', false);
    assert.deepEqual(serving(), ['t1', 't2']);
  }));

test('unready task: it is the primary → it serves beside a ready one', () =>
  withCluster(async (bench) => {
    await report(bench, 't1', false);
    await report(bench, 't2', true);
    await bench.store.update((tx) => {
      const primary = PrimaryStatus.create({ taskId: 't1' });
      for (const service of tx.service.all()) tx.update('service', { ...service, primary });
      assert.equal(yieldsToOthers(tx, must(tx.task.get('t1'), 'the cluster has it')), false);
    });
  }));

test('unready tasks: each asks for a ready one → their service is searched once', (t) =>
  withCluster(async (bench) => {
    for (const id of ['t1', 't2']) await report(bench, id, false);
    await bench.store.update((tx) => {
      const tasks = tx.task.all().map((task) => tx.update('task', { ...task, slot: 7 }));
      const where = t.mock.method(tx.task, 'where');
      for (const task of tasks) assert.equal(yieldsToOthers(tx, task), false);
      assert.equal(where.mock.callCount(), 1);
    });
  }));
