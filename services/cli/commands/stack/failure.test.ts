import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';
import { adviceFor } from './failure.ts';

const empty = { body: [] };
const spec = { Name: 's_web', TaskTemplate: { ContainerSpec: { Image: 'a' } } };
const words = ['stack', 'deploy', '--resolve-image=never', '-c', '-', 's'];
const input = 'services: {web: {image: a}}';
const answers = {
  ...Object.fromEntries(
    ['services', 'networks', 'secrets', 'configs'].map((kind) => [`GET /${kind}`, empty]),
  ),
  'POST /networks/create': { body: { Id: 'net1' } },
  'POST /services/create': { body: { ID: 's1' } },
  'GET /services/s1': { body: { ID: 's1', Spec: spec } },
  'GET /nodes': {
    body: [{ ID: 'n1', Description: { Hostname: 'w1' }, Status: { State: 'ready' } }],
  },
};
const task = {
  ID: 't1',
  ServiceID: 's1',
  Slot: 2,
  NodeID: 'n1',
  DesiredState: 'shutdown',
  CreatedAt: '2026-01-01T00:00:00Z',
  Status: { State: 'rejected', Err: 'No such image: a:latest' },
};

test('advice: a task waits for another service to be healthy → none', () => {
  assert.equal(adviceFor('waiting for service s_db to be healthy'), undefined);
  assert.match(adviceFor('unhealthy container') ?? '', /is unhealthy/);
});

test('stack deploy: a task cannot start yet → the progress says what to do, once', async () => {
  const waiting = { ...task, DesiredState: 'running' };
  const { err } = await shoal(words, {
    answers: { ...answers, 'GET /tasks': { body: [waiting] } },
    input,
    interrupt: true,
  });
  assert.match(err, /\ns_web: 0 of 1 tasks run \(No such image: a:latest\)\ns_web: check the name/);
  assert.equal(err.match(/check the name/g)?.length, 1);
});

test('stack deploy: a rollout fails → names service, task, node, reason and what to do', async () => {
  const failed = {
    body: { ID: 's1', Spec: spec, UpdateStatus: { State: 'paused', Message: 'update paused' } },
  };
  const { code, err } = await shoal(words, {
    answers: { ...answers, 'GET /services/s1': failed, 'GET /tasks': { body: [task] } },
    input,
  });
  assert.equal(code, 1);
  assert.match(err, /Error: failed to deploy service s_web: .*update paused/);
  assert.match(
    err,
    /Task s_web\.2 on node w1: No such image: a:latest \(check the name of the image/,
  );
  assert.match(err, /"shoal service ps --no-trunc s_web" shows all$/m);
});
