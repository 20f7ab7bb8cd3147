import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  completed,
  paused,
  rolledBack,
  started,
  waitingPatch,
} from '#manager/tasks/orchestrator/update/status';
import { statusFor } from '#model/reasons/task';
import { Service, Task, TaskState, TaskStatus } from '#proto/gen/swarm';
import { serviceJson } from '#services/daemon/api/convert/service';
import { taskJson } from '#services/daemon/api/convert/task';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { problemIn, standingOf } from './standing.ts';

const task = Task.create({ id: 't1' });

function jsonOf(fields: Partial<Service> | undefined): ServiceJson {
  const json = serviceJson(Service.create(fields));
  return { ...json, Spec: { Name: 'web', Labels: {}, TaskTemplate: {} } } as ServiceJson;
}

test("failed update: the managers' message → its task and error, whatever the error says", () => {
  for (const reason of ['', 'exit 1', 'a: b\nearly termination of task other: c']) {
    const service = jsonOf(paused(Service.create(), { task, reason }));
    const Message = service.UpdateStatus?.Message ?? '';
    const what = 'update paused due to failure or early termination of task t1';
    const ofOlderDaemon = { ...service, UpdateStatus: { Message } };
    for (const one of [service, ofOlderDaemon]) {
      assert.deepEqual(problemIn(one, Message), { what, reason, taskId: 't1' });
    }
  }
});

test('failed update: the rollback has completed → its task is still found, in any words', () => {
  const undone = Service.create(rolledBack(Service.create(), { task, reason: 'boom' }, 0));
  const service = jsonOf(completed(undone, 0));
  const problem = { what: 'blame t1', reason: 'boom', taskId: 't1' };
  assert.deepEqual(problemIn(service, 'blame t1: boom'), problem);
});

test('standing: a task or an update waits, in other words → the code decides', () => {
  const reason = { code: 'service-missing', service: 'db' } as const;
  const state = TaskState.READY;
  const status = TaskStatus.create({ ...statusFor(reason), state, err: 'no db' });
  const held = taskJson({ ...task, desiredState: state, status });
  assert.deepEqual(held.Status.Reason, { Code: 'service-missing', Service: 'db' });
  const update = jsonOf(waitingPatch(Service.create(started(0)), reason));
  const Reason = { ...update.UpdateStatus?.Reason, Wait: 'no db' };
  const service = { ...update, UpdateStatus: { Message: 'no db', Reason } };
  for (const [tasks, expected] of [
    [[held], 'start'],
    [[], 'update'],
  ] as const) {
    const standing = standingOf({ service, tasks, allTasks: tasks, nodes: [] });
    assert.deepEqual([standing.held, standing.obstacle?.reason], [expected, 'no db']);
  }
});

test('standing: all tasks run → complete only when one of them is the primary', () => {
  const status = TaskStatus.create({ state: TaskState.RUNNING });
  const tasks = [taskJson({ ...task, desiredState: TaskState.RUNNING, status })];
  const outcomes = [{}, { TaskID: 'former' }, { TaskID: 't1' }].map((PrimaryStatus) => {
    const service = { ...jsonOf({}), PrimaryStatus };
    const { isComplete, obstacle } = standingOf({ service, tasks, allTasks: tasks, nodes: [] });
    return isComplete || obstacle?.what;
  });
  assert.deepEqual(outcomes, ['it has no primary', 'it has no primary', true]);
});

test('standing: a rollback has begun → counts the tasks that have the earlier spec, and says so', () => {
  const service = jsonOf(rolledBack(Service.create(), { task, reason: 'boom' }, 0));
  const { line } = standingOf({ service, tasks: [], allTasks: [], nodes: [] });
  assert.equal(line, '0 of 1 tasks rolled back');
});
