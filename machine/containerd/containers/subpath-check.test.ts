import assert from 'node:assert/strict';
import { mkdir, mkdtemp, realpath, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { requestOf } from '../../runtime/testing/runtime-suite.ts';
import { lastSubpathsOf, requireOwnSubpaths, subpathMountsOf } from './subpath-check.ts';

const whole = { type: 'bind', source: '/v', target: '/data', options: [], volume: 'v' } as const;

test('subpaths: the container has another folder than the volume, or a link leads to it → refused', async (t) => {
  // This folder stands for the container's root, so a path in it is mounted at the same path.
  const root = await realpath(await mkdtemp(join(tmpdir(), 'shoal-subpath-')));
  t.after(() => rm(root, { recursive: true }));
  for (const name of ['inner', 'outside']) await mkdir(join(root, name));
  await symlink('outside', join(root, 'link'));
  await symlink('/inner', join(root, 'alias'));
  const check = (subpath: string, target: string): Promise<void> =>
    requireOwnSubpaths(root, [{ ...whole, source: join(root, subpath), subpath, target }]);
  await check('inner', '/inner');
  await check('inner', '/alias');
  for (const subpath of ['inner', 'link', 'missing'])
    await assert.rejects(check(subpath, '/outside'), /in volume v was replaced/);

  const linked = { ...whole, source: join(root, 'link'), subpath: 'link', volumeRoot: root };
  await requireOwnSubpaths(root, [{ ...linked, target: '/outside' }]);
  await assert.rejects(requireOwnSubpaths(root, [{ ...linked, target: '/inner' }]), /replaced/);
  const lastOf = async (name: string): Promise<string[]> => {
    const started = { type: 'bind', source: join(root, name), destination: '/data', options: [] };
    return (await lastSubpathsOf([linked], [started])).map(({ source }) => source);
  };
  assert.deepEqual([await lastOf('inner'), await lastOf('missing')], [[join(root, 'inner')], []]);
  await assert.rejects(lastOf('link'), /has become a symbolic link/);
});

test('subpaths: whole volumes, and runtimes with a sandbox → not checked', () => {
  const part = { ...whole, subpath: 'inner' };
  const request = requestOf('c', 'web', ['x'], { mounts: [whole, part] });
  assert.deepEqual(subpathMountsOf({ request }), [part]);
  assert.deepEqual(subpathMountsOf({ request, runtime: 'runsc' }), []);
});
