import assert from 'node:assert/strict';
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { runs } from '#test/support/runs';
import { FakeDirectory, type FakeEntry } from '../testing/fake-directory.ts';
import { precedes } from './listing.ts';
import { blockBytes, receiveDirectory } from './receive.ts';

const small = { entriesMax: 500, bytesMax: 10_000, advice: 'send less' };
const filter = { excludes: [], paths: [] };
const { signal } = new AbortController();

async function scratch(t: TestContext): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'shoal-receive-'));
  t.after(() => rm(path, { recursive: true }));
  return path;
}

let transfers = 0;
let stamp = '';

async function receive(root: string, source: FakeDirectory, limits = small): Promise<string> {
  const report = async (): Promise<void> => {};
  const unique = `${transfers++}`;
  const received = await receiveDirectory({ source, filter, root, unique, limits, report, signal });
  stamp = received.stamp;
  return received.context.path;
}

/** Reads a tree back, in the form of the entries that made it. */
function treeOf(root: string, directory = ''): readonly FakeEntry[] {
  const bytes = (path: string): Buffer => Buffer.from(join(root, path), 'latin1');
  return readdirSync(bytes(directory), 'latin1')
    .sort()
    .flatMap((name): readonly FakeEntry[] => {
      const path = join(directory, name);
      const stats = lstatSync(bytes(path));
      const modifiedNs = BigInt(Math.round(stats.mtimeMs)) * 1_000_000n;
      const common = { path, mode: stats.mode & 0o777, modifiedNs };
      if (stats.isDirectory()) return [{ ...common, type: 'directory' }, ...treeOf(root, path)];
      return stats.isSymbolicLink()
        ? [{ ...common, type: 'symlink', data: readlinkSync(bytes(path), 'latin1') }]
        : [{ ...common, type: 'file', data: readFileSync(bytes(path), 'utf8') }];
    });
}

/** Few names and values, so that two trees have much in common. `a.b` sorts between `a` and `a/b`. */
const trees = fc
  .array(
    fc.record({
      names: fc.array(fc.constantFrom('a', 'a.b', '\xff\n'), { minLength: 1, maxLength: 3 }),
      type: fc.constantFrom('file', 'file', 'directory', 'symlink'),
      version: fc.integer({ min: 1, max: 2 }),
      mode: fc.constantFrom(0o700, 0o755),
    }),
    { maxLength: 8 },
  )
  .map((items): readonly FakeEntry[] => {
    const entries = new Map<string, FakeEntry>();
    for (const { names, type, version, mode } of items) {
      const common = { mode, modifiedNs: BigInt(version) * 1_000_000_000n };
      for (const index of names.keys()) {
        const path = names.slice(0, index + 1).join('/');
        const own = index < names.length - 1 ? 'directory' : type;
        const entry: FakeEntry = entries.get(path) ?? {
          ...{ ...common, path, type: own },
          ...(own === 'symlink' ? { mode: 0o777, data: '../'.repeat(version) } : {}),
          ...(own === 'file' ? { data: `v${version}` } : {}),
        };
        entries.set(path, entry);
        if (entry.type !== 'directory') break;
      }
    }
    return [...entries.values()].sort((a, b) => (precedes(a.path, b.path) ? -1 : 1));
  });

