import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, run } from './tools.ts';

test('the launcher: --env-file names a file of another machine → the program gets it', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-launcher-'));
  t.after(() => rmSync(folder, { recursive: true }));
  cpSync(join(root, 'infra/commands'), join(folder, 'infra/commands'), { recursive: true });
  mkdirSync(join(folder, 'dist/services/cli'), { recursive: true });
  writeFileSync(join(folder, 'dist/services/cli/main.js'), 'console.log(...process.argv.slice(2))');
  const command = [join(folder, 'infra/commands/shoal'), '--env-file', 'missing.env'];
  assert.equal(await run(command, { SHOAL_NODE: process.execPath }), '--env-file missing.env\n');
});
