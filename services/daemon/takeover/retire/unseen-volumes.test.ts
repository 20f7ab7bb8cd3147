import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { plainRequest } from '#machine/oci/testing/inputs';
import { unseenVolumeNotes } from './unseen-volumes.ts';

test('finish: a container sees a volume only as a link → named, with its restart', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'shoal-unseen-'));
  t.after(() => rm(root, { recursive: true }));
  // This process stands for the container, and `view` for its mount.
  const [directory, target] = [join(root, 'own'), join(root, 'view')];
  for (const name of ['early', 'late']) {
    const data = join(root, 'volumes', name, '_data');
    await mkdir(data, { recursive: true });
    for (const parent of [directory, target]) await mkdir(join(parent, name), { recursive: true });
    await symlink(data, join(directory, name, '_data'));
  }
  await mkdir(join(target, 'early', '_data'));
  await symlink(join(root, 'volumes/late/_data'), join(target, 'late', '_data'));
  const nodeVolumes = { directory, subpath: '' };
  const request = plainRequest({
    mounts: [{ type: 'bind', source: directory, target, options: [], nodeVolumes }],
  });
  const solo = { name: 'solo', pid: process.pid, labels: {}, request };
  const task = { ...solo, labels: { 'com.docker.swarm.service.name': 'backup' } };
  const [ofTask = '', ofSolo = '', ...more] = await unseenVolumeNotes([
    task,
    solo,
    { ...solo, pid: 0 },
  ]);
  assert.match(ofTask, /^Service backup .*start: late\. Run "shoal service update --force backup"/);
  assert.match(ofSolo, /^Container solo .*start: late\. Run "docker restart solo"/);
  assert.deepEqual(more, []);
});
