/** Reads what a bug report needs of this machine, also while the daemon is down. */
import { open, readFile, stat } from 'node:fs/promises';
import { unlessMissing } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import type { Command } from '#lib/process/programs';

const logLinesMax = 500;
const logBytesMax = 1024 * 1024;
const configFile = '/etc/shoal/daemon.json';
const optionsFile = '/etc/default/shoald';

const versionCommands: readonly Command[] = [
  ...(['containerd', 'runc', 'crun', 'nft', 'wg', 'buildah', 'rsync', 'systemctl'] as const).map(
    (program): Command => [program, '--version'],
  ),
  ['haproxy', '-v'],
  ['restic', 'version'],
];

/** The settings and the log still have their secrets. */
export interface Traces {
  /** By program; `missing` or `unknown` if it names no version. */
  versions(): Promise<Readonly<Record<string, string>>>;
  /** The parsed daemon.json, and the names of the flags in the unit's options. */
  settings(): Promise<{ readonly file: unknown; readonly flags: readonly string[] }>;
  /** The last lines of `file`, or else of the journal. */
  log(file: string | undefined): Promise<readonly string[]>;
}

async function readVersions(run: RunCommand): ReturnType<Traces['versions']> {
  const entries = versionCommands.map(async ([program, ...args]) => {
    const { code, stdout } = await run(program, args, '');
    const version = /\bv?(\d[\w.+~-]*)/.exec(stdout)?.[1];
    return [program, code === 127 ? 'missing' : (version ?? 'unknown')] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

async function readSettings(): ReturnType<Traces['settings']> {
  const json = await unlessMissing(readFile(configFile, 'utf8'));
  const variables = (await unlessMissing(readFile(optionsFile, 'utf8'))) ?? '';
  const options = /^SHOALD_OPTS=["']?(.*)/m.exec(variables)?.[1] ?? '';
  const flags = options.match(/(?<=^|\s)--[a-z-]+(?=[\s="']|$)/g) ?? [];
  try {
    return { file: json?.trim() ? JSON.parse(json) : undefined, flags };
  } catch {
    // The parser's message quotes the file.
    throw new Error('the config file is not valid JSON');
  }
}

async function readEnd(file: string): Promise<string> {
  const status = await stat(file);
  if (!status.isFile()) throw new Error('the log is not a regular file');
  const position = Math.max(0, status.size - logBytesMax);
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read({
      buffer: Buffer.alloc(logBytesMax),
      position,
    });
    return buffer.toString('utf8', position === 0 ? 0 : buffer.indexOf('\n') + 1, bytesRead);
  } finally {
    await handle.close();
  }
}

async function readJournal(run: RunCommand): Promise<string> {
  const args = ['--unit=shoald', `--lines=${logLinesMax}`, '--output=cat', '--quiet', '--all'];
  const { code, stdout } = await run('journalctl', args, '');
  if (code === 0 && stdout.trim() !== '') return stdout;
  throw new Error('the journal shows no lines of shoald: use sudo, or name a file with --log');
}

export function tracesOf(run: RunCommand): Traces {
  return {
    versions: () => readVersions(run),
    settings: readSettings,
    log: async (file) => {
      const text = await (file === undefined ? readJournal(run) : readEnd(file));
      const lines = text.split('\n').filter((line) => line.trim() !== '');
      return lines.slice(-logLinesMax);
    },
  };
}
