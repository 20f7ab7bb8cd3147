/** The syntax of a release's steps. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSteps } from './release-steps.ts';

test('steps: valid texts → their shares and times', () => {
  assert.deepEqual(parseSteps(' 10%:1m30s, 50% : manual,100%:1s\r\n'), [
    { percent: 10, durationMs: 90_000 },
    { percent: 50, durationMs: undefined },
    { percent: 100, durationMs: 1_000 },
  ]);
  assert.deepEqual(parseSteps('blue-green'), [{ percent: 0, durationMs: undefined }]);
  assert.deepEqual([parseSteps('none'), parseSteps('')], [[], []]);
});

test('steps: mistakes → an error that says what to write', () => {
  const many = Array.from({ length: 21 }, (_, index) => `${index + 1}%:1m`).join(',');
  const cases: readonly [string, RegExp][] = [
    ['Blue_Green', /did you mean blue-green\?/],
    ['canary', /"canary" is not a step: write blue-green, or steps/],
    ['10:5m', /is not a step/],
    ['10%:5m,', /"" is not a step/],
    ['10%:5m,blue-green', /is not a step/],
    ['10%', /say how long it holds.*10%:manual/],
    ['10%:5', /a duration from 1s to 168h/],
    ['10%:0s', /a duration from 1s to 168h/],
    ['10%:169h', /a duration from 1s to 168h/],
    ['0%:5m', /whole number from 1% to 100%/],
    ['2.5%:5m', /whole number from 1% to 100%/],
    ['101%:5m', /whole number from 1% to 100%/],
    ['50%:5m,50%:5m', /50% follows 50%/],
    [many, /21 steps, 20 are allowed/],
    ['x'.repeat(5_000), /^Error: .{0,150}$/],
  ];
  for (const [text, message] of cases) assert.throws(() => parseSteps(text), message, text);
});
