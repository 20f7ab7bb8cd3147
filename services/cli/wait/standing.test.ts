import assert from 'node:assert/strict';
import { test } from 'node:test';
import { causeOf } from '#manager/orchestrator/update/status';
import { Task } from '#proto/gen/swarm';
import { problemIn } from './standing.ts';

test("failed update: the managers' message → its task and error, whatever the error says", () => {
  for (const reason of ['', 'exit 1', 'a: b\nearly termination of task other: c']) {
    const message = `update paused ${causeOf({ task: Task.create({ id: 't1' }), reason })}`;
    const what = 'update paused due to failure or early termination of task t1';
    assert.deepEqual(problemIn(message), { what, reason, taskId: 't1' });
  }
});
