import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { ContainerState } from '#machine/runtime/types';
import { taskIdLabel } from '#model/base/task-name';
import {
  Annotations,
  RestartPolicyRestartCondition as Condition,
  ContainerSpec,
  RestartPolicy,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Harness } from '../../testing/harness.ts';
import { makeContainer } from '../../testing/objects.ts';

const id = 'a'.repeat(64);
const path = '/containers/web.1.t1';

describe('the container of a task', () => {
  let clock: FakeClock;
  let harness: Harness;
  beforeEach(async () => {
    clock = new FakeClock();
    harness = await Harness.start(clock, 'worker');
  });
  afterEach(() => harness.stop());

  function given(
    state: ContainerState,
    observed: TaskState,
    condition: Condition = Condition.ANY,
  ): void {
    const exit = { code: 3, exitedAt: '2025-12-31T23:59:00Z', oomKilled: false };
    const plain = makeContainer(id, 'web.1.t1');
    const resources = { ...plain.request.resources, memoryBytes: 2 ** 26 };
    harness.backend.runtime.containerFacts = [
      {
        ...plain,
        state,
        labels: { [taskIdLabel]: 't1' },
        request: { ...plain.request, resources },
        ...(state === 'created' && { startedAt: undefined }),
        ...(state === 'exited' && { exit }),
      },
    ];
    const restart = RestartPolicy.create({ condition });
    harness.backend.assigned = [
      Task.create({
        id: 't1',
        serviceAnnotations: Annotations.create({ name: 'web' }),
        spec: TaskSpec.create({ container: ContainerSpec.create(), restart }),
        desiredState: TaskState.RUNNING,
        status: TaskStatus.create({ state: observed }),
      }),
    ];
  }

  test('the hostname that its replica keeps → finds the running one among ended and prepared ones', async () => {
    const idAlias = 'abc123abc123';
    const states = ['exited', 'running', 'created'] as const;
    harness.backend.runtime.containerFacts = states.map((state, at) => {
      const createdAt = `2025-12-31T23:5${at}:00Z`;
      const one = makeContainer(String(at).repeat(64), `web.1.${state}`, { state, createdAt });
      return { ...one, request: { ...one.request, idAlias } };
    });
    assert.match(await call('GET', `/containers/${idAlias}/json`), /"Name":"\/web.1.running"/);
    const filters = encodeURIComponent(JSON.stringify({ id: [idAlias] }));
    const listed = await call('GET', `/containers/json?all=1&filters=${filters}`);
    assert.deepEqual(listed.match(/web\.1\.\w+/g), ['web.1.running']);
  });

  function report(state: TaskState): void {
    const status = TaskStatus.create({ state });
    harness.backend.assigned = harness.backend.assigned.map((task) => ({ ...task, status }));
  }
  const stateOf = (): string | undefined => harness.backend.runtime.containerFacts[0]?.state;
  async function call(method: string, target: string, body?: unknown): Promise<string> {
    const reply = await harness.call(method, target, { body });
    return `${reply.status} ${reply.text}`.trim();
  }
  /** Sends a request that waits for the agent. `act` runs meanwhile. */
  async function callWhile(start: () => Promise<string>, act: () => unknown): Promise<string> {
    let answer: string | undefined;
    const answered = start().then((reply) => {
      answer = reply;
      return reply;
    });
    while (answer === undefined && (clock.nextDelayMs ?? Infinity) > 100) await settle();
    assert.equal(answer, undefined, 'the request waits');
    await act();
    await clock.advanceAsync(100);
    return answered;
  }

  test('wait for its removal → lasts beyond its exit', async () => {
    given('running', TaskState.RUNNING);
    const { runtime } = harness.backend;
    const response = await harness.open('POST', `${path}/wait?condition=removed`);
    const answer = text(response).then((body) => [body, stateOf()]);
    runtime.end(id, 7);
    assert.equal(await call('POST', `${path}/wait`), '200 {"StatusCode":7}');
    const info = runtime.container(id).info();
    await runtime.containers.remove(id);
    runtime.emit({ kind: 'remove', id, info });
    assert.deepEqual(await answer, ['{"StatusCode":7}\n', undefined]);
  });

  test('rm while it runs → needs force, and the agent sees the exit code first', async () => {
    given('running', TaskState.RUNNING);
    assert.match(await call('DELETE', path), /^409 .*container is running/);
    const removed = await callWhile(
      () => call('DELETE', `${path}?force=1`),
      () => {
        assert.equal(stateOf(), 'exited');
        report(TaskState.FAILED);
      },
    );
    assert.deepEqual([removed, stateOf()], ['204', undefined]);
  });

  test('rm before its start → needs force', async () => {
    given('created', TaskState.READY);
    assert.match(await call('DELETE', path), /^409 .*its task may still start it/);
    assert.deepEqual([await call('DELETE', `${path}?force=1`), stateOf()], ['204', undefined]);
  });

  test('rm and prune → remove it once its task has ended', async () => {
    for (const state of ['created', 'exited'] as const) {
      given(state, TaskState.STARTING);
      assert.match(await call('POST', '/containers/prune'), /"ContainersDeleted":null/);
      report(TaskState.FAILED);
      assert.match(await call('POST', '/containers/prune'), /"ContainersDeleted":\["a+"\]/);
      assert.equal(stateOf(), undefined);
    }
    given('exited', TaskState.COMPLETE);
    assert.deepEqual([await call('DELETE', path), stateOf()], ['204', undefined]);
  });

  test('restart → stops it, unless no task would follow', async () => {
    given('running', TaskState.RUNNING);
    assert.equal(await call('POST', `${path}/start`), '304');
    assert.deepEqual([await call('POST', `${path}/restart`), stateOf()], ['204', 'exited']);
    for (const action of ['start', 'restart']) {
      assert.match(await call('POST', `${path}/${action}`), /^409 .*service update --force web/);
    }
    given('running', TaskState.RUNNING, Condition.NONE);
    assert.match(await call('POST', `${path}/restart`), /^409 .*would not be replaced/);
    assert.equal(stateOf(), 'running');
  });

  test('restart with the condition on-failure → an error if it exits with 0', async (t) => {
    const { runtime } = harness.backend;
    for (const [code, expected] of [
      [143, /^204$/],
      [0, /^409 .*is not replaced/],
    ] as const) {
      given('running', TaskState.RUNNING, Condition.ON_FAILURE);
      t.mock.method(runtime.containers, 'stop', async () => runtime.end(id, code));
      assert.match(await call('POST', `${path}/restart`), expected);
    }
  });

  test('exec while its task starts → waits for the start', async () => {
    given('created', TaskState.STARTING);
    const created = await callWhile(
      () => call('POST', `${path}/exec`, { Cmd: ['true'] }),
      () => harness.backend.runtime.containers.start(id),
    );
    assert.match(created, /^201 /);
  });

  test('inspect → the swap limit in effect, and no Init that the service has not set', async () => {
    given('running', TaskState.RUNNING);
    const { HostConfig } = await harness.get(`${path}/json`);
    assert.deepEqual([HostConfig.MemorySwap, 'Init' in HostConfig], [2 ** 27, false]);
  });
});
