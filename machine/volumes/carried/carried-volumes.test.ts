import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmod,
  copyFile,
  mkdir,
  open,
  readdir,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { sha256Hex } from '#lib/sha256';
import type { Owner } from '#model/files/archive';
import { withBench } from '../testing/archive-bench.ts';
import { archiveOf, asRoot, volumeIn } from '../testing/carried-bench.ts';
import { readMark, writeMark } from './marks.ts';
import { overwrite } from './overwrite.ts';

test(
  'carried volumes: edits and a rollback → followed, with modes, until a program writes',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      const [first, second] = [{ index: '1', 'css/a': 'a' }, { index: '2' }];
      for (const files of [first, second, first]) {
        await volume.start(files);
        assert.deepEqual(await volume.files(), files);
      }
      assert.equal((await stat(volume.at('css/a'))).mode & 0o777, 0o640);
      // Neither counts as writing.
      await mkdir(volume.at('cache'));
      await chmod(volume.at('index'), 0o600);
      const taken = sha256Hex(archiveOf(first));
      assert.deepEqual(await volume.state(), { taken, declined: '', isWritten: false });

      await writeFile(volume.at('cache/upload'), 'data');
      await volume.start(second);
      assert.deepEqual(await volume.files(), { ...first, 'cache/upload': 'data' });
      const declined = sha256Hex(archiveOf(second));
      assert.deepEqual(await volume.state(), { taken, declined, isWritten: true });
      await volume.start(first);
      assert.deepEqual(await volume.state(), { taken, declined: '', isWritten: true });
    }),
);

test(
  'carried volumes: any starts and writes → no data is lost, and no edit without a trace',
  asRoot,
  () => {
    const names = fc.constantFrom('a', 'b', 'c');
    const steps = fc.oneof(
      fc.record({ start: fc.dictionary(names, fc.constantFrom('1', '2'), { minKeys: 1 }) }),
      fc.record({ write: names }),
      fc.record({ remove: names }),
    );
    let count = 0;
    return withBench((bench) => {
      const property = fc.property(fc.array(steps, { maxLength: 6 }), async (all) => {
        const volume = await volumeIn(bench, `v${count++}`);
        for (const step of all) {
          if ('write' in step) await writeFile(volume.at(step.write), 'data');
          if ('remove' in step) await rm(volume.at(step.remove), { force: true });
          if (!('start' in step)) continue;
          const before = await volume.files();
          await volume.start(step.start);
          const [after, state] = [await volume.files(), await volume.state()];
          const digest = sha256Hex(archiveOf(step.start));
          if (Object.values(before).includes('data')) assert.deepEqual(after, before);
          if (!state?.isWritten) assert.deepEqual(after, { ...step.start });
          assert.ok([state?.taken, state?.declined].includes(digest));
        }
      });
      return fc.assert(property, { seed: 1, numRuns: 40 });
    });
  },
);

test(
  'carried volumes: a reader starts before the writer → the files pass to the writer, and stay',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      const ownerAfter = async (user: Owner, writes: boolean): Promise<number> => {
        await volume.start({ a: '1' }, { user, mounts: [{ subpath: '', writes }] });
        return (await stat(volume.at('a'))).uid;
      };
      assert.equal(await ownerAfter([101, 101], false), 0);
      assert.equal(await ownerAfter([1000, 1000], true), 1000);
      assert.equal(await ownerAfter([0, 0], true), 1000);
      assert.equal(await ownerAfter([33, 33], true), 1000);
    }),
);

test(
  'carried volumes: a missing subpath → made for the user, and never outside the volume',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      const start = (subpath: string) =>
        volume.start(undefined, { user: [999, 70], mounts: [{ subpath, writes: true }] });
      await start('db/main');
      const { uid, gid } = await stat(volume.at('db/main'));
      assert.deepEqual([uid, gid, (await stat(volume.at('db'))).uid], [999, 70, 0]);
      await symlink(bench.directory, volume.at('away'));
      await start('away/planted');
      assert.deepEqual(await readdir(bench.directory), ['volumes']);
    }),
);

test(
  'carried volumes: an edit → mounted folders and unchanged files stay, and kinds can change',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      const inodes = (): Promise<number[]> =>
        Promise.all(['css', 'same'].map(async (path) => (await stat(volume.at(path))).ino));
      await volume.start(
        { same: '1', 'css/a': '1', 'x/a': '1', y: '1', 'old/a': '1' },
        { user: [0, 0] },
      );
      const before = await inodes();
      const edited = { same: '1', 'css/b': '2', x: '2', 'y/a': '2' };
      await volume.start(edited, { user: [33, 33] });
      assert.deepEqual([await volume.files(), await inodes()], [edited, before]);
      assert.deepEqual((await readdir(volume.at(''))).sort(), ['css', 'same', 'x', 'y']);
    }),
);

