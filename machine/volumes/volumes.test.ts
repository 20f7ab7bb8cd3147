import assert from 'node:assert/strict';
import {
  chmod,
  link,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { FakeClock } from '#lib/testing/fake-clock';
import { LocalVolumes, type Volume } from './volumes.ts';

const unused = async (): Promise<boolean> => false;

/** Writes a file with this text into the given directory. */
function gatherer(text: string): (directory: string) => Promise<boolean> {
  return async (directory) => {
    await writeFile(join(directory, 'file'), text);
    return true;
  };
}

async function withVolume(story: (volumes: LocalVolumes, volume: Volume) => Promise<void>) {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-volumes-'));
  const volumes = new LocalVolumes({ directory }, { clock: new FakeClock(), disk: systemDisk });
  try {
    const request = { name: 'v1', labels: {}, options: {}, ownerTaskId: '' };
    await story(volumes, await volumes.create(request));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

const contentOf = ({ mountpoint }: Volume): Promise<string> =>
  readFile(join(mountpoint, 'file'), 'utf8');

test('bind source: the directory of volumes before the first volume → created', () =>
  withVolume(async (_volumes, { mountpoint }) => {
    const directory = join(mountpoint, 'volumes');
    const empty = new LocalVolumes({ directory }, { clock: new FakeClock(), disk: systemDisk });
    assert.deepEqual(await readdir((await empty.binds.resolve(directory)).source), []);
  }));

test('create: many requests at once → one volume for all', () =>
  withVolume(async (volumes) => {
    const request = { name: 'v2', labels: {}, options: {}, ownerTaskId: '' };
    const made = await Promise.all([1, 2, 3].map(() => volumes.create(request)));
    assert.deepEqual(
      made.map(({ name }) => name),
      ['v2', 'v2', 'v2'],
    );
  }));

test('watch: a volume is created or removed → called; one that exists is requested → not', () =>
  withVolume(async (volumes) => {
    let calls = 0;
    const end = volumes.watch(() => calls++);
    const request = { name: 'v1', labels: {}, options: {}, ownerTaskId: '' };
    await volumes.create(request);
    assert.equal(calls, 0);
    await volumes.create({ ...request, name: 'v2' });
    await volumes.remove('v1', []);
    assert.equal(calls, 2);
    end();
    await volumes.remove('v2', []);
    assert.equal(calls, 2);
  }));

test('remove: interrupted after the data was deleted → a new volume has its data directory', () =>
  withVolume(async (volumes, volume) => {
    await rm(volume.mountpoint, { recursive: true });
    await volumes.create({ name: 'v1', labels: {}, options: {}, ownerTaskId: '' });
    assert.deepEqual(await readdir(volume.mountpoint), []);
  }));

test('bytes: files, a hard link and a directory → each file counts once', () =>
  withVolume(async (volumes, volume) => {
    assert.equal(await volumes.bytes(volume), 0);
    const inner = join(volume.mountpoint, 'inner');
    await mkdir(inner);
    await writeFile(join(inner, 'a\n7'), 'x'.repeat(100));
    await link(join(inner, 'a\n7'), join(volume.mountpoint, 'b'));
    await writeFile(join(volume.mountpoint, 'c'), 'x'.repeat(5));
    assert.equal(await volumes.bytes(volume), 105);
    await rm(volume.mountpoint, { recursive: true });
    assert.equal(await volumes.bytes(volume), 0, 'removed in the meantime');
  }));

test('volume content: empty → filled once; existing content stays', () =>
  withVolume(async (volumes, volume) => {
    await volumes.fill(volume, unused, gatherer('first'));
    await volumes.fill(volume, unused, gatherer('second'));
    assert.equal(await contentOf(volume), 'first');
  }));

test('volume content: filled twice at once → one after the other, the first content stays', () =>
  withVolume(async (volumes, volume) => {
    const gate = Promise.withResolvers<void>();
    const gathered: string[] = [];
    const slow = volumes.fill(volume, unused, async (directory) => {
      await gate.promise;
      gathered.push('slow');
      return gatherer('slow')(directory);
    });
    const quick = volumes.fill(volume, unused, async (directory) => {
      gathered.push('quick');
      return gatherer('quick')(directory);
    });
    gate.resolve();
    await Promise.all([slow, quick]);
    assert.deepEqual(gathered, ['slow']);
    assert.equal(await contentOf(volume), 'slow');
  }));

test('volume content: used by a container, but empty → filled, and its directory is not replaced', () =>
  withVolume(async (volumes, volume) => {
    const before = (await stat(volume.mountpoint)).ino;
    const gather = async (directory: string): Promise<boolean> => {
      await chmod(directory, 0o770);
      return gatherer('x')(directory);
    };
    await volumes.fill(volume, async () => true, gather);
    const { ino, mode } = await stat(volume.mountpoint);
    assert.deepEqual([ino, mode & 0o777, await contentOf(volume)], [before, 0o770, 'x']);
  }));

test('volume content: used by a container since gathering began → its directory is not replaced', () =>
  withVolume(async (volumes, volume) => {
    const before = (await stat(volume.mountpoint)).ino;
    let isMounted = false;
    await volumes.fill(
      volume,
      async () => isMounted,
      async (directory) => {
        isMounted = true;
        return gatherer('x')(directory);
      },
    );
    assert.equal((await stat(volume.mountpoint)).ino, before);
  }));

test('volume content: written to since gathering began → keeps what was written', () =>
  withVolume(async (volumes, volume) => {
    await volumes.fill(volume, unused, async (directory) => {
      await gatherer('of another task')(volume.mountpoint);
      return gatherer('of the image')(directory);
    });
    assert.equal(await contentOf(volume), 'of another task');
  }));

test('volume content: gathering fails halfway → still empty, and the next attempt succeeds', () =>
  withVolume(async (volumes, volume) => {
    const fails = async (directory: string): Promise<boolean> => {
      await gatherer('half')(directory);
      throw new Error('disk full');
    };
    await assert.rejects(volumes.fill(volume, unused, fails), /disk full/);
    assert.deepEqual(await readdir(volume.mountpoint), []);
    await volumes.fill(volume, unused, gatherer('whole'));
    assert.equal(await contentOf(volume), 'whole');
  }));

test('volume content: the image has nothing there → empty, and nothing is left behind', () =>
  withVolume(async (volumes, volume) => {
    await volumes.fill(volume, unused, async () => false);
    assert.deepEqual(await readdir(volume.mountpoint), []);
    assert.deepEqual((await readdir(join(volume.mountpoint, '..'))).sort(), [
      '_data',
      'volume.json',
    ]);
  }));
