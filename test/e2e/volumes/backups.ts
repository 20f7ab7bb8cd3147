/** Backups of a database under writes to an S3 server, their failures, and the loss of its node. */

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import type { BackupStatusJson } from '#services/shared/api-types/backups';
import { s3Credentials } from '../../support/storage-tools.ts';
import { mustRun, run } from '../support/command.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, lab, outside, s3Url, shared } from './lab.ts';
import { assertHasRows, checkQuery, Ledger } from './ledger.ts';

export const ledger = new Ledger(lab, shared, 'db');
export const token = 'a secret of the application';
/** The rows that were acknowledged before the newest backup. */
export const saved = { rows: [] as string[] };

const password = 'correct horse battery staple';
const resticBackup = '^[^ ]*restic .*backup';
const managers = ['m1', 'm2', 'm3'];
let s3Pid = '';

async function createSecret(name: string, file: string, data: string): Promise<void> {
  writeFileSync(join(outside, file), data);
  await lab.mustDocker('m1', 'secret', 'create', name, join(outside, file));
}

export async function backUp(): Promise<void> {
  const rows = ledger.acknowledged();
  await lab.mustShoal('m1', 'backup run db');
  saved.rows = rows;
}

function status(): Promise<BackupStatusJson> {
  return lab.get('m1', '/shoal/v1/backups/status');
}

function events(): Promise<string> {
  return lab.mustShoal('m1', 'events --since 1h --until 0s');
}

/** The command fails, and the reason is in an event and in the status. */
async function assertBackupFails(reason: RegExp): Promise<void> {
  const { code, stderr } = await lab.shoal('m1', 'backup', 'run', 'db');
  assert.equal(code, 1);
  assert.match(stderr, reason);
  // The backup of the swarm's state has events of its own, which may come later.
  assert.match(
    (await events()).split('\n').findLast((line) => / volume backup db /.test(line)) ?? '',
    reason,
  );
  assert.match((await status()).Volumes[0]?.Warning ?? '', reason);
}

/** Changes the repository's password behind the swarm's back, once no lock is in the way. */
async function changePassword(from: string, to: string): Promise<void> {
  const restic = `restic --no-cache -r ${s3Url} -p ${from} key passwd --new-password-file ${to}`;
  const script = `cd "$0"; set -a; . ./s3.env; ${restic}`;
  await waitFor('the password changes', deadlineMs, () =>
    lab.mustExec('switch', 'sh', '-c', script, outside),
  );
}

/** Runs `fault` while restic uploads. The task writes on, and the next backup succeeds. */
async function disturbBackup(fault: (pid: string) => Promise<unknown>): Promise<void> {
  const trapped = await lab.trap('w1', resticBackup);
  await lab.mustShoal('m1', 'backup run -d db');
  const pid = await trapped();
  await fault(pid);
  await lab.exec('w1', 'kill', '-CONT', pid);
  await lab.awaitPhase('db', 'succeeded', 'failed');
  await ledger.writesOn('w1');
}

