import assert from 'node:assert/strict';
import { cp, mkdir, mkdtemp, open, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { changesOf } from './changes.ts';

/** Changes a copy of an image in a fake container, and returns what is found. */
async function compare(
  change: (root: string) => Promise<void>,
  written?: readonly string[],
): Promise<readonly string[]> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-changes-'));
  const [image, root, layer] = ['image', 'root', 'layer'].map((name) => join(directory, name));
  try {
    await mkdir(join(image ?? '', 'etc/conf'), { recursive: true });
    await mkdir(join(image ?? '', 'usr/bin'), { recursive: true });
    for (const name of ['etc/conf/a', 'etc/passwd', 'usr/bin/sh']) {
      await writeFile(join(image ?? '', name), name);
      await utimes(join(image ?? '', name), 1, 1);
    }
    await cp(image ?? '', root ?? '', { recursive: true, preserveTimestamps: true });
    await change(root ?? '');
    for (const path of written ?? []) await mkdir(join(layer ?? '', path), { recursive: true });
    const handles = await Promise.all(
      [root, image, ...(written === undefined ? [] : [layer])].map((path) => open(path ?? '', 'r')),
    );
    const [current, old, upper] = handles;
    assert.ok(current !== undefined);
    const found: string[] = [];
    const mountPaths = new Set(['/etc/hosts']);
    const trees = { current, image: old, written: upper, mountPaths };
    for await (const { kind, path } of changesOf(trees)) found.push(`${kind} ${path}`);
    for (const handle of handles) await handle.close();
    return found;
  } finally {
    await rm(directory, { recursive: true });
  }
}

describe('changes of a container', () => {
  test('added, changed and deleted files → with the directories that have them', async () => {
    const found = await compare(async (root) => {
      await writeFile(join(root, 'etc/conf/a'), 'longer than before');
      await rm(join(root, 'usr/bin'), { recursive: true });
      await mkdir(join(root, 'new/deep'), { recursive: true });
      await writeFile(join(root, 'new/deep/ü'), '');
    });
    assert.deepEqual(found, [
      ...['changed /etc', 'changed /etc/conf', 'changed /etc/conf/a'],
      ...['added /new', 'added /new/deep', 'added /new/deep/ü'],
      ...['changed /usr', 'deleted /usr/bin'],
    ]);
  });

  test('what the runtime makes for mounts, and times of directories → no change', async () => {
    const found = await compare(async (root) => {
      await writeFile(join(root, 'etc/hosts'), '');
      await utimes(join(root, 'usr'), 1, 1);
    });
    assert.deepEqual(found, []);
  });

  test('a layer with what was written → only that is compared', async () => {
    const change = async (root: string): Promise<void> => {
      await writeFile(join(root, 'etc/conf/a'), 'changed');
      await writeFile(join(root, 'etc/passwd'), 'changed');
    };
    const found = await compare(change, ['etc/passwd']);
    assert.deepEqual(found, ['changed /etc', 'changed /etc/passwd']);
  });
});
