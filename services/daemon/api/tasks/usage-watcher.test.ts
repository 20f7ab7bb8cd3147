import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTaskUsage, createWatchTaskUsageResponse } from '#proto/gen/shoal';
import { Task } from '#proto/gen/swarm';
import type { PlacedTask } from './choose.ts';
import { type UsageReport, watchTaskUsages } from './usage-watcher.ts';

function placed(id: string, nodeId: string): PlacedTask {
  return { task: Task.create({ id, nodeId }), name: id, nodeName: nodeId };
}

test('usage of a service: a task moves, the managers do not answer, the service is removed', async () => {
  const clock = new FakeClock();
  const asked: string[] = [];
  const ended: string[] = [];
  let answer: readonly PlacedTask[] | ShoalError = [placed('t1', 'n1'), placed('t2', 'n1')];
  const deps = {
    clock,
    listTasks: async () => {
      if (answer instanceof ShoalError) throw answer;
      return answer;
    },
    agentOf: (nodeId: string) => ({
      async *watchTaskUsage(
        { taskIds }: { readonly taskIds: readonly string[] },
        { signal }: { readonly signal?: AbortSignal } = {},
      ) {
        const name = `${nodeId}: ${taskIds.join()}`;
        asked.push(name);
        const usages = taskIds.map((taskId) => createTaskUsage({ taskId, processes: 1 }));
        yield createWatchTaskUsageResponse({ usages });
        await new Promise((resolve) => signal?.addEventListener('abort', resolve));
        ended.push(name);
      },
    }),
  };
  const reports = watchTaskUsages(deps, new AbortController().signal);
  const next = async (): Promise<UsageReport | undefined> => {
    const result = reports.next();
    await clock.advanceAsync(1_000);
    return (await result).value;
  };
  const textOf = (report: UsageReport | undefined): string => {
    const tasks = report?.tasks.map(({ name, usage }) => `${name} ${usage?.processes}`) ?? [];
    return [...tasks, ...(report?.problems ?? [])].join(', ');
  };
  const nextList = async (): Promise<string> => {
    for (let count = 0; count < 4; count++) await next();
    return textOf(await next());
  };
  assert.equal(textOf(await next()), 't1 1, t2 1');
  answer = [placed('t1', 'n1'), placed('t3', 'n2')];
  assert.equal(await nextList(), 't1 1, t3 1');
  assert.deepEqual(asked, ['n1: t1,t2', 'n1: t1', 'n2: t3']);
  assert.deepEqual(ended, ['n1: t1,t2']);
  answer = new ShoalError('unavailable', 'no leader');
  assert.equal(await nextList(), 't1 1, t3 1, no leader');
  assert.equal(asked.length, 3);
  answer = new ShoalError('not_found', 'service web not found');
  assert.equal(await nextList(), 'service web not found');
  assert.equal(await next(), undefined);
  assert.equal(ended.length, 3);
});
