import assert from 'node:assert/strict';
import { test } from 'node:test';
import { roleChanges } from '#model/events/role-changes';
import { EndpointRole, EndpointState } from '#proto/gen/shoal';
import { ContainerSpec, NodeStatusState, ServiceSpec, TaskSpec, TaskState } from '#proto/gen/swarm';
import { openAgent, withCluster } from '../testing/small-cluster.ts';
import type { TablesBench } from '../testing/tables-bench.ts';

const container = ContainerSpec.create({ labels: { 'shoal.primary-http': ':80' } });

interface Members {
  readonly bench: TablesBench;
  /** Node N reports on its task tN, and time passes. */
  say(member: 1 | 2, passes?: boolean, seconds?: number): Promise<void>;
  /** What node n2 does with t1 and t2. */
  rows(): string[];
  /** Node n1 opens a new stream. */
  reconnect(): Promise<void>;
  /** The last change, as in `t1 t2 stopped`. */
  change(): string;
  changeLeader(): Promise<void>;
}

/** Task t1 is the primary. */
function withMembers(body: (members: Members) => Promise<void>): Promise<void> {
  return withCluster(async (bench) => {
    await bench.store.update((tx) => {
      const spec = TaskSpec.create({ container });
      for (const task of tx.task.all())
        tx.update('task', { ...task, spec, slot: Number(task.id.slice(1)) });
      for (const service of tx.service.all())
        tx.update('service', {
          ...service,
          spec: ServiceSpec.create({ ...service.spec, task: spec }),
        });
    });
    for (const id of ['t1', 't2']) await bench.setTask(id, { state: TaskState.RUNNING });
    const agents = [await openAgent(bench, 'n1'), await openAgent(bench, 'n2')];
    const say: Members['say'] = async (member, passes, seconds = 1) => {
      const primaryChecks = passes === undefined ? {} : { [`t${member}`]: passes };
      await bench.report(`n${member}`, { primaryChecks });
      await bench.clock.advanceAsync(seconds * 1_000);
    };
    const rows = (): string[] =>
      ['t1', 't2'].map((id) => {
        const row = agents[1]?.tables.get('a')?.endpoints.find(({ taskId }) => taskId === id);
        if (row?.state === EndpointState.ENDPOINT_READY) return 'serves';
        if (row?.isGivenUp) return 'given up';
        return row?.role === EndpointRole.ROLE_REPLICA ? 'replica' : 'keeps clients';
      });
    const changeLeader = async (): Promise<void> => {
      await bench.newLeader();
      for (const agent of agents) await agent.open();
    };
    assert.deepEqual(rows(), ['replica', 'replica']);
    await say(1, true);
    assert.deepEqual(rows(), ['serves', 'replica']);
    const reconnect = async (): Promise<void> => void (await agents[0]?.open());
    const change = (): string => {
      const { from, to, reason } = roleChanges.get(bench.store.view, 'web') ?? {};
      return `${from?.taskId} ${to?.taskId} ${reason}`;
    };
    await body({ bench, reconnect, change, say, rows, changeLeader });
  });
}

test('primary: its check fails → it keeps its clients until another task passes', () =>
  withMembers(async ({ say, rows }) => {
    await say(2, false, 11);
    await say(1, false);
    await say(1);
    assert.deepEqual(rows(), ['keeps clients', 'replica']);
    await say(2, true);
    assert.deepEqual(rows(), ['replica', 'serves']);
  }));

test('primary: a second claim reaches a new leader first → nothing moves', () =>
  withMembers(async ({ bench, say, rows, changeLeader }) => {
    await say(2, true);
    await changeLeader();
    assert.deepEqual(bench.store.view.service.get('web')?.primary?.rivalIds, ['t2']);
    await say(2, true);
    assert.deepEqual(rows(), ['serves', 'replica']);
  }));

test('primary: a new leader hears only of a promotion → that task takes over at once', () =>
  withMembers(async ({ say, rows, changeLeader }) => {
    await say(2, false, 11);
    await changeLeader();
    assert.deepEqual(rows(), ['serves', 'replica']);
    await say(2, true);
    assert.deepEqual(rows(), ['replica', 'serves']);
  }));

test('primary: its node is down → it serves until another is promoted, and its old claim is void', () =>
  withMembers(async ({ bench, say, rows }) => {
    await bench.setNodeState('n1', NodeStatusState.DOWN);
    await say(2, false, 11);
    assert.deepEqual(rows(), ['serves', 'replica']);
    await say(2, true);
    assert.deepEqual(rows(), ['given up', 'serves']);
    await bench.setNodeState('n1', NodeStatusState.READY);
    await say(2, false);
    assert.deepEqual(rows(), ['replica', 'keeps clients']);
  }));

test("primary: a node reports on another node's task → ignored", () =>
  withMembers(async ({ bench, say, rows }) => {
    await bench.report('n1', { primaryChecks: { t1: false, t2: true } });
    await say(2);
    assert.deepEqual(rows(), ['keeps clients', 'replica']);
  }));

