import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Limiter } from '#lib/limiter';
import { abortable } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import { refusedHeader } from '#model/reasons/refusals';
import { type Answer, type Answers, type Outcome, shoal } from '#services/cli/testing/shoal';
import type { Client } from '#services/shared/client/client';
import { Inquiry, jobLinesMax, logMsMax } from './inquiry.ts';
import type { Observation } from './observe.ts';
import type { Report } from './report.ts';
import { lineLengthMax } from './task-output.ts';

const spec = { Name: 's_web', TaskTemplate: { ContainerSpec: { Image: 'a' } } };
const service = { ID: 's1', Spec: spec };
const job = { ID: 's1', Spec: { ...spec, Mode: { ReplicatedJob: {} } } };
const nodes = [{ ID: 'n1', Description: { Hostname: 'w1' }, Status: { State: 'ready' } }];
const exit = 'task: non-zero exit (1)';

function task(State: string, Err = '', ID = 't1', Slot = 1): object {
  const DesiredState = ['running', 'pending'].includes(State) ? 'running' : 'shutdown';
  return { ID, ServiceID: 's1', Slot, NodeID: 'n1', DesiredState, Status: { State, Err } };
}

/** Each piece is a frame; one that begins with `!` is of standard error. */
function log(...pieces: readonly string[]): Answer {
  const frames = pieces.flatMap((piece) => {
    const data = Buffer.from(piece.replace(/^!/, ''));
    const head = Buffer.from([piece.startsWith('!') ? 2 : 1, 0, 0, 0, 0, 0, 0, 0]);
    head.writeUInt32BE(data.length, 4);
    return [head, data];
  });
  return { type: 'application/vnd.docker.multiplexed-stream', body: Buffer.concat(frames) };
}

function answersOf(body: object, tasks: readonly object[], more: Answers = {}): Answers {
  const kinds = ['services', 'networks', 'secrets', 'configs'];
  return {
    ...Object.fromEntries(kinds.map((kind) => [`GET /${kind}`, { body: [] }])),
    'POST /networks/create': { body: { Id: 'net1' } },
    'POST /services/create': { body: { ID: 's1' } },
    'GET /nodes': { body: nodes },
    'GET /services/s1': { body },
    'GET /tasks': { body: tasks },
    ...more,
  };
}

function deploy(answers: Answers, ...flags: readonly string[]): Promise<Outcome> {
  const words = ['stack', 'deploy', '--resolve-image=never', ...flags, '-c', '-', 's'];
  return shoal(words, { answers, input: 'services: {web: {image: a}}' });
}

function create(answers: Answers, ...flags: readonly string[]): Promise<Outcome> {
  return shoal(['service', 'create', '--no-resolve-image', ...flags, 'a'], { answers });
}

function explaining(Kind: string, Reason: string, Refusals: readonly object[] = []): Answers {
  const Tasks = [{ Name: 's_web.1', Node: 'w1' }];
  const NeedsAction = !Reason.includes('unknown');
  const problem = { Kind, NeedsAction, Reason, Tasks, TaskCount: 1, Refusals, Hints: [] };
  const Problems = [problem, { ...problem, Kind: 'update', Reason: 'unrelated' }];
  return { 'GET /shoal/v1/services/s1/explain': { body: { Problems } } };
}

test('a task fails → its last lines on standard error, also with --quiet', async () => {
  const logs = { 'GET /tasks/t1/logs': log('starting\n', '!FATAL: no DATABASE_URL\n') };
  for (const flags of [[], ['--quiet']]) {
    const run = await deploy(answersOf(service, [task('failed', exit)], logs), ...flags);
    assert.equal(run.code, 1);
    assert.doesNotMatch(run.out, /FATAL/);
    const report =
      `s_web: task s_web.1 failed on node w1: ${exit}\n` +
      's_web.1 | starting\ns_web.1 | FATAL: no DATABASE_URL\n' +
      's_web: "shoal service logs t1" shows all its output\n';
    assert.equal(run.err.split(report).length, 2, run.err);
  }
});

test('a task with secrets fails → only the masked output is quoted, or none', async () => {
  const Spec = { ContainerSpec: { Secrets: [{ SecretID: 'x' }] } };
  const headers = { [refusedHeader]: 'unknown-path' };
  const cases = [
    [{ type: 'text/plain', body: 'password ***\n' }, /\| password \*\*\*\n/],
    [{ status: 404, headers, body: { message: 'page not found' } }, /failed on node w1/],
  ] as const;
  for (const [answer, expected] of cases) {
    const logs = {
      'GET /tasks/t1/logs': log('password swordfish\n'),
      'GET /shoal/v1/tasks/t1/output': answer,
    };
    const answers = answersOf(service, [{ ...task('failed', exit), Spec }], logs);
    for (const { out, err } of [await deploy(answers), await create(answers)]) {
      assert.match(err, expected);
      assert.doesNotMatch(out + err, /swordfish/);
    }
  }
});