describe('receiving a directory', () => {
  test('any series of trees → the copy equals each, and only changed files travel', async (t) => {
    const parent = await scratch(t);
    let count = 0;
    const property = fc.property(fc.tuple(trees, trees, trees), async (series) => {
      const root = join(parent, `${count++}`);
      const source = new FakeDirectory([]);
      const textOf = (entry: FakeEntry): string => Object.values(entry).join();
      await receive(root, source);
      for (const entries of [...series, series[2]]) {
        const oldStamp = stamp;
        const old = source.entries.map(textOf);
        source.entries = entries;
        assert.deepEqual(treeOf(await receive(root, source)), entries);
        assert.equal(stamp === oldStamp, entries.map(textOf).join() === old.join());
        const changed = entries.filter(
          (each) => each.type === 'file' && !old.includes(textOf(each)),
        );
        assert.deepEqual(
          source.requested,
          changed.map(({ path }) => path),
        );
      }
    });
    await fc.assert(property, { seed: 1, numRuns: runs(40) });
  });

  test('the time differs by a nanosecond → the file and its hard link are new', async (t) => {
    const root = join(await scratch(t), 'copy');
    for (const [index, data] of ['old', 'new'].entries()) {
      const modifiedNs = 1_800_000_000_000_000_000n + BigInt(index);
      const entries: FakeEntry[] = [
        { path: 'a', data, modifiedNs, mode: 2 ** 23 + 0o755 },
        { path: 'b', type: 'hard', data: 'a' },
        { path: 'c', type: 'fifo' },
      ];
      const files = await receive(root, new FakeDirectory(entries));
      const { nlink, mode } = lstatSync(join(files, 'b'));
      assert.deepEqual([readFileSync(join(files, 'b'), 'utf8'), nlink, mode], [data, 2, 0o104755]);
      assert.ok(lstatSync(join(files, 'c')).isFIFO());
    }
  });

  test('more files than open requests → all arrive', async (t) => {
    const names = Array.from({ length: 300 }, (_, index) => `${1000 + index}`);
    const source = new FakeDirectory(names.map((path) => ({ path, data: path })));
    const files = await receive(join(await scratch(t), 'copy'), source);
    assert.deepEqual(
      treeOf(files).map(({ data }) => data),
      names,
    );
  });

  test('files of one or several blocks → arrive whole', async (t) => {
    const text = Array.from({ length: blockBytes / 2 }, (_, index) => index).join();
    const parts = [text.slice(1), text.slice(0, blockBytes), text];
    const source = new FakeDirectory(parts.map((data, index) => ({ path: `${index}`, data })));
    const files = await receive(join(await scratch(t), 'copy'), source, {
      ...small,
      bytesMax: 1e7,
    });
    assert.deepEqual(
      treeOf(files).map(({ data }, index) => data === parts[index]),
      [true, true, true],
    );
  });

  test('a file grows on its way, a transfer fails, the list is cut → fetched again', async (t) => {
    const root = join(await scratch(t), 'copy');
    const [a, b] = [
      { path: 'a', data: 'a' },
      { path: 'b', data: 'b' },
    ];
    const source = new FakeDirectory([a, { ...b, data: 'grown', size: 1 }]);
    await receive(root, source);
    source.entries = [a, b];
    const staleStamp = stamp;
    await receive(root, source);
    assert.notEqual(stamp, staleStamp);
    assert.deepEqual(source.requested, ['b']);

    const failing = new FakeDirectory([{ ...a, data: 'longer' }, b]);
    failing.answer = { kind: 'error', message: 'no access' };
    await assert.rejects(receive(root, failing), /cannot send its files: no access/);
    await receive(root, source);
    assert.deepEqual(source.requested, ['a', 'b']);

    await truncate(join(root, 'list'), 0);
    assert.deepEqual(await readdir(await receive(root, new FakeDirectory([a]))), ['a']);
  });

  test('entries that lead outside or exceed a limit → refused, and nothing is written there', async (t) => {
    const parent = await scratch(t);
    const outside = join(parent, 'outside');
    await mkdir(outside);
    await writeFile(join(outside, 'file'), '');
    const link: FakeEntry = { path: 'a', type: 'symlink', data: outside };
    const many = Array.from({ length: 501 }, (_, index) => ({ path: `${1000 + index}` }));
    const cases: readonly (readonly [readonly FakeEntry[], RegExp])[] = [
      [[{ path: '../../outside/x' }], /not a plain path/],
      [[{ path: `${outside}/x` }], /not a plain path/],
      [[{ path: '' }], /not a plain path/],
      [[link, { path: 'a/x' }], /not in a directory/],
      [[link, { path: 'a', type: 'directory' }], /out of order/],
      [[link, { path: 'b', type: 'hard', data: 'a/file' }], /hard link to a file/],
      [[{ path: 'b', type: 'hard', data: '../../outside/file' }], /invalid link/],
      [[{ path: 'a', size: 1 }], /could not read/],
      [[{ path: 'a', size: 10_001 }], /more than 10000 bytes: send less/],
      [[{ path: 'a', size: 1, data: 'x'.repeat(10_001) }], /more than 10000 bytes/],
      [many, /more than 500 files/],
    ];
    for (const [entries, message] of cases) {
      await assert.rejects(receive(join(parent, 'copy'), new FakeDirectory(entries)), message);
    }
    assert.deepEqual(await readdir(outside), ['file']);
    assert.equal(lstatSync(join(outside, 'file')).nlink, 1);
  });
});
