import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { RsyncFinder } from './rsync.ts';

test('finder: rsync is missing, too old, then upgraded → says what to do, then finds it', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-rsync-'));
  t.after(() => rm(directory, { recursive: true }));
  const [old, recent] = [join(directory, 'old'), join(directory, 'recent')];
  const install = (path: string, version: string): Promise<void> =>
    writeFile(path, `#!/bin/sh\necho "rsync  version ${version}  protocol"\n`, { mode: 0o755 });
  const finder = new RsyncFinder([recent, old]);
  await assert.rejects(finder.require(), /not installed: run "apt-get install rsync"/);
  await install(old, '3.1.3');
  assert.equal(await finder.find(), undefined);
  await assert.rejects(finder.require(), /rsync 3.1.3 is too old: install 3.2.3 or newer/);
  await install(recent, '3.10.0');
  assert.deepEqual(await finder.find(), { path: recent, version: '3.10.0', hasZstd: false });
});

test('finder: rsync is installed and fails → says so, unless a later one works', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-rsync-'));
  t.after(() => rm(directory, { recursive: true }));
  const [broken, other] = [join(directory, 'broken'), join(directory, 'other')];
  const install = (path: string, script: string): Promise<void> =>
    writeFile(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const finder = new RsyncFinder([broken, other]);
  await install(broken, 'echo libzstd.so.1 is missing >&2; exit 127');
  const start = `rsync is installed, but "${broken} --version" fails`;
  await assert.rejects(finder.require(), { message: `${start}: libzstd.so.1 is missing` });
  await install(broken, 'echo hello');
  await assert.rejects(finder.find(), { message: `${start}: it prints no version` });
  await install(other, 'echo "rsync  version 3.10.0  protocol"');
  assert.equal((await finder.require()).path, other);
});
