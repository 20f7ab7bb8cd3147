import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readSecretEnv } from './secret-env.ts';

test('several secrets → in order, and limited together', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'secret-env-'));
  t.after(() => rm(directory, { recursive: true }));
  const source = join(directory, 'large');
  await writeFile(source, 'x'.repeat(100_000));
  const read = (...names: string[]): Promise<string[]> =>
    readSecretEnv({ env: [], secretEnv: names.map((name) => ({ name, source, secret: 's' })) });
  assert.deepEqual(
    (await read('B', 'A')).map((entry) => entry.slice(0, 3)),
    ['B=x', 'A=x'],
  );
  await assert.rejects(read('A', 'B', 'C'), /more than 262144 bytes/);
});

test('a plain variable of `service run` → it replaces that line of an env file', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'secret-env-'));
  t.after(() => rm(directory, { recursive: true }));
  const source = join(directory, 'variables');
  await writeFile(source, 'A=1\nB=2\n');
  const secretEnv = [{ source, secret: 's' }];
  assert.deepEqual(await readSecretEnv({ env: ['A=mine'], secretEnv }), ['B=2']);
});
