import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { type TestContext, test } from 'node:test';
import { Mount } from '#proto/gen/containerd/types';
import { fillPlainSnapshot, InitLayer } from './init-layer.ts';

async function snapshotter(context: TestContext): Promise<string> {
  const root = await mkdtemp(`${tmpdir()}/shoal-init-`);
  context.after(() => rm(root, { recursive: true }));
  await mkdir(`${root}/snapshots`);
  return root;
}

test('init layer: it cannot be written at first → an error, and later one layer above the image and one below', async (context) => {
  const root = await snapshotter(context);
  const [upper, lower] = [`upperdir=${root}/snapshots/2/fs`, `lowerdir=${root}/snapshots/1/fs`];
  const mounts = [Mount.create({ type: 'overlay', options: [upper, lower] })];
  const layer = new InitLayer();
  await writeFile(`${root}/shoal-init`, '');
  await assert.rejects(layer.addTo(mounts), /EEXIST/);
  await rm(`${root}/shoal-init`);
  for (const each of [layer, new InitLayer()]) {
    const [mount] = await each.addTo(mounts);
    const layers = ['../shoal-top', '1/fs', '../shoal-init'].map(
      (name) => `${root}/snapshots/${name}`,
    );
    assert.deepEqual(mount?.options, [upper, `lowerdir=${layers.join(':')}`]);
  }
  assert.deepEqual(await readdir(`${root}/shoal-top`), ['dev', 'proc', 'sys']);
  assert.equal(await readlink(`${root}/shoal-init/etc/mtab`), '/proc/mounts');
});

test('init layer: a plain snapshot with links that lead out → nothing is written outside, and /dev is a directory', async (context) => {
  const root = await snapshotter(context);
  const source = `${root}/snapshots`;
  for (const name of ['etc', 'dev']) await symlink(root, `${source}/${name}`);
  await symlink(`${root}/absent`, `${source}/.dockerenv`);
  await fillPlainSnapshot([Mount.create({ type: 'bind', source })]);
  assert.deepEqual(await readdir(root), ['snapshots']);
  assert.deepEqual((await readdir(source)).sort(), ['.dockerenv', 'dev', 'etc', 'proc', 'sys']);
  assert.deepEqual(await readdir(`${source}/dev`), []);
});
