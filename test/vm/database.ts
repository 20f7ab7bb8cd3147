/** PostgreSQL with a volume on the worker, and its backups, which the manager stores through sftp. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onWorker } from './containers.ts';
import { addresses, eventually, type VmLab } from './lab.ts';

/** Uses TCP, on which the server does not listen while the image sets up its data. */
export async function query(lab: VmLab, sql: string): Promise<string> {
  const psql = ['psql', '--host=127.0.0.1', '--username=postgres', '--no-align', '--tuples-only'];
  return lab.mustDocker('w1', 'exec', await lab.containerOf('w1', 'db'), ...psql, '-c', sql);
}

/** Waits until the database answers. */
export function orders(lab: VmLab): Promise<string> {
  return eventually('the database answers', () =>
    query(lab, `select string_agg(item, ' ' order by item) from orders`),
  );
}

/** What PostgreSQL has found at each of its starts, such as "was shut down" or "was interrupted". */
export async function databaseStarts(lab: VmLab): Promise<string[]> {
  const log = await query(lab, `select pg_read_file('log/all')`);
  return log.match(/(?<=database system )(shutdown )?was .*?(?= at |;)/g) ?? [];
}

export async function createDatabase(lab: VmLab): Promise<void> {
  await lab.loadApp('w1', 'postgres');
  // A slow guest cannot copy the last changes within the 10 s of a freeze.
  const mount = 'src=db,dst=/var/lib/postgresql,volume-label=shoal.backup.quiesce=none';
  // The log lies in the volume, so it has the starts of all containers.
  const server = 'postgres:19 postgres -c logging_collector=on -c log_filename=all';
  const flags = `--stop-grace-period 60s --env POSTGRES_PASSWORD=unused --mount ${mount}`;
  await lab.createService('db', ...onWorker, ...`${flags} ${server}`.split(' '));
  await eventually('the database answers', () => query(lab, 'select 1'));
  await query(lab, 'create table orders (item text)');
}

export async function createBackupTarget(lab: VmLab): Promise<void> {
  const hostKey = await lab.sh('m1', 'cut -d " " -f 1,2 /etc/ssh/ssh_host_ed25519_key.pub');
  const login = `${readFileSync(lab.sshKey, 'utf8')}${addresses.m1} ${hostKey}\n`;
  for (const [name, text] of Object.entries({ login, password: 'open-sesame\n' })) {
    const file = join(lab.directory, name);
    writeFileSync(file, text);
    await lab.mustDocker('m1', 'secret', 'create', name, file);
  }
  const url = `sftp:root@${addresses.m1}:/srv/backups`;
  await lab.cli(`backup target create m1 --url ${url} --password-secret password --secret login`);
}

/** The IDs of the database's backups. */
export async function backups(lab: VmLab): Promise<string[]> {
  return (await lab.cli('backup ls --quiet db')).split('\n');
}

/** The copy is made without a freeze, so the idle server must have nothing left to write. */
export async function orderAndBackUp(lab: VmLab, item: string): Promise<void> {
  await query(lab, `insert into orders values ('${item}')`);
  await query(lab, 'checkpoint');
  await lab.cli('backup run db');
}
