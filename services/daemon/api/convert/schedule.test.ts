import assert from 'node:assert/strict';
import { test } from 'node:test';
import { finishedJobStatus, newJobStatus, withRun, withSkippedRun } from '#model/schedule/status';
import { Annotations, GlobalJob, Service, ServiceSpec } from '#proto/gen/swarm';
import { serviceJson } from './service.ts';

test('service with a schedule → next run, result of the last one, last skipped one', () => {
  const labels = { 'shoal.schedule': '0 3 * * *' };
  const annotations = Annotations.create({ name: 'job', labels });
  const spec = ServiceSpec.create({ annotations, globalJob: GlobalJob.create() });
  const created = Date.UTC(2026, 0, 1);
  const service = Service.create({ id: 'job', spec, jobStatus: newJobStatus(spec, created) });
  assert.deepEqual(serviceJson(service).JobStatus, {
    JobIteration: { Index: 0 },
    LastExecution: '0001-01-01T00:00:00Z',
    Schedule: { NextExecution: '2026-01-01T03:00:00Z' },
  });
  const dueMs = Date.UTC(2026, 0, 1, 3);
  const skipped = withSkippedRun(service, { dueMs, reason: 'too late' }, dueMs + 1);
  const running = withRun(skipped, Date.UTC(2026, 0, 2, 3));
  assert(running.jobStatus);
  const counts = { completedTasks: 4, failedTasks: 1 };
  const jobStatus = finishedJobStatus(running.jobStatus, counts, Date.UTC(2026, 0, 2, 4));
  assert.deepEqual(serviceJson({ ...running, jobStatus }).JobStatus, {
    JobIteration: { Index: 0 },
    LastExecution: '2026-01-02T03:00:00Z',
    Schedule: {
      NextExecution: '2026-01-03T03:00:00Z',
      FinishedAt: '2026-01-02T04:00:00Z',
      CompletedTasks: 4,
      FailedTasks: 1,
      SkippedAt: '2026-01-01T03:00:00Z',
      SkipReason: 'too late',
    },
  });
});
