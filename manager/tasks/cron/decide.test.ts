import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { scheduleOf } from '#model/schedule/schedule';
import {
  finishedJobStatus,
  isBetweenRuns,
  newJobStatus,
  updatedJobStatus,
  withRun,
  withSkippedRun,
} from '#model/schedule/status';
import { nextIteration } from '#model/service/iteration';
import {
  Annotations,
  JobStatus,
  Meta,
  ReplicatedJob,
  Service,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { type Decision, decide, missedReason, overlapReason, settleMs } from './decide.ts';

const minuteMs = 60_000;
const start = Date.UTC(2026, 0, 1, 2);
const due = Date.UTC(2026, 0, 1, 3);
const nextDay = due + 24 * 60 * minuteMs;

function job(labels: Readonly<Record<string, string>> = {}, createdMs = start): Service {
  const spec = ServiceSpec.create({
    annotations: Annotations.create({
      name: 'backup',
      labels: { 'shoal.schedule': '0 3 * * *', ...labels },
    }),
    task: TaskSpec.create(),
    replicatedJob: ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 }),
  });
  const meta = Meta.create({ createdAt: timestampOfMs(createdMs) });
  return Service.create({ id: 'backup', meta, spec, jobStatus: newJobStatus(spec, createdMs) });
}

function finished(service: Service, nowMs: number): Service {
  const status = must(service.jobStatus, 'a job has a status');
  const counts = { completedTasks: 1, failedTasks: 0 };
  return { ...service, jobStatus: finishedJobStatus(status, counts, nowMs) };
}

const at = (service: Service, nowMs: number): Decision => decide(service, nowMs, 0);

test('schedule: a new job → waits for its time, runs, and waits for the next day', () => {
  const service = job();
  assert(isBetweenRuns(service));
  assert.deepEqual(at(service, due - 1), { kind: 'wait', untilMs: due });
  assert.deepEqual(at(service, due), { kind: 'run', dueMs: due });
  const running = withRun(service, due);
  assert.equal(running.jobStatus?.jobIteration?.index, 0);
  assert(!isBetweenRuns(running));
  assert.deepEqual(at(running, due), { kind: 'wait', untilMs: nextDay });
  assert.equal(withRun(finished(running, due), nextDay).jobStatus?.jobIteration?.index, 1);
});

test('schedule: no leader at the due time → made up within the deadline, else skipped', () => {
  const service = job({ 'shoal.schedule.deadline': '5m' });
  assert.deepEqual(at(service, due + 5 * minuteMs), { kind: 'run', dueMs: due });
  const late = at(service, due + 5 * minuteMs + 1);
  assert.deepEqual(late, { kind: 'skip', dueMs: due, reason: missedReason });
  const skipped = withSkippedRun(service, { dueMs: due, reason: missedReason }, due + 6 * minuteMs);
  assert.deepEqual(at(skipped, due + 6 * minuteMs), { kind: 'wait', untilMs: nextDay });
  assert.equal(msOfTimestamp(skipped.jobStatus?.schedule?.skippedAt), due);
});

test('schedule: several due times missed → one run', () => {
  const service = job({ 'shoal.schedule': '* * * * *' });
  const late = start + 30 * minuteMs + 1;
  assert.equal(at(service, late).kind, 'run');
  assert.equal(at(finished(withRun(service, late), late), late).kind, 'wait');
});

test('schedule: the previous run is under way → the overlap decides', () => {
  const running = (overlap: string): Service =>
    withRun(job({ 'shoal.schedule.overlap': overlap }), due);
  assert.deepEqual(at(running('skip'), nextDay), {
    kind: 'skip',
    dueMs: nextDay,
    reason: overlapReason,
  });
  assert.equal(at(running('replace'), nextDay).kind, 'run');
  const queued = running('queue');
  assert.deepEqual(at(queued, nextDay), { kind: 'wait', untilMs: Number.POSITIVE_INFINITY });
  // The time in the queue does not count as delay.
  const ended = nextDay + 120 * minuteMs;
  assert.deepEqual(at(finished(queued, ended), ended), { kind: 'run', dueMs: nextDay });
});

test('schedule: a new leader that may not know the end of a run → does not skip yet', () => {
  const running = withRun(job(), due);
  const leadsSince = nextDay - 1;
  assert.deepEqual(decide(running, nextDay, leadsSince), {
    kind: 'wait',
    untilMs: leadsSince + settleMs,
  });
  assert.equal(decide(running, leadsSince + settleMs, leadsSince).kind, 'skip');
});

test('schedule: updated → no run, unless it is forced; a new schedule counts from now', () => {
  const service = finished(withRun(job(), due), due + 1);
  const spec = must(service.spec, 'it has a spec');
  const now = due + minuteMs;
  const same = { ...service, jobStatus: updatedJobStatus(service, { ...spec }, now) };
  assert.deepEqual(same.jobStatus, service.jobStatus);
  const task = TaskSpec.create({ forceUpdate: 1 });
  const forced = { ...service, jobStatus: updatedJobStatus(service, { ...spec, task }, now) };
  assert.equal(forced.jobStatus?.jobIteration?.index, 1);
  assert(!isBetweenRuns(forced));
  const higher = { ...service, spec: { ...spec, task: TaskSpec.create({ forceUpdate: 9 }) } };
  const runAfterFall = (isRollback: boolean): number | undefined =>
    updatedJobStatus(higher, { ...spec, task }, now, isRollback)?.jobIteration?.index;
  assert.deepEqual([runAfterFall(false), runAfterFall(true)], [1, 0]);
  const hourly = must(job({ 'shoal.schedule': '0 * * * *' }).spec, 'it has a spec');
  const moved = { ...service, spec: hourly, jobStatus: updatedJobStatus(service, hourly, now) };
  assert.deepEqual(at(moved, now), { kind: 'wait', untilMs: due + 60 * minuteMs });
});