export function backupTests(): void {
  before(async () => {
    s3Pid = await lab.startS3();
    await createSecret('backup-password', 'password.txt', `${password}\n`);
    await createSecret('s3', 's3.env', s3Credentials);
    await createSecret('token', 'token.txt', token);
    await lab.awaitS3();
    const target = `--url ${s3Url} --password-secret backup-password --secret s3`;
    await lab.mustShoal('m1', `backup target create offsite ${target}`);
    const labels = [
      'shoal.backup.schedule=0 0 29 2 *',
      'shoal.backup.keep=last=1',
      'shoal.backup.before=test ! -e /data/refuse || { echo the dump broke; exit 3; } | cat',
    ];
    await ledger.create('w1', labels, '--secret', 'token');
  });

  test('a backup shows in the lists, and no credential shows anywhere', async () => {
    const trapped = await lab.trap('w1', resticBackup);
    const running = backUp();
    const pid = await trapped();
    const commandLines = await lab.mustExec('w1', 'ps', '-eww', '-o', 'args');
    await lab.mustExec('w1', 'kill', '-CONT', pid);
    await running;
    assert.match(await lab.mustShoal('m1', 'volume ls'), /LAST BACKUP.* db [^\n]* ago/s);
    assert.match(await lab.mustShoal('m1', 'backup ls db'), /db .*w1/);
    const secrets = [password, 'test-secret-key'];
    const shown = [commandLines, await events(), JSON.stringify(await status())].join();
    for (const secret of secrets) assert.ok(!shown.includes(secret), 'a credential is shown');
    const files = [...managers, 'w1', 'w2'].map((host) => lab.path(host, 'shoald.log'));
    const patterns = secrets.flatMap((secret) => ['-e', secret]);
    const found = await run('grep', [
      '-rlF',
      '-D',
      'skip',
      ...patterns,
      ...files,
      lab.path('w1', 'data'),
    ]);
    assert.equal(found.stdout, '');
  });

  test('a failing command gives an event and a warning', async () => {
    await ledger.exec('w1', 'touch', '/data/refuse');
    await assertBackupFails(/the dump broke/);
    await ledger.exec('w1', 'rm', '/data/refuse');
  });

  test(
    'a wrong password gives an event and a warning, and is refused as a new secret',
    long,
    async () => {
      writeFileSync(join(outside, 'other.txt'), 'another password');
      const update = ['secret', 'update', 'backup-password', join(outside, 'other.txt')];
      assert.match((await lab.shoal('m1', ...update)).stderr, /does not open/);
      await changePassword('password.txt', 'other.txt');
      const reason = /password does not open/;
      assert.match((await lab.shoal('m1', 'backup', 'run', '--state')).stderr, reason);
      assert.match(await events(), reason);
      assert.match((await status()).Targets[0]?.Warning ?? '', reason);
      await changePassword('other.txt', 'password.txt');
    },
  );

  test('a stopped S3 server gives an event and a warning', long, async () => {
    await lab.mustExec('switch', 'kill', '-KILL', s3Pid);
    await assertBackupFails(/reach|refused/);
    s3Pid = await lab.startS3();
    await lab.awaitS3();
  });

  test(
    'restic, shoald and the leader die in backups; the next backup and prune succeed',
    long,
    async () => {
      await disturbBackup((pid) => lab.mustExec('w1', 'kill', '-KILL', pid));
      await disturbBackup(async () => {
        await lab.lab('kill', 'w1');
        await lab.lab('start', 'w1');
      });
      await disturbBackup(async () => {
        const leader = await lab.leader('m1');
        await lab.lab('kill', leader);
        await lab.lab('start', leader);
      });
      await lab.awaitState('w1', 'ready');
      await backUp();
      await waitFor('a prune', deadlineMs, async () => {
        const [target] = (await status()).Targets;
        if (target?.PrunedAt !== undefined && target.PruneError === undefined) return true;
        throw new Error(JSON.stringify(target));
      });
      assert.equal((await status()).Volumes[0]?.Warning, undefined);
    },
  );

  test('shoald dies while the task is frozen, and the task writes on', long, async () => {
    const [container = ''] = await ledger.containersOn('w1');
    const pid = (await lab.mustDocker('w1', 'inspect', '-f', '{{.State.Pid}}', container)).trim();
    const daemon = (await lab.mustExec('w1', 'pgrep', '--oldest', '--full', 'daemon/main')).trim();
    await lab.spawn(
      'w1',
      'killer',
      join(import.meta.dirname, 'testdata', 'kill-when-frozen.sh'),
      pid,
      daemon,
    );
    await lab.mustShoal('m1', 'backup run -d db');
    await lab.awaitState('w1', 'down');
    const count = ledger.acknowledged().length;
    await waitFor('new rows', deadlineMs, async () => ledger.acknowledged().length > count);
    await lab.lab('start', 'w1');
    await lab.awaitPhase('db', 'succeeded', 'failed');
    await lab.awaitState('w1', 'ready');
    assert.deepEqual(await ledger.containersOn('w1'), [container]);
  });

  test('the node is lost: its volume is recovered elsewhere, and its copy is kept', async () => {
    await backUp();
    await lab.lab('power-off', 'w1');
    await lab.awaitState('w1', 'down');
    const removal = await lab.docker('m1', 'node', 'rm', 'w1');
    assert.match(removal.stderr, /shoal volume recover db/);
    const asked = await lab.shoal('m1', 'volume', 'recover', 'db');
    assert.equal(asked.code, 1);
    assert.match(`${asked.stdout}${asked.stderr}`, / old .*--yes/s);
    const lost = ledger.acknowledged();
    await lab.mustShoal('m1', 'volume recover db --node w2 --yes');
    await ledger.assertWhole('w2', saved.rows);
    await lab.lab('power-on', 'w1');
    const copy = await waitFor('the outdated copy is set aside', deadlineMs, async () =>
      (await lab.volumeNames('w1')).find((name) => name.startsWith('db.outdated-')),
    );
    await lab.mustShoal('w1', 'volume prune --force --all');
    assert.ok(!(await lab.volumeNames('w1')).includes('db'));
    const file = lab.path('w1', 'data', 'volumes', copy, '_data', 'ledger.db');
    assertHasRows(await mustRun('sqlite3', [file, checkQuery]), lost);
    assert.deepEqual(await ledger.containersOn('w1'), []);
  });

  test(
    'a check finds no damage, and a restore into a new volume leaves the task alone',
    long,
    async () => {
      const containers = await ledger.containersOn('w2');
      assert.match(await lab.mustShoal('m1', 'backup check --read-data'), /No damage/);
      await lab.mustShoal('m1', 'backup restore db --to rehearsal');
      const file = lab.path('w2', 'data', 'volumes', 'rehearsal', '_data', 'ledger.db');
      assertHasRows(await mustRun('sqlite3', [file, checkQuery]), saved.rows);
      assert.deepEqual(await ledger.containersOn('w2'), containers);
      await lab.mustShoal('m1', 'volume rm --node w2 rehearsal');
      assert.doesNotMatch((await lab.volumeNames('w2')).join(), /rehearsal/);
    },
  );

  test('a restore brings back the backup of a time, and sets the present data aside', async () => {
    await ledger.exec('w2', 'touch', '/data/mistake');
    const time = (await status()).Volumes[0]?.LastBackup?.Time;
    await lab.mustShoal('m1', `backup restore db --yes --at ${time}`);
    assert.equal(await ledger.exec('w2', 'sh', '-c', 'test -e /data/mistake; echo $?'), '1\n');
    await ledger.assertWhole('w2', saved.rows);
    assert.match((await lab.volumeNames('w2')).join(), /db\.replaced-/);
  });

  test('one file comes out of a backup, and another volume gets all of it', async () => {
    assert.match(await lab.mustShoal('m1', 'backup ls --files db'), / ledger\.db\n/);
    await lab.mustShoal('m1', `backup cp db:ledger.db ${outside}`);
    const containers = await ledger.containersOn('w2');
    await lab.mustShoal('w1', 'volume create staging');
    const folderOf = (name: string): string => lab.path('w1', 'data', 'volumes', name, '_data');
    writeFileSync(join(folderOf('staging'), 'own'), '');
    await waitFor('the leader knows the volume', deadlineMs, async () =>
      (await lab.mustShoal('m1', 'volume ls')).includes('staging'),
    );
    await lab.mustShoal('m1', 'backup restore db --into staging --yes');
    const file = join(folderOf('staging'), 'ledger.db');
    // The single file has no journal, so SQLite cannot check it if the backup fell into a commit.
    await mustRun('cmp', [join(outside, 'ledger.db'), file]);
    assertHasRows(await mustRun('sqlite3', [file, checkQuery]), saved.rows);
    const aside = (await lab.volumeNames('w1')).find((one) => one.startsWith('staging.replaced-'));
    assert.deepEqual(readdirSync(folderOf(aside ?? '')), ['own']);
    assert.deepEqual(await ledger.containersOn('w2'), containers);
    await lab.mustShoal('w1', `volume rm staging ${aside}`);
  });

  test('a built image and a new secret → the backup of a volume takes both along', async () => {
    const folder = join(outside, 'built');
    mkdirSync(folder);
    writeFileSync(join(folder, 'Dockerfile'), 'FROM busybox\nCOPY Dockerfile /mark');
    const service = '{ build: ., command: sleep 3600, stop_signal: KILL, secrets: [late] }';
    const file = `services: { web: ${service} }\nsecrets: { late: { content: second } }`;
    writeFileSync(join(folder, 'compose.yml'), file);
    await lab.loadBusybox(['m1']);
    await lab.mustShoal('m1', `stack deploy --build -c ${folder}/compose.yml built`);
    const omitted = async (): Promise<string[]> =>
      ((await status()).Omissions ?? [])
        .filter(({ Kind }) => Kind === 'image')
        .map(({ Name }) => Name);
    assert.match((await omitted()).join(), /built-web/);
    await ledger.exec('w2', 'touch', '/data/last');
    await lab.mustShoal('m1', 'backup run db');
    assert.deepEqual(await omitted(), []);
  });
}
