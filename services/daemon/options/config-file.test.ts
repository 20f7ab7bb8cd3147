import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readConfigFile } from './config-file.ts';

test('config file: saved on Windows → read; in a code page, or missing → refused with the path', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-config-'));
  const path = join(folder, 'daemon.json');
  const text = '{"group": "Zoë"}\n';
  try {
    for (const encoding of ['utf8', 'utf16le'] as const) {
      await writeFile(path, `\uFEFF${text}`, encoding);
      assert.equal(await readConfigFile(path), text);
    }
    await writeFile(path, text, 'latin1');
    await assert.rejects(readConfigFile(path), /daemon\.json, line 1 is not UTF-8 text/);
    await assert.rejects(readConfigFile(folder), /cannot read config file .*shoal-config-/);
  } finally {
    await rm(folder, { recursive: true });
  }
});
