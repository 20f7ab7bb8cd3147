import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { sentenceOf } from '#model/reasons/sentences';
import { lostExitCode } from '#model/service/runtimes';
import { ApiError } from '#services/shared/client/api';
import { type Cluster, type Outcome, type Service, type Task, wait } from './testing/wait.ts';
import { stalledMsMax } from './wait.ts';

const web = [{ name: 'web' }];
const running: Task = { ID: 'runs' };
const failed: Task = { ID: 'failed', State: 'failed', DesiredState: 'shutdown', Err: 'exit 3' };
const once = { Condition: 'none' };
const failedJob: Service = { Mode: { ReplicatedJob: {} }, tasks: [failed] };
const heldBy = (dependsOn: string, Err = 'waiting for service other'): Service => ({
  dependsOn,
  tasks: [{ ID: 'held', State: 'ready', DesiredState: 'ready', Err }],
});
const pending: Service = { tasks: [{ ID: 'p', State: 'pending', Err: 'no suitable node' }] };

/** A replica that fails every five seconds, and runs for a second each time. */
function crashLoop(seconds: number, how: (turn: number) => Partial<Task> = () => ({})): Task[] {
  const count = Math.floor(seconds / 5) + 3;
  const ended = Array.from({ length: count }, (_, n) => ({ ...failed, ID: `f${n}`, ...how(n) }));
  const waits = seconds % 5 >= 1 && seconds % 5 < 4;
  const state = waits ? { State: 'ready', DesiredState: 'ready' } : {};
  return [...ended.slice(-4), { ID: `f${count}`, ...state }];
}

