/** A database gets a user namespace, is moved and restored in it, and loses it again. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { psql, query } from '../apps/clients/session.ts';
import { AppsLab, deadlineMs, password } from '../apps/lab.ts';
import { waitFor } from '../support/wait.ts';

const lab = new AppsLab(2);
let database: string[] = [];

before(async () => {
  await lab.startWith('postgres');
  await lab.createBackupTarget();
  await lab.cli('network create --driver overlay back');
  const data = `--env POSTGRES_PASSWORD=${password} --mount src=db,dst=/var/lib/postgresql`;
  await lab.cli(`service create --name db --network back ${data} postgres:19`);
  database = [...(await lab.startClient('postgres:19', 'back')), ...psql('db', 'postgres')];
});
after(() => lab.down());

/** Returns the owners that the files of the volume have on the disk. */
async function afterStep(step: string, isPrivate: boolean, rows: string[]): Promise<string> {
  await waitFor('the database answers', deadlineMs, () => query(database, 'select 1'));
  await query(database, `create table if not exists steps (n serial, name text)`);
  await query(database, `insert into steps (name) values ('${step}')`);
  assert.deepEqual(await query(database, 'select name from steps order by n'), [...rows, step]);
  const { host, container } = await lab.placeOf('db');
  const map = await lab.mustDocker(host, 'exec', container, 'cat', '/proc/self/uid_map');
  assert.equal(/ 65536$/m.test(map), isPrivate, step);
  const script = `find "$0" -printf '%U:%G\\n' | sort -u`;
  return lab.mustExec(host, 'sh', '-c', script, lab.path(host, 'data', 'volumes', 'db', '_data'));
}

test('plain, private, a move, a restore, and plain again → the rows stay, and so do the owners', async () => {
  const owners = await afterStep('plain', false, []);
  await lab.cli('service update --userns private db');
  assert.equal(await afterStep('private', true, ['plain']), owners);
  await lab.cli('backup run db');
  await lab.cli('volume move db --to', (await lab.placeOf('db')).host === 'w1' ? 'w2' : 'w1');
  assert.equal(await afterStep('moved', true, ['plain', 'private']), owners);
  await lab.cli('backup restore --yes db');
  assert.equal(await afterStep('restored', true, ['plain', 'private']), owners);
  await lab.cli('service update --userns host db');
  assert.equal(await afterStep('plain again', false, ['plain', 'private', 'restored']), owners);
});
