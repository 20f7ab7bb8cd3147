/** Commands in a pipe, on a terminal, and with only one stream on a terminal. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Answers, type Outcome, type RunOptions, shoal } from '../testing/shoal.ts';

const Timestamp = '2025-12-31T23:58:00Z';
const Err = 'task: non-zero exit (1): the 漢字 disk is full';

function specOf(digit: string): object {
  return { ContainerSpec: { Image: `web:latest@sha256:${digit.repeat(64)}` } };
}

function task(ID: string, digit: string, DesiredState: string, Status: object): object {
  const place = { ServiceID: 's1', Slot: 1, NodeID: 'n1' };
  return { ID, ...place, Spec: specOf(digit), DesiredState, Status: { Timestamp, ...Status } };
}

const runs = task('a'.repeat(25), '2', 'running', { State: 'running' });
const failed = task('b'.repeat(25), '1', 'shutdown', { State: 'failed', Err });
const starts = task('a'.repeat(25), '2', 'running', { State: 'starting', Message: 'starting' });
const service = {
  ID: 's1',
  Spec: { Name: 's_web', TaskTemplate: specOf('2') },
  ServiceStatus: { RunningTasks: 1, DesiredTasks: 1 },
};
const node = { ID: 'n1', Description: { Hostname: 'w1' }, Status: { State: 'ready' } };
const listed: Answers = {
  'GET /services': { body: [service] },
  'GET /services/s1': { body: service },
  'GET /nodes': { body: [node] },
  'GET /tasks': { body: [runs, failed] },
};

async function ps(options: RunOptions, ...flags: readonly string[]): Promise<string> {
  return (await shoal(['service', 'ps', ...flags, 's1'], { answers: listed, ...options })).out;
}

function deploy(options: RunOptions, ...flags: readonly string[]): Promise<Outcome> {
  const kinds = ['services', 'networks', 'secrets', 'configs'];
  const answers: Answers = {
    ...listed,
    ...Object.fromEntries(kinds.map((kind) => [`GET /${kind}`, { body: [] }])),
    'POST /networks/create': { body: { Id: 'net1' } },
    'POST /services/create': { body: { ID: 's1' } },
    'GET /tasks': [{ body: [starts] }, { body: [runs] }],
  };
  const words = ['stack', 'deploy', '--resolve-image=never', ...flags, '-c', '-', 's'];
  return shoal(words, { answers, input: 'services: {web: {image: a}}', ...options });
}

const plainTasks = `\
ID             NAME          IMAGE        NODE      DESIRED STATE   CURRENT STATE           \
ERROR                              PORTS
aaaaaaaaaaaa   s_web.1       web:latest   w1        Running         Running 2 minutes ago
bbbbbbbbbbbb    \\_ s_web.1   web:latest   w1        Shutdown        Failed 2 minutes ago    \
"task: non-zero exit (1): the …"
`;
const plainSteps = 'Creating network s_default\nCreating service s_web\n';
const noDryRun =
  'No dry run is possible here, so the daemon checks each change as it is made. The plan ' +
  'cannot tell whether secrets change, files are discarded, or changes by hand are undone.\n';
const plainProgress = `${noDryRun}\
s_web: 0 of 1 tasks run (starting)
s_web: 1 of 1 tasks run
s_web: Service s1 converged
Deployment of stack s has changed 1 of 1 services (5s).
`;

test('a pipe, or a dumb terminal → the bytes that scripts know', async () => {
  for (const options of [{}, { isTerminal: true, columns: 80, env: { TERM: 'dumb' } }]) {
    assert.equal(await ps(options), plainTasks);
    const { out, err } = await deploy(options);
    assert.deepEqual([out, err], [plainSteps, plainProgress]);
  }
});

test('only one stream is a terminal → the other one gets the bytes of a pipe', async () => {
  assert.equal(await ps({ isTerminal: true }), plainTasks);
  assert.equal((await deploy({ isTerminal: true })).out, plainSteps);
  assert.equal((await deploy({ columns: 80 })).err, plainProgress);
});

test('--no-trunc, --format and --quiet on a terminal → the bytes of a pipe', async () => {
  for (const flag of ['--no-trunc', '--format=json', '--format=table {{.Error}}', '--quiet']) {
    assert.equal(await ps({ columns: 40 }, flag), await ps({}, flag));
  }
  const { err } = await deploy({ isTerminal: true }, '--quiet');
  assert.equal(err.replace('\n  ', ' '), noDryRun);
});

test('service ps in 80 columns → both builds, the whole error, and colours unless NO_COLOR', async () => {
  assert.deepEqual((await ps({ columns: 80, env: { NO_COLOR: '1' } })).split('\n'), [
    'ID            NAME         IMAGE        NODE  STATE',
    'aaaaaaaaaaaa  s_web.1      web@2222222  w1    Running 2m ago',
    'bbbbbbbbbbbb   \\_ s_web.1  web@1111111  w1    Failed 2m ago',
    `  └ ${Err}`,
    '',
  ]);
  assert.ok((await ps({ columns: 80 })).includes('\u001b[31mFailed 2m ago\u001b[0m'));
});

test('stack deploy on a terminal → its line ends as a success, or as it was at Ctrl-C', async () => {
  const options = { isTerminal: true, env: { NO_COLOR: '1' } };
  const { err } = await deploy(options);
  assert.match(err, /s_web {2}1\/1 running \(checking that the tasks stay up\)/);
  assert.match(err, /✔ s_web {2}1\/1 running +5\.2s\nDeployment .*\n$/);
  const stopped = await deploy({ ...options, interrupt: true });
  assert.equal(stopped.code, 130);
  assert.match(stopped.err, /- s_web {2}0\/1 running \(starting\) +0\.2s\nThe managers go on/);
});