test(
  'carried volumes: a crash during an edit → the next start finishes it, and removes nothing',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      await volume.start({ a: '1', b: '1' });
      await writeMark(volume.at(''), { ...(await readMark(volume.at(''))), isUpdating: true });
      await writeFile(volume.at('a'), '2');
      await writeFile(volume.at('upload'), 'data');
      await volume.start({ a: '2', b: '2' });
      assert.deepEqual(await volume.files(), { a: '2', b: '2', upload: 'data' });
      await volume.start({ a: '3' });
      assert.deepEqual(await volume.files(), { a: '2', b: '2', upload: 'data' });
    }),
);

test('carried volumes: a file was copied in on another node → refused, until it is here', () =>
  withBench(async (bench) => {
    const volume = await volumeIn(bench);
    const use = { isCopiedIn: true, mounts: [{ subpath: 'model', writes: false }] };
    await assert.rejects(volume.start(undefined, use), /is empty on this node.*volume restore/);
    await writeFile(volume.at('model'), 'weights');
    await volume.start(undefined, use);
    assert.deepEqual(await volume.files(), { model: 'weights' });
  }));

test(
  'carried volumes: edits while a task holds the file → its writes arrive, and outlast a crash',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      await volume.start({ a: 'one' });
      const held = await open(volume.at('a'), 'a');
      for (const a of ['longer', '2']) await volume.start({ a });
      await held.write('+row').finally(() => held.close());
      await writeMark(volume.at(''), { ...(await readMark(volume.at(''))), isUpdating: true });
      await volume.start({ a: '3' }, { mounts: [{ subpath: 'a', writes: true }] });
      assert.deepEqual(await volume.files(), { a: '2+row' });
    }),
);

test('carried volumes: an edit fails halfway → later writes count as data', asRoot, () =>
  withBench(async (bench) => {
    const volume = await volumeIn(bench);
    await volume.start({ a: '1' });
    await mkdir(volume.at('b/obstacle'), { recursive: true });
    await assert.rejects(volume.start({ a: '2', b: '2' }));
    assert.equal((await volume.state())?.isWritten, false);
    await writeFile(volume.at('a'), 'data');
    await volume.start({ a: '3' });
    assert.deepEqual(await volume.files(), { a: 'data' });
  }),
);

test('carried volumes: a changed file, a link or a running program → not overwritten', (t) =>
  withBench(async (bench) => {
    const { at } = await volumeIn(bench);
    const outcome = (name: string): Promise<string> =>
      overwrite(Buffer.from(at(name)), Buffer.from('new'), 'file 0');
    await copyFile('/bin/sh', at('sh'));
    await symlink('sh', at('link'));
    assert.deepEqual([await outcome('sh'), await outcome('link')], ['changed', 'unfit']);
    const child = spawn(at('sh'));
    t.after(() => child.kill());
    await once(child, 'spawn');
    assert.equal(await outcome('sh'), 'unfit');
  }));

test(
  'carried volumes: newer tasks are gone → the earlier files, except after a job or a write',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      const restored = async (overrulesJob = false): Promise<string | undefined> => {
        await volume.restore({ a: '1' }, overrulesJob);
        return (await volume.files()).a;
      };
      await volume.start({ a: '2' }, { isFromJob: true });
      assert.deepEqual([await restored(), await restored(true)], ['2', '1']);
      await volume.start({ a: '2' }, { isFromJob: true });
      await volume.start({ a: '2' });
      assert.equal(await restored(), '1');
      await volume.start({ a: '2' });
      await writeFile(volume.at('upload'), 'data');
      assert.deepEqual([await restored(), (await volume.state())?.declined], ['2', '']);
    }),
);

test(
  'carried volumes: a write just before the freeze → it stays, and so do all files',
  asRoot,
  (t) =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      await volume.start({ a: '1', b: '1' });
      await volume.run('old');
      const { containers } = bench.runtime;
      const { pause } = containers;
      const { mock } = t.mock.method(containers, 'pause', async (id: string) => {
        await writeFile(volume.at('b'), 'data');
        await pause(id);
      });
      await volume.start({ a: '2' });
      assert.deepEqual(await volume.files(), { a: '1', b: 'data' });
      assert.equal((await volume.state())?.declined, sha256Hex(archiveOf({ a: '2' })));
      assert.equal((await containers.inspect('old'))?.state, 'running');
      assert.deepEqual(volume.fences.operationIds, []);
      await volume.start({ a: '3' });
      assert.equal(mock.callCount(), 1, 'a volume with data freezes no container');
    }),
);

