/** A database that holds routes stops only after the running requests of these routes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { EndpointState } from '#proto/gen/shoal';
import { Annotations, ServiceSpec, TaskState } from '#proto/gen/swarm';
import { databaseDeadlinesMs } from './limits.ts';
import { openAgent, stateOf, withCluster } from './testing/small-cluster.ts';
import type { FakeAgent, TablesBench } from './testing/tables-bench.ts';

const { ENDPOINT_READY, ENDPOINT_DRAINING } = EndpointState;

function heldFor({ tables }: FakeAgent): string | undefined {
  return tables.get('gw')?.services.find(({ serviceId }) => serviceId === 'web')?.hold?.taskId;
}

/** Retires the database's task `d1`, while n2 has a request in flight to the task `t1` of `web`. */
async function retireDatabase(bench: TablesBench): Promise<[FakeAgent, FakeAgent]> {
  await bench.addService('db', ['a']);
  await bench.addTask('d1', 'db', 'n1', '10.0.1.5');
  await bench.addTask('d2', 'db', 'n1', '10.0.1.6');
  await bench.store.update((tx) => {
    const wanted = { web: { 'shoal.route': 'a.test' }, db: { 'shoal.hold-routes': 'true' } };
    for (const [name, labels] of Object.entries(wanted)) {
      const service = must(tx.service.get(name), 'added');
      const annotations = Annotations.create({ name, labels });
      tx.update('service', {
        ...service,
        spec: ServiceSpec.create({ ...service.spec, annotations }),
      });
    }
  });
  const agents = [await openAgent(bench, 'n1'), await openAgent(bench, 'n2')] as const;
  const third = await openAgent(bench, 'n3');
  await bench.setTask('d1', { state: TaskState.RUNNING });
  await bench.setTask('d1', { desired: TaskState.SHUTDOWN });
  for (const { nodeId, tables } of [...agents, third]) {
    assert.equal(stateOf(agents[0], 'a', 'd1'), ENDPOINT_READY);
    const applied = { gw: tables.get('gw')?.version ?? 0 };
    await bench.report(nodeId, { applied, busyTasks: nodeId === 'n2' ? ['t1'] : [] });
  }
  assert.deepEqual([heldFor(third), stateOf(agents[0], 'a', 'd1')], ['d1', ENDPOINT_READY]);
  return [...agents];
}

test('database stop: the last request ends → it drains, and requests wait until all nodes know its successor', () =>
  withCluster(async (bench) => {
    const [first, second] = await retireDatabase(bench);
    await second.applyAll();
    assert.equal(stateOf(first, 'a', 'd1'), ENDPOINT_DRAINING);
    await bench.setTask('d1', { state: TaskState.SHUTDOWN });
    await bench.setTask('d2', { state: TaskState.STARTING });
    assert.equal(heldFor(second), 'd1');
    await bench.setTask('d2', { state: TaskState.RUNNING });
    await first.applyAll();
    assert.equal(heldFor(second), 'd1');
    await second.applyAll();
    assert.equal(heldFor(second), undefined);
  }));

test('database stop: a request does not end, and no node confirms → each phase ends at its deadline', () =>
  withCluster(async (bench) => {
    const [first] = await retireDatabase(bench);
    await bench.clock.advanceAsync(databaseDeadlinesMs.leaving - 1);
    assert.equal(stateOf(first, 'a', 'd1'), ENDPOINT_READY);
    await bench.clock.advanceAsync(1);
    assert.equal(stateOf(first, 'a', 'd1'), ENDPOINT_DRAINING);
    await bench.setTask('d2', { state: TaskState.RUNNING });
    await bench.clock.advanceAsync(databaseDeadlinesMs.returning);
    assert.equal(heldFor(first), undefined);
  }));

test('database stop: another leader → the same hold, which ends when the database is removed', () =>
  withCluster(async (bench) => {
    await retireDatabase(bench);
    await bench.newLeader();
    const agent = await openAgent(bench, 'n1');
    assert.deepEqual([heldFor(agent), stateOf(agent, 'a', 'd1')], ['d1', ENDPOINT_READY]);
    await bench.store.update((tx) => tx.remove('service', 'db'));
    await bench.clock.advanceAsync(0);
    assert.deepEqual([heldFor(agent), stateOf(agent, 'a', 'd1')], [undefined, ENDPOINT_DRAINING]);
  }));
