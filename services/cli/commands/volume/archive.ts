/** `shoal volume backup` and `restore`: a volume of any node as a tar archive. */

import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { isRefusedAs } from '#proto/model/reasons/refusals';
import { path } from '#services/client/api';
import { saveFile } from '#services/client/save-file';
import { isTyped } from '#services/terminal/ask';
import { requireConsent } from '#services/terminal/consent';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';

interface BackupFlags {
  readonly node?: string;
  readonly output?: string;
}

async function* archiveOf(
  context: Context,
  name: string,
  node: string | undefined,
): AsyncGenerator<Uint8Array> {
  const route = path`/shoal/v1/volumes/${name}/archive`;
  const answer = await context.client().open('GET', route, { query: { node } });
  const notes = answer.headers['shoal-note'];
  if (typeof notes === 'string') {
    for (const note of decodeURIComponent(notes).split('\n')) context.note(`Note: ${note}\n`);
  }
  try {
    for await (const chunk of answer) yield chunk as Uint8Array;
  } catch (cause) {
    throw new Error('the backup is incomplete: the log of shoald says why', { cause });
  }
}

async function backup(context: Context, name: string, flags: BackupFlags): Promise<void> {
  const archive = archiveOf(context, name, flags.node);
  if (flags.output === undefined) await context.write(archive);
  else await saveFile(flags.output, archive);
}

interface RestoreFlags {
  readonly node?: string;
  readonly input?: string;
  readonly force?: boolean;
  readonly yes?: boolean;
}

async function upload(
  context: Context,
  name: string,
  { input, node }: RestoreFlags,
  force: true | undefined,
): Promise<readonly string[]> {
  const stream = input === undefined ? context.input() : createReadStream(input);
  const route = path`/shoal/v1/volumes/${name}/archive`;
  const answer = context
    .client()
    .put<{ Notes: readonly string[] }>(route, { query: { node, force }, stream });
  return (await answer).Notes;
}

/** The node refuses to replace files unless the user has agreed. `--force` is another name of `--yes`. */
async function restore(context: Context, name: string, flags: RestoreFlags): Promise<void> {
  if (flags.input === undefined && isTyped(context)) {
    throw new Error('give the archive with -i FILE or on standard input');
  }
  let force = flags.force || flags.yes || undefined;
  const notes = await upload(context, name, flags, force).catch(async (error: unknown) => {
    if (!isRefusedAs(error, 'replaces-files')) throw error;
    // The first attempt has used up the start of a pipe, so only a file can be sent again.
    if (flags.input === undefined || !(await stat(flags.input)).isFile()) throw error;
    const Text = `volume ${name} has files or is in use, and the archive replaces all its files`;
    const Remedy = 'To keep a copy, first run "shoal volume backup"';
    await requireConsent(context, {}, [
      { Kind: 'replaces-files', Name: name, Text, Remedy, Harm: 'data' },
    ]);
    force = true;
    return upload(context, name, flags, force);
  });
  for (const note of notes) context.note(`Note: ${note}\n`);
  if (force) context.note(`Note: if ${name} has backups, run "shoal backup run ${name}"\n`);
  context.print(`${name}\n`);
}

export function addArchives(volume: ShoalCommand, context: Context): void {
  volume
    .command('backup')
    .description('Write the files of a volume as a tar archive to STDOUT or to a file')
    .argument('<volume>')
    .option('-o, --output <file>', 'File for the archive (default: STDOUT)')
    .option('--node <node>', 'Node that has the volume (default this node)')
    .examples('shoal volume backup --node w1 data > data.tar')
    .action((name: string, flags: BackupFlags) => backup(context, name, flags));
  volume
    .command('restore')
    .description('Fill a volume from a tar archive, plain or compressed with gzip')
    .argument('<volume>')
    .option('-i, --input <file>', 'File with the archive (default: STDIN)')
    .option('--node <node>', 'Node that has or gets the volume (default this node)')
    .option('-f, --force', 'Replace the content of a volume that is in use or not empty')
    .option('-y, --yes', 'The same as --force')
    .examples('shoal volume restore --node w1 data < data.tar')
    .action((name: string, flags: RestoreFlags) => restore(context, name, flags));
}
