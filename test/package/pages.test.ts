import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from './tools.ts';

test('manual: the package on a new machine → apt update comes first', () => {
  const docs = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' });
  const pages = docs.filter((name) => name.endsWith('.md')).map((name) => join('docs', name));
  const bare = /(?<!apt(-get)? update( && |\n)(sudo )?)apt(-get)? install \.\/shoal_\*/;
  assert.deepEqual(
    ['README.md', ...pages].filter((page) => bare.test(readFileSync(join(root, page), 'utf8'))),
    [],
  );
});
