import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { statusOf } from '#manager/control/service/status';
import { listRevisions } from '#manager/state/history/revisions';
import { type ServiceChange, TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { durationOfMs, timestampOfMs } from '#model/base/time';
import { ownLevel } from '#model/levels/table';
import { statusFor } from '#model/reasons/task';
import { CheckTaskPortsResponse } from '#proto/gen/shoal';
import {
  Annotations,
  Endpoint,
  Network,
  NetworkAttachment,
  NodeDescription,
  NodeSpecAvailability,
  Placement,
  PortConfig,
  PortConfigProtocol,
  RestartPolicy,
  RestartPolicyRestartCondition,
  ServiceRevisionCause,
  type Task,
  TaskState,
  TaskStatus,
  UpdateConfig,
  UpdateConfigFailureAction,
} from '#proto/gen/swarm';
import { explainService } from './explain.ts';
import { hint } from './finding.ts';
import type { AgentOf } from './ports.ts';
import { explainTask, recoveredAfterMs } from './task.ts';

let cluster: TestCluster;

/** A test with a new `cluster`. */
function scenario(title: string, run: () => Promise<void>): void {
  test(title, async (t) => {
    cluster = new TestCluster();
    cluster.behave = ({ spec }) => (spec?.container?.image.startsWith('bad') ? 'fails' : 'healthy');
    await cluster.addNodes('a', 'b');
    t.after(() => cluster.stop());
    await run();
  });
}

/** One line for each problem; `!` marks those that need action. */
async function explain(laterMs = 0, agentOf?: AgentOf): Promise<string> {
  const { view } = cluster.store;
  const service = must(view.service.get('web'), 'it was created');
  const scope = { view, service, nowMs: cluster.clock.now() + laterMs };
  const { summary, problems } = await explainService(scope, statusOf(view, 'web'), agentOf);
  const lines = problems.map(({ kind, needsAction, taskCount, reason, refusals, hints }) =>
    [
      `${kind}${needsAction ? '!' : ''} ${taskCount}: ${reason}`,
      ...refusals.flatMap(({ nodes }) => nodes.map(({ name, detail }) => `${name} ${detail}`)),
      ...hints.map(({ command }) => command).filter(Boolean),
    ].join(' | '),
  );
  return [summary, ...lines].join('\n');
}

async function create(change: ServiceChange, ms = 1_000): Promise<void> {
  await cluster.createService('web', { image: 'good', ...change });
  await cluster.run(ms);
}

async function report(
  state: TaskState,
  err: string,
  more: Partial<TaskStatus> = {},
): Promise<void> {
  await cluster.store.update((tx) => {
    for (const task of tx.task.where('desiredState', String(TaskState.RUNNING))) {
      tx.update('task', {
        ...task,
        status: TaskStatus.create({ ...task.status, ...more, state, err }),
      });
    }
  });
}

scenario('explain: tasks start, run and are scaled down → nothing needs action', async () => {
  cluster.behave = () => 'slow';
  await create({ replicas: 3 });
  assert.match(await explain(), /^0 of 3 tasks running\nstarting 3: .*health check/);
  cluster.behave = () => 'healthy';
  await cluster.updateService('web', { replicas: 1 });
  await cluster.run(1_000);
  assert.equal(await explain(), '1 of 1 task running');
});

scenario('explain: a start-first update on a full network → offers stop-first', async () => {
  await create({ replicas: 2 });
  const networks = [NetworkAttachment.create({ network: Network.create({ id: 'full' }) })];
  const old = must(cluster.running('web')[0], 'a task runs');
  const next = { ...old, id: 'next', nodeId: '', meta: undefined };
  const status = TaskStatus.create({ err: 'no free address', fullNetworkId: 'full' });
  await cluster.store.update((tx) => tx.update('task', { ...old, networks }));
  const { view } = cluster.store;
  const scope = { view, service: must(view.service.get('web'), 'it was created'), nowMs: 0 };
  const commandFor = (task: Task): string | undefined => {
    const slot = { key: { slot: task.slot, nodeId: '' }, tasks: [task] };
    return explainTask(scope, task, slot)?.hints?.[0]?.command;
  };
  const command = 'shoal service update --update-order stop-first web';
  assert.equal(commandFor({ ...next, status }), command);
  assert.equal(commandFor({ ...next, status, slot: 3 }), undefined, 'a further replica');
});

for (const [state, err, kind] of [
  [TaskState.NEW, 'no free address', 'network'],
  [TaskState.REJECTED, 'No such image: good', 'image'],
  [TaskState.REJECTED, 'bind source path does not exist: /srv/registry', 'rejected'],
  [TaskState.FAILED, 'task: non-zero exit (1)', 'failing'],
] as const) {
  scenario(`explain: "${err}" → ${kind}, also while the next attempt waits`, async () => {
    await cluster.createService('web', { image: 'good', replicas: 2 });
    await cluster.clock.advanceAsync(100);
    await report(state, err);
    if (state !== TaskState.NEW) await cluster.run(1_000);
    assert.ok((await explain()).includes(`\n${kind}! 2: ${err}`), await explain());
  });
}

scenario(
  'explain: a task runs between crashes → a problem from the second, until it stays up',
  async () => {
    await create({ replicas: 1 });
    for (const expected of [
      /running$/,
      /failing! 1: running, but restarted repeatedly \(2 times or more\): boom/,
    ]) {
      await report(TaskState.FAILED, 'boom');
      await cluster.run(6_000);
      assert.match(await explain(), expected);
    }
    assert.equal(await explain(recoveredAfterMs), '1 of 1 task running');
  },
);

scenario(
  'explain: the node keeps trying to prepare a task → needs action after a while',
  async () => {
    cluster.behave = () => 'stuck';
    await create({ replicas: 1 });
    await report(TaskState.PREPARING, '');
    assert.match(await explain(180_000), /\nstarting 1: the node is preparing/);
    await report(TaskState.PREPARING, 'the rate limit is reached');
    assert.match(await explain(), /\nstarting 1: .*rate limit/);
    assert.match(await explain(180_000), /\nstarting! 1: .*rate limit/);
  },
);

for (const [what, lifeMs, state, more, isLoop] of [
  ['exits with 0 after 20 s', 20_000, TaskState.COMPLETE, {}, false],
  [
    'exits with 0 after 150 s',
    150_000,
    TaskState.COMPLETE,
    { ranFor: durationOfMs(150_000) },
    false,
  ],
  ['exits with 0 at once', 0, TaskState.COMPLETE, {}, true],
  [
    'starts slowly and exits at once',
    20_000,
    TaskState.COMPLETE,
    { ranFor: durationOfMs(5) },
    true,
  ],
  ['fails after 20 s', 20_000, TaskState.FAILED, statusFor({ code: 'exited' }), true],
  ['ends with its machine', 0, TaskState.FAILED, statusFor({ code: 'machine-stopped' }), false],
] as const) {
  scenario(`explain: each task ${what} → ${isLoop ? 'a loop' : 'needs no action'}`, async () => {
    await create({ replicas: 1 });
    for (let run = 1; run <= 3; run++) {
      await cluster.run(lifeMs);
      const appliedAt = timestampOfMs(cluster.clock.now());
      await report(state, state === TaskState.FAILED ? 'any words' : '', { ...more, appliedAt });
      await cluster.run(1_000);
      assert.match(await explain(), isLoop ? /\nfailing! 1/ : /\nstarting 1/);
      await cluster.run(5_000);
      assert.match(await explain(), isLoop && run > 1 ? /repeatedly/ : /^1 of 1 task running$/);
    }
  });
}

scenario('explain: the restart policy has given up → says so', async () => {
  const restart = RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ANY,
    maxAttempts: 1,
  });
  await create({ replicas: 1, image: 'bad', task: { restart } }, 7_000);
  assert.match(await explain(), /ended! 1: .*all restart attempts \(1\) are used up.*--force web/);
});

