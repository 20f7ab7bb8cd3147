import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { BuildContext } from './context.ts';
import { gitSourceOf } from './remote.ts';

async function contextWith(t: TestContext, files: Record<string, string>): Promise<BuildContext> {
  const parent = await mkdtemp(join(tmpdir(), 'shoal-context-'));
  t.after(() => rm(parent, { recursive: true }));
  const path = join(parent, 'context');
  await mkdir(path);
  for (const [name, text] of Object.entries(files)) await writeFile(join(path, name), text);
  return new BuildContext(path);
}

describe('build context', () => {
  test('an ignored Dockerfile → is read and then removed', async (t) => {
    const context = await contextWith(t, { dockerfile: '\uFEFFFROM a', '.dockerignore': 'd*' });
    assert.equal(await context.takeDockerfile(''), 'FROM a');
    assert.deepEqual(await readdir(context.path), ['.dockerignore']);
  });

  test('a name or link that leads outside → not found', async (t) => {
    const context = await contextWith(t, { '../outside': 'FROM a' });
    await symlink(join(context.path, '../outside'), join(context.path, 'link'));
    for (const name of ['../outside', 'link']) {
      await assert.rejects(context.takeDockerfile(name), /Cannot locate specified Dockerfile/);
    }
  });

  test('digest → depends on names and contents, not on the place', async (t) => {
    const digests: unknown[] = [];
    for (const files of [{ a: '1' }, { a: '1' }, { a: '2' }, { b: '1' }]) {
      digests.push(await (await contextWith(t, files)).digest('.', t.signal));
    }
    assert.deepEqual(
      digests.map((digest) => digests.indexOf(digest)),
      [0, 0, 2, 3],
    );
  });

  test('URLs → repositories are told from downloads', () => {
    const url = 'https://example.com/app.git';
    assert.deepEqual(gitSourceOf(`${url}#v1:web`), { url, ref: 'v1', directory: 'web' });
    assert.equal(gitSourceOf('https://example.com/app.tar'), undefined);
    assert.equal(gitSourceOf('/srv/app.git'), undefined);
  });
});
