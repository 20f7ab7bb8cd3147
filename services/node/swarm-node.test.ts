import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { NodeLock } from './lock/node-lock.ts';
import { removeMembership } from './membership/remove-membership.ts';
import { pathsOf } from './paths.ts';

test('node: leaves its swarm → its secrets are removed, encrypted or not; volumes stay', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-leave-'));
  try {
    const paths = pathsOf(join(folder, 'data'), join(folder, 'run'));
    const files = ['data/worker/dependencies', 'data/volumes/v1/file', 'run/secrets/container/0'];
    for (const file of [...files, 'data/swarm/state.json']) {
      await mkdir(dirname(join(folder, file)), { recursive: true });
      await writeFile(join(folder, file), '');
    }
    await removeMembership(paths, new NodeLock(paths.lock, seededRandom(1)));
    const left = await readdir(folder, { recursive: true, withFileTypes: true });
    assert.deepEqual(
      left.flatMap((entry) => (entry.isFile() ? [join(entry.parentPath, entry.name)] : [])),
      [join(folder, 'data/volumes/v1/file')],
    );
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
