import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const created = '2025-12-31T23:59:50Z';
const next = '2026-01-02T03:00:00Z';
const labels = { team: 'a', 'shoal.schedule': '0 3 * * *', 'shoal.schedule.overlap': 'queue' };

function job(Schedule: object | undefined, LastExecution = created): object {
  return {
    ID: 'id1',
    Version: { Index: 7 },
    CreatedAt: created,
    UpdatedAt: created,
    Spec: {
      Name: 'backup',
      Labels: labels,
      TaskTemplate: { ContainerSpec: { Image: 'backup' }, ForceUpdate: 4 },
      Mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } },
    },
    JobStatus: { JobIteration: { Index: 0 }, LastExecution, Schedule },
  };
}

const waiting = { NextExecution: next, FinishedAt: created, CompletedTasks: 2, FailedTasks: 1 };
const neverRan = job({ NextExecution: next }, '0001-01-01T00:00:00Z');

function run(words: readonly string[], service: object, tasks: object[] = []): Promise<Outcome> {
  return shoal(['service', ...words], {
    answers: {
      'GET /nodes': { body: [] },
      'GET /services': { body: [service] },
      'GET /tasks': { body: tasks },
      'GET /services/id1': { body: service },
      'GET /services/backup': { body: service },
      'POST /services/create': { status: 201, body: { ID: 'id1' } },
      'POST /services/id1/update': { body: {} },
    },
  });
}

interface Sent {
  readonly Labels?: Record<string, string>;
  readonly TaskTemplate: { readonly ForceUpdate?: number };
}

function sentBy({ seen }: Outcome): Sent | undefined {
  return seen.find(({ request }) => request.startsWith('POST'))?.body as Sent | undefined;
}

test('service create: --schedule options → labels; the command does not wait for a run', async () => {
  const options = ['--schedule', '0 3 * * *', '--schedule-timezone', 'Europe/Berlin'];
  const more = ['--schedule-overlap', 'replace', '--schedule-deadline', '5m'];
  const mode = ['--no-resolve-image', '--mode', 'replicated-job'];
  const outcome = await run(['create', ...mode, ...options, ...more, 'backup'], neverRan);
  assert.deepEqual(sentBy(outcome)?.Labels, {
    'shoal.schedule': '0 3 * * *',
    'shoal.schedule.timezone': 'Europe/Berlin',
    'shoal.schedule.overlap': 'replace',
    'shoal.schedule.deadline': '5m',
  });
  assert.equal(outcome.code, 0);
  assert.equal(outcome.err, `Job id1 runs next at ${next}\n`);
});

test('service update: an empty --schedule → removes its labels only', async () => {
  const outcome = await run(['update', '-d', '--schedule', '', 'backup'], job(waiting));
  assert.deepEqual(sentBy(outcome)?.Labels, { team: 'a' });
});

test('service run-now: no run under way → forces an update', async () => {
  for (const service of [job(waiting), neverRan]) {
    const outcome = await run(['run-now', '-d', 'backup'], service);
    assert.equal(outcome.out, 'backup\n');
    assert.equal(sentBy(outcome)?.TaskTemplate.ForceUpdate, 5);
  }
});

test('service run-now: a run is under way, or the service is not a job → refused', async () => {
  const running = await run(['run-now', 'backup'], job({ NextExecution: next }));
  assert.match(running.err, /backup is still running: wait until it has ended, or "shoal service/);
  const unscheduled = await run(['run-now', 'backup'], job(undefined));
  assert.match(unscheduled.err, /backup is still running/);
  const spec = { Name: 'backup', TaskTemplate: {}, Mode: { Global: {} } };
  const other = await run(['run-now', 'backup'], { ID: 'id1', Spec: spec });
  assert.match(other.err, /backup is not a job: "shoal service restart" replaces its tasks/);
});

test('service inspect --pretty: a schedule → next run, last run and its result', async () => {
  const skipped = { SkippedAt: created, SkipReason: 'too late' };
  const outcome = await run(['inspect', '--pretty', 'backup'], job({ ...waiting, ...skipped }));
  assert.match(outcome.out, /Schedule:\n Times:\s+0 3 \* \* \*\n Timezone:\s+UTC\n/);
  assert.match(outcome.out, / Next run:\s+2026-01-02T03:00:00Z\n Last run:\s+10 seconds ago\n/);
  assert.match(outcome.out, / Result:\s+1 of 3 tasks failed\n Skipped:\s+2025\S+: too late\n/);
  const fresh = await run(['inspect', '--pretty', 'backup'], neverRan);
  assert.match(fresh.out, / Last run:\s+none\n/);
});

test('service ps: a job that has not run → says when it will', async () => {
  const outcome = await run(['ps', 'backup'], neverRan);
  assert.equal(outcome.err, `backup: no tasks; the job runs next at ${next}\n`);
});