scenario('explain: a dependency is missing, then slow → points to it', async () => {
  const annotations = Annotations.create({ name: 'web', labels: { 'shoal.depends-on': 'db' } });
  await create({ replicas: 1, spec: { annotations } });
  assert.match(await explain(), /dependency! 1: waiting for service db, which does not exist/);
  cluster.behave = () => 'stuck';
  await cluster.createService('db', { replicas: 1, image: 'good' });
  await cluster.run(2_000);
  assert.match(await explain(), /dependency 1: .*shoal service explain db/);
});

scenario('explain: a paused update → proposes the revision before it', async () => {
  await create({ replicas: 2 });
  await cluster.updateService('web', { image: 'bad' });
  await cluster.run(2_000);
  assert.match(await explain(), /update! 0: update paused.*shoal service rollback web$/m);
});

scenario(
  'explain: an update was rolled back → the history and the explanation keep the reason',
  async () => {
    const update = UpdateConfig.create({ failureAction: UpdateConfigFailureAction.ROLLBACK });
    await create({ replicas: 1, spec: { update } });
    await cluster.updateService('web', { image: 'bad' });
    await cluster.run(15_000);
    assert.match(
      await explain(),
      /^1 of 1 task running\nupdate 0: revision 2: update rolled back due to/,
    );
    const { view } = cluster.store;
    const last = listRevisions(view, must(view.service.get('web'), 'it was created')).at(-1);
    assert.deepEqual([last?.cause, last?.restored], [ServiceRevisionCause.AUTO_ROLLBACK, 1]);
  },
);

