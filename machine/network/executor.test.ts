import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NetworkExecutor } from './executor.ts';
import { ModelKernel } from './kernel/testing/model-kernel.ts';
import type { NetworkStep } from './types.ts';

function add(...names: readonly string[]): NetworkStep[] {
  return names.map((name) => ({
    namespace: undefined,
    operations: [{ kind: 'add-namespace', name }],
  }));
}

test('executor: plans of one owner → one after the other; of another → meanwhile', async () => {
  const kernel = new ModelKernel();
  const executor = new NetworkExecutor({ kernel });
  await Promise.all([
    executor.submit('a', add('a1', 'a2', 'a3')),
    executor.submit('a', add('a4')),
    executor.submit('b', add('b1')),
  ]);
  assert.deepEqual([...kernel.namespaces.keys()].slice(1), ['a1', 'b1', 'a2', 'a3', 'a4']);
});

test('executor: a step fails → only its plan stops, and the series of writes ends once', async () => {
  const kernel = new ModelKernel();
  const events: string[] = [];
  const beginWrite = (): (() => void) => {
    events.push('begin');
    return () => events.push('end');
  };
  const executor = new NetworkExecutor({ kernel, beginWrite });
  await Promise.all([
    assert.rejects(executor.submit('a', add('twice', 'twice', 'skipped')), /netns add twice/),
    executor.submit('a', add('next')),
  ]);
  assert.deepEqual(kernel.applied, ['netns add twice', 'netns add next']);
  assert.deepEqual(events, ['begin', 'end']);
});
