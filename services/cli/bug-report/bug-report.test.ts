import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { tracesOf } from '../doctor/read/traces.ts';
import { fakeReader, healthyMachine, idleInfo } from '../doctor/testing/machine.ts';
import { shoal } from '../testing/shoal.ts';
import { collect } from './collect.ts';
import { harmlessText } from './free-text.ts';
import { renderParts } from './render.ts';

type Answers = Readonly<Record<string, unknown>>;

/** The answers of a daemon with `secret` in each field that may have one, and `text` as each message. */
function answersWith(secret: string, text: string): Answers {
  const url = `https://user:${secret}@example.com/${secret}?token=${secret}`;
  const map = { key: secret, [secret]: 'value' };
  const added = { Labels: map, Options: map, NewField: secret };
  const driver = { Name: 'syslog', Options: map };
  const ContainerSpec = {
    ...{ ...added, Image: 'shop:1', Env: [`KEY=${secret}-1`, `${secret}-2`], Hostname: secret },
    ...{ Command: [secret], Args: [secret], Healthcheck: { Test: ['CMD', secret] } },
    Mounts: [{ Source: `/${secret}`, Target: secret, VolumeOptions: { DriverConfig: driver } }],
    Configs: [{ ConfigName: 'site', Data: secret }],
  };
  const TaskTemplate = { ContainerSpec, LogDriver: driver, Placement: { Constraints: [secret] } };
  const Spec = { ...added, Name: 'web', TaskTemplate };
  const problem = { ID: url, Object: { Name: `a.test/${secret}` }, Cause: text, Command: text };
  const Cluster = {
    JoinTokens: { Worker: secret },
    UnlockKey: secret,
    Spec: {
      ...added,
      CAConfig: { ExternalCAs: [{ URL: url }] },
      TaskDefaults: { LogDriver: driver },
    },
  };
  const Status = { State: 'failed', Message: text, Err: text, Conditions: [{ Message: text }] };
  return {
    '/version': { Components: [{ Name: 'Shoal', Version: '1.2.3', Details: map }] },
    '/info': {
      ...{ ...idleInfo, ...added, HttpProxy: url, HttpsProxy: url, NoProxy: secret },
      ...{ RegistryConfig: { Mirrors: [url] }, NATS: { Servers: [url], Problems: [text] } },
      ...{ Warnings: [text], Swarm: { Error: text, Warnings: [text], Cluster } },
      // A field that a later version turns into an object.
      Debug: map,
    },
    '/shoal/v1/status': { Problems: [problem], Advice: [problem] },
    '/nodes': [{ ID: 'n1', Spec: added, Description: { Engine: added }, Status }],
    '/services': [
      { Spec, PreviousSpec: Spec, UpdateStatus: Status, ReleaseStatus: { Token: secret } },
    ],
    '/tasks': [{ ...added, ID: 't1', Spec: TaskTemplate, Status }],
    '/containers/json': [{ ...added, Id: 'c1', Command: secret, Status: text }],
    '/networks': [{ ...added, Name: 'back', IPAM: added }],
    '/shoal/v1/volumes': { Volumes: [{ ...added, Name: 'db', Backups: { Warning: text } }] },
    '/shoal/v1/backups/status': {
      Targets: [{ Name: 's3', URL: url, Warning: text, StateError: text }],
    },
    '/shoal/v1/routes': {
      Routes: [{ Host: 'a.test', Path: secret, Options: [secret], Error: text }],
    },
    settings: {
      flags: ['--nats-url'],
      file: { proxies: { 'http-proxy': url }, 'nats-url': url, 'log-opts': map, labels: [secret] },
    },
    log: [
      text,
      JSON.stringify({ time: 0, msg: text, reason: text, url, token: secret, stack: text }),
      JSON.stringify({ time: 0, err: { message: text, stack: text, config: map }, task: map }),
    ],
    doctor: [{ topic: 'Swarm', message: text, fix: text }],
  };
}

/** An answer that is an error is thrown, and one that is absent never comes. */
async function reportOf(answers: Answers, host = 'unix:///socket'): Promise<string> {
  const get = async <T>(path: string): Promise<T> => {
    if (answers[path] instanceof Error) throw answers[path];
    return (answers[path] ?? new Promise(() => {})) as T;
  };
  const reader = fakeReader(healthyMachine);
  const traces = {
    ...reader.traces,
    log: () => get<[]>('log'),
    settings: () => get<never>('settings'),
  };
  const clock = new FakeClock();
  const parts = collect(
    { logFile: undefined, examine: () => get('doctor') },
    { client: { host, get }, clock, machine: async () => ({ ...reader, traces }) },
  );
  for (let round = 0; round < 2; round++) {
    await settle();
    clock.advance(45_000);
  }
  return renderParts({}, await parts);
}

const failuresOf = (report: string): Answers => parse(report)['not collected'];

