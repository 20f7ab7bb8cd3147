import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { type TestContext, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { Mount } from '#proto/gen/containerd/types';
import { fillPlainSnapshot, InitLayer } from './init-layer.ts';

async function snapshotter(context: TestContext): Promise<string> {
  const root = await mkdtemp(`${tmpdir()}/shoal-init-`);
  context.after(() => rm(root, { recursive: true }));
  await mkdir(`${root}/snapshots`);
  return root;
}

test('init layer: it cannot be written at first → left out, and later the lowest layer', async (context) => {
  const root = await snapshotter(context);
  const [upper, lower] = [`upperdir=${root}/snapshots/2/fs`, `lowerdir=${root}/snapshots/1/fs`];
  const mounts = [Mount.create({ type: 'overlay', options: [upper, lower] })];
  const layer = new InitLayer(nullLogger);
  await writeFile(`${root}/shoal-init`, '');
  assert.deepEqual(await layer.addTo(mounts), mounts);
  await rm(`${root}/shoal-init`);
  for (const each of [layer, new InitLayer(nullLogger)]) {
    const [mount] = await each.addTo(mounts);
    assert.deepEqual(mount?.options, [upper, `${lower}:${root}/snapshots/../shoal-init`]);
  }
  assert.equal(await readlink(`${root}/shoal-init/etc/mtab`), '/proc/mounts');
});

test('init layer: a plain snapshot with links that lead out → nothing is written outside', async (context) => {
  const root = await snapshotter(context);
  const source = `${root}/snapshots`;
  await symlink(root, `${source}/etc`);
  await symlink(`${root}/absent`, `${source}/.dockerenv`);
  await fillPlainSnapshot([Mount.create({ type: 'bind', source })]);
  assert.deepEqual(await readdir(root), ['snapshots']);
  assert.deepEqual((await readdir(source)).sort(), ['.dockerenv', 'dev', 'etc', 'proc', 'sys']);
});
