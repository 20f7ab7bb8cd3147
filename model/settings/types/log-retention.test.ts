import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepText, logRetention, mayKeepLess } from './log-retention.ts';

test('log retention: an age, a size or both, in usual spellings → the other part keeps its default', () => {
  const cases = [
    ['', '14d', { percent: 5 }],
    ['30d', '30d', { percent: 5 }],
    ['36h, 10 %', '36h', { percent: 10 }],
    ['2GB,4 Weeks', '28d', { bytes: 2 * 1024 ** 3 }],
    ['500MiB', '14d', { bytes: 500 * 1024 ** 2 }],
  ] as const;
  for (const [text, age, size] of cases) {
    const retention = logRetention.parse(text);
    assert.deepEqual([keepText(retention), retention.size], [age, size], text);
  }
});

test('log retention: a shorter age, less room, or another kind of size → may keep less', () => {
  const less = (after: string): boolean =>
    mayKeepLess(logRetention.parse('30d'), logRetention.parse(after));
  assert.deepEqual(['30d', '5w,6%', '', '30d,4%', '30d,20GB'].map(less), [
    false,
    false,
    true,
    true,
    true,
  ]);
});

test('log retention: no unit, an unclear one, too little, or a part twice → refused', () => {
  for (const text of [
    '14',
    '500m',
    '1M',
    '0d',
    '0.5h',
    '90%',
    '1MB',
    '1d,2d',
    '1d,',
    '-1d',
    '11y',
  ]) {
    assert.throws(() => logRetention.parse(text), /write 30d, 20GB or 30d,10%/, text);
  }
});
