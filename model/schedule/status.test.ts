import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cron } from 'croner';
import { Annotations, ReplicatedJob, Service, ServiceSpec } from '#proto/gen/swarm';
import { newJobStatus, nextDueMs } from './status.ts';

/** Each answer of the leader has new objects. */
function listOfJobs(): Service[] {
  return Array.from({ length: 50 }, (_, index) => {
    const labels = { 'shoal.schedule': `${index % 10} 3 * * *`, 'shoal.schedule.timezone': 'CET' };
    const spec = ServiceSpec.create({
      annotations: Annotations.create({ labels }),
      replicatedJob: ReplicatedJob.create(),
    });
    const createdMs = Date.UTC(2026, 0, 1) + index * 3_600_000;
    return Service.create({ spec, jobStatus: newJobStatus(spec, createdMs) });
  });
}

test('next runs: a second list of the same jobs → no time is computed, and no zone is loaded', (t) => {
  const first = listOfJobs().map(nextDueMs);
  assert.equal(first[0], Date.UTC(2026, 0, 1, 2));
  const computed = t.mock.method(Cron.prototype, 'nextRun');
  const loaded = t.mock.method(Intl, 'DateTimeFormat');
  assert.deepEqual(listOfJobs().map(nextDueMs), first);
  assert.deepEqual([computed.mock.callCount(), loaded.mock.callCount()], [0, 0]);
});