describe('waiting: success', () => {
  test('the new task looks well, but its node reports a failure late → no success', async () => {
    const { errors } = await wait(
      (s) => ({ web: { tasks: [running], update: s < 12 ? 'updating' : 'paused' } }),
      web,
    );
    assert.match(errors.join(), /paused/);
  });

  test('a task with a note about its volume starts slowly → waited for', async () => {
    const Err = 'starts with an empty volume "db": its data stays on node n2';
    const { errors } = await wait(
      (s) => ({ web: { tasks: [{ ID: 'd', Err, State: s < 100 ? 'starting' : 'running' }] } }),
      web,
    );
    assert.deepEqual(errors, []);
  });

  test('a task has started with an empty volume → a warning, but not from later commands', async () => {
    const Err = 'starts with an empty volume "db": its data stays on node n2';
    const cluster = (): Record<string, Service> => ({ web: { tasks: [{ ID: 'd', Err }] } });
    assert.match((await wait(cluster, web)).err, /empty volume/);
    const unchanged = [{ name: 'web', isUnchanged: true }];
    assert.doesNotMatch((await wait(cluster, unchanged)).err, /empty volume/);
    assert.equal(
      (await wait(cluster, [{ name: 'web', isUnchanged: true, isOfStack: true }])).err,
      '',
    );
  });

  test('a service that ran dies while another one starts → no success', async () => {
    const { errors } = await wait(
      (s) => ({
        web: { RestartPolicy: once, tasks: [s < 10 ? running : failed] },
        db: { tasks: [{ ID: 'd', State: s < 20 ? 'starting' : 'running' }] },
      }),
      [...web, { name: 'db' }],
    );
    assert.deepEqual(errors, ['web: 1 of 1 tasks failed and are not restarted: exit 3']);
  });

  test('an old completed update, and a crash loop that runs at the first look → no success', async () => {
    const cluster: Cluster = (s) => ({ web: { update: 'completed', tasks: crashLoop(s) } });
    const { errors, err } = await wait(cluster, [{ name: 'web', isUnchanged: true }]);
    assert.match(errors.join(), /^a replica has failed \d+ times: exit 3$/);
    assert.match(err, /0 of 1 tasks run \(exit 3\)/);
  });

  test('tasks replace each other between two looks → no success', async () => {
    const cluster: Cluster = (s) => ({ web: { tasks: [{ ID: `t${Math.floor(s)}` }] } });
    const { errors } = await wait(cluster, web, { waitTimeout: 20_000 });
    assert.match(errors.join(), /^not finished after 20s/);
  });

  test('a timeout with a long reason → one line', async () => {
    const tasks = [{ ID: 't1', State: 'pending', Message: 'a'.repeat(200) }];
    const { errors } = await wait(() => ({ web: { tasks } }), web, { waitTimeout: 1_000 });
    assert.match(errors.join(), /^not finished after 1s: 0 of 1 tasks run \(a+\)$/);
  });

  test('a rollback to what was asked for → success; away from it → fails at once', async () => {
    const cluster: Cluster = (s) => ({
      web: { update: s < 5 ? 'rollback_started' : 'rollback_completed', tasks: [running] },
    });
    assert.deepEqual((await wait(cluster, [{ name: 'web', isRollback: true }])).errors, []);
    const { errors, seconds } = await wait(cluster, web);
    assert.deepEqual([errors, seconds], [['service update rolled back: why'], 0]);
  });

  test('an update fails and is rolled back between two looks → the failed task is the cause', async () => {
    const failed = { ID: 'bad', State: 'failed', Err: 'exit 3', isOld: true };
    const undone = { update: 'rollback_completed', tasks: [running, failed] };
    const starting = { update: 'updating', tasks: [{ ID: 'bad', State: 'starting' }] };
    const { errors, opened, err } = await wait((s) => ({ web: s < 1 ? starting : undone }), web);
    assert.deepEqual(errors, ['service update rolled back: why: exit 3']);
    assert.deepEqual(opened, ['1 /tasks/bad']);
    assert.match(err, /^0 of 1 tasks updated\n/);
  });

  test('a user rolls the update back → an earlier failure is not its cause', async () => {
    const tasks = [
      running,
      { ID: 'past', State: 'failed', Err: 'exit 3', isOld: true, isPast: true },
    ];
    const undone = { update: 'rollback_completed', tasks };
    const { errors, opened } = await wait(() => ({ web: undone }), web);
    assert.deepEqual([errors, opened], [['service update rolled back: why'], []]);
  });

  test('a task runs and has an error → success with a warning, also with --quiet', async () => {
    const cluster: Cluster = () => ({ web: { tasks: [{ ...running, Err: 'empty volume' }] } });
    const { errors, err } = await wait(cluster, web, { quiet: true });
    assert.deepEqual([errors, err], [[], 'warning: empty volume\n']);
  });

  test('another update replaces the spec → no success', async () => {
    const cluster: Cluster = (s) => ({ web: { Image: s < 1 ? 'a' : 'b', tasks: [running] } });
    assert.deepEqual((await wait(cluster, web)).errors, ['another update has replaced this one']);
  });

  test('an ended task of the same spec beside an old one that runs → waits for the update', async () => {
    const cluster: Cluster = (s) => ({
      web: { tasks: [failed, { ...running, isOld: s < 30 }] },
    });
    assert.deepEqual((await wait(cluster, web)).errors, []);
  });
});

