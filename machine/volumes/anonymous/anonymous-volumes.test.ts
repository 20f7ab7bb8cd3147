import assert from 'node:assert/strict';
import { chmod, mkdir, mkdtemp, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Disk } from '#lib/disk/disk';
import { systemDisk } from '#lib/disk/system-disk';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { anonymousVolumeName, discardedKeptMs } from '#model/volumes/anonymous';
import type { ContainerInfo } from '../../runtime/types.ts';
import { LocalVolumes, type Volume } from '../volumes.ts';
import { isDiscarded } from './anonymous-volumes.ts';
import { CopyExpiry } from './expiry.ts';
import { copiesPerReplicaMax } from './retention.ts';

const origin = {
  service: 'db',
  serviceId: 's1',
  specVersion: 0,
  slot: 1,
  path: '/data',
  isCovered: false,
  taskId: 't1',
};
const plain = { labels: {}, options: {} };

function open(directory: string, disk: Disk, clock = new FakeClock()): LocalVolumes {
  return new LocalVolumes({ directory }, { clock, disk, readMounts: async () => '' });
}

function volumeOf(volumes: LocalVolumes, ownerTaskId: string): Promise<Volume> {
  const name = anonymousVolumeName(ownerTaskId, origin.path);
  return volumes.provide({
    ...plain,
    name,
    ownerTaskId,
    origin: { ...origin, taskId: ownerTaskId, imageFiles: 0 },
  });
}

/** A volume on a real disk, with one file from the image. */
async function filled(t: TestContext) {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-anonymous-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  const clock = new FakeClock();
  clock.advance(60_000);
  const volumes = open(directory, systemDisk, clock);
  const volume = await volumeOf(volumes, 't1');
  const at = (name: string): string => join(volume.mountpoint, name);
  const putOld = (name: string) => writeFile(at(name), 'old').then(() => utimes(at(name), 1, 1));
  await putOld('seed');
  await volumes.anonymous.noteFilled(volume);
  const isWritten = async () => (await volumes.anonymous.writtenPaths('t1', ['/data'])).length > 0;
  return { at, putOld, isWritten };
}

test('anonymous volume: new modes, directories, links and empty files → not written', async (t) => {
  const { at, isWritten } = await filled(t);
  await chmod(at('seed'), 0o600);
  await mkdir(at('sub'));
  await symlink('/etc', at('sub/link'));
  await writeFile(at('sub/lock'), '');
  assert.equal(await isWritten(), false);
});

test('anonymous volume: a file of the image is changed → written', async (t) => {
  const { at, isWritten } = await filled(t);
  await writeFile(at('seed'), 'new');
  assert.equal(await isWritten(), true);
});

test('anonymous volume: a file is unpacked with an old time → written', async (t) => {
  const { putOld, isWritten } = await filled(t);
  await putOld('restored');
  assert.equal(await isWritten(), true);
});

function inMemory(t: TestContext) {
  const [memory, clock] = [new MemoryDisk(), new FakeClock()];
  const disk = memory.mount();
  const volumes = open('/volumes', disk, clock);
  const containers: ContainerInfo[] = [];
  const runtime = { containers: { list: async () => containers } };
  const expiry = new CopyExpiry({ clock, disk, log: nullLogger, volumes, runtime });
  expiry.start();
  t.after(() => expiry.stop());
  /** Runs a task that writes a file, and removes it. Returns the name of its volume. */
  const run = async (taskId: string, forMs = 1_000, isReleased = true): Promise<string> => {
    const { name, mountpoint } = await volumeOf(volumes, taskId);
    memory.place(`${mountpoint}/rows`, taskId);
    await clock.advanceAsync(forMs);
    await volumes.removeOwnedBy(taskId);
    if (isReleased) await volumes.anonymous.release(name, taskId);
    return name;
  };
  const names = async (): Promise<string[]> => (await volumes.list()).map(({ name }) => name);
  return { memory, clock, volumes, containers, run, names };
}

test('anonymous volume: its task is removed → set aside if written, until its time is over', async (t) => {
  const { clock, volumes, run, names } = inMemory(t);
  await volumeOf(volumes, 'idle');
  await volumes.removeOwnedBy('idle');
  const name = await run('writer');
  await clock.advanceAsync(discardedKeptMs - 120_000);
  assert.deepEqual(await names(), [name]);
  assert.equal(isDiscarded(await volumes.find(name)), true);
  assert.equal((await volumes.find(name))?.origin?.sizeBytes, 'writer'.length);
  await clock.advanceAsync(240_000);
  assert.deepEqual(await names(), []);
});

test('anonymous volume: its replica may return → its days begin when the leader releases it', async (t) => {
  const { clock, volumes, run, names } = inMemory(t);
  const name = await run('writer', 1_000, false);
  await volumes.anonymous.release(name, 'an earlier task');
  await clock.advanceAsync(discardedKeptMs + 120_000);
  await volumes.anonymous.release(name, 'writer');
  await clock.advanceAsync(discardedKeptMs - 120_000);
  assert.deepEqual(await names(), [name]);
  await clock.advanceAsync(240_000);
  assert.deepEqual(await names(), []);
});

test('anonymous volume: a user has mounted the copy → the replica gets it, and never removes it', async (t) => {
  const { volumes, run } = inMemory(t);
  const name = await run('first');
  await volumes.provide({ ...plain, name, ownerTaskId: '' });
  await volumes.anonymous.passOn(name, { ...origin, taskId: 'heir' });
  await volumes.removeOwnedBy('heir');
  const volume = await volumes.find(name);
  assert.deepEqual([volume?.ownerTaskId, isDiscarded(volume)], ['', false]);
});

test('anonymous volume: a crash loop → a few copies stay, with that of the long run', async (t) => {
  const { clock, run, names } = inMemory(t);
  const real = await run('real', 60_000);
  for (let n = 0; n < 20; n++) await run(`crash${n}`);
  await clock.advanceAsync(1_000);
  assert.equal((await names()).length, copiesPerReplicaMax);
  assert.ok((await names()).includes(real));
});

test('anonymous volume: a user mounts the copy, or the ended container remains → it outlasts its time', async (t) => {
  const { clock, volumes, containers, run, names } = inMemory(t);
  const [mounted, held] = [await run('a'), await run('b')];
  await volumes.provide({ ...plain, name: mounted, ownerTaskId: '' });
  containers.push({ request: { mounts: [{ volume: held }] } } as unknown as ContainerInfo);
  await clock.advanceAsync(discardedKeptMs + 120_000);
  assert.deepEqual(await names(), [mounted, held].sort());
  containers.pop();
  await clock.advanceAsync(120_000);
  assert.deepEqual(await names(), [mounted]);
});

test('anonymous volume: the disk refuses to set it aside → the removal fails, and the files stay', async (t) => {
  const { memory, volumes } = inMemory(t);
  const { name, mountpoint } = await volumeOf(volumes, 't1');
  memory.place(`${mountpoint}/rows`, 'data');
  memory.failNext('write', /volume\.json/, 'ENOSPC');
  await assert.rejects(volumes.removeOwnedBy('t1'));
  await volumes.removeOwnedBy('t1');
  assert.equal(isDiscarded(await volumes.find(name)), true);
});
