import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createMount } from '#proto/gen/containerd/types';
import { firstMount } from './container-roots.ts';

const snapshots = '/var/lib/snap shots';
const options = ['index=off', `workdir=${snapshots}/7/work`, `upperdir=${snapshots}/7/fs`];
const overlay = createMount({
  type: 'overlay',
  source: 'overlay',
  options: [...options, `lowerdir=${snapshots}/2/fs:${snapshots}/1/fs`],
});
const mountinfo = (upper: string): string =>
  [
    '30 25 0:26 / /proc rw shared:9 - proc proc rw',
    `71 30 0:55 / /run/c\\0401/rootfs rw - overlay overlay rw,lowerdir=2:1,upperdir=${upper},index=off`,
  ].join('\n');

test('first mount: a stopped container → its snapshot, without devices', () => {
  const { folder, args } = firstMount(overlay, mountinfo('/var/lib/snap\\040shots/77/fs'));
  assert.equal(folder, snapshots);
  assert.deepEqual(args, [
    ...['-t', 'overlay', '-o', `${options.join(',')},lowerdir=2/fs:1/fs,nodev,nosuid,noexec`],
    ...['--', 'overlay'],
  ]);
});

test('first mount: a running container → the mount that it uses', () => {
  const { args } = firstMount(overlay, mountinfo('/var/lib/snap\\040shots/7/fs'));
  assert.deepEqual(args, ['-o', 'bind,nodev,nosuid,noexec', '--', '/run/c 1/rootfs']);
});

test('first mount: a snapshotter that copies files → its directory', () => {
  const source = '/var/lib/native/7';
  const bind = createMount({ type: 'bind', source, options: ['rbind', 'rw'] });
  assert.deepEqual(firstMount(bind, '').args, [
    ...['-t', 'none', '-o', 'rbind,rw,nodev,nosuid,noexec', '--', source],
  ]);
});
