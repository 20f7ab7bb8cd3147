import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { isAtLeast, ProgramFinder } from './program-finder.ts';

/** A program's text is its version. An empty program does not work. */
async function setUp(t: TestContext, names: readonly string[]) {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-programs-'));
  t.after(() => rm(directory, { recursive: true }));
  const at = (name: string): string => join(directory, name);
  const examined: string[] = [];
  const finder = new ProgramFinder(names.map(at), async (path) => {
    examined.push(path);
    return (await readFile(path, 'utf8')) || undefined;
  });
  const install = async (name: string, version: string, mode = 0o755): Promise<void> => {
    await writeFile(at('new'), version, { mode });
    await rename(at('new'), at(name));
  };
  return { at, finder, install, examined };
}

test('program finder: installed, upgraded, removed → follows, and runs each file once', async (t) => {
  const { at, finder, install, examined } = await setUp(t, ['tool']);
  assert.equal(await finder.find(), undefined);
  await install('tool', '1');
  assert.deepEqual([await finder.find(), await finder.find()], ['1', '1']);
  await install('tool', '2');
  assert.deepEqual([await finder.find(), await finder.find()], ['2', '2']);
  assert.equal(examined.length, 2);
  await rm(at('tool'));
  assert.equal(await finder.find(), undefined);
});

test('program finder: earlier paths hold no working program → takes the first that works', async (t) => {
  const names = ['folder', 'text', 'text/tool', 'broken', 'good', 'later'];
  const { at, finder, install } = await setUp(t, names);
  await mkdir(at('folder'));
  await install('text', '1', 0o644);
  await install('broken', '');
  await install('good', '2');
  await install('later', '3');
  assert.equal(await finder.find(), '2');
});

test('program finder: a directory of the system → skips a missing program, finds the shell', async () => {
  const finder = new ProgramFinder(['/usr/bin/no-such-program', '/bin/sh'], async (path) => path);
  assert.equal(await finder.find(), '/bin/sh');
});

test('versions: parts are compared as numbers, and a missing part is 0', () => {
  assert.ok(isAtLeast('3.10.0', '3.2.3'));
  assert.ok(isAtLeast('2.4', '2.4.0'));
  assert.ok(isAtLeast('3.0.0', '2.4'));
  assert.ok(!isAtLeast('3.2.2', '3.2.3'));
  assert.ok(!isAtLeast('2.4', '2.4.1'));
});
