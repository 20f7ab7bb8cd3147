import assert from 'node:assert/strict';
import { test } from 'node:test';
import { paused, started } from '#manager/tasks/orchestrator/update/status';
import { ContainerSpec, Service, Task, TaskSpec, TaskState, TaskStatus } from '#proto/gen/swarm';
import { serviceJson } from '#services/daemon/api/convert/service';
import { taskJson } from '#services/daemon/api/convert/task';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { Verdict } from './verdict.ts';
import { Watch } from './watch.ts';

const container = ContainerSpec.create({ labels: { 'shoal.ready-cmd': 'false' } });
const task = Task.create({
  id: 't1',
  desiredState: TaskState.RUNNING,
  spec: TaskSpec.create({ container }),
  status: TaskStatus.create({ state: TaskState.RUNNING, err: 'not ready: lag' }),
});

function verdictAfter(minutes: number, fields: Partial<Service> = {}): Verdict {
  const TaskTemplate = { ContainerSpec: { Image: 'db' } };
  const Spec = { Name: 'db', Labels: { 'shoal.ready-timeout': '1h' }, TaskTemplate };
  const service = { ...serviceJson(Service.create(fields)), Spec } as unknown as ServiceJson;
  const seen = { service, tasks: [taskJson(task)], allTasks: [taskJson(task)], nodes: [] };
  const watch = new Watch({}, false);
  watch.judge(seen, 0);
  return watch.judge(seen, minutes * 60_000);
}

test('wait: a task is unready → it has the ready timeout, and then fails with its output', () => {
  const [early, late] = [verdictAfter(59), verdictAfter(60)];
  assert.deepEqual([early.kind, early.moves], ['waiting', true]);
  assert.match(early.line, /not ready: lag/);
  assert.deepEqual([late.kind, late.problem?.reason], ['failed', 'not ready: lag']);
});

test('wait: a task of an update is unready → the managers decide, and the way back is named', () => {
  assert.equal(verdictAfter(60, started(0)).kind, 'waiting');
  const { problem } = verdictAfter(0, paused(Service.create(), { task, reason: 'lag' }));
  assert.match(problem?.advice ?? '', /shoal service rollback db/);
});
