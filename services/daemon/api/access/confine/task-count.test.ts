import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settings } from '#model/settings/table';
import { Annotations, ServiceSpec } from '#proto/gen/swarm';
import { taskCountObjections } from './task-count.ts';

const replicated = (replicas: number, labels = {}): ServiceSpec =>
  ServiceSpec.create({ replicated: { replicas }, annotations: Annotations.create({ labels }) });
const job = (maxConcurrent: number): ServiceSpec =>
  ServiceSpec.create({ replicatedJob: { maxConcurrent, totalCompletions: 5_000 } });

test('task count: over the limit, also by autoscaling or as a job → an objection', () => {
  const scaled = replicated(1, {
    [settings.scaleMin.name]: '1',
    [settings.scaleMax.name]: '1001',
    [settings.scaleCpu.name]: '50%',
  });
  for (const spec of [replicated(1_001), scaled, job(1_001)]) {
    assert.deepEqual(taskCountObjections(spec, replicated(1)), [
      '1001 tasks (an operator may ask for 1000)',
    ]);
  }
});

test('task count: within the limit, or no more than the service has → none', () => {
  assert.deepEqual(taskCountObjections(replicated(1_000), undefined), []);
  assert.deepEqual(taskCountObjections(job(10), undefined), []);
  assert.deepEqual(taskCountObjections(replicated(3_000), replicated(3_000)), []);
});
