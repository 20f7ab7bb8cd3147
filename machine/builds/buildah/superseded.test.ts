import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type History, supersededImages } from './superseded.ts';

/** Each word is a step and the second in which it ran. */
function historyOf(text: string): History {
  return text.split(' ').map((word) => {
    const [step = '', second] = word.split('@');
    return { created_by: step, created: new Date(Number(second) * 1000).toISOString() };
  });
}

test('a build without the cache → only older results of its steps go, the last step first', () => {
  const stale = ['base@1 a@2 c@4', 'base@1 a@2'];
  const kept = ['base@1', 'base@0 a@2', 'base@1 b@2', 'base@1 a@7', 'base@1 a@7 b@8', 'base@1 a@9'];
  const images = new Map([...kept, ...stale.toReversed()].map((id) => [id, historyOf(id)]));
  const rerun = { history: historyOf('base@1 a@7 b@8'), startedMs: 6_000 };
  assert.deepEqual(supersededImages(images, [rerun]), stale);
});
