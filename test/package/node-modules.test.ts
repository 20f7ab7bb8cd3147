/** `ensure_node_modules` of infra/node.sh, with an npm that only records its calls. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { mustRun } from '../e2e/support/command.ts';

const root = join(import.meta.dirname, '..', '..');

test('several commands start at once in a new checkout → npm runs once', async (t) => {
  const checkout = mkdtempSync(join(tmpdir(), 'shoal-node-modules-'));
  t.after(() => rmSync(checkout, { recursive: true }));
  for (const name of ['package.json', 'package-lock.json']) writeFileSync(join(checkout, name), '');
  const script = `ROOT=$0; source "$ROOT/infra/node.sh"; ROOT=$1
    npm() { echo "$1" >>calls; sleep 0.2; mkdir -p node_modules; }
    for _ in 1 2 3; do ensure_node_modules & done
    wait`;
  await mustRun('bash', ['-c', script, root, checkout]);
  assert.equal(readFileSync(join(checkout, 'calls'), 'utf8'), 'ci\n');
});

test('another command keeps the lock → says that it waits, then how to find the holder', async (t) => {
  const checkout = mkdtempSync(join(tmpdir(), 'shoal-node-modules-'));
  t.after(() => rmSync(checkout, { recursive: true }));
  const script = `ROOT=$0; source "$ROOT/infra/node.sh"; ROOT=$1 NPM_WAIT_SECONDS=0
    exec 8>"$ROOT/package.json"; flock 8
    ensure_node_modules`;
  await assert.rejects(
    mustRun('bash', ['-c', script, root, checkout]),
    /waiting for another command.*\n.*still locked after 0 s: see fuser /,
  );
});
