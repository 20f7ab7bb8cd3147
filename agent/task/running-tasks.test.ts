import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import type { ContainerInfo, ContainerState } from '#machine/runtime/types';
import { taskIdLabel } from '#model/base/task-name';
import { runningTasks } from './running-tasks.ts';

function container(state: ContainerState, taskId?: string): ContainerInfo {
  return { state, labels: taskId === undefined ? {} : { [taskIdLabel]: taskId } } as ContainerInfo;
}

function ask(list: () => Promise<readonly ContainerInfo[]>, clock = new FakeClock()) {
  return runningTasks({ runtime: { containers: { list } }, clock, log: nullLogger });
}

describe('running tasks', () => {
  test('containers in all states → the tasks of those that have a process', async () => {
    const states = ['created', 'running', 'paused', 'exited'] as const;
    const containers = [...states.map((state) => container(state, state)), container('running')];
    assert.deepEqual(await ask(async () => containers), ['running', 'paused']);
  });

  test('the runtime fails or hangs → unknown, not none', async () => {
    assert.equal(await ask(() => Promise.reject(new Error('no containerd'))), undefined);
    const clock = new FakeClock();
    const asked = ask(() => new Promise(() => {}), clock);
    await clock.advanceAsync(1_000);
    assert.equal(await asked, undefined);
  });
});
