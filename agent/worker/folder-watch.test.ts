import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeFolderDisk } from '#machine/volumes/testing/folder-disk';
import {
  ContainerSpec,
  ContainerStatus,
  Mount,
  MountType,
  NodeDescription,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { FolderWatch, restMsMax } from './folder-watch.ts';

/** Returns the list to which the reports are added. `binds` has the targets by source. */
function watch(
  t: TestContext,
  clock: FakeClock,
  disk: FakeFolderDisk,
  binds: Record<string, string>,
): unknown[] {
  const mounts = Object.entries(binds).map(([source, target]) =>
    Mount.create({ type: MountType.BIND, source, target }),
  );
  const spec = TaskSpec.create({ container: ContainerSpec.create({ mounts }) });
  const reports: unknown[] = [];
  const runner = {
    task: Task.create({ slot: 2, spec }),
    status: TaskStatus.create({ state: TaskState.RUNNING, container: ContainerStatus.create() }),
    noteContainer(fields: Partial<ContainerStatus>): void {
      reports.push(fields.folderKinds);
      this.status = { ...this.status, container: ContainerStatus.create(fields) };
    },
  };
  const describeNode = (): NodeDescription => NodeDescription.create();
  const loop = new FolderWatch({
    clock,
    disk,
    log: nullLogger,
    describeNode,
    runners: () => [runner],
  });
  loop.start();
  t.after(() => loop.stop());
  return reports;
}

test('folder watch: a share, and a database that appears in /etc → each is reported once', async (t) => {
  const [clock, disk] = [new FakeClock(), new FakeFolderDisk('/srv/2/app.conf')];
  disk.mounts.self = { '/': 'ext4', '/mnt/nas': 'nfs' };
  const binds = { '/mnt/nas/': '/uploads', '/srv/{{.Task.Slot}}': '/etc/app', '/srv/db': '/db' };
  const reports = watch(t, clock, disk, binds);
  await clock.advanceAsync(10 * restMsMax);
  assert.deepEqual(reports, [{ '/mnt/nas': 'shared' }]);

  disk.files.push('/srv/2/app.db');
  await clock.advanceAsync(2 * restMsMax);
  assert.deepEqual(reports.slice(1), [{ '/mnt/nas': 'shared', '/srv/{{.Task.Slot}}': 'data' }]);
  const looks = disk.listed.length;
  await clock.advanceAsync(10 * restMsMax);
  assert.equal(disk.listed.length, looks);
});

test('folder watch: the mount table cannot be read → the folders have data, until it can', async (t) => {
  const [clock, disk] = [new FakeClock(), new FakeFolderDisk('/srv/conf/app.conf')];
  disk.mounts.self = { '/': 'ext4', '/mnt/nas': 'nfs' };
  const failing = t.mock.method(disk, 'read', () => Promise.reject(new Error('too many files')));
  const reports = watch(t, clock, disk, { '/mnt/nas': '/uploads', '/srv/conf': '/etc/app' });
  await clock.advanceAsync(restMsMax);
  assert.deepEqual([reports, disk.listed], [[{ '/srv/conf': 'data' }], []]);
  failing.mock.restore();
  await clock.advanceAsync(2 * restMsMax);
  assert.deepEqual(reports.slice(1), [{ '/mnt/nas': 'shared' }]);
});
