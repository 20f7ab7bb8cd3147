import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import dockerignore from '@balena/dockerignore';
import * as fc from 'fast-check';
import { runs } from '#test/support/runs';
import { ignoreRulesMax, keptPaths, parseIgnoreFile } from './dockerignore.ts';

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

test('.dockerignore: any pattern and path → the answer of a port of Docker’s matcher', async () => {
  const parts = fc.constantFrom('a', 'b', '/', '.', '*', '?', '**', '**/', '[ab]', '[^a]', '\\*');
  const patterns = fc.array(parts, { minLength: 1, maxLength: 6 }).map((each) => each.join(''));
  const names = fc.array(fc.constantFrom('a', 'b', 'ab', 'a.b', '*'), {
    minLength: 1,
    maxLength: 4,
  });
  const property = fc.property(patterns, names, (pattern, path) => {
    fc.pre(join('/', pattern) !== '/');
    const matcher = dockerignore.default({ ignorecase: false }).add(join('/', pattern));
    const expected = path.some((_, at) => matcher.ignores(path.slice(0, at + 1).join('/')));
    assert.equal(parseIgnoreFile(pattern).ignores(path.join('/')), expected);
  });
  await fc.assert(property, { seed: 1, numRuns: runs(20_000) });
});

test('.dockerignore: a pattern on which a RegExp backtracks for years → answered', () => {
  assert.equal(parseIgnoreFile(`${'*?'.repeat(40)}x`).ignores('a'.repeat(200)), false);
});

test('.dockerignore: too many patterns or wildcards → refused with the limit', () => {
  assert.throws(() => parseIgnoreFile('a\n'.repeat(ignoreRulesMax + 1)), /more than 5000 patterns/);
  assert.throws(() => parseIgnoreFile('*?'.repeat(20_000)), /line 1: .* more than 32768 bytes/);
  const rules = parseIgnoreFile('*?*?*?*x\n'.repeat(1_000));
  assert.throws(() => rules.ignores('a'.repeat(200)), /more than 300000 steps/);
});
