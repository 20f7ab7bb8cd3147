import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { parsePlatform } from '../../images/registry-client/platform.ts';
import { callKey, readEntriesMax } from './results.ts';

const usual = { text: 'FROM a', platform: 'amd64', helper: 'x', slot: 'a', stamp: '1', files: 1 };

/** The key of a call in a new build. */
async function keyOf(t: TestContext, changes: Partial<typeof usual>): Promise<string | undefined> {
  const { text, platform, helper, slot, stamp, files } = { ...usual, ...changes };
  const scratch = await mkdtemp(join(tmpdir(), 'shoal-results-'));
  t.after(() => rm(scratch, { recursive: true }));
  const [context, shelf] = [join(scratch, 'context'), join(scratch, 'shelf')];
  for (const path of [context, shelf]) await mkdir(path);
  for (let index = 0; index < files; index++) await writeFile(join(shelf, `${index}`), helper);
  const call = {
    ...{ text, context, platform: parsePlatform(platform) },
    directories: new Map([['files', shelf]]),
    shared: [
      { path: '/copy', access: 'ro', target: join(shelf, slot) },
      { path: scratch, access: 'rw' },
    ] as const,
  };
  return callKey(call, scratch, (path) => (path === '/copy' ? stamp : undefined), t.signal);
}

describe('results of calls of buildah', () => {
  test('another build → the same key, unless something that the call reads differs', async (t) => {
    const changes = [
      { text: 'FROM b' },
      { platform: 'arm64' },
      { helper: 'y' },
      { slot: 'b' },
      { stamp: '2' },
    ];
    const keys = await Promise.all([{}, {}, ...changes].map((each) => keyOf(t, each)));
    assert.deepEqual(
      keys.map((key) => keys.indexOf(key)),
      [0, 0, 2, 3, 4, 5, 6],
    );
    assert.ok(!keys.includes(undefined));
  });

  test('a large directory without a stamp → no key', async (t) => {
    assert.equal(await keyOf(t, { files: readEntriesMax }), undefined);
  });
});
