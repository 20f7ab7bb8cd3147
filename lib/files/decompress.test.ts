import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { decompress } from './decompress.ts';

for (const program of ['gzip', 'xz', 'bzip2', 'zstd']) {
  const { stdout, error } = spawnSync(program, ['-c'], { input: 'content' });
  const skip = error !== undefined && `${program} is not installed`;
  test(`decompress: ${program} → the data; cut off or a broken source → an error`, {
    skip,
  }, async () => {
    assert.equal(await text(await decompress(Readable.from([stdout]))), 'content');
    await assert.rejects(text(await decompress(Readable.from([stdout.subarray(0, -3)]))));
    async function* broken(): AsyncGenerator<Uint8Array> {
      yield stdout.subarray(0, 8);
      throw new Error('connection lost');
    }
    await assert.rejects(text(await decompress(broken())), /connection lost/);
  });
}
