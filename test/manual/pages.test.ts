import assert from 'node:assert/strict';
import { test } from 'node:test';
import { code, plain, table } from './markdown.ts';
import { referencePages } from './pages.ts';

test('manual: the generated references → equal to what the source defines', () => {
  const stale = referencePages().filter(({ stored, current }) => stored !== current);
  const paths = stale.map(({ path }) => path).join(', ');
  assert.equal(stale.length, 0, `out of date: ${paths}; run "npm run docs"`);
});

test('manual: a help text with markup and line breaks → stays one cell of plain text', () => {
  const lines = table(['a', 'b'], [[code('x|y'), plain('<ip|name>[:port]\n  "0 * *"')]]);
  assert.equal(lines.split('\n')[2], '| `x\\|y` | \\<ip\\|name>\\[:port] "0 \\* \\*" |');
});
