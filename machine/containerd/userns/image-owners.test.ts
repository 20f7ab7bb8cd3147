import assert from 'node:assert/strict';
import { chmod, chown, mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ownerObstacle } from './image-owners.ts';

test('owners in an image: a high one → an obstacle only if no id of the namespace may read', async (t) => {
  if (process.getuid?.() !== 0) return t.skip('only root gives files away');
  for (const [kind, uid, gid, mode, isObstacle] of [
    ['file', 65_536, 65_536, 0o640, true],
    ['file', 70_000, 0, 0o600, true],
    ['folder', 70_000, 70_000, 0o754, true],
    ['file', 70_000, 70_000, 0o644, false],
    ['file', 70_000, 65_535, 0o640, false],
    ['file', 65_535, 70_000, 0o600, false],
    ['folder', 70_000, 70_000, 0o755, false],
  ] as const) {
    await using root = await mkdtempDisposable(join(tmpdir(), 'shoal-owners-'));
    const path = join(root.path, 'app', 'a key');
    await mkdir(kind === 'folder' ? path : join(root.path, 'app'), { recursive: true });
    if (kind === 'file') await writeFile(path, '');
    await chown(path, uid, gid);
    await chmod(path, mode);
    const reason = `only the user ${uid}, which is above 65535, may read /app/a key in its image`;
    assert.equal(await ownerObstacle(root.path), isObstacle ? reason : '', `${uid}:${gid} ${mode}`);
  }
});
