import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { runs } from '#test/support/runs';
import { CronExpression, cronExpression, expressionsMax, longestGapMs } from './cron-expression.ts';
import { plainCronForm } from './plain-form.ts';

function timesFrom(text: string, timezone: string, start: string, count: number): string[] {
  const expression = new CronExpression(text, timezone);
  const times: string[] = [];
  let ms = Date.parse(start);
  for (let index = 0; index < count; index++) {
    ms = expression.next(ms) ?? Number.NaN;
    times.push(new Date(ms).toISOString().slice(0, 16));
  }
  return times;
}

test('cron: an expression in a time zone → its local times', () => {
  assert.deepEqual(timesFrom('0 3 * * *', 'Europe/Berlin', '2026-01-01T02:00:00Z', 2), [
    '2026-01-02T02:00',
    '2026-01-03T02:00',
  ]);
  assert.deepEqual(timesFrom('@hourly', 'UTC', '2026-01-01T00:59:59.999Z', 1), [
    '2026-01-01T01:00',
  ]);
});

test('cron: a step from a start, spaces and tabs → the form that every cron reads, with the same times', () => {
  const cases = [
    ['0/15 * * * *', '0-59/15 * * * *'],
    [' 1,5/15\t2/6 3/10 jan/3 * \n', '1,5-59/15 2-23/6 3-31/10 jan-DEC/3 *'],
    ['0 0 * 2/5 1/2', '0 0 * 2-12/5 1-6/2'],
    ['0 0 * * MON/2', '0 0 * * MON-SAT/2'],
    [' @daily ', '@daily'],
    ['*/5  10-20/5 * * MON-FRI/2', '*/5  10-20/5 * * MON-FRI/2'],
  ] as const;
  const start = '2026-01-01T00:00:00Z';
  for (const [text, plain] of cases) {
    assert.equal(plainCronForm(text), plain);
    assert.deepEqual(timesFrom(text, 'UTC', start, 3), timesFrom(plain, 'UTC', start, 3));
  }
  assert.deepEqual(timesFrom('5/40 * * * *', 'UTC', start, 3), [
    '2026-01-01T00:05',
    '2026-01-01T00:45',
    '2026-01-01T01:05',
  ]);
});

test('cron: a day of the month and a day of the week → due on either', () => {
  assert.deepEqual(timesFrom('0 0 */2 * 1', 'UTC', '2026-01-10T00:00:00Z', 3), [
    '2026-01-11T00:00',
    '2026-01-12T00:00',
    '2026-01-13T00:00',
  ]);
});

test('cron: clocks go forward → a time that is left out comes right after the change', () => {
  assert.deepEqual(timesFrom('30 2 * * *', 'Europe/Berlin', '2026-03-28T12:00:00Z', 2), [
    '2026-03-29T01:00',
    '2026-03-30T00:30',
  ]);
});

test('cron: clocks go back → a time that comes twice is due once', () => {
  assert.deepEqual(timesFrom('30 2 * * *', 'Europe/Berlin', '2026-10-24T12:00:00Z', 2), [
    '2026-10-25T00:30',
    '2026-10-26T01:30',
  ]);
});

test('cron: other forms, and values out of range → refused with what to write', () => {
  const cases = [
    ['', /write minute, hour/],
    ['0 3 * *', /write minute, hour/],
    ['0 0 3 * * *', /write minute, hour/],
    ['2026-01-01T00:00:00', /write minute, hour/],
    [`${'1,'.repeat(200)}1 * * * *`, /write minute, hour/],
    ['61 * * * *', /"61 \* \* \* \*" is not a cron expression: Invalid value for minute/],
    ['@never', /"@never" is not a cron expression/],
  ] as const;
  for (const [text, reason] of cases) {
    assert.throws(() => new CronExpression(text, 'UTC'), reason, text);
  }
  for (const timezone of ['', 'Mars/Base', '+01:00']) {
    assert.throws(() => new CronExpression('@daily', timezone), /is not a time zone/, timezone);
  }
  assert.equal(new CronExpression('0 0 30 2 *', 'UTC').next(0), undefined);
});

const hourMs = 3_600_000;

test('cron: any start before a due time, also when clocks change → the same due time', async () => {
  const minute = fc.constantFrom('0', '30', '*/20', '15,45');
  const hour = fc.constantFrom('*', '0', '1', '2', '3', '*/2', '1-3');
  const zone = fc.constantFrom('Europe/Berlin', 'America/New_York', 'Australia/Lord_Howe');
  const change = fc.constantFrom(
    '2026-03-29T01:00:00Z',
    '2026-10-25T01:00:00Z',
    '2026-03-08T07:00:00Z',
    '2026-11-01T06:00:00Z',
    '2026-04-04T15:00:00Z',
    '2026-10-03T15:30:00Z',
  );
  const offset = fc.integer({ min: -4 * hourMs, max: 3 * hourMs });
  await fc.assert(
    fc.property(
      minute,
      hour,
      zone,
      change,
      offset,
      fc.double({ min: 0, max: 1, noNaN: true }),
      (m, h, timezone, at, fromMs, share) => {
        const text = `${m} ${h} * * *`;
        const expression = new CronExpression(text, timezone);
        const start = Date.parse(at) + fromMs;
        const next = expression.next(start) ?? 0;
        assert(next > start);
        const between = Math.floor(start + (next - 1 - start) * share);
        // A new expression, which remembers no answer.
        assert.equal(new CronExpression(text, timezone).next(between), next);
        assert.equal(expression.next(between), next);
      },
    ),
    { numRuns: runs(300) },
  );
});

test('cron: many different expressions → the oldest shared one is dropped', () => {
  const first = cronExpression('0 3 * * *', 'Europe/Berlin');
  assert.equal(cronExpression('0 3 * * *', 'Europe/Berlin'), first);
  assert.notEqual(cronExpression('0 3 * * *', 'UTC').next(0), first.next(0));
  for (let n = 0; n < expressionsMax; n++) {
    cronExpression(`${n % 60} ${Math.floor(n / 60) % 24} ${1 + Math.floor(n / 1_440)} * *`, 'UTC');
  }
  assert.notEqual(cronExpression('0 3 * * *', 'Europe/Berlin'), first);
});

test('cron: a shared expression, asked in any order → the answers of a new one', async () => {
  const startMs = Date.parse('2026-10-20T00:00:00Z');
  const minutes = fc.array(fc.nat(12 * 1_440), { maxLength: 20 });
  const property = fc.property(minutes, (all) => {
    for (const ms of all.map((minute) => startMs + minute * 60_000)) {
      const expected = new CronExpression('30 2 * * *', 'Europe/Berlin').next(ms);
      assert.equal(cronExpression('30 2 * * *', 'Europe/Berlin').next(ms), expected);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

test('longestGapMs: gaps within an hour, a day, a week and a year → the longest, in minutes', () => {
  const day = 24 * 60;
  const gaps = {
    '* * * * *': 1,
    '0,5,50 * * * *': 45,
    '*/10 0-2,20-23 * * *': 17 * 60 + 10,
    '15,45 9-17 * * 1-5': 2 * day + 15 * 60 + 30,
    '@monthly': 31 * day,
    '0 0 * 1-11 *': 32 * day,
    '0 0 29 2 *': 1_461 * day,
  };
  for (const [text, minutes] of Object.entries(gaps))
    assert.equal(longestGapMs(text) / 60_000, minutes, text);
});
