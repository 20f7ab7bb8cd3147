import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { pollSchedule } from './poll-schedule.ts';

/** Measures an operation that takes each of `actualMs` in turn, with polls that cost no time. */
function observe(actualMs: readonly number[]): { seenMs: number; polls: number } {
  const seen: number[] = [];
  let polls = 0;
  for (const ms of actualMs) {
    const { firstMs, periodMs } = pollSchedule(seen);
    polls = 1 + Math.max(0, Math.ceil((ms - firstMs) / periodMs));
    seen.push(firstMs + (polls - 1) * periodMs);
  }
  return { seenMs: seen.at(-1) ?? 0, polls };
}

describe('poll schedule', () => {
  test('fast or slow operation → at most 12 polls, and an error of 4% or 1 ms', () => {
    for (const ms of [3, 12, 80, 160, 550, 9_000]) {
      const { seenMs, polls } = observe([ms, ms, ms]);
      assert.ok(polls <= 12, `${polls} polls for ${ms} ms`);
      assert.ok(seenMs - ms <= Math.max(1, ms * 0.04), `${seenMs} for ${ms} ms`);
    }
  });

  test('a slow first sample → later samples are not held at its value', () => {
    assert.ok(observe([300, 100, 100, 100, 100]).seenMs <= 104);
  });
});