test('schedule: removed → no run until the next update', () => {
  for (const service of [job(), finished(withRun(job(), due), due)]) {
    const spec = { ...must(service.spec, 'it has a spec'), annotations: Annotations.create() };
    const removed = { ...service, spec, jobStatus: updatedJobStatus(service, spec, due) };
    assert(isBetweenRuns(removed));
    const updated = { ...removed, jobStatus: updatedJobStatus(removed, { ...spec }, due) };
    assert(!isBetweenRuns(updated));
  }
});

test('schedule: an invalid one that an older manager stored → never due', () => {
  for (const schedule of ['soon', '']) {
    const service = job({ 'shoal.schedule': schedule });
    assert.deepEqual(at(service, due), { kind: 'wait', untilMs: Number.POSITIVE_INFINITY });
  }
});

type Event = {
  readonly kind: 'pass' | 'finish' | 'force' | 'lead' | 'forget';
  readonly ms: number;
};

/** Time passes and jumps, runs end, users force one, and managers of older releases take over. */
const event: fc.Arbitrary<Event> = fc.record({
  kind: fc.constantFrom('pass', 'pass', 'pass', 'finish', 'force', 'lead', 'forget'),
  ms: fc.oneof(
    fc.integer({ min: 0, max: 2 * minuteMs }),
    fc.integer({ min: -90 * minuteMs, max: 90 * minuteMs }),
  ),
});

/** What a manager of an older release leaves of the status when it writes the service. */
function forgetSchedule(service: Service): Service {
  const { jobIteration, lastExecution } = service.jobStatus ?? {};
  return { ...service, jobStatus: JobStatus.create({ jobIteration, lastExecution }) };
}

function forced(service: Service, nowMs: number): Service {
  const spec = must(service.spec, 'it has a spec');
  const task = TaskSpec.create({ forceUpdate: (spec.task?.forceUpdate ?? 0) + 1 });
  const next = { ...spec, task };
  return { ...service, spec: next, jobStatus: updatedJobStatus(service, next, nowMs) };
}

test('schedule: whatever happens to clocks and leaders → never two runs for one due time', async () => {
  const labels = fc.record({
    'shoal.schedule': fc.constantFrom('* * * * *', '*/7 * * * *', '30 2 * * *', '0 * * * *'),
    'shoal.schedule.timezone': fc.constantFrom('UTC', 'Europe/Berlin'),
    'shoal.schedule.overlap': fc.constantFrom('skip', 'queue', 'replace'),
    'shoal.schedule.deadline': fc.constantFrom('1m', '10m', '2h'),
  });
  const created = fc.constantFrom(start, Date.UTC(2026, 2, 29, 0), Date.UTC(2026, 9, 25, 0));
  await fc.assert(
    fc.property(
      labels,
      created,
      fc.array(event, { maxLength: 60 }),
      (chosen, createdMs, events) => {
        let service = job(chosen, createdMs);
        let nowMs = createdMs;
        let leadsSinceMs = createdMs;
        /** Each run is for the due times after the first number, up to the second. */
        let ranUntilMs = createdMs;
        const schedule = scheduleOf(service.spec);
        assert(schedule !== undefined);
        for (const { kind, ms } of events) {
          if (kind === 'pass') nowMs += ms;
          if (kind === 'finish') service = finished(service, nowMs);
          if (kind === 'force') service = forced(service, nowMs);
          if (kind === 'lead') leadsSinceMs = nowMs;
          // Without the schedule's status, a forced run on a clock that went back hides earlier runs.
          const lastMs = msOfTimestamp(service.jobStatus?.lastExecution);
          if (kind === 'forget' && lastMs >= ranUntilMs) {
            service = forgetSchedule(service);
          }
          const decision = decide(service, nowMs, leadsSinceMs);
          if (decision.kind === 'skip') service = withSkippedRun(service, decision, nowMs);
          if (decision.kind !== 'run') continue;
          assert(decision.dueMs > ranUntilMs, 'a due time runs once');
          assert(decision.dueMs <= nowMs, 'no run begins early');
          ranUntilMs = nowMs;
          service = withRun(service, nowMs);
          assert.equal(decide(service, nowMs, leadsSinceMs).kind, 'wait');
        }
      },
    ),
    { numRuns: runs(500) },
  );
});

test('schedule: a service without one → never due, whatever its status', () => {
  const service = job();
  const spec = { ...must(service.spec, 'it has a spec'), annotations: Annotations.create() };
  const jobStatus = nextIteration(service.jobStatus, due);
  assert.equal(at({ ...service, spec, jobStatus }, nextDay).kind, 'wait');
});
