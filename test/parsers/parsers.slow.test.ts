import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import type { Measured } from './measure.ts';
import { parserRows } from './table.ts';

/** Ten times the input may need ten times the work, and some more for sorting. */
const growthMax = 15;

async function measureAll(): Promise<ReadonlyMap<string, Measured>> {
  const program = join(import.meta.dirname, 'measure.ts');
  const args = ['--conditions=source', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const results = JSON.parse(stdout) as readonly Measured[];
  return new Map(results.map((measured) => [measured.name, measured]));
}

test('parsers: ten times the usual input → proportional work; above a limit → refused', async (t) => {
  const results = await measureAll();
  assert.equal(results.size, parserRows.length, 'row names are unique');
  for (const { name, refused } of parserRows) {
    await t.test(name, () => {
      const { usualWork = 0, largeWork = 0, refusal } = results.get(name) ?? {};
      const numbers = `${usualWork} steps at the usual size, ${largeWork} at ten times that`;
      assert.ok(usualWork > 0 && largeWork <= growthMax * usualWork, numbers);
      if (refused !== undefined) assert.match(refusal ?? 'it was accepted', refused.message);
    });
  }
});
