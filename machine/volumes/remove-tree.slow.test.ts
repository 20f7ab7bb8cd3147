import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { systemDisk } from '#lib/disk/system-disk';
import { FakeClock } from '#lib/testing/fake-clock';
import { LocalVolumes } from './volumes.ts';

const run = promisify(execFile);

/**
 * Created step by step, as any container can do, and deeper than the kernel accepts in one path.
 */
async function makeDeep(directory: string): Promise<void> {
  const script = 'for i in $(seq 40); do mkdir "$1" && cd -P -- "$1" 2>/dev/null || exit 0; done';
  await run('sh', ['-c', script, 'sh', 'x'.repeat(200)], { cwd: directory });
}

test('remove: a tree deeper than the longest path → only the note of the removal is left', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-volumes-'));
  const volumes = new LocalVolumes({ directory }, { clock: new FakeClock(), disk: systemDisk });
  const request = { name: 'v1', labels: {}, options: {}, ownerTaskId: '' };
  const { mountpoint } = await volumes.create(request);
  await makeDeep(mountpoint);
  const plain = rm(mountpoint, { recursive: true });
  await assert.rejects(plain, { code: 'ENAMETOOLONG' }, 'it is deep enough');
  await volumes.remove('v1', []);
  assert.deepEqual(await volumes.list(), []);
  assert.deepEqual(await readdir(directory), ['.removed']);
  await rm(directory, { recursive: true });
});
