import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { after, before, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { damaged } from '#lib/restic/damage';
import { repositoryAt } from '#lib/restic/testing/fixtures';
import { putTarget } from '#model/backups/targets';
import { Backup, BackupTarget, BackupTargetSpec } from '#proto/gen/swarm';
import { Site } from '../../access/testing/site.ts';
import type { Control } from '../cluster/control.ts';

let site: Site;
/** The arguments of each run of restic. */
const runs: string[] = [];

const getBackup: Control['getBackup'] = async ({ isDryRun }) => {
  if (isDryRun) throw new ShoalError('failed_precondition', 'add --id 0a0a');
  const backup = Backup.create({ id: 'b1', target: 'nas', volumeName: 'db' });
  return { backup, root: '/_data', notes: [] };
};

/** The backup has the files `whole` and `lost`. */
async function* restic(args: readonly string[]): AsyncGenerator<Buffer> {
  const path = args.at(-1);
  runs.push(args.join(' '));
  const node = { type: 'file', path, size: 4, mode: 0o644, uid: 0, gid: 0, mtime: '2026-01-01' };
  if (args[0] === 'ls') yield Buffer.from(`${JSON.stringify(node)}\n`);
  else if (path === '/_data/whole') yield Buffer.from('text');
  else throw damaged(repositoryAt('/mnt/nas'), { kind: 'missing', detail: '', files: [] });
}

function download(query: string) {
  return site.api.call('GET', `/shoal/v1/volumes/db/backup/archive?${query}`);
}

describe('files of a backup in the API', () => {
  before(async () => {
    site = await Site.start();
    const { backend } = site.api;
    await site.post('/secrets/create', { Name: 'key', Data: btoa('a long password') });
    const spec = BackupTargetSpec.create({ name: 'nas', url: '/mnt/nas', passwordSecret: 'key' });
    await backend.store.update((tx) => putTarget(tx, BackupTarget.create({ spec })));
    backend.control = { ...backend.control, getBackup };
    backend.restic = {
      read: (_, args) => Readable.from(restic(args), { objectMode: false }),
    };
  });
  after(() => site.stop());

  test('a path → stays inside the volume, and comes as an archive', async () => {
    const { status, text } = await download('path=../a/..//whole');
    assert.deepEqual([status, /^whole\0.*\0text\0/s.test(text)], [200, true]);
    assert.deepEqual(new Set(runs.map((run) => run.split(' b1 ')[1])), new Set(['/_data/whole']));
    assert.equal((await download('path=a%00')).status, 400);
    assert.equal((await download('at=yesterday')).status, 400);
  });

  test('the data of the file is lost → the refusal names the newest intact backup', async () => {
    assert.match((await download('path=lost')).text, /add --id 0a0a/);
  });
});
