import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ContainerSpec,
  HealthConfig,
  Mount,
  MountType,
  Task,
  TaskReplacement,
  TaskSpec,
} from '#proto/gen/swarm';
import { healthCheckOfTask } from './checks.ts';

test('health check of a task: a stop-first replacement, or a local volume → it is awaited', () => {
  const isAwaited = (mounts: Mount[], replacement?: TaskReplacement): boolean | undefined => {
    const healthcheck = HealthConfig.create({ test: ['CMD', 'true'] });
    const spec = TaskSpec.create({ container: ContainerSpec.create({ healthcheck, mounts }) });
    return healthCheckOfTask(Task.create({ spec, replacement }), undefined)?.isAwaited;
  };
  assert.equal(isAwaited([]), false);
  assert.equal(isAwaited([], TaskReplacement.create({ oldTaskId: 'old' })), true);
  assert.equal(isAwaited([Mount.create({ type: MountType.VOLUME, source: 'data' })]), true);
});
