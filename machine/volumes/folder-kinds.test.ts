import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kindOfFolder } from './folder-kinds.ts';
import { FakeFolderDisk } from './testing/folder-disk.ts';

const many = Array.from({ length: 3_000 }, (_, at) => `${at}`);

for (const [target, names, kind] of [
  ['/etc/nginx', ['nginx.conf', 'mime.types', 'sites/default', '.git/objects.db'], 'configuration'],
  ['/etc/nginx', [], 'configuration'],
  ['/etc/todos', ['app.conf', 'lists/todo.db'], 'data'],
  ['/etc/traefik', ['traefik.yml', 'acme.json'], 'data'],
  ['/etc/app', ['uploads/a.png'], 'data'],
  ['/etc/app', many, 'data'],
  ['/config', ['app.yml', 'ssl/key.pem'], 'configuration'],
  ['/config', ['app.yml', 'torrents/a.fastresume'], 'data'],
  ['/var/log/app', ['positions.db'], 'configuration'],
  ['/data', ['app.yml'], 'data'],
] as const) {
  test(`kindOfFolder: ${target} has ${names.slice(0, 4).join(', ') || 'nothing'} → ${kind}`, async () => {
    const disk = new FakeFolderDisk(...names.map((name) => `/srv/a/${name}`));
    assert.equal(await kindOfFolder(disk, { source: '/srv/a', target }, 0), kind);
  });
}

test('kindOfFolder: a folder of configuration cannot be read → no answer', async () => {
  const disk = new FakeFolderDisk();
  disk.list = () => Promise.reject(new Error('input/output error'));
  await assert.rejects(kindOfFolder(disk, { source: '/srv/a', target: '/etc/app' }, 0));
});

test('kindOfFolder: the types of file systems → only shares count, and none is touched', async () => {
  const shares = ['nfs4', 'cifs', 'ceph', 'fuse.glusterfs', 'fuse.ceph-fuse'];
  for (const type of [...shares, 'xfs', 'tmpfs', 'virtiofs', 'fuse.mergerfs', 'fuse']) {
    const disk = new FakeFolderDisk('/mnt/nas/a/app.db');
    disk.mounts.self = { '/': 'ext4', '/mnt/nas': type };
    const kind = await kindOfFolder(disk, { source: '/mnt/nas/a/', target: '/config' }, 0);
    assert.equal(kind, shares.includes(type) ? 'shared' : 'data', type);
    assert.equal(disk.listed.length === 0, shares.includes(type), type);
  }
});

test("kindOfFolder: a link leads onto a share or off it → the container's mount counts", async () => {
  const disk = new FakeFolderDisk();
  disk.mounts.self = { '/': 'ext4', '/mnt/nas': 'nfs' };
  disk.mounts[7] = { '/': 'overlay', '/a': 'nfs', '/b': 'ext4' };
  assert.equal(await kindOfFolder(disk, { source: '/srv/link', target: '/a' }, 7), 'shared');
  assert.equal(await kindOfFolder(disk, { source: '/mnt/nas/link', target: '/b' }, 7), 'data');
  // A sandbox such as gVisor has no such mount.
  assert.equal(await kindOfFolder(disk, { source: '/mnt/nas/c', target: '/c' }, 7), 'shared');
});
