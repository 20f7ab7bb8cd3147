import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { jsonProblem } from './json-problem.ts';

function problemOf(text: string): string {
  try {
    JSON.parse(text);
  } catch (error) {
    assert.ok(error instanceof SyntaxError);
    return jsonProblem(error);
  }
  return assert.fail('the text is JSON');
}

test('json: syntax error → described without quoting the text', () => {
  assert.equal(problemOf('{"JoinToken":SWMTKN-1-secret}'), "Unexpected token 'S'");
  assert.match(problemOf('{"Password":"secret'), /^Unterminated string in JSON at position \d+/);
  assert.equal(problemOf('secret'), "Unexpected token 's'");
  assert.match(problemOf('{"a":1} secret'), /^Unexpected non-whitespace character after JSON/);
});

test('property: a syntax error at any position → no part of the text in the description', async () => {
  const secret = 'hunter2';
  await fc.assert(
    fc.property(fc.nat({ max: 40 }), fc.constantFrom('', '}', '"', '\n', 'x'), (at, wrong) => {
      const text = `{"User": "ann", "Password": "${secret}", "n": 1}`;
      const broken = `${text.slice(0, at)}${wrong}${text.slice(at + 1)}`;
      try {
        JSON.parse(broken);
      } catch (error) {
        assert.ok(!/hunter|Passw|User/.test(jsonProblem(error as SyntaxError)));
      }
    }),
  );
});
