import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAt } from './backup-time.ts';

const nowMs = Date.UTC(2026, 5, 15);

test('--at: dates, times and ages → the last moment that they name', () => {
  const cases: readonly (readonly [string, number])[] = [
    ['2026-01-31', new Date(2026, 1, 1).getTime() - 1],
    ['2026-01-31 03:00', new Date(2026, 0, 31, 3, 1).getTime() - 1],
    ['2026-01-31t12:00:07z', Date.UTC(2026, 0, 31, 12, 0, 7, 999)],
    ['2026-01-31T12:00:07.5+02:00', Date.UTC(2026, 0, 31, 10, 0, 7, 500)],
    ['1767225600', Date.UTC(2026, 0, 1)],
    ['90m', nowMs - 5_400_000],
    ['1d12h', Date.UTC(2026, 5, 13, 12)],
    [' 2w\r', Date.UTC(2026, 5, 1)],
  ];
  for (const [text, ms] of cases) assert.equal(Date.parse(parseAt(text, nowMs)), ms, text);
});

test('--at: anything else → refused with examples', () => {
  const texts = [
    '',
    '2',
    '20260131',
    '2026-02-30',
    '2026-13-01',
    '2026-01-31 25:00',
    '-2h',
    'noon',
  ];
  for (const text of texts) assert.throws(() => parseAt(text, nowMs), /for --at: write/, text);
});