scenario(
  'explain: a global service leaves out nodes → needs action only if none is left',
  async () => {
    await create({ task: { placement: Placement.create({ constraints: ['node.hostname==a'] }) } });
    assert.equal(await explain(), '1 of 1 task running\nnodes 0: some nodes get no task | b is b');
    await cluster.setNode('a', { availability: NodeSpecAvailability.DRAIN });
    await cluster.run(1_000);
    assert.match(
      await explain(),
      /^0 of 0 tasks running\nnodes! 0: .*a drained.*--availability active a/,
    );
  },
);

scenario('explain: a completed job → no problem', async () => {
  cluster.behave = () => 'completes';
  await create({ spec: { replicatedJob: { maxConcurrent: 2, totalCompletions: 2 } } });
  assert.equal(await explain(), '2 of 2 tasks completed, 0 running');
});

test('hint: words with characters of the shell → quoted', () => {
  assert.equal(
    hint('', '--x', 'a=b', 'a!=$(b)', "it's").command,
    `shoal --x a=b 'a!=$(b)' 'it'\\''s'`,
  );
});

scenario(
  'explain: published ports → names a few closed TCP ports, as a few tasks say',
  async () => {
    await create({ replicas: 5 });
    const tcp = [80, 81, 82, 83, 84].map((targetPort) =>
      PortConfig.create({ targetPort, publishedPort: 8000 + targetPort }),
    );
    const udp = PortConfig.create({ targetPort: 53, protocol: PortConfigProtocol.UDP });
    await cluster.store.update((tx) => {
      const service = must(tx.service.get('web'), 'it was created');
      tx.update('service', { ...service, endpoint: Endpoint.create({ ports: [udp, ...tcp] }) });
      for (const node of tx.node.all()) {
        const description = NodeDescription.create({ ...node.description, level: ownLevel });
        tx.update('node', { ...node, description });
      }
    });
    const listening =
      (...open: readonly number[]): AgentOf =>
      () => ({
        checkTaskPorts: async ({ ports }) => {
          const closedPort = ports.find((port) => !open.includes(port)) ?? 0;
          const instead = closedPort === 80 ? 'on 3000' : '';
          return CheckTaskPortsResponse.create({ closedPort, instead });
        },
      });
    assert.deepEqual((await explain(0, listening(81))).split('\n').slice(1), [
      'port! 3: published port 8080 leads to port 80, but the task listens on 3000',
      'port! 3: published port 8082 leads to port 82, but nothing listens',
      'port! 3: published port 8083 leads to port 83, but nothing listens',
    ]);
    assert.equal(await explain(0, listening(80, 81, 82, 83, 84)), '5 of 5 tasks running');
    const failing =
      (error: Error): AgentOf =>
      () => ({ checkTaskPorts: () => Promise.reject(error) });
    assert.match(
      await explain(0, failing(new ShoalError('unavailable', 'no answer'))),
      /running\nport 3: it is unknown whether the task listens .*: no answer$/,
    );
    const ended = new ShoalError('failed_precondition', 'the task does not run');
    assert.equal(await explain(0, failing(ended)), '5 of 5 tasks running');
  },
);
