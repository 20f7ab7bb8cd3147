import assert from 'node:assert/strict';
import { chmod, chown, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { requestOf } from '../runtime/testing/runtime-suite.ts';
import type { ContainerInfo, MountRequest } from '../runtime/types.ts';
import { examineHostContainer, type HostContainerDeps } from './host-containers.ts';

/** A container that has ended, and mounts a folder with one file. */
async function withFile(t: TestContext) {
  const source = await mkdtemp(join(tmpdir(), 'shoal-host-'));
  t.after(() => rm(source, { recursive: true }));
  const file = join(source, 'file');
  await writeFile(file, '');
  await Promise.all([chmod(source, 0o755), chmod(file, 0o644)]);
  const obstacleOf = async (more: Partial<MountRequest>, user = '0', ofImage = '') => {
    const mount: MountRequest = { type: 'bind', source, target: '/app', options: ['ro'], ...more };
    const info = { request: requestOf('c', 'web', [], { user, mounts: [mount] }), pid: 0 };
    const runtime = { containers: { usernsObstacle: async () => ofImage } };
    const volumes = { find: async () => undefined };
    const deps = { runtime, volumes } as unknown as HostContainerDeps;
    return (await examineHostContainer(info as ContainerInfo, deps)).obstacle;
  };
  return { file, obstacleOf };
}

test('host container: a high user, or a closed file of the node or the image → an obstacle', async (t) => {
  const { file, obstacleOf } = await withFile(t);
  assert.equal(await obstacleOf({}), '');
  assert.match(await obstacleOf({}, '1:70000'), /70000 is above 65535/);
  assert.equal(await obstacleOf({}, '0', 'a closed file'), 'a closed file');
  await chmod(file, 0o640);
  assert.match(await obstacleOf({}), /file, which not every user of the node may read/);
  assert.equal(await obstacleOf({ volume: 'data' }), '');
  assert.equal(await obstacleOf({ isInternal: true }), '');
});

test('host container: a high owner in a volume or in carried files → an obstacle', async (t) => {
  if (process.getuid?.() !== 0) return t.skip('only root gives files away');
  const { file, obstacleOf } = await withFile(t);
  await chown(file, 0, 65_536);
  assert.match(await obstacleOf({ volume: 'data' }), /volume data is above 65535/);
  assert.match(await obstacleOf({ isInternal: true }), /in \/app is above 65535/);
});
