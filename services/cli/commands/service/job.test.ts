import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Answers, type Outcome, shoal } from '../../testing/shoal.ts';

const time = '2025-12-31T23:59:50Z';
const jobMode = { ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 3 } };

function jobWith(Mode: object, ServiceStatus?: object): object {
  return {
    ID: 'id1',
    Version: { Index: 7 },
    CreatedAt: time,
    UpdatedAt: time,
    Spec: { Name: 'import', TaskTemplate: { ContainerSpec: { Image: 'importer' } }, Mode },
    ServiceStatus,
  };
}

function task(Slot: number, State: string, DesiredState = 'complete', Err = ''): object {
  return {
    ID: `${Slot}${State}`,
    ServiceID: 'id1',
    // The API leaves out 0.
    ...(Slot === 0 ? {} : { Slot }),
    NodeID: 'n1',
    DesiredState,
    CreatedAt: time,
    Spec: { ContainerSpec: { Image: 'importer' } },
    Status: { State, Timestamp: time, Err },
  };
}

function answersWith(...polls: readonly (readonly object[])[]): Answers {
  return {
    'GET /nodes': { body: [] },
    'GET /services': { body: [jobWith(jobMode)] },
    'GET /services/id1': { body: jobWith(jobMode) },
    'GET /services/import': { body: jobWith(jobMode) },
    'GET /tasks': polls.map((body) => ({ body })),
    'POST /services/create': { status: 201, body: { ID: 'id1' } },
    'POST /services/id1/update': { body: {} },
  };
}

const create = (...polls: readonly (readonly object[])[]): Promise<Outcome> =>
  shoal(['service', 'create', '--no-resolve-image', '--mode', 'replicated-job', 'importer'], {
    answers: answersWith(...polls),
  });

test('service ls: jobs → running and completed tasks, as docker shows them', async () => {
  const statuses = [
    jobWith(jobMode, { RunningTasks: 2, DesiredTasks: 2, CompletedTasks: 1 }),
    jobWith({ GlobalJob: {} }, { RunningTasks: 0, DesiredTasks: 1, CompletedTasks: 4 }),
  ];
  const answers = { 'GET /services': { body: statuses } };
  const run = await shoal(['service', 'ls', '--format', '{{.Mode}}: {{.Replicas}}'], { answers });
  assert.equal(run.out, 'replicated job: 2/2 (1/3 completed)\nglobal job: 0/1 (4/5 completed)\n');
});

test('service ps: slots of a job → numbered from 0', async () => {
  const answers = answersWith([task(1, 'complete'), task(0, 'complete')]);
  const run = await shoal(['service', 'ps', '--format', '{{.Name}}', 'import'], { answers });
  assert.equal(run.out, 'import.0\nimport.1\n');
});

test('service create: a job → ends as soon as every slot has completed', async () => {
  const run = await create(
    [task(0, 'running'), task(1, 'pending', 'complete', 'no suitable node')],
    [task(0, 'failed', 'shutdown', 'exit 1'), task(0, 'running'), task(1, 'complete')],
    [0, 1, 2].map((slot) => task(slot, 'complete')),
  );
  assert.deepEqual([run.code, run.out], [0, 'id1\n']);
  assert.match(run.err, /^task import\.0 failed on node n1: exit 1\n/m);
  assert.equal(
    run.err.replace(/task import.*\n/, ''),
    '0 of 3 tasks completed, 1 running\n1 of 3 tasks completed, 1 running\n' +
      '3 of 3 tasks completed, 0 running\nJob id1 completed\n',
  );
});

test('service create: a job whose failed task is not restarted → fails with its error', async () => {
  const run = await create([
    task(0, 'failed', 'shutdown', 'task: non-zero exit (1)'),
    task(1, 'complete'),
    task(2, 'complete'),
  ]);
  assert.equal(run.code, 1);
  assert.match(
    run.err,
    /\nError: 1 of 3 tasks failed and are not restarted: task: non-zero exit \(1\)\n$/,
  );
});

test('service scale: a job → changes its completions', async () => {
  const answers = answersWith([]);
  const run = await shoal(['service', 'scale', '-d', 'import=9'], { answers });
  const body = run.seen[1]?.body as { Mode: unknown };
  assert.deepEqual(body.Mode, { ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 9 } });
});

test('service update: --max-concurrent → the number of completions stays', async () => {
  const words = ['service', 'update', '-d', '--max-concurrent', '1', 'import'];
  const run = await shoal(words, { answers: answersWith([]) });
  const body = run.seen[1]?.body as { Mode: unknown };
  assert.deepEqual(body.Mode, { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 3 } });
});

test('service inspect --pretty: a job → its counts', async () => {
  const run = await shoal(['service', 'inspect', '--pretty', 'import'], {
    answers: answersWith([]),
  });
  assert.match(
    run.out,
    /Service Mode:\s+Replicated Job\n Max Concurrent:\s+2\n Total Compl\S+\s+3/,
  );
});