describe('waiting: giving up', () => {
  test('a job fails for good → ends without the services that wait for it', async () => {
    const { errors, seconds, err } = await wait(
      () => ({ migrate: failedJob, web: heldBy('migrate:completed') }),
      [{ name: 'migrate' }, ...web],
    );
    assert.deepEqual(errors, ['migrate: 1 of 1 tasks failed and are not restarted: exit 3']);
    assert.match(err, /^web: not waited for any longer: 0 of 1 tasks run \(waiting for/m);
    assert.ok(seconds < 5);
  });

  test('a chain of services outside the request ends in a failed job → names the chain', async () => {
    const cluster: Cluster = () => ({
      web: heldBy('slow,api:healthy'),
      slow: { tasks: [{ ID: 's', State: 'preparing' }] },
      api: heldBy('migrate:completed'),
      migrate: failedJob,
    });
    const [error = ''] = (await wait(cluster, web)).errors;
    assert.match(error, /^it waits for service api: it waits for service migrate: 1 of 1 tasks/);
  });

  test('an optional dependency has failed → goes on waiting', async () => {
    const cluster: Cluster = (s) => ({
      web: s < 100 ? heldBy('job:completed:optional') : { tasks: [running] },
      job: failedJob,
    });
    assert.deepEqual((await wait(cluster, web)).errors, []);
  });

  test('a cycle → at once; a service that does not exist or has no result → after the limit', async () => {
    const cycle = await wait(() => ({ web: heldBy('a', 'waiting for itself: web → a') }), web);
    assert.deepEqual([cycle.errors.length, cycle.seconds < 5], [1, true]);
    for (const why of ['which does not exist', `whose success is unknown: ${lostExitCode}`]) {
      const text = `waiting for service a, ${why}`;
      const missing = await wait(() => ({ web: heldBy('a', text) }), web);
      assert.deepEqual(missing.errors, [`tasks cannot start: ${text}`]);
      assert.equal(missing.seconds, stalledMsMax / 1000);
    }
  });

  const starts: readonly [string, (turn: number) => Partial<Task>, boolean][] = [
    ['the command is not found', () => ({ ExitCode: 127 }), true],
    ['the runtime refuses', () => ({ Err: 'container x cannot be started: no' }), true],
    ['every node rejects', (n) => ({ State: 'rejected', NodeID: `n${(n % 2) + 1}` }), true],
    ['one of two nodes rejects', () => ({ State: 'rejected' }), false],
    ['the program exits', () => ({ ExitCode: 1 }), false],
  ];
  for (const [title, how, isEarly] of starts) {
    test(`${title} again and again → fails ${isEarly ? 'early' : 'after the limit'}`, async () => {
      const { errors, seconds } = await wait((s) => ({ web: { tasks: crashLoop(s, how) } }), web);
      assert.equal(errors.length, 1);
      assert.equal(seconds < stalledMsMax / 1000, isEarly);
    });
  }

  test('the only node that meets the constraints rejects again and again → fails early', async () => {
    const Placement = { Constraints: ['node.hostname==n1'] };
    const how = (): Partial<Task> => ({ State: 'rejected' });
    const run = await wait((s) => ({ web: { Placement, tasks: crashLoop(s, how) } }), web);
    assert.deepEqual(run.errors, ['a replica could not be started 3 times: exit 3']);
    assert.equal(run.seconds, 15);
  });

  test('a crash loop while its database starts slowly → success', async () => {
    const cluster: Cluster = (s) => ({
      web: { tasks: s < 200 ? crashLoop(s) : [running] },
      db: { tasks: [{ ID: 'd', State: s < 190 ? 'starting' : 'running' }] },
    });
    assert.deepEqual((await wait(cluster, [...web, { name: 'db' }])).errors, []);
  });

  test('waitMsMax → ends a start that takes for ever, and adds no patience', async () => {
    const flags = { waitMsMax: 120_000 };
    const starting = await wait(
      () => ({ web: { tasks: [{ ID: 'w', State: 'starting' }] } }),
      web,
      flags,
    );
    assert.match(starting.errors.join(), /^not finished after 2m/);
    assert.match((await wait(() => ({ web: pending }), web, flags)).errors.join(), /^tasks cannot/);
  });

  test('no suitable node → fails after the limit, unless --wait-timeout allows more', async () => {
    const cluster: Cluster = (s) => ({ web: s < 100 ? pending : { tasks: [running] } });
    assert.deepEqual((await wait(cluster, web)).errors, ['tasks cannot start: no suitable node']);
    assert.deepEqual((await wait(cluster, web, { waitTimeout: 200_000 })).errors, []);
  });
});

describe('waiting: a paused update', () => {
  const two = { Replicated: { Replicas: 2 } };
  const old: Task = { ID: 'old', Slot: 2, isOld: true };

  test('its tasks still fail → reported, and not resumed', async () => {
    const cluster: Cluster = (s) => ({
      web: { Mode: two, update: 'paused', tasks: [...crashLoop(s + 1), old] },
    });
    const { errors } = await wait(cluster, [{ name: 'web', resume: () => assert.fail() }]);
    assert.deepEqual(errors, ['service update paused: why']);
  });

  test('it has given up its tasks → resumed at once, and their errors do not count', async () => {
    let isResumed = false;
    const rejected: Task = { ID: 'r', Slot: 2, State: 'rejected', DesiredState: 'shutdown' };
    const cluster: Cluster = (s) => ({
      web: isResumed
        ? { tasks: [rejected, s < 3 ? old : { ID: 'b', Slot: 2 }] }
        : { update: s < 1 ? 'paused' : assert.fail('not resumed'), tasks: [rejected, old] },
    });
    const resume = async (): Promise<void> => {
      isResumed = true;
    };
    assert.deepEqual((await wait(cluster, [{ name: 'web', resume }])).errors, []);
  });

  test('its tasks run again → resumed once, and waited for', async () => {
    let resumed = 0;
    const cluster: Cluster = (s) => ({
      web:
        resumed === 0
          ? {
              Mode: two,
              update: 'paused',
              tasks: [failed, { ID: 'a', State: s < 3 ? 'starting' : 'running' }, old],
            }
          : { Mode: two, tasks: [{ ID: 'a' }, s < 20 ? old : { ID: 'b', Slot: 2 }] },
    });
    const resume = async (): Promise<void> => {
      resumed++;
    };
    const { errors, seconds } = await wait(cluster, [{ name: 'web', resume }]);
    assert.deepEqual([errors, resumed, seconds > 20], [[], 1, true]);
  });
});

test('wait: an old task is killed after the update → a warning; it stops for long → no long wait', async () => {
  const old = { ID: 'old', isOld: true, DesiredState: 'shutdown', UpdatedAt: '2027' };
  const killed = { ...old, State: 'shutdown', Err: sentenceOf({ code: 'killed', detail: '10s' }) };
  const others = [{ ...killed, ID: 'earlier', UpdatedAt: '2025' }, { ID: 'new' }];
  const killedAt =
    (at: number): Cluster =>
    (seconds) => ({
      web: { update: 'completed', tasks: [seconds < at ? old : killed, ...others] },
    });
  const soon = await wait(killedAt(5), [{ name: 'web' }]);
  assert.match(soon.err, /warning: old task web.1: killed .*--stop-grace-period\n$/);
  const late = await wait(killedAt(500), [{ name: 'web' }]);
  assert.match(late.err, /warning: old task web.1: still stopping/);
  assert.deepEqual([soon.seconds, late.seconds, late.errors], [5, 12, []]);
});

test('wait: an image is copied for 25 s without a terminal → three lines about it', async () => {
  const cluster: Cluster = (seconds) => {
    const Message = `copying image from w1: ${Math.round(seconds * 20)} MB`;
    return {
      web: { tasks: [{ ID: 'a', State: seconds < 25 ? 'preparing' : 'running', Message }] },
    };
  };
  const { err } = await wait(cluster, [{ name: 'web' }]);
  assert.deepEqual(err.match(/\d+ MB/g), ['0 MB', '200 MB', '400 MB']);
});

describe('waiting: causes', () => {
  test('a crash loop → reported at the first failure, and the progress does not repeat', async () => {
    const cluster: Cluster = (s) => ({
      web: { tasks: s < 2 ? [{ ID: 'f0' }] : crashLoop(s).slice(s < 5 ? 2 : 0) },
    });
    const { err, opened } = await wait(cluster, web);
    assert.equal(opened[0], '2 /shoal/v1/tasks/f2/output');
    assert.equal(err.match(/task web\.1 failed on node n1: exit 3/g)?.length, 1);
    assert.ok(err.split('\n').length < 10, err);
  });

  test('errors that differ only in the id of their task → reported once', async () => {
    const how = (turn: number): Partial<Task> => ({ Err: `no ${String(turn).padStart(25, 'a')}` });
    const { err } = await wait((s) => ({ web: { tasks: crashLoop(s, how) } }), web);
    assert.ok(err.split('\n').length < 10, err);
    assert.equal(err.match(/failed on node/g)?.length, 1);
  });

  test('the program exits with 0 again and again → says so, with advice', async () => {
    const how = (): Partial<Task> => ({ State: 'complete', Err: '' });
    const { errors, err } = await wait((s) => ({ web: { tasks: crashLoop(s, how) } }), web);
    assert.match(errors.join(), /^a replica has ended \d+ times: the program exited with code 0$/);
    assert.match(err, /keep the program in the foreground/);
  });

  test('a failure before the update, or with a successor that runs → not reported', async () => {
    const clusters: readonly Cluster[] = [
      () => ({ web: { tasks: [failed, running] } }),
      (s) => ({
        web: {
          update: 'completed',
          tasks: [
            { ...failed, isPast: true },
            { ID: 'a', State: s < 3 ? 'starting' : 'running' },
          ],
        },
      }),
    ];
    for (const cluster of clusters) assert.doesNotMatch((await wait(cluster, web)).err, /failed/);
  });

  test('no suitable node, or a published port → the managers are asked once, within seconds', async () => {
    const asked = (second: number): string[] => [`${second} /shoal/v1/services/web/explain`];
    assert.deepEqual((await wait(() => ({ web: pending }), web)).opened, asked(2));
    const publishing =
      (Protocol: string): Cluster =>
      (s) => ({
        web: {
          EndpointSpec: { Ports: [{ Protocol }] },
          update: s < 40 ? 'updating' : 'completed',
          tasks: [{ ID: 'a', State: s < 3 ? 'starting' : 'running' }],
        },
      });
    assert.deepEqual((await wait(publishing('tcp'), web)).opened, asked(8));
    assert.deepEqual((await wait(publishing('udp'), web)).opened, []);
  });

  test('an update waits for a job → the progress counts the old tasks', async () => {
    const old = [1, 2].map((Slot) => ({ ID: `old${Slot}`, Slot, isOld: true }));
    const message = 'update in progress; waiting for service job to complete';
    const held = { Mode: { Replicated: { Replicas: 2 } }, update: 'updating', message, tasks: old };
    const { err } = await wait(() => ({ web: held }), web, { waitTimeout: 1_000 });
    assert.match(err, /^0 of 2 tasks updated, 2 old tasks run \(waiting for service job /);
  });
});

test('wait: a migration that is not restarted → converged only once it has completed', async () => {
  const endingAs = (end: Task): Promise<Outcome> =>
    wait(
      (seconds) => ({ migrate: { RestartPolicy: once, tasks: [seconds < 90 ? running : end] } }),
      [{ name: 'migrate', mustComplete: true }],
    );
  const failure = await endingAs(failed);
  assert.doesNotMatch(failure.err, /converged/);
  assert.match(failure.errors.join(), /not restarted: exit 3/);
  const success = await endingAs({ ...running, State: 'complete', DesiredState: 'shutdown' });
  assert.match(success.err, /converged/);
  assert.ok(success.seconds >= 90);
});

test('wait: the swarm has no leader for a while → says so, and goes on', async () => {
  const cluster: Cluster = (seconds) => {
    if (seconds < 30) throw new ApiError(503, 'no majority', undefined, 'leader-lost');
    return { web: { tasks: [{ ID: 'a' }] } };
  };
  const { errors, err } = await wait(cluster, [{ name: 'web' }]);
  assert.deepEqual(errors, []);
  assert.match(err, /^Waiting for a leader: no majority\n/);
});
