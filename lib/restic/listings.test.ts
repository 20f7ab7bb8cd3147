/** Lists repositories with the installed restic, and counts its runs. */
import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { type Bench, environment, newBench, removeBenches, signal, skip } from './testing/bench.ts';
import { quickRepositoryId } from './testing/quick-repository.ts';
import type { Repository } from './types.ts';

/** Returns a function that lists, and tells the times of the backups and the commands that ran. */
function counting(bench: Bench): (change?: Partial<Repository>) => Promise<string> {
  bench.sh(`mkdir bin; printf '#!/bin/sh\\necho -n " $1" >>%s/runs; exec %s "$@"' "$PWD" \\
    "$(command -v restic)" >bin/restic; chmod +x bin/restic`);
  const restic = bench.daemon({}, `${bench.directory}/bin:${environment.PATH}`);
  return async (change) => {
    await restic.version();
    bench.sh(': >runs');
    const repository = { ...bench.repository, repositoryId: quickRepositoryId, ...change };
    const times = (await restic.list(repository, signal)).map(({ timeMs }) => timeMs);
    return `${times.join()}:${bench.sh('cat runs')}`;
  };
}

describe('a repeated listing', { skip }, () => {
  after(removeBenches);

  test('runs restic only if the files of the repository have changed', async () => {
    const bench = newBench();
    const list = counting(bench);
    const upload = (timeMs: number) =>
      bench.restic.upload(bench.repository, bench.upload({ timeMs }), signal);
    const { id } = await upload(1000);
    assert.equal(await list(), '1000: cat snapshots');
    assert.equal(await list(), '1000:');
    await upload(2000);
    assert.equal(await list(), '1000,2000: snapshots');
    bench.sh(`restic forget --no-cache -q ${id}`);
    assert.equal(await list(), '2000: snapshots');
    assert.equal(await list(), '2000:');
    const password = Buffer.from('another long password');
    await assert.rejects(list({ password }), { code: 'permission_denied' });
    bench.sh('mv repository/keys keys; mkdir repository/keys');
    await assert.rejects(list(), { code: 'permission_denied' });
  });

  test('finds out that another repository has taken the place', async () => {
    const bench = newBench();
    const list = counting(bench);
    await bench.restic.upload(bench.repository, bench.upload(), signal);
    const url = join(bench.directory, 'share');
    symlinkSync('repository', url);
    assert.equal(await list({ url }), '1500: cat snapshots');
    bench.sh('rm share; restic -r share init -q');
    await assert.rejects(list({ url }), /has the repository \w+, not 5a5a/);
  });
});
