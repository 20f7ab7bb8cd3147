import assert from 'node:assert/strict';
import { readdir, stat, symlink, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { withBench } from '../testing/archive-bench.ts';
import { asRoot, runContainer, volumeIn } from '../testing/carried-bench.ts';

test(
  'mount points: any mounts and edits → the edits arrive, and no mount loses its file',
  asRoot,
  () => {
    const names = ['a', 'b', 'd/c'];
    const archives = fc.dictionary(fc.constantFrom(...names), fc.constantFrom('', '1', '2'));
    const steps = fc.array(fc.tuple(archives, fc.subarray(names), fc.boolean()), { maxLength: 4 });
    let count = 0;
    return withBench((bench) => {
      const property = fc.property(steps, async (all) => {
        const volume = await volumeIn(bench, `v${count++}`);
        const inodes = new Map<string, number>();
        for (const [files, points, staysRunning] of all) {
          await volume.start({ ...files, index: '' });
          const mounts = volume.mountsWith(points);
          await volume.provide(mounts);
          const empty = Object.fromEntries([...inodes.keys(), ...points].map((path) => [path, '']));
          const found = await volume.files();
          for (const path of names)
            assert.equal(found[path] ?? empty[path] ?? '', files[path] ?? '', path);
          for (const [path, inode] of inodes)
            assert.equal((await stat(volume.at(path))).ino, inode);
          assert.equal((await volume.state())?.isWritten, false);
          if (!staysRunning) continue;
          await runContainer(bench, `c${count++}`, mounts);
          for (const path of points) inodes.set(path, (await stat(volume.at(path))).ino);
        }
      });
      return fc.assert(property, { seed: 1, numRuns: 25 });
    });
  },
);

test(
  'mount points: made under 0.6.0, which declined an edit → it arrives, and they are remembered',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      await volume.start({ index: '1', covered: '' });
      await writeFile(volume.at('.env'), '');
      await volume.start({ index: '2', covered: '' });
      await runContainer(bench, 'old', volume.mountsWith(['.env', 'covered']));
      volume.restartDaemon();
      await volume.restore({ index: '2', covered: '' });
      assert.deepEqual(await volume.files(), { '.env': '', covered: '', index: '2' });
      await bench.runtime.containers.stop('old', 0, 'kill');
      await bench.runtime.containers.remove('old');
      assert.equal(await volume.isUnwritten(), true);
    }),
);

test('mount points: a program writes to one, or adds another empty file → data', asRoot, () =>
  withBench(async (bench) => {
    for (const [path, text] of Object.entries({ '.env': 'A=1', installed: '' })) {
      const volume = await volumeIn(bench, `v${path}`);
      await volume.start({ index: '1' });
      await volume.provide(volume.mountsWith(['.env']));
      await writeFile(volume.at(path), text);
      await volume.start({ index: '2' });
      assert.deepEqual(await volume.files(), { '.env': '', index: '1', [path]: text });
    }
  }),
);

test('mount points: behind a link → made at its target, and never outside the volume', asRoot, () =>
  withBench(async (bench) => {
    const volume = await volumeIn(bench);
    await volume.start({ 'v1/index': '1' });
    const links = { now: 'v1', up: '../../..', away: bench.directory };
    for (const [name, target] of Object.entries(links)) await symlink(target, volume.at(name));
    await volume.provide(volume.mountsWith(['now/key', 'up/key', 'away/key']));
    const listed = [volume.at(''), volume.at('v1'), bench.directory].map((path) => readdir(path));
    assert.deepEqual(await Promise.all(listed), [
      ['away', 'now', 'up', 'v1'],
      ['index', 'key'],
      ['volumes'],
    ]);
  }),
);
