import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadCompose } from './load.ts';

test('aliases that multiply → refused before they fill the memory', () => {
  const levels = Array.from({ length: 9 }, (_, i) => {
    const item = i === 0 ? 'x' : `*a${i - 1}`;
    return `x-${i}: &a${i} [${Array(10).fill(item).join(', ')}]`;
  });
  const text = `${levels.join('\n')}\nservices: {a: {image: b}}\n`;
  const sources = {
    variable: () => undefined,
    resolvePath: (path: string) => path,
    readFile: () => assert.fail(),
  };
  assert.throws(() => loadCompose([{ name: '1.yml', text }], sources), {
    code: 'invalid_argument',
    message: /more than 300000 steps/,
  });
});
