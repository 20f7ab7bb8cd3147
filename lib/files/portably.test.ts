/** Packing and unpacking without tar(1). */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { type Header, pack } from 'tar-stream';
import { keptPaths, parseIgnoreFile } from './dockerignore.ts';
import { filesBelow, packPortably } from './pack-portably.ts';
import { unpackPortably } from './unpack-portably.ts';

type Entry = Partial<Header> & Pick<Header, 'name'>;

function folderOf(t: TestContext): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'shoal-tar-'));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  return folder;
}

async function packed(root: string): Promise<AsyncGenerator<Uint8Array>> {
  return packPortably(filesBelow(root, await keptPaths(root, parseIgnoreFile(''))));
}

async function unpack(entries: readonly Entry[], directory: string): Promise<string[]> {
  const tar = pack();
  for (const entry of entries) tar.entry({ ...entry }, entry.type === undefined ? 'new' : '');
  tar.finalize();
  const warnings: string[] = [];
  const target = { directory, name: '.', isDirectory: true };
  const archive = tar as unknown as AsyncIterable<Uint8Array>;
  await unpackPortably(archive, target, (text) => warnings.push(text));
  return warnings;
}

/** Each file with all that an archive keeps of it. */
async function listing(root: string): Promise<unknown[]> {
  const paths = (await keptPaths(root, parseIgnoreFile(''))).sort();
  return filesBelow(root, paths).map(({ path, name }) => {
    const stats = fs.lstatSync(path);
    const link = stats.isSymbolicLink() ? fs.readlinkSync(path, 'latin1') : '';
    const content = stats.isFile() ? fs.readFileSync(path, 'base64') : link;
    return [name, stats.mode, stats.nlink, Math.floor(stats.mtimeMs / 1000), content];
  });
}

function sampleTree(t: TestContext): string {
  const root = folderOf(t);
  const deep = join(root, 'd'.repeat(120), 'Zoë');
  fs.mkdirSync(deep, { recursive: true, mode: 0o750 });
  fs.writeFileSync(join(deep, 'large'), Buffer.alloc(300_001, 'abc'));
  fs.writeFileSync(join(root, 'empty'), '');
  fs.writeFileSync(join(root, 'run.sh'), 'true\n', { mode: 0o755 });
  fs.utimesSync(join(root, 'run.sh'), 1_000, 1_000);
  fs.linkSync(join(root, 'run.sh'), join(root, 'same.sh'));
  fs.symlinkSync(`/nowhere/${'l'.repeat(120)}`, join(root, 'link'));
  const latin1 = (name: string): Buffer => Buffer.from(`${root}/${name}`, 'latin1');
  fs.mkdirSync(latin1('caf\xe9'));
  for (const name of ['\xe8', '\xe9', `\xff\n${'n'.repeat(200)}`]) {
    fs.writeFileSync(latin1(`caf\xe9/${name}`), name);
  }
  fs.linkSync(latin1('caf\xe9/\xe8'), latin1('same\xe8'));
  fs.symlinkSync(Buffer.from('caf\xe9', 'latin1'), join(root, 'to-café'));
  // The owner needs a pax record beside the record of the name.
  if (process.getuid?.() === 0) fs.chownSync(latin1('caf\xe9/\xe9'), 1_000_000, 0);
  return root;
}

describe('packPortably', () => {
  test('links, long names, names that are not UTF-8, large and empty files → tar(1) unpacks the same tree', async (t) => {
    const [root, copy] = [sampleTree(t), folderOf(t)];
    execFileSync('tar', ['-xpf', '-', '-C', copy], { input: await buffer(await packed(root)) });
    assert.deepEqual(await listing(copy), await listing(root));
  });

  test('a file vanishes or shrinks → an error instead of a shorter archive', async (t) => {
    const root = folderOf(t);
    await assert.rejects(buffer(packPortably(filesBelow(root, ['gone']))), /ENOENT.*gone/);
    fs.writeFileSync(join(root, 'log'), Buffer.alloc(2_000_000));
    const archive = await packed(root);
    await archive.next();
    fs.truncateSync(join(root, 'log'));
    await assert.rejects(buffer(archive), /log became shorter while it was read/);
  });
});

