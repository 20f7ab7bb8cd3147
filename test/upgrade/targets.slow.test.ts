/** Restores the backup targets that released versions have written, with the installed restic. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { removeTrees } from '#lib/disk/remove-trees';
import { systemRandom } from '#lib/random';
import { Bench, signal, skip } from '#lib/restic/testing/bench';
import { planRebuild } from '#services/daemon/node/backups/rebuild-state';
import { fetchState } from '#services/daemon/node/backups/target-state';

const archives = join(import.meta.dirname, '../e2e/upgrade/testdata');

// Earlier versions had no targets.
for (const version of ['0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0']) {
  test(`the target of ${version} → its state and volume restore, and a new backup follows them`, {
    skip,
  }, async (context) => {
    const root = mkdtempSync(join(tmpdir(), 'shoal-targets-'));
    context.after(() => removeTrees([root]));
    const bench = new Bench(root);
    const { restic, directory } = bench;
    bench.sh(`tar -xzf ${archives}/${version}.tar.gz --no-same-owner backups user/passphrase`);
    const password = readFileSync(join(directory, 'user/passphrase'));
    const repository = { ...bench.repository, url: join(directory, 'backups'), password };
    const request = {
      ...{ ...repository, listenAddr: '', advertiseAddr: '', passphrase: '' },
      ...{ atMs: undefined, backupId: '' },
    };
    const options = {
      ...{ isRehearsal: true, isDryRun: true, allowsEmpty: true, allowsOlder: false },
      ...{ machines: {}, skippedVolumes: [], hostname: 'm1' },
    };
    const deps = { clock: systemClock, random: systemRandom, repositories: restic };
    const fetched = await fetchState(request, deps, signal);
    const { plan } = await planRebuild(fetched, request, options, deps, signal);
    const volumes = plan.rebuild?.volumes ?? [];
    assert.deepEqual(
      volumes.flatMap(({ passedOver }) => passedOver),
      [],
    );
    const { id } = must(volumes.find(({ name }) => name === 'moved')?.backup, 'it has a backup');
    await restic.download(repository, { snapshotId: id, directory: `${directory}/out` }, signal);
    assert.equal(bench.sh('cat out/note').trim(), 'in the backup');
    const added = await restic.upload(repository, bench.upload({ timeMs: 1_000 }), signal);
    assert.deepEqual((await restic.list(repository, signal, true)).at(-1), added);
  });
}
