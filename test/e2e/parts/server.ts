/** A PostgreSQL of this machine on a unix socket, set up like that of the part `postgres-17`. */
import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CommandResult, mustRun, run } from '../support/command.ts';

const member = join(import.meta.dirname, '../../../parts/postgres-17/image/member');
const installed = '/usr/lib/postgresql';
const versions = existsSync(installed) ? readdirSync(installed).sort().reverse() : [];
const programs = [process.env.PATH ?? '', ...versions.map((name) => join(installed, name, 'bin'))]
  .flatMap((path) => path.split(':'))
  .find((folder) => existsSync(join(folder, 'initdb')));

export const withoutPostgres = programs === undefined && 'PostgreSQL is not installed';

const asNobody = ['--reuid=65534', '--regid=65534', '--clear-groups', '--'];
const psqlFlags = ['-qAtX', '--set=ON_ERROR_STOP=1'];

export class Server {
  readonly directory = mkdtempSync(join(tmpdir(), 'shoal-postgres-'));
  readonly #data = join(this.directory, 'data');
  readonly #password: string;
  readonly #env: NodeJS.ProcessEnv;

  /** The admin and the application's user `shop` have this password. */
  constructor(password: string) {
    this.#password = password;
    this.#env = {
      ...{ PATH: `${programs}:${process.env.PATH}`, LC_ALL: 'C.UTF-8', POSTGRES_USER: 'shop' },
      ...{ PGHOST: this.directory, PGUSER: 'postgres', PGPASSWORD: password, PGDATABASE: 'shop' },
    };
  }

  async start(): Promise<void> {
    chmodSync(this.directory, 0o777);
    const file = join(this.directory, 'password');
    writeFileSync(file, this.#password);
    const login = ['-Upostgres', `--pwfile=${file}`, '--auth=scram-sha-256'];
    await this.#asNobody('initdb', '--no-sync', ...login, this.#data);
    // With so few locks, a thousand large objects are too many for one transaction.
    const limits = '--max_connections=20 --max_locks_per_transaction=10 --fsync=off';
    const options = `-h '' -k ${this.directory} ${limits}`;
    await this.#asNobody('pg_ctl', 'start', '-D', this.#data, '-l', `${file}.log`, '-o', options);
    const sql = `create user shop password '${this.#password}'; create database shop owner shop;
      select current_setting('server_version_num')::int / 10000`;
    this.#env.PG_MAJOR = await this.admin(sql, 'postgres');
  }

  async remove(): Promise<void> {
    await this.#asNobody('pg_ctl', 'stop', '--mode=immediate', '-D', this.#data);
    rmSync(this.directory, { recursive: true });
  }

  #asNobody(...command: readonly string[]): Promise<string> {
    return mustRun('setpriv', [...asNobody, 'env', '-C', '/', ...command], { env: this.#env });
  }

  async admin(sql: string, database = 'shop'): Promise<string> {
    return (await mustRun('psql', [...psqlFlags, database], { env: this.#env, input: sql })).trim();
  }

  async as(user: string, sql: string, password = this.#password): Promise<string> {
    const env = { ...this.#env, PGUSER: user, PGPASSWORD: password };
    return (await mustRun('psql', psqlFlags, { env, input: sql })).trim();
  }

  /** Runs a command line as the admin, in the server's directory. It finds the part's programs. */
  shell(line: string): Promise<CommandResult> {
    return run('bash', this.#shellArguments(line), { env: this.#env });
  }

  /** Like `shell`. Returns the id of the command's process group. */
  spawn(line: string): number {
    const env = { ...process.env, ...this.#env };
    const options = { env, detached: true, stdio: 'ignore' } as const;
    return spawn('bash', this.#shellArguments(line), options).pid ?? Number.NaN;
  }

  #shellArguments(line: string): string[] {
    return ['-eo', 'pipefail', '-c', `cd ${this.directory}; PATH=${member}:$PATH\n${line}`];
  }
}
