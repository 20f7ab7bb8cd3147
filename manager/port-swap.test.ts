/** Orchestrator, allocator and scheduler together, while two services exchange their host ports. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { observedState } from '#model/base/task-state';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  EndpointSpec,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  PortConfig,
  PortConfigPublishMode,
  ReplicatedService,
  Service,
  ServiceSpec,
  type Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { createTestStore } from './state/store/testing/test-store.ts';
import type { WriteTx } from './state/store/types.ts';
import { Allocator } from './tasks/allocator/allocator.ts';
import { Releases } from './tasks/allocator/releases.ts';
import { Orchestrator } from './tasks/orchestrator/orchestrator.ts';
import { Scheduler } from './tasks/scheduler/scheduler.ts';

/** Creates or updates a service with one replica. */
function publish(tx: WriteTx, id: string, publishedPort: number): void {
  const publishMode = PortConfigPublishMode.HOST;
  const ports = [PortConfig.create({ targetPort: 80, publishedPort, publishMode })];
  const spec = ServiceSpec.create({
    annotations: Annotations.create({ name: id }),
    replicated: ReplicatedService.create({ replicas: 1 }),
    endpoint: EndpointSpec.create({ ports }),
  });
  const old = tx.service.get(id);
  if (old === undefined) tx.create('service', Service.create({ id, spec }));
  else tx.update('service', { ...old, spec, specVersion: old.meta?.version });
}

/** The agent brings each of its tasks to the desired state. */
function obey(tx: WriteTx): void {
  for (const task of tx.task.all()) {
    const state = Math.min(task.desiredState, TaskState.SHUTDOWN) as TaskState;
    if (observedState(task) < TaskState.ASSIGNED || observedState(task) >= state) continue;
    tx.update('task', { ...task, status: TaskStatus.create({ state }) });
  }
}

function portOf({ endpoint }: Task): number | undefined {
  return endpoint?.ports[0]?.publishedPort;
}

test('stop-first: two services exchange their host ports → both updates complete', async (t) => {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const releases = new Releases(() => clock.now());
  const deps = { store, clock, releases, random: seededRandom(1), log: nullLogger };
  const loops = [new Orchestrator(deps), new Allocator({}, deps), new Scheduler(deps)];
  for (const loop of loops) loop.start();
  t.after(() => Promise.all(loops.map((loop) => loop.stop())));
  const change = async (work: (tx: WriteTx) => void): Promise<string[]> => {
    await store.update(work);
    let running: Task[] = [];
    for (let step = 0; step < 40; step++) {
      await clock.advanceAsync(500);
      await store.update(obey);
      running = store.view.task.all().filter((task) => observedState(task) === TaskState.RUNNING);
      assert.equal(new Set(running.map(portOf)).size, running.length, 'a port has one task');
    }
    return running.map((task) => `${task.serviceId}:${portOf(task)}`).sort();
  };
  const before = await change((tx) => {
    const status = NodeStatus.create({ state: NodeStatusState.READY });
    const description = NodeDescription.create({ level: ownLevel });
    tx.create('node', Node.create({ id: 'n', status, description }));
    publish(tx, 'a', 8001);
    publish(tx, 'b', 8002);
  });
  assert.deepEqual(before, ['a:8001', 'b:8002']);
  assert.deepEqual(await change((tx) => publish(tx, 'a', 8002)), before, 'half a swap stops none');
  assert.deepEqual(await change((tx) => publish(tx, 'b', 8001)), ['a:8002', 'b:8001']);
  for (const { updateStatus } of store.view.service.all()) {
    assert.match(updateStatus?.message ?? '', /^update completed/);
  }
});
