import assert from 'node:assert/strict';
import { test } from 'node:test';
import { outcomeTest, parseOutcomeFilter } from './outcome-filter.ts';

function lineOf(status: number, durationMs: number, wait = '-'): string {
  const request = [1, 'a.test', 'GET', '/",500,1,9999,"', '192.0.2.1', '-', '1', '1.1'];
  return JSON.stringify([...request, status, 512, durationMs, '<NOSRV>', wait]);
}

test('outcomeTest: codes, classes and a duration → the lines that match both', () => {
  for (const [statuses, slowerThan, line, isMatch] of [
    ['404, 5XX', undefined, lineOf(404, 0), true],
    ['404, 5XX', undefined, lineOf(599, 0), true],
    ['404, 5XX', undefined, lineOf(400, 0), false],
    ['0', undefined, lineOf(-1, 0), true],
    ['0', undefined, lineOf(503, 0, 'abandoned'), true],
    ['5xx', undefined, lineOf(503, 0, 'abandoned'), false],
    [undefined, '1s', lineOf(200, 1000), false],
    [undefined, '1s', lineOf(200, 1001), true],
    [undefined, '1.9ms', lineOf(200, 2), true],
    ['5xx', '1s', lineOf(200, 1001), false],
    ['5xx', '1s', lineOf(500, 1), false],
    ['0', undefined, '[1,"damaged', false],
  ] as const) {
    assert.equal(outcomeTest(parseOutcomeFilter(statuses, slowerThan))?.(line), isMatch, line);
  }
  assert.equal(outcomeTest(parseOutcomeFilter(undefined, undefined)), undefined);
});

test('parseOutcomeFilter: a value that would select nothing or everything → refused', () => {
  for (const text of ['', '5', '50x', '600', '0xx', '5xx,', '>=500', '4040']) {
    assert.throws(() => parseOutcomeFilter(text, undefined), /invalid status/, text);
  }
  for (const text of ['', '1', '0', '0s', '500us', '-1s', '1001h']) {
    assert.throws(() => parseOutcomeFilter(undefined, text), /invalid duration/, text);
  }
});