test('a task without secrets fails → its masked output is quoted, too', async () => {
  const logs = {
    'GET /tasks/t1/logs': log('password swordfish\n'),
    'GET /shoal/v1/tasks/t1/output': { type: 'text/plain', body: 'password ***\n' },
  };
  const { err } = await create(answersOf(service, [task('failed', exit)], logs));
  assert.match(err, /\| password \*\*\*\n/);
});

test('a worker exits with 0 → reported as a failure only after a short run', async () => {
  for (const RanForMs of [300, 20_000]) {
    const ended = { ...task('complete'), Status: { State: 'complete', RanForMs } };
    const { err } = await deploy(answersOf(service, [ended, task('running', '', 't2')]));
    assert.equal(/s_web\.1 failed/.test(err), RanForMs === 300, err);
  }
});

test('an update is rolled back → the task that it names, and the cause once in the error', async () => {
  const Err = `No such image: ${'a'.repeat(100)}`;
  const Message = `update rolled back due to failure or early termination of task t1: ${Err}`;
  const rolledBack = { ...service, UpdateStatus: { State: 'rollback_started', Message } };
  const gone = { 'GET /tasks/t1': { body: task('rejected', Err) } };
  const { code, err } = await deploy(answersOf(rolledBack, [], gone));
  assert.equal(code, 1);
  assert.match(err, /task s_web\.1 failed on node w1: No such image: a+\ns_web: check the name/);
  assert.match(err, /\nError: failed to deploy service s_web: .* t1:\n {2}No such image: a+\n$/);
});

test('output with control characters, long and broken lines → harmless, cut and whole', async () => {
  const long = 'x'.repeat(16_384);
  const pieces = [
    '\u001b[31mred\u001b[0m\r\n',
    'a\rb\u0007\n',
    long,
    '!other\n',
    `${long}\n`,
    'end',
  ];
  const raw = { body: pieces.filter((piece) => piece !== '!other\n').join('') };
  const cut = `${'x'.repeat(lineLengthMax)}…`;
  for (const [answer, others] of [
    [log(...pieces), ['other']],
    [raw, []],
  ] as const) {
    const logs = { 'GET /tasks/t1/logs': answer };
    const { err } = await create(answersOf(service, [task('failed', exit)], logs));
    const lines = err.match(/(?<=^s_web\.1 \| ).*/gm);
    assert.deepEqual(lines, ['red', 'a\\rb\\u0007', ...others, cut, 'end']);
  }
});

test('the log is refused → the rest of the report; a job still succeeds', async () => {
  const logs = { 'GET /tasks/t1/logs': { status: 403, body: { message: 'not for you' } } };
  const failed = await create(answersOf(service, [task('failed', exit)], logs));
  assert.match(failed.err, /failed on node w1: .*\nits output cannot be read: not for you\n/);
  const completed = await create(answersOf(job, [task('complete')], logs));
  assert.equal(completed.code, 0);
  assert.match(completed.err, /not all output is shown: not for you/);
});

test('the node does not send the log → the report comes after the deadline', async () => {
  const clock = new FakeClock();
  const reports: Report[] = [];
  const open: Client['open'] = (_method, _path, options) =>
    abortable(new Promise<never>(() => {}), options?.signal ?? assert.fail());
  const { signal } = new AbortController();
  const limits = { requests: new Limiter(1), streams: new Limiter(1) };
  const report = (one: Report): number => reports.push(one);
  const inquiry = new Inquiry({}, { client: { open } as Client, clock, signal, ...limits, report });
  const seen: object = { service, nodes, tasks: [task('failed', exit)] };
  inquiry.notice(seen as Observation, false, 0);
  await clock.advanceAsync(logMsMax);
  await inquiry.finish();
  assert.match(JSON.stringify(reports), /"unread":"no answer within 5 s"/);
});

test('a job → its output before its result, once if it fails, and none with --quiet', async () => {
  const logs = { 'GET /tasks/t1/logs': log('step 1\n', '!step 2\n') };
  const completes = answersOf(job, [task('complete')], logs);
  const run = await create(completes);
  assert.deepEqual([run.code, run.out], [0, 's1\n']);
  assert.match(run.err, /^s_web\.1 \| step 1\ns_web\.1 \| step 2\n1 of 1 tasks completed/);
  assert.ok(run.seen.some(({ request }) => /t1\/logs.*follow=1/.test(request)));
  assert.equal((await create(completes, '--quiet')).err, '');
  const { err } = await create(answersOf(job, [task('failed', exit)], logs));
  assert.deepEqual(err.match(/step \d|failed on node/g), ['step 1', 'step 2', 'failed on node']);
});

test('a job on a terminal → its output above the line of progress', async () => {
  const polls = [[task('running')], [task('complete')]].map((body) => ({ body }));
  const answers = answersOf(job, [], { 'GET /tasks': polls, 'GET /tasks/t1/logs': log('one\n') });
  const words = ['service', 'create', '--no-resolve-image', 'a'];
  const { err } = await shoal(words, { answers, isTerminal: true, env: { NO_COLOR: '1' } });
  assert.match(err, /s_web\.1 \| one\n.*✔ \S+ {2}1\/1 completed +\S+\n$/s);
});

