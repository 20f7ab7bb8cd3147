import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ContainerSpec, Mount, MountType, TaskSpec } from '#proto/gen/swarm';
import { isDataPath } from './data-mounts.ts';
import { keepsData } from './folders.ts';
import { dataPathsOf, mountsSource } from './local-data.ts';
import { normalPath, normalSource } from './normal-path.ts';

test('normalPath: any path → what posix.resolve gives', async () => {
  const parts = fc.array(fc.constantFrom('', '.', '..', 'a', '.b'));
  await fc.assert(
    fc.property(parts, (all) => normalPath(all.join('/')) === posix.resolve('/', all.join('/'))),
    { seed: 1 },
  );
});

test('normalSource: no absolute path → no slash is added', () => {
  for (const source of ['', 'shop_db', '{{.Node.ID}}/a'])
    assert.equal(normalSource(source), source);
});

test('spellings of a bind source → one folder', () => {
  const bind = (source: string): Mount => Mount.create({ type: MountType.BIND, source });
  for (const source of ['/srv//pg', '/srv/./pg//', '/tmp/../srv/pg']) {
    const container = ContainerSpec.create({ mounts: [bind(source)] });
    const task = TaskSpec.create({ container });
    assert.ok(mountsSource(task, bind('/srv/pg')), source);
    assert.deepEqual(dataPathsOf(task, undefined), ['/srv/pg']);
    assert.equal(keepsData({ source, target: '/d' }, { '/srv/pg': 'shared' }), false);
  }
  assert.equal(isDataPath('//var/./run/app'), false);
});
