import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ContainerSpec,
  FileTarget,
  SecretReference,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { survivorsOf, type TaskWithStatus } from './surviving-files.ts';

const { READY, RUNNING, SHUTDOWN, FAILED } = TaskState;

function carrying(id: string, state: TaskState, more: Partial<Task> = {}): TaskWithStatus {
  const container = ContainerSpec.create({
    labels: { 'shoal.files.volumes': 'html=a' },
    secrets: [SecretReference.create({ secretId: id, file: FileTarget.create({ name: 'a-1' }) })],
  });
  const task = Task.create({
    id,
    desiredState: RUNNING,
    spec: TaskSpec.create({ container }),
    ...more,
  });
  return { task, status: TaskStatus.create({ state }) };
}

test('surviving files: tasks with two versions → a survivor only once one version is gone', () => {
  const found = (...tasks: TaskWithStatus[]): string =>
    survivorsOf(tasks)
      .map(({ task, followsFailure }) => `${task.id} ${followsFailure}`)
      .join();
  const old = carrying('old', RUNNING);
  assert.equal(found(old, carrying('new', READY)), '');
  assert.equal(found(old, carrying('new', RUNNING, { desiredState: SHUTDOWN })), '');
  assert.equal(found(old, carrying('new', SHUTDOWN)), 'old false');
  assert.equal(found(old, carrying('new', FAILED)), 'old true');
  assert.equal(found(carrying('old', RUNNING, { desiredState: SHUTDOWN })), '');
  assert.equal(found(carrying('old', RUNNING, { jobIteration: { index: 1 } })), '');
});
