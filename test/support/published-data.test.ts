import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { publishedData } from './published-data.ts';

test('published data: no ../shared → skipped; one without the data → an error', (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'shoal-published-'));
  t.after(() => rmSync(parent, { recursive: true }));
  const [checkout, folder] = [join(parent, 'checkout'), join(parent, 'shared/oracle/stacks')];
  mkdirSync(checkout);
  assert.throws(() => publishedData('stacks', checkout), /is no checkout/);
  writeFileSync(join(checkout, 'package.json'), '{}');
  assert.match(`${publishedData('stacks', checkout).skip}`, /is not at/);
  mkdirSync(folder, { recursive: true });
  assert.throws(() => publishedData('stacks', checkout), /has no test data/);
  assert.throws(() => publishedData('porcupine', checkout), /has no test data/);
  writeFileSync(join(folder, 'compose.yml'), '');
  assert.deepEqual(publishedData('stacks', checkout), { folder, skip: false });
});
