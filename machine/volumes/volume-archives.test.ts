import assert from 'node:assert/strict';
import {
  chmod,
  link,
  mkdir,
  readdir,
  readlink,
  stat,
  symlink,
  truncate,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { archiveOf, withBench } from './testing/archive-bench.ts';
import type { Volume } from './volumes.ts';

test('volume archives: backup, then restore into a new volume → the same files', () =>
  withBench(async (bench) => {
    const { mountpoint } = await bench.create('db');
    await mkdir(join(mountpoint, 'd'));
    await writeFile(join(mountpoint, 'd', 'f'), 'text');
    await link(join(mountpoint, 'd', 'f'), join(mountpoint, 'hard'));
    await symlink('/etc/passwd', join(mountpoint, 'soft'));
    await chmod(join(mountpoint, 'd', 'f'), 0o4750);
    await utimes(join(mountpoint, 'd', 'f'), 1000, 2000.5);
    await writeFile(Buffer.from(`${mountpoint}/\xff`, 'latin1'), '');
    await writeFile(join(mountpoint, 'sparse'), '');
    await truncate(join(mountpoint, 'sparse'), 1e9);
    await chmod(mountpoint, 0o2770);
    const archive = await bench.backup('db');
    assert.ok(archive.length < 1e6, 'holes take no space');

    assert.deepEqual(await bench.restore('copy', archive), []);
    assert.ok(bench.isSynced);
    const copy = await bench.volumes.inspect('copy');
    const at = (...names: string[]): string => join(copy.mountpoint, ...names);
    const file = await stat(at('d', 'f'));
    assert.deepEqual([file.mode & 0o7777, file.mtimeMs], [0o4750, 2_000_500]);
    assert.equal(file.ino, (await stat(at('hard'))).ino);
    assert.equal(await readlink(at('soft')), '/etc/passwd');
    const sparse = await stat(at('sparse'));
    assert.deepEqual([sparse.size, sparse.blocks < 100], [1e9, true]);
    assert.equal((await stat(at())).mode & 0o7777, 0o2770);
    const names = (each: Volume) => readdir(each.mountpoint, { encoding: 'buffer' });
    const [before, after] = [await names(await bench.volumes.inspect('db')), await names(copy)];
    assert.deepEqual(after.map(String).sort(), before.map(String).sort());
    assert.deepEqual((await readdir(dirname(copy.mountpoint))).sort(), ['_data', 'volume.json']);
  }));

test('restore: the volume has files → refused; forced → only the new files, owner included', () =>
  withBench(async (bench) => {
    const { mountpoint } = await bench.create('db');
    await mkdir(join(mountpoint, 'old'));
    await writeFile(join(mountpoint, 'old', 'f'), '');
    const archive = gzipSync(await archiveOf([{ name: 'new' }]));
    await assert.rejects(bench.restore('db', archive), /not empty: use --force/);
    assert.deepEqual(await readdir(mountpoint), ['old']);
    const before = await stat(mountpoint);
    await bench.restore('db', archive, true);
    assert.deepEqual(await readdir(mountpoint), ['new']);
    assert.equal((await stat(mountpoint)).ino, before.ino, 'containers see the new files');
  }));
