import assert from 'node:assert/strict';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { isShoalError } from '../errors.ts';
import { seededRandom } from '../random.ts';
import type { Disk } from './disk.ts';
import { systemDisk } from './system-disk.ts';
import { MemoryDisk } from './testing/memory-disk.ts';

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const read = async (disk: Disk, path: string): Promise<string> => {
  const file = await disk.open(path, 'read');
  const bytes = await file.read(0, await file.size());
  await file.close();
  return Buffer.from(bytes).toString();
};

type Trial = (
  disk: Disk,
  root: string,
  permissionsOf: (path: string) => Promise<number>,
) => Promise<void>;

async function onMemoryDisk(trial: Trial): Promise<void> {
  const memory = new MemoryDisk();
  const disk = memory.mount();
  await disk.makeDirectory('/data', 0o700);
  await trial(disk, '/data', async (path) => memory.permissionsOf(path));
}

async function onSystemDisk(trial: Trial): Promise<void> {
  const root = await mkdtemp(join(tmpdir(), 'shoal-disk-'));
  const umask = process.umask(0o022);
  try {
    await trial(systemDisk, root, async (path) => (await stat(path)).mode & 0o777);
  } finally {
    process.umask(umask);
    await rm(root, { recursive: true });
  }
}

// The contract: both disks must pass the same tests.
for (const [name, withDisk] of [
  ['memory disk', onMemoryDisk],
  ['system disk', onSystemDisk],
] as const) {
  describe(name, () => {
    it('opened file, durable directory → accessible to the owner only', () =>
      withDisk(async (disk, root, permissionsOf) => {
        await disk.makeDurableDirectory(join(root, 'wal'));
        await (await disk.open(join(root, 'wal/segment'), 'write')).close();
        assert.equal(await permissionsOf(join(root, 'wal')), 0o700);
        assert.equal(await permissionsOf(join(root, 'wal/segment')), 0o600);
      }));

    it('directory made → only new levels get the permissions', () =>
      withDisk(async (disk, root, permissionsOf) => {
        await disk.makeDirectory(join(root, 'a/b'), 0o711);
        await disk.makeDirectory(join(root, 'a/b/c'), 0o700);
        const found = ['a', 'a/b', 'a/b/c'].map((path) => permissionsOf(join(root, path)));
        assert.deepEqual(await Promise.all(found), [0o711, 0o711, 0o700]);
        assert.deepEqual(await disk.list(root), ['a']);
      }));

    it('file created twice → EEXIST; the first content and permissions stay', () =>
      withDisk(async (disk, root, permissionsOf) => {
        const path = join(root, 'file');
        await disk.create(path, 'größe', 0o644);
        await assert.rejects(disk.create(path, text('second'), 0o600), { code: 'EEXIST' });
        assert.deepEqual(await disk.read(path), Buffer.from('größe'));
        assert.equal(await permissionsOf(path), 0o644);
      }));

    it('missing directory → no file can be created in it, and it cannot be synced', () =>
      withDisk(async (disk, root) => {
        const path = join(root, 'none/file');
        await disk.create(join(root, 'file'), '', 0o600);
        await assert.rejects(disk.open(path, 'write'), { code: 'not_found' });
        await assert.rejects(disk.create(path, '', 0o600), { code: 'ENOENT' });
        await assert.rejects(disk.rename(join(root, 'file'), path), { code: 'ENOENT' });
        await assert.rejects(disk.syncDirectory(join(root, 'none')), { code: 'ENOENT' });
      }));

    it('tree removed twice → it is gone, and a sibling with a longer name stays', () =>
      withDisk(async (disk, root) => {
        for (const directory of ['a/deep', 'ab']) {
          await disk.makeDirectory(join(root, directory), 0o700);
          await disk.create(join(root, directory, 'file'), 'x', 0o600);
        }
        await disk.removeTree(join(root, 'a'));
        await disk.removeTree(join(root, 'a'));
        assert.deepEqual(await disk.list(root), ['ab']);
        assert.deepEqual(await disk.list(join(root, 'ab')), ['file']);
        assert.equal(await disk.read(join(root, 'a/deep/file')), undefined);
      }));

    it('overwritten → an open handle sees the new content; the first permissions stay', () =>
      withDisk(async (disk, root) => {
        const path = join(root, 'hosts');
        await disk.overwrite(path, 'a long text', 0o644);
        const file = await disk.open(path, 'read');
        await disk.overwrite(path, 'short', 0o600);
        assert.equal(Buffer.from(await file.read(0, 99)).toString(), 'short');
        await file.close();
        assert.equal((await disk.stat(path))?.permissions, 0o644);
      }));

    it('access and time set → stat reports them; nothing there → undefined', () =>
      withDisk(async (disk, root) => {
        const path = join(root, 'file');
        await disk.create(path, '', 0o600);
        // Only root can give a file away.
        const [uid, gid] = [process.getuid?.() || 1234, process.getgid?.() || 1235];
        await disk.setAccess(path, { uid, gid, permissions: 0o4766 });
        const modifiedMs = 1_700_000_000_123;
        await disk.setModified(path, modifiedMs);
        assert.deepEqual(await disk.stat(path), { uid, gid, permissions: 0o4766, modifiedMs });
        assert.equal((await disk.stat(`${root}/`))?.permissions, 0o700);
        assert.equal(await disk.stat(join(root, 'none')), undefined);
        assert.equal(await disk.stat(join(path, 'below')), undefined);
      }));

    it('real path → without `..`; ENOENT if nothing is there', () =>
      withDisk(async (disk, root) => {
        await disk.makeDurableDirectory(join(root, 'a/b'), 0o755);
        assert.equal(await disk.realPath(`${root}/a/b/..`), join(await disk.realPath(root), 'a'));
        await assert.rejects(disk.realPath(join(root, 'none')), { code: 'ENOENT' });
      }));

    it('directory renamed → it replaces an empty directory, and no other', () =>
      withDisk(async (disk, root) => {
        const [staging, data] = [join(root, 'staging'), join(root, 'data')];
        for (const path of [`${staging}/deep`, data]) await disk.makeDirectory(path, 0o755);
        await disk.overwrite(`${staging}/deep/file`, 'x', 0o644);
        assert.equal(await disk.hasEntries(data), false);
        await disk.rename(staging, data);
        assert.equal(await read(disk, `${data}/deep/file`), 'x');
        assert.deepEqual(
          [await disk.hasEntries(data), await disk.hasEntries(staging)],
          [true, false],
        );
        await disk.makeDirectory(staging, 0o755);
        await assert.rejects(disk.rename(staging, data), { code: 'ENOTEMPTY' });
        await disk.removeUntrusted([staging, data, join(root, 'none')]);
        assert.deepEqual(await disk.list(root), []);
      }));

    it('written at offsets → read back; shorter at the end of the file', () =>
      withDisk(async (disk, root) => {
        await disk.makeDurableDirectory(join(root, 'a/b'));
        const file = await disk.open(join(root, 'a/b/file'), 'durable');
        await file.write(0, text('hello '));
        await file.write(6, text('world'));
        await file.sync();
        assert.equal(Buffer.from(await file.read(4, 4)).toString(), 'o wo');
        assert.equal(Buffer.from(await file.read(9, 100)).toString(), 'ld');
        await file.truncate(5);
        assert.equal(await file.size(), 5);
        await file.close();
        assert.equal(await read(disk, join(root, 'a/b/file')), 'hello');
      }));

    it('missing file → open and rename fail; read and remove do not', () =>
      withDisk(async (disk, root) => {
        await assert.rejects(disk.open(join(root, 'none'), 'read'), (error) =>
          isShoalError(error, 'not_found'),
        );
        assert.equal(await disk.read(join(root, 'none')), undefined);
        await assert.rejects(disk.rename(join(root, 'none'), join(root, 'x')), { code: 'ENOENT' });
        await disk.remove(join(root, 'none'));
        assert.deepEqual(await disk.list(join(root, 'no-directory')), []);
      }));

    it('renamed over another file → new content; open handles keep the old one', () =>
      withDisk(async (disk, root) => {
        for (const name of ['x', 'y']) {
          const file = await disk.open(join(root, name), 'write');
          await file.write(0, text(name));
          await file.close();
        }
        const old = await disk.open(join(root, 'y'), 'read');
        await disk.rename(join(root, 'x'), join(root, 'y'));
        await disk.syncDirectory(root);
        assert.deepEqual(await disk.list(root), ['y']);
        assert.equal(await read(disk, join(root, 'y')), 'x');
        assert.equal(Buffer.from(await old.read(0, 9)).toString(), 'y');
        await old.close();
      }));
  });
}

