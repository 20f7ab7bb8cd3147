import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Service, type Task, wait } from './testing/wait.ts';
import { stalledMsMax } from './wait.ts';

const web = [{ name: 'web' }];
const Mode = { Replicated: { Replicas: 2 } };
const runs: Task = { ID: 'runs', Slot: 2 };
const added: Task = { ID: 'waits', NodeID: '', State: 'pending', Err: 'no suitable node' };
const passed: Task = { ...added, HadNoPlace: true };
const named = /web\.1 had no place before, and waits for one: no suitable node/;

test('a replica had no place before → the command names it, and succeeds', async () => {
  const { errors, err } = await wait(() => ({ web: { Mode, tasks: [passed, runs] } }), web);
  assert.deepEqual(errors, []);
  assert.match(err, named);
});

test('a new replica has no place → the command fails', async () => {
  const { errors } = await wait(() => ({ web: { Mode, tasks: [added, runs] } }), web);
  assert.deepEqual(errors, ['tasks cannot start: no suitable node']);
});

test('a slow update beside a replica without a place → the command waits for its end', async () => {
  const endSeconds = (3 * stalledMsMax) / 1000;
  const at = (seconds: number): Service =>
    seconds < endSeconds
      ? { Mode, update: 'updating', tasks: [passed, { ...runs, isOld: true }] }
      : { Mode, update: 'completed', tasks: [passed, runs] };
  const { errors, seconds } = await wait((time) => ({ web: at(time) }), web);
  assert.deepEqual([errors, seconds >= endSeconds], [[], true]);
});

test('the only replica has no place, so the update stays open → the command succeeds', async () => {
  const service = { update: 'updating', Reason: { WaitCode: 'place-awaited' }, tasks: [passed] };
  const { errors, err } = await wait(() => ({ web: service }), web);
  assert.deepEqual(errors, []);
  assert.match(err, named);
});

test('a member is missing → the command fails at once, with the reason', async () => {
  const Reason = { WaitCode: 'member-missing', Wait: 'waiting for replica 1' };
  const service = { Mode, update: 'updating', Reason, tasks: [passed, { ...runs, isOld: true }] };
  const { errors, seconds } = await wait(() => ({ web: service }), web);
  assert.deepEqual(errors, ['no further replica is stopped: waiting for replica 1']);
  assert.ok(seconds < stalledMsMax / 10_000);
});

test('a new service waits for one that has no place → the command fails', async () => {
  const Err = 'waiting for service db to start';
  const tasks = [{ ID: 'held', State: 'ready', DesiredState: 'ready', Err }];
  const services = { db: { tasks: [passed] }, web: { dependsOn: 'db', tasks } };
  const { errors } = await wait(() => services, [{ name: 'db' }, ...web]);
  assert.match(errors.join(), /it waits for service db: .*no suitable node/);
});
