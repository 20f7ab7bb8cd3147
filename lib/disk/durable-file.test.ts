import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { removeDurable, writeDurable } from './durable-file.ts';

async function inFolder(body: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-durable-'));
  try {
    await body(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

test('write: a leftover temporary file is world-readable → only the owner can read the new file', () =>
  inFolder(async (folder) => {
    const path = join(folder, 'secret');
    await writeFile(`${path}.tmp`, 'half of it', { mode: 0o644 });
    await writeDurable(path, 'all of it');
    assert.equal(await readFile(path, 'utf8'), 'all of it');
    assert.equal((await stat(path)).mode & 0o777, 0o600);
  }));

test('write: the temporary file is a symbolic link → its target is unchanged', () =>
  inFolder(async (folder) => {
    const [path, elsewhere] = [join(folder, 'secret'), join(folder, 'elsewhere')];
    await writeFile(elsewhere, 'before');
    await symlink(elsewhere, `${path}.tmp`);
    await writeDurable(path, 'new');
    assert.equal(await readFile(elsewhere, 'utf8'), 'before');
    assert.equal(await readFile(path, 'utf8'), 'new');
    await removeDurable(path);
    await assert.rejects(stat(path), { code: 'ENOENT' });
  }));