describe('memory disk faults', () => {
  it('power cut after sync → content and name survive', async () => {
    const disk = new MemoryDisk();
    const mounted = disk.mount();
    await mounted.makeDurableDirectory('/d');
    const file = await mounted.open('/d/f', 'write');
    await file.write(0, text('kept'));
    await file.sync();
    await mounted.syncDirectory('/d');
    disk.powerCut(seededRandom(1));
    assert.equal(await read(disk.mount(), '/d/f'), 'kept');
    await assert.rejects(file.write(0, text('x')), /power cut/);
  });

  it('power cuts before the sync → the write is kept, lost or torn', async () => {
    const outcomes = new Set<string>();
    for (let seed = 0; seed < 200; seed++) {
      const disk = new MemoryDisk();
      const mounted = disk.mount();
      await mounted.makeDurableDirectory('/d');
      const file = await mounted.open('/d/f', 'durable');
      await mounted.syncDirectory('/d');
      await file.write(0, text('base'));
      const loose = await mounted.open('/d/f', 'write');
      await loose.write(4, text('tail'));
      disk.powerCut(seededRandom(seed));
      outcomes.add(await read(disk.mount(), '/d/f'));
    }
    assert.ok(outcomes.has('base') && outcomes.has('basetail'));
    assert.ok(outcomes.has('baset') && outcomes.has('basetai'));
    assert.ok([...outcomes].every((each) => 'basetail'.startsWith(each) && each.length >= 4));
  });

  it('power cut after a durable write over unsynced bytes → the durable write survives', async () => {
    for (let seed = 0; seed < 20; seed++) {
      const disk = new MemoryDisk();
      const mounted = disk.mount();
      await mounted.makeDurableDirectory('/d');
      const file = await mounted.open('/d/f', 'durable');
      await mounted.syncDirectory('/d');
      const loose = await mounted.open('/d/f', 'write');
      await loose.write(0, text('--------'));
      await file.write(0, text('kept'));
      disk.powerCut(seededRandom(seed));
      assert.match(await read(disk.mount(), '/d/f'), /^kept-*$/);
    }
  });

  it('power cut before the rename is synced → the old name or the new one', async () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 50; seed++) {
      const disk = new MemoryDisk();
      disk.place('/d/old', text('1'));
      await disk.mount().rename('/d/old', '/d/new');
      disk.powerCut(seededRandom(seed));
      seen.add((await disk.mount().list('/d')).join());
    }
    assert.deepEqual([...seen].sort(), ['new', 'old']);
  });

  it('full disk → ENOSPC; failing sync → its error, once', async () => {
    const disk = new MemoryDisk({ capacityBytes: 10 });
    const file = await disk.mount().open('/f', 'durable');
    await file.write(0, text('12345678'));
    await assert.rejects(file.write(8, text('90ab')), /ENOSPC/);
    disk.failNext('sync', /f$/);
    await assert.rejects(file.sync(), /EIO/);
    await file.sync();
  });

  it('power cut after a sync of the file system → all files survive, except in the tmpfs', async () => {
    const memory = new MemoryDisk();
    const disk = memory.mount();
    for (const directory of ['/data', '/run/secrets']) {
      await disk.makeDirectory(directory, 0o700);
      await disk.overwrite(`${directory}/file`, 'text', 0o600);
      assert.equal(await disk.isInMemory(directory), directory !== '/data');
    }
    await disk.syncFileSystem('/data', 'the file');
    memory.powerCut(seededRandom(1));
    assert.deepEqual(memory.paths(), ['/data/file']);
    assert.equal(await read(memory.mount(), '/data/file'), 'text');
  });

  it('bit flipped → content differs in that bit', async () => {
    const disk = new MemoryDisk();
    disk.place('/f', Uint8Array.of(0, 0));
    disk.flipBit('/f', 1, 3);
    assert.deepEqual([...disk.contentOf('/f')], [0, 8]);
  });

  it('a refused change → fails with its code and has no effect', async () => {
    let code: string | undefined;
    const memory = new MemoryDisk({ refusal: () => code });
    memory.place('/d/f', 'old');
    const disk = memory.mount();
    const file = await disk.open('/d/f', 'write');
    code = 'EROFS';
    const changes = [
      file.write(0, text('newer')),
      file.truncate(0),
      disk.create('/d/g', 'new', 0o600),
      disk.rename('/d/f', '/d/g'),
      disk.remove('/d/f'),
      disk.removeTree('/d'),
      disk.makeDirectory('/d/e', 0o700),
    ];
    await Promise.all(changes.map((change) => assert.rejects(change, { code })));
    assert.deepEqual(await disk.list('/d'), ['f']);
    assert.equal(await read(disk, '/d/f'), 'old');
  });

  it('a tree removed and its parent synced → no power cut brings its files back', async () => {
    for (let seed = 0; seed < 10; seed++) {
      const memory = new MemoryDisk();
      memory.place('/d/tree/below/f', 'old');
      await memory.mount().removeTree('/d/tree');
      await memory.mount().syncDirectory('/d');
      memory.powerCut(seededRandom(seed));
      assert.deepEqual(memory.paths(), []);
    }
  });
});
