import assert from 'node:assert/strict';
import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { followInside } from './mount-source.ts';

test('followInside: any links → where the kernel gets, and never out of the directory', async (t) => {
  const outside = await realpath(await mkdtemp(join(tmpdir(), 'shoal-links-')));
  t.after(() => rm(outside, { recursive: true }));
  const top = join(outside, 'top');
  await mkdir(join(top, 'd'), { recursive: true });
  for (const path of ['f', 'top/f', 'top/d/f']) await writeFile(join(outside, path), '');
  const names = fc.constantFrom('..', 'd', 'f', 'a', 'b', 'top');
  const ways = fc.array(names, { minLength: 1, maxLength: 3 }).map((all) => all.join('/'));
  const targets = fc.oneof(
    { arbitrary: ways, weight: 4 },
    ways.map((way) => `${outside}/${way}`),
  );
  let followed = 0;
  const property = fc.property(targets, targets, async (a, b) => {
    for (const [name, target] of Object.entries({ a, 'd/b': b })) {
      await rm(join(top, name), { force: true });
      await symlink(target, join(top, name));
    }
    for (const path of ['a', 'a/f', 'd/b']) {
      const found = await followInside(top, path);
      const real = await realpath(join(top, path)).catch(() => undefined);
      if (found === undefined) continue;
      assert.ok(!found.split('/').includes('..'));
      if (real !== undefined) assert.equal(join(top, found), real, `${path}: ${++followed}`);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
  assert.ok(followed > 0);
});
