import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { BuildContext } from '../../context/context.ts';
import { reviewCopy } from './overwrites.ts';

/** An entry is `DIRECTORY/`, `LINK>TARGET` or a file. */
async function tree(t: TestContext, entries: readonly string[]): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'shoal-layer-'));
  t.after(() => rm(root, { recursive: true }));
  for (const entry of entries) {
    const [name = '', target] = entry.split('>');
    const path = join(root, name);
    await mkdir(name.endsWith('/') ? path : dirname(path), { recursive: true });
    if (target !== undefined) await symlink(target, path);
    else if (!name.endsWith('/')) await writeFile(path, '');
  }
  return root;
}

const lowest = ['d/ü/', 'd/file', 'usr/bin/', 'bin>usr/bin', 'usr/bin/sh>../../d/file', 'was/x/'];
const middle = ['dangling>/d/new', 'loop>loop', 'd/other', 'was/'];
/** The middle layer has replaced the directory `was`. */
const merged = [...lowest.filter((each) => each !== 'was/x/'), ...middle];

/** Returns the new destination, and how often the earlier image was mounted. */
async function review(t: TestContext, written: string, file?: string): Promise<unknown[]> {
  const layers = await Promise.all([[written], middle, lowest].map((each) => tree(t, each)));
  const files = new BuildContext(await tree(t, merged));
  let mounts = 0;
  const destination = await reviewCopy({
    ...{ layers, file },
    withEarlier: (work) => {
      mounts++;
      return work(files);
    },
  });
  return [destination, mounts];
}

describe('a finished copy', () => {
  test('new files, or a file over a file → accepted without a mount', async (t) => {
    assert.deepEqual(await review(t, 'd/ü/new/a'), [undefined, 0]);
    assert.deepEqual(await review(t, 'd/file', '/d/file'), [undefined, 0]);
  });

  test('a file to a link → goes to its target, unless that is a directory', async (t) => {
    assert.deepEqual(await review(t, 'd/new/f', '/dangling'), ['/d/new', 1]);
    assert.deepEqual(await review(t, 'usr/bin/sh', '/bin/sh'), ['/d/file', 1]);
    assert.deepEqual(await review(t, 'usr/bin/f', '/bin'), [undefined, 1]);
    await assert.rejects(review(t, 'loop', '/loop'), /cannot follow the link \/loop/);
  });

  test('a file over a directory, or the reverse → refused with the path', async (t) => {
    await assert.rejects(review(t, 'd/ü'), /a file cannot replace the directory \/d\/ü:/);
    await assert.rejects(review(t, 'd/file/a'), /a directory cannot replace the file \/d\/file:/);
    await assert.rejects(review(t, 'bin/a'), /a directory cannot replace the link \/bin:/);
  });

  test('a file over a directory that a later layer hides → accepted', async (t) => {
    assert.deepEqual(await review(t, 'was/x'), [undefined, 1]);
  });
});
