import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeReports } from './merge-reports.ts';

test('merged reports: runs with different rows → each metric once, with all its values', () => {
  const [a, b] = [
    { id: 'a', what: 'a', unit: 's' },
    { id: 'b', what: 'b', unit: 's' },
  ];
  const column = (title: string, samples: Readonly<Record<string, number[]>>) => ({
    title,
    samples: new Map(Object.entries(samples)),
  });
  const merged = mergeReports('build', [
    { metrics: [a], own: column('own', { a: [1] }) },
    { metrics: [a, b], own: column('own', { a: [2], b: [3] }), peer: column('peer', { a: [4] }) },
  ]);
  assert.deepEqual(merged, {
    metrics: [a, b],
    own: column('build', { a: [1, 2], b: [3] }),
    peer: column('peer', { a: [4] }),
  });
});
