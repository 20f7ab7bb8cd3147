import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isShownOutput } from './output.ts';

const shown = `ID             NAME         NODE   STATE
v8xns9a7x4r6   shop_web.1   w1     Running 6 seconds ago
…
m1 is the leader: …
Deployment 2 has changed 1 of 3 services (6s).
Next: 2027-01-03T03:00:00Z
`;
const printed = shown.replace('…\n', '').replace('…', 'term 2');

function accepts(text: string, replacement: string): boolean {
  assert.ok(printed.includes(text), text);
  return isShownOutput(shown, printed.replace(text, replacement), ['m1', 'w1']);
}

test('shown output: other ids, times, spacing or placement, and left-out text → accepted', () => {
  for (const [text, replacement] of [
    ['v8xns9a7x4r6', 'abcdefghijkl'],
    ['6 seconds', 'about a minute'],
    ['(6s)', '(1m 12s)'],
    ['01-03T', '11-30T'],
    ['   STATE\n', ' STATE \r\n\n'],
    ['w1', 'm1'],
    ['ago\n', 'ago\none\ntwo\n'],
    ['term 2', 'term 3'],
  ] as const) {
    assert.ok(accepts(text, replacement), replacement);
  }
});

test('shown output: another word, number, line or node → refused', () => {
  for (const [text, replacement] of [
    ['Running', 'Starting'],
    ['services', 'networks'],
    ['1 of 3', '2 of 3'],
    ['shop_web.1', 'shop_web_1'],
    ['v8xns9a7x4r6', 'v8xns9a7'],
    ['6 seconds', 'long'],
    ['STATE', 'STATE   ERROR'],
    ['ID ', 'WARNING\nID '],
    ['Z\n', 'Z\nWARNING\n'],
    ['m1 is the leader: term 2\n', ''],
    ['m1 is', 'w1 is'],
    ['w1', 'w2'],
  ] as const) {
    assert.ok(!accepts(text, replacement), replacement);
  }
});

test('shown output: none → the command must print nothing', () => {
  assert.ok(isShownOutput('', '\n', []));
  assert.ok(!isShownOutput('', 'WARNING\n', []));
});