test(
  'carried volumes: an edit removes files that a task holds → they stay for its writes',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      await volume.start({ a: '1', open: '1', mounted: '1', read: '1' });
      await volume.run('writer', 'mounted');
      await volume.run('reader', 'read', ['ro']);
      const [writing, reading] = [
        await open(volume.at('open'), 'a'),
        await open(volume.at('read')),
      ];
      await volume.start({ a: '2' });
      await writing.write('+row');
      await Promise.all([writing.close(), reading.close()]);
      await bench.runtime.containers.stop('writer', 0, 'kill');
      await volume.restore({ a: '2' });
      assert.deepEqual(await volume.files(), { a: '2', open: '1+row', mounted: '1' });
    }),
);

test('carried volumes: a held file is released unchanged → the edit is completed', asRoot, () =>
  withBench(async (bench) => {
    const volume = await volumeIn(bench);
    await volume.start({ a: '1', held: '1' });
    await volume.run('old', 'held');
    await assert.rejects(
      volume.start({ a: '2', 'held/b': '2' }),
      /"held" for writing, so a folder/,
    );
    assert.deepEqual(await volume.files(), { a: '1', held: '1' });
    await volume.start({ a: '2' });
    await bench.runtime.containers.stop('old', 0, 'kill');
    await volume.restore({ a: '2' });
    assert.deepEqual(await volume.files(), { a: '2' });
    const taken = sha256Hex(archiveOf({ a: '2' }));
    assert.deepEqual(await volume.state(), { taken, declined: '', isWritten: false });
  }),
);

test(
  'carried volumes: the daemon dies in an edit, and a task then writes → the write stays',
  asRoot,
  (t) =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      await volume.start({ a: '1' });
      await volume.run('old');
      t.mock.method(volume.disk, 'syncFileSystem', () => Promise.reject(new Error('died')), {
        times: 1,
      });
      await assert.rejects(volume.start({ a: '2' }), /died/);
      await writeFile(volume.at('a'), 'data');
      await volume.start({ a: '2' });
      assert.deepEqual(await volume.files(), { a: 'data' });
    }),
);

test(
  'carried volumes: new files → added after the thaw, and never over one of a task',
  asRoot,
  (t) =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      await volume.start({ a: '1' });
      await volume.run('old');
      const { containers } = bench.runtime;
      const { resume } = containers;
      t.mock.method(
        containers,
        'resume',
        async (id: string) => {
          assert.deepEqual(await volume.files(), { a: '2' });
          await writeFile(volume.at('c'), 'data');
          await resume(id);
        },
        { times: 1 },
      );
      await volume.start({ a: '2', b: '2', c: '2' });
      assert.deepEqual(await volume.files(), { a: '2', b: '2', c: 'data' });
      assert.equal((await volume.state())?.isWritten, true);
    }),
);

test(
  'carried volumes: unwritten → only between the first archive and the first write',
  asRoot,
  () =>
    withBench(async (bench) => {
      const volume = await volumeIn(bench);
      assert.equal(await volume.isUnwritten(), false);
      await volume.start({ index: '1' });
      assert.equal(await volume.isUnwritten(), true);
      await writeFile(volume.at('index'), '2');
      assert.equal(await volume.isUnwritten(), false);
    }),
);

test(
  'carried volumes: root and a project with an owner → its files, until a writer has a user',
  asRoot,
  () =>
    withBench(async (bench) => {
      const [filled, empty] = [await volumeIn(bench), await volumeIn(bench, 'empty')];
      const ownersAfter = async (user: Owner, projectOwner?: Owner): Promise<number[]> => {
        await filled.start({ a: '1' }, { user, projectOwner });
        await empty.start(undefined, { user, projectOwner });
        return [(await stat(filled.at('a'))).uid, (await stat(empty.at(''))).uid];
      };
      assert.deepEqual(await ownersAfter([0, 0]), [0, 0]);
      assert.deepEqual(await ownersAfter([0, 0], [1000, 100]), [1000, 1000]);
      await filled.restore({ a: '2' });
      assert.deepEqual(await ownersAfter([0, 0]), [1000, 1000]);
      assert.deepEqual(await ownersAfter([33, 33], [1000, 100]), [33, 33]);
      assert.deepEqual(await ownersAfter([0, 0], [1000, 100]), [33, 33]);
    }),
);
