/** Finds the cron jobs and systemd timers of this machine that prune Docker. Changes nothing. */
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { messageOf, unlessMissing } from '#lib/errors';
import { type RunCommand, runCommand } from '#lib/process/command';
import type { Finding } from '../finding.ts';
import { differs } from '../findings.ts';
import { pruneNote, pruneRisk } from '../pruning.ts';
import { mustRun } from '../retire/host.ts';
import { ScriptSearch } from './scripts.ts';

export interface JobsHost {
  /** The directory that stands for `/`. */
  readonly root: string;
  readonly runCommand: RunCommand;
}

export const thisHost: JobsHost = { root: '/', runCommand };

interface Job {
  /** Such as `cron job /etc/cron.d/clean`. */
  readonly name: string;
  readonly home: string;
  readonly howToEnd: string;
  /** Its commands; undefined if it does not run. */
  read(): Promise<string | undefined>;
}

const rootHome = '/root';
const systemTables = ['/etc/crontab', '/etc/anacrontab'];
/** Debian's and Red Hat's. Each file has the name of its user. */
const userTableFolders = ['/var/spool/cron/crontabs', '/var/spool/cron'];
/** Only their executable files run. */
const scriptFolders = ['hourly', 'daily', 'weekly', 'monthly', 'yearly'].map(
  (period) => `/etc/cron.${period}`,
);
const commandKeys = ['ExecStartPre', 'ExecStart', 'ExecStartPost', 'ExecStop', 'ExecStopPost'];

async function cronJobs({ root }: JobsHost): Promise<Job[]> {
  const filesIn = async (folders: readonly string[]): Promise<string[]> => {
    const lists = folders.map(async (folder) => {
      const names = (await unlessMissing(readdir(join(root, folder)))) ?? [];
      return names.sort().map((name) => `${folder}/${name}`);
    });
    return (await Promise.all(lists)).flat();
  };
  const jobOf = (path: string, user: string, isScript: boolean): Job => ({
    name: `cron job in ${path}`,
    home: user === 'root' ? rootHome : `/home/${user}`,
    howToEnd: isScript ? `Run \`chmod a-x ${path}\`` : 'Turn its line into a comment',
    read: async () => {
      const status = await unlessMissing(stat(join(root, path)));
      const runs = status?.isFile() && (!isScript || (status.mode & 0o111) !== 0);
      return runs ? readFile(join(root, path), 'utf8') : undefined;
    },
  });
  return [
    ...[...systemTables, ...(await filesIn(['/etc/cron.d']))].map((path) =>
      jobOf(path, 'root', false),
    ),
    ...(await filesIn(userTableFolders)).map((path) => jobOf(path, basename(path), false)),
    ...(await filesIn(scriptFolders)).map((path) => jobOf(path, 'root', true)),
  ];
}

/** The timers that run now, or after the next boot. */
async function timerJobs(host: JobsHost): Promise<Job[]> {
  if (!(await unlessMissing(stat(join(host.root, '/run/systemd/system'))))) return [];
  const show = (keys: readonly string[], unit: string): Promise<string> =>
    mustRun(host, 'systemctl', 'show', '--all', `--property=${keys.join(',')}`, '--', unit);
  const timers = await show(['Id', 'Unit', 'ActiveState', 'UnitFileState'], '*.timer');
  return timers.split('\n\n').flatMap((lines): Job[] => {
    const property = (key: string): string =>
      new RegExp(`^${key}=(.*)`, 'm').exec(lines)?.[1] ?? '';
    if (property('ActiveState') !== 'active' && property('UnitFileState') !== 'enabled') return [];
    const id = property('Id');
    const howToEnd = `Run \`systemctl disable --now ${id}\``;
    const read = (): Promise<string> => show(commandKeys, property('Unit'));
    return [{ name: `timer ${id}`, home: rootHome, howToEnd, read }];
  });
}

export async function jobFindings(hostname: string, host: JobsHost): Promise<Finding[]> {
  const findings: Finding[] = [];
  const search = new ScriptSearch(host.root);
  const noteUnread = (what: string, error: unknown): never[] => {
    const problem = `Its ${what} could not be searched for a prune of Docker: ${messageOf(error)}`;
    const remedy = 'Make sure that nothing prunes Docker before `shoal takeover finish`';
    findings.push(differs({ kind: 'node', name: hostname }, problem, remedy, 'unknown'));
    return [];
  };
  const jobs = [
    ...(await cronJobs(host).catch((error: unknown) => noteUnread('cron jobs', error))),
    ...(await timerJobs(host).catch((error: unknown) => noteUnread('timers', error))),
  ];
  for (const { name, home, howToEnd, read } of jobs) {
    try {
      const deed = await search.pruneIn((await read()) ?? '', home);
      if (deed === undefined) continue;
      const remedy = `${howToEnd}, and turn it on again after \`shoal takeover finish\``;
      const note = pruneNote(`Its ${name} ${deed}, ${pruneRisk}`, remedy);
      findings.push({ ...note, Kind: 'node', Name: hostname });
    } catch (error) {
      noteUnread(name, error);
    }
  }
  return findings;
}
