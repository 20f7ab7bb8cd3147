import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '../random.ts';
import { removeDurable, writeDurable } from './durable.ts';
import { systemDisk } from './system-disk.ts';
import { MemoryDisk } from './testing/memory-disk.ts';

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
    await writeDurable(systemDisk, path, 'all of it');
    assert.equal(await readFile(path, 'utf8'), 'all of it');
    assert.equal((await stat(path)).mode & 0o777, 0o600);
  }));

test('write: the temporary file is a symbolic link → its target is unchanged', () =>
  inFolder(async (folder) => {
    const [path, elsewhere] = [join(folder, 'secret'), join(folder, 'elsewhere')];
    await writeFile(elsewhere, 'before');
    await symlink(elsewhere, `${path}.tmp`);
    await writeDurable(systemDisk, path, 'new');
    assert.equal(await readFile(elsewhere, 'utf8'), 'before');
    assert.equal(await readFile(path, 'utf8'), 'new');
    await removeDurable(systemDisk, path);
    await assert.rejects(stat(path), { code: 'ENOENT' });
  }));

test('write: a power cut at any step → the old content or the new one; the new one once it resolved', async () => {
  const seen = new Set<string>();
  for (let seed = 0; seed < 200; seed++) {
    const random = seededRandom(seed);
    let stepsLeft = random.integer(9);
    const memory: MemoryDisk = new MemoryDisk({
      delay: async () => {
        if (stepsLeft-- === 0) memory.powerCut(random);
      },
    });
    memory.place('/d/file', 'old');
    const allowed = await writeDurable(memory.mount(), '/d/file', 'newer').then(
      () => ['newer'],
      () => ['old', 'newer'],
    );
    memory.powerCut(random);
    const content = Buffer.from(memory.contentOf('/d/file')).toString();
    assert.ok(allowed.includes(content), `seed ${seed}: ${content}`);
    seen.add(`${content} of ${allowed.length}`);
  }
  assert.equal(seen.size, 3);
});

test('write: the disk is full → the old content stays, and the partial file is removed', async () => {
  const memory = new MemoryDisk({ capacityBytes: 5 });
  memory.place('/d/file', 'old');
  await assert.rejects(writeDurable(memory.mount(), '/d/file', 'newer'), { code: 'ENOSPC' });
  assert.deepEqual(memory.paths(), ['/d/file']);
  assert.equal(String(await memory.mount().read('/d/file')), 'old');
});

test('write: a power cut after the first files of a new directory → each acknowledged one survives', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const memory = new MemoryDisk();
    const disk = memory.mount();
    const paths = ['/data/records/a', '/data/records/b'];
    const first = await Promise.race(
      paths.map((path) => writeDurable(disk, path, 'x').then(() => path)),
    );
    memory.powerCut(seededRandom(seed));
    assert.ok(memory.paths().includes(first), `seed ${seed}`);
  }
});

test('write: a second write begins at any step of the first → both succeed; the file is never torn', async () => {
  for (let beginAt = 1; beginAt <= 7; beginAt++) {
    let steps = 0;
    let second: Promise<void> | undefined;
    const seen = new Set<string>();
    const memory: MemoryDisk = new MemoryDisk({
      delay: async () => {
        seen.add(Buffer.from(memory.contentOf('/d/file')).toString());
        if (++steps === beginAt) second = writeDurable(disk, '/d/file', 'second');
      },
    });
    memory.place('/d/file', 'old');
    const disk = memory.mount();
    await writeDurable(disk, '/d/file', 'first');
    await second;
    assert.deepEqual([...seen], ['old', 'first', 'second']);
  }
});

test('write: the rename fails → the old content stays, and the temporary file is removed', async () => {
  const memory = new MemoryDisk();
  memory.place('/d/file', 'old');
  memory.failNext('rename', /tmp$/, 'ENOSPC');
  await assert.rejects(writeDurable(memory.mount(), '/d/file', 'newer'), { code: 'ENOSPC' });
  assert.deepEqual(memory.paths(), ['/d/file']);
});

test('write: a relative path with new directories → written; removal without the directory → done', () =>
  inFolder(async (folder) => {
    await writeDurable(systemDisk, relative('.', join(folder, 'a/b/c/file')), 'text');
    assert.equal(await readFile(join(folder, 'a/b/c/file'), 'utf8'), 'text');
    await removeDurable(systemDisk, join(folder, 'none/file'));
  }));
