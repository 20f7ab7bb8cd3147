import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { keptPaths, parseIgnoreFile } from './dockerignore.ts';

test('.dockerignore: patterns and exceptions → only the kept files and their parents', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'shoal-ignore-'));
  t.after(() => rm(root, { recursive: true }));
  const files = ['#a', 'A.LOG', 'ä.log', 'constructor', 'a/b/deps/x', 'a/b/deps/keep', 'out/y/z'];
  for (const file of files) {
    await mkdir(dirname(join(root, file)), { recursive: true });
    await writeFile(join(root, file), '');
  }
  const rules = parseIgnoreFile('#a\r\n ?.log \r\nconstructor\n**/deps\n./out/\n! **/keep');
  assert.deepEqual((await keptPaths(root, rules)).sort(), [
    '#a',
    'A.LOG',
    'a',
    'a/b',
    'a/b/deps',
    'a/b/deps/keep',
  ]);
});

test('.dockerignore: a malformed pattern → refused with its line', () => {
  assert.throws(() => parseIgnoreFile('a\n[b'), /line 2: invalid pattern \[b/);
});
