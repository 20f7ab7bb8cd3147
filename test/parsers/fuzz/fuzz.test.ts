import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { allRuns } from '#test/support/runs';
import type { Report } from './main.ts';

const inputsPerParser = process.env[allRuns] === undefined ? 20 : 100;

test('parsers: seeded inputs that expand → bounded work and memory, or a clean refusal', async (t) => {
  const program = join(import.meta.dirname, 'main.ts');
  const flags = ['--max-old-space-size=256', '--conditions=source'];
  const args = [...flags, program, String(inputsPerParser)];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  for (const { name, accepted, refused, mostWork, faults } of JSON.parse(stdout) as Report[]) {
    await t.test(name, () => {
      assert.deepEqual(faults, []);
      assert.ok(accepted > 0 && refused > 0 && mostWork > 0, 'the inputs reach both outcomes');
    });
  }
});
