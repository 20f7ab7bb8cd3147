import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { run } from './tools.ts';

const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache');
const skip =
  !existsSync(join(cache, 'shoal/actionlint/complete')) &&
  'actionlint is missing: run "infra/tools.sh actionlint true", which needs micromamba';

test('workflows: checked by actionlint → no findings', { skip }, async () => {
  const findings = await run(['infra/tools.sh', 'actionlint', 'actionlint']).catch(
    (error) => error.stdout + error.message,
  );
  assert.equal(findings, '');
});