test('a job writes too much, or has many tasks → a note; if it fails, its last lines', async () => {
  const lines = Array.from({ length: 2 * jobLinesMax }, (_, n) => `line ${n + 1}\n`);
  const logs = { 'GET /tasks/t1/logs': log(...lines) };
  const { err } = await create(answersOf(job, [task('failed', exit)], logs));
  assert.equal(err.match(/\| line/g)?.length, jobLinesMax + 20);
  assert.match(err, /the limit is 1000 lines.*failed on node.*line 2000\n/s);
  const Mode = { ReplicatedJob: { TotalCompletions: 9 } };
  const tasks = Array.from({ length: 9 }, (_, n) => task('complete', '', `t${n}`, n));
  const many = await create(answersOf({ ...job, Spec: { ...spec, Mode } }, tasks));
  assert.equal(many.seen.filter(({ request }) => request.includes('/logs')).length, 5);
  assert.match(many.err, /the limit is 5 tasks/);
});

test('no node meets a constraint → names it and the nodes', async () => {
  const refusal = { Reason: 'needs disk==ssd', NodeCount: 1, Nodes: [{ Name: 'w1', Detail: '' }] };
  const explain = explaining('placement', 'no suitable node', [refusal]);
  const answers = answersOf(service, [task('pending', 'no suitable node')], explain);
  const { err } = await deploy(answers, '--wait-timeout=3s');
  assert.match(err, /s_web: +needs disk==ssd\ns_web: +rules out w1\n/);
  assert.doesNotMatch(err, /unrelated/);
});

test('nothing listens on a published port → a warning and exit 0; no explanation → silence', async () => {
  const Spec = { ...spec, EndpointSpec: { Ports: [{ TargetPort: 80 }] } };
  const run = (more: Answers): Promise<Outcome> =>
    create(answersOf({ ...service, Spec }, [task('running')], more), '-q', '--wait-timeout=9s');
  const warned = await run(explaining('port', 'nothing listens'));
  assert.deepEqual([warned.code, warned.err], [0, 'warning: s_web.1 on w1: nothing listens\n']);
  const unknown = await run(explaining('port', 'it is unknown'));
  assert.deepEqual([unknown.code, unknown.err], [0, 'warning: s_web.1 on w1: it is unknown\n']);
  const unexplained = await run({});
  assert.deepEqual([unexplained.code, unexplained.err], [0, '']);
});

test('a release waits for a job that has failed → a failure with the output of the job', async () => {
  const Message = 'waiting for service migrate to complete';
  const ofJob = { ...task('failed', exit), ServiceID: 'j1' };
  const migrate = { body: { ID: 'j1', Spec: { ...job.Spec, Name: 'migrate' } } };
  for (const step of [{}, { StepStartedAt: 'before it was scaled' }]) {
    const release = { State: 'holding', Revision: 2, Step: 1, Steps: [{ Percent: 50 }], Message };
    const web = {
      ...service,
      Spec: { ...spec, Labels: { 'shoal.depends-on': 'migrate:completed' } },
      UpdateStatus: { State: 'updating', Message: `update in progress; ${Message}` },
      ReleaseStatus: { ...release, ...step },
    };
    const polls = Array.from({ length: 100 }, (_, n) => ({ body: n % 2 === 0 ? [] : [ofJob] }));
    const answers = answersOf(web, [], {
      'GET /services/migrate': migrate,
      'GET /services/j1': migrate,
      'GET /tasks': polls,
      'GET /tasks/t1': { body: ofJob },
      'GET /tasks/t1/logs': log('no such table\n'),
    });
    const { code, err } = await create(answers, '--wait-timeout=9s');
    assert.equal(code, 1);
    assert.match(err, /migrate\.1 \| no such table\n.*it waits for service migrate: 1 of 1 tasks/s);
  }
});

test('a job is tried again → only output that differs from the attempt before', async () => {
  const outputs = ['a b', 'a b', 'a c', 'a', 'a d'];
  const attempts = outputs.map((_, n) => task(n < 4 ? 'failed' : 'complete', '', `t${n}`));
  const logs = outputs.map((text, n) => [`GET /tasks/t${n}/logs`, log(text.replace(' ', '\n'))]);
  const polls = attempts.map((_, n) => ({ body: attempts.slice(0, n + 1) }));
  const { err } = await create(
    answersOf(job, [], { ...Object.fromEntries(logs), 'GET /tasks': polls }),
  );
  const shown = err.match(/(?<=\| ).*|same output/g);
  assert.deepEqual(shown, ['a', 'b', 'same output', 'a', 'c', 'a', 'a', 'd']);
});

test('the daemon is killed during a deployment → says that the command can be repeated', async () => {
  const broken = { body: '{', breaksOff: true };
  for (const request of ['POST /services/create', 'GET /services/s1']) {
    const { code, err } = await deploy(answersOf(service, [], { [request]: broken }));
    assert.equal(code, 1);
    assert.match(err, /connection to the daemon was lost.*repeat the command/);
  }
  const refused = { 'POST /services/create': { status: 400, body: { message: 'no' } } };
  assert.doesNotMatch((await deploy(answersOf(service, [], refused))).err, /repeat/);
});