describe('unpackPortably', () => {
  test('an archive of a tree, twice → the same tree under the new name', async (t) => {
    const [root, directory] = [sampleTree(t), folderOf(t)];
    const target = { directory, name: 'copy', isDirectory: true };
    await unpackPortably(await packed(root), target, assert.fail);
    assert.deepEqual(await listing(join(directory, 'copy')), await listing(root));
    await unpackPortably(await packed(root), target, assert.fail);
    assert.equal(fs.statSync(join(directory, 'copy', 'same.sh')).nlink, 2);
  });

  test('archives of tar(1) with names that are not UTF-8 → the same tree', async (t) => {
    const root = sampleTree(t);
    for (const format of ['posix', 'gnu']) {
      const directory = join(folderOf(t), 'Zoë');
      fs.mkdirSync(directory);
      const archive = execFileSync('tar', [`--format=${format}`, '-cf', '-', '-C', root, '.']);
      const target = { directory, name: '.', isDirectory: true };
      await unpackPortably(Readable.from([archive]), target, assert.fail);
      assert.deepEqual(await listing(directory), await listing(root));
    }
  });

  test('a set-user-ID file and a pipe → the bit stays, and a warning', async (t) => {
    const folder = folderOf(t);
    const entries: Entry[] = [
      { name: 'su', mode: 0o4755 },
      { name: 'pipe', type: 'fifo' },
    ];
    assert.match((await unpack(entries, folder)).join(), /^pipe is left out/);
    assert.equal(fs.statSync(join(folder, 'su')).mode & 0o7777, 0o4755);
  });

  test('a file is still arriving → it does not have its name yet', async (t) => {
    const [root, directory] = [folderOf(t), folderOf(t)];
    fs.writeFileSync(join(root, 'large'), Buffer.alloc(1e6));
    const sizes = new Set<number | undefined>();
    async function* watched(): AsyncGenerator<Uint8Array> {
      for await (const chunk of await packed(root)) {
        sizes.add(fs.statSync(join(directory, 'large'), { throwIfNoEntry: false })?.size);
        yield chunk;
      }
    }
    await unpackPortably(watched(), { directory, name: '.', isDirectory: true }, assert.fail);
    sizes.delete(1e6);
    assert.deepEqual([[...sizes], fs.readdirSync(directory)], [[undefined], ['large']]);
  });

  test('a file in place of a directory → refused', async (t) => {
    const folder = folderOf(t);
    await assert.rejects(unpack([{ name: 'a/b' }, { name: 'a' }], folder), /replace the directory/);
  });

  test('any names and links → nothing outside the directory changes', async (t) => {
    const folder = folderOf(t);
    const [outside, inside] = [join(folder, 'outside'), join(folder, 'inside')];
    fs.mkdirSync(outside);
    fs.writeFileSync(join(outside, 'f'), 'old');
    const before = await listing(folder);
    const places = ['a', 'b', 'a/f', 'a/new', '.', '../outside', '../outside/f', `${outside}/f`];
    const place = fc.constantFrom(...places);
    const type = fc.constantFrom('directory', 'symlink', 'link' as const);
    const entry = fc.oneof(
      fc.record({ name: place }),
      fc.record({ name: place, type, linkname: place }),
    ) as fc.Arbitrary<Entry>;
    const link = (linkname: string): Entry => ({ name: 'a', type: 'symlink', linkname });
    const examples: [Entry[]][] = [
      [[{ name: '../outside/f' }]],
      [[link(outside), { name: 'a/f' }]],
      [[link(outside), { name: 'a', type: 'directory', mode: 0o777 }, { name: 'a/f' }]],
      [[link(outside), { name: 'b', type: 'link', linkname: 'a/f' }]],
      [[link(`${outside}/f`), { name: 'a' }]],
    ];
    const property = fc.property(fc.array(entry, { maxLength: 5 }), async (entries) => {
      fs.mkdirSync(inside);
      await unpack(entries, inside).catch((error: Error) =>
        assert.match(error.message, /^(cannot unpack|ENOENT|EPERM)/),
      );
      assert.equal(fs.statSync(join(outside, 'f')).nlink, 1);
      fs.rmSync(inside, { recursive: true });
      assert.deepEqual(await listing(folder), before);
    });
    await fc.assert(property, { seed: 1, numRuns: 50, examples });
  });
});
