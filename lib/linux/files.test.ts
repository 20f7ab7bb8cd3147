import assert from 'node:assert/strict';
import { closeSync, constants, openSync, statSync, writeSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createFifos, resizeFifo } from './files.ts';

test('pipes: an odd name, a failed call → each call gets its own answer', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-calls-'));
  t.after(() => rm(folder, { recursive: true }));
  const path = join(folder, 'two wörds\n$x');
  await Promise.all([
    assert.rejects(createFifos([join(folder, 'no', 'pipe')]), /no\/pipe: No such file/),
    createFifos([path]),
  ]);
  assert.equal(statSync(path).mode, constants.S_IFIFO | 0o600);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  t.after(() => closeSync(fd));
  await resizeFifo(path, 256 * 1024);
  assert.equal(writeSync(fd, Buffer.alloc(1024 * 1024)), 256 * 1024);
});