test('report: a secret in every field and message that may have one → never in the report', async () => {
  const secrets = fc.oneof(
    fc.stringMatching(/^[A-Za-z0-9]{8,24}$/).map((tail) => `zq${tail}`),
    fc.stringMatching(/^zq[a-z]{6}[-_.:/@+=$%][a-z0-9]{4}$/),
    fc.stringMatching(/^86\d{6}$/),
  );
  const places = ['@', '"@"', "'@'", '(@)', '--key=@', 'web:@', 'web.@', 'port @', 'no-@', '\n@\n'];
  const around = fc.array(fc.constantFrom(...places, 'nats://u:@/', 'failed:', 'web', '"', 'at'));
  await fc.assert(
    fc.property(secrets, around, async (secret, pieces) => {
      const text = ['exit (3)', ...pieces, '@'].join(' ').split('@').join(secret);
      const answers = answersWith(secret, text);
      const report = await reportOf(answers);
      assert.equal(parse(report)['not collected'], 'none');
      assert.match(parse(report).tasks[0].Status.Err, /^exit \(3\) /);
      const failing = Object.keys(answers).map((path) => [path, new Error(text)]);
      const both = report + (await reportOf(Object.fromEntries(failing)));
      assert.ok(!both.includes(secret.slice(0, 8)), both);
    }),
    { seed: 1, numRuns: 40 },
  );
});

test('free text: usual messages → stay readable; quotations and the output of checks → left out', () => {
  const known = { names: new Set(['w1', 'shop_db', '192.0.2.1']), values: new Set(['1']) };
  for (const text of [
    'task: non-zero exit (1)',
    'no suitable node (insufficient resources on 3 nodes)',
    'volume "shop_db" is on node w1, which is down',
    'connect ECONNREFUSED 192.0.2.1:2377',
    'port 8080 of shop_db.2: no space left on device',
  ]) {
    assert.equal(harmlessText(text, known), text);
  }
  assert.equal(harmlessText('exec: "open the port": not found', known), 'exec: …: not found');
  const check = 'its health check ended with 1:';
  assert.equal(harmlessText(`${check} the key is\nopen`, known), `${check} …`);
});

test('report: the value of a variable is a common word → left out of messages', async () => {
  const Spec = { TaskTemplate: { ContainerSpec: { Env: ['KEY=leader'] } } };
  const report = await reportOf({ '/services': [{ Spec }], log: ['the key leader is wrong'] });
  assert.deepEqual(parse(report).log, [{ msg: 'the key … is wrong' }]);
});

test('report: the daemon hangs → says so, and has the log with the place of a crash', async () => {
  const stack = 'Error: zqx\n    at run (/usr/lib/shoal/main.js:12:34)';
  const log = ['older', JSON.stringify({ time: 0, level: 50, msg: 'stopping failed', stack })];
  const report = await reportOf({ log });
  assert.match(report, /versions, daemon, .*: no answer within 30 s/);
  assert.equal(failuresOf(report)['settings, doctor'], 'no answer within 90 s');
  const time = '1970-01-01T00:00:00.000Z';
  const crash = { time, level: 50, msg: 'stopping failed', frames: ['main.js:12:34'] };
  assert.deepEqual(parse(report).log, [crash, { msg: 'older' }]);
});

test("report: a remote daemon → its objects, and nothing of the client's machine", async () => {
  const answers = answersWith('zqx', 'failed');
  const elsewhere = { ...answers, '/info': { Name: 'other' } };
  for (const report of [await reportOf(answers, 'ssh://m1'), await reportOf(elsewhere)]) {
    assert.deepEqual(Object.keys(failuresOf(report)), ['programs, settings, doctor, log']);
    assert.equal(parse(report).services[0].Spec.Name, 'web');
  }
});

test('report: too many services → those with problems stay, and it counts the rest', async () => {
  const services = Array.from({ length: 2_000 }, () => ({ ID: 'x'.repeat(1_000) }));
  const report = await reportOf({ '/services': [...services, { ID: 'broken', Problem: {} }] });
  const shown = parse(report).services;
  assert.equal(shown[0].ID, 'broken');
  assert.match(report, new RegExp(`# ${2_001 - shown.length} more left out`));
  assert.ok(report.length < 140_000);
});

test('doctor --report: a new file → mode 0600; a file or a link → refused and untouched', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-report-'));
  t.after(() => rm(folder, { recursive: true }));
  const [file, link, absent] = [join(folder, 'file'), join(folder, 'link'), join(folder, 'absent')];
  const machine = { ...healthyMachine, missingPrograms: ['runc'] as const };
  const answers = { 'GET /info': { body: idleInfo } };
  const run = await shoal(['doctor', '--report', file], { answers, machine });
  assert.equal(run.code, 0);
  assert.match(run.err, /^Not collected \(nodes\): GET \/nodes not found$/m);
  assert.ok(run.seen.every(({ headers }) => headers['shoal-stale'] === 'true'));
  assert.equal((await stat(file)).mode & 0o777, 0o600);
  const text = await readFile(file, 'utf8');
  assert.equal(parse(text).doctor[0].message, 'programs are missing: runc');
  await symlink(absent, link);
  for (const taken of [file, link]) {
    const again = await shoal(['doctor', '--report', taken]);
    assert.deepEqual([again.code, /: it exists/.test(again.err)], [1, true]);
  }
  assert.equal(await readFile(file, 'utf8'), text);
  await assert.rejects(stat(absent));
});

test('traces: a long log file → its last whole lines; an empty journal → says what to do', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-report-'));
  t.after(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'log'), `${'x'.repeat(2_000_000)}\none\ntwo\n`);
  const traces = tracesOf(async () => ({ code: 0, stdout: '', stderr: '' }));
  assert.deepEqual(await traces.log(join(folder, 'log')), ['one', 'two']);
  await assert.rejects(traces.log(undefined), /--log/);
});