test('primary: a task passes from its start while the primary is slow → it waits for a lasting failure', () =>
  withMembers(async ({ say, rows, change, reconnect }) => {
    await say(1);
    await say(2, false, 2);
    await say(2, true);
    await reconnect();
    for (let check = 0; check < 10; check++) {
      await say(1, undefined, 6);
      await say(1, true, 3);
    }
    assert.deepEqual(rows(), ['serves', 'replica']);
    await say(1, false, 9);
    assert.deepEqual(rows(), ['keeps clients', 'replica']);
    await say(1, false, 2);
    assert.equal(change(), 't1 t2 check-failed');
  }));

test('primary: a standby restarts slowly after a reboot, and passes → it was not promoted', () =>
  withMembers(async ({ bench, say, rows, changeLeader }) => {
    await say(2, false, 11);
    await bench.report('n2', { primaryChecks: { t2: false }, unhealthyTasks: ['t2'] });
    await bench.clock.advanceAsync(20_000);
    await changeLeader();
    await say(2, true, 20);
    assert.deepEqual(rows(), ['serves', 'replica']);
  }));

test('primary: its result stays unknown → a task that was not promoted never takes over', () =>
  withMembers(async ({ say, rows }) => {
    await say(1, undefined, 40);
    await say(2, true, 600);
    assert.deepEqual(rows(), ['serves', 'replica']);
  }));

test('primary: its check times out → it gets no clients, and only a promoted task takes over', () =>
  withMembers(async ({ bench, say, rows, change, reconnect }) => {
    await say(1);
    await say(2, true);
    await reconnect();
    for (let check = 0; check < 5; check++) {
      await bench.report('n1', { primaryChecks: { t1: false }, timedOutTasks: ['t1'] });
      await say(2, true, 3);
      await say(1, undefined, 8);
      assert.deepEqual(rows(), ['keeps clients', 'replica']);
    }
    await bench.report('n1', { primaryChecks: { t1: false }, timedOutTasks: ['t1'] });
    await say(2, false, 11);
    await say(2, true);
    assert.equal(change(), 't1 t2 no-answer');
  }));

test('primary: its node is down, and a task passes from its start → it takes over after 30 s', () =>
  withMembers(async ({ bench, say, rows, change }) => {
    await bench.setNodeState('n1', NodeStatusState.DOWN);
    await say(2, true, 29);
    assert.deepEqual(rows(), ['serves', 'replica']);
    await say(2, true, 2);
    assert.equal(change(), 't1 t2 node-down');
  }));

/** Task t2 has taken over from t1, which then returns in its old role. */
function withFormer(body: (members: Members) => Promise<void>): Promise<void> {
  return withMembers(async (members) => {
    const { say, change } = members;
    await say(1, false);
    await say(2, true);
    assert.equal(change(), 't1 t2 check-failed');
    await body(members);
  });
}

test("former primary: the true one's node is down → it takes over only once that is removed", () =>
  withFormer(async ({ bench, say, change, changeLeader }) => {
    await changeLeader();
    await bench.setNodeState('n2', NodeStatusState.DOWN);
    await say(1, true, 600);
    assert.equal(change(), 't1 t2 check-failed');
    await bench.store.update((tx) => {
      tx.remove('task', 't2');
      tx.remove('node', 'n2');
    });
    await say(1, true);
    assert.match(change(), /^t2 t1/);
  }));

test('former primary: the true one crashes → the role waits for its next task', () =>
  withFormer(async ({ bench, say, change }) => {
    await bench.setTask('t2', { state: TaskState.FAILED });
    await say(1, true, 600);
    assert.equal(change(), 't1 t2 check-failed');
  }));

test('former primary: it has been a standby since → it is promoted like any other', () =>
  withFormer(async ({ bench, say, change }) => {
    await say(1, false, 11);
    await bench.setNodeState('n2', NodeStatusState.DOWN);
    await say(1, true);
    assert.equal(change(), 't2 t1 node-down');
  }));

test('primary: a task has passed beside it for long, and its node goes down → nothing moves', () =>
  withMembers(async ({ bench, say, rows, reconnect }) => {
    await say(2, true);
    await reconnect();
    await say(1, true, 11);
    await bench.setNodeState('n1', NodeStatusState.DOWN);
    await say(2, true, 600);
    assert.deepEqual(rows(), ['serves', 'replica']);
  }));

test('primary: its node freezes after a pass → a promoted task takes over, and stays', () =>
  withMembers(async ({ say, rows, reconnect, change }) => {
    await say(2, false, 11);
    await say(2, true, 6);
    assert.equal(change(), 't1 t2 no-answer');
    await say(2);
    await reconnect();
    await say(1, true, 8);
    assert.deepEqual(rows(), ['replica', 'serves']);
  }));

test('primary: its node confirms the pass beside a promoted task → it stays, also if slow later', () =>
  withMembers(async ({ say, rows, reconnect }) => {
    await say(2, false, 11);
    await say(2, true, 2);
    await reconnect();
    await say(1, true, 10);
    await say(1, undefined, 8);
    assert.deepEqual(rows(), ['serves', 'replica']);
  }));

test('primary: it ends, and later the service is removed → the record says so, and is removed', () =>
  withMembers(async ({ bench, say, change }) => {
    await bench.setTask('t1', { state: TaskState.FAILED });
    await say(2, true);
    assert.equal(change(), 't1 t2 stopped');
    await bench.store.update((tx) => tx.remove('service', 'web'));
    await say(2);
    assert.deepEqual(roleChanges.all(bench.store.view), []);
  }));
