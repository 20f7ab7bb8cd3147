import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ContainerSpec, Task, TaskSpec } from '#proto/gen/swarm';
import { mayLeaveVolumes } from './away.ts';

const awayLabel = 'shoal.volumes.away';
const taskWith = (labels: Record<string, string>): TaskSpec =>
  TaskSpec.create({ container: ContainerSpec.create({ labels }) });

test('shoal.volumes.away: on service and container → the container’s label wins', () => {
  const task = (labels: Record<string, string>): Task => Task.create({ spec: taskWith(labels) });
  assert.equal(mayLeaveVolumes(task({}), undefined), false);
  assert.equal(mayLeaveVolumes(task({}), { [awayLabel]: 'move' }), true);
  assert.equal(mayLeaveVolumes(task({ [awayLabel]: 'wait' }), { [awayLabel]: 'move' }), false);
  assert.equal(mayLeaveVolumes(task({ [awayLabel]: 'move' }), {}), true);
});
