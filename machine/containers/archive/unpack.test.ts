import assert from 'node:assert/strict';
import { mkdtemp, open, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pack } from 'tar-stream';
import { unpack } from './unpack.ts';

test('unpack: an owner that the user namespace lacks → refused before the file is made', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-unpack-'));
  t.after(() => rm(folder, { recursive: true }));
  await using directory = await open(folder);
  const ids = { firstId: 0x7000_0000, namespacePath: '' };
  const root = { directory, mountPaths: [], ids, close: async () => undefined };
  const options = { target: '/', keepsKinds: false, owner: undefined };
  const cases = [
    [{ uid: '65536' }, /owner of a is above 65535/],
    [{ gid: '-1' }, /owner of a is no id/],
  ] as const;
  for (const [pax, reason] of cases) {
    const archive = pack();
    const header = { name: 'a', pax };
    archive.entry(header, 'text');
    archive.finalize();
    const bytes = archive as AsyncIterable<Uint8Array>;
    await assert.rejects(unpack(root, bytes, options, t.signal), reason);
    assert.deepEqual(await readdir(folder), []);
  }
});
