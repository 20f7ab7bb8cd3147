/** `shoal volume backup` and `restore`: a volume of any node as a tar archive. */

import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { isRefusedAs } from '#model/reasons/refusals';
import { path } from '#services/shared/client/api';
import { saveFile } from '#services/shared/client/save-file';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { isTyped } from '../../terminal/ask.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { notEmpty } from '../not-empty.ts';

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

/** What the user has agreed to. These are parameters of the request. */
interface Consent {
  readonly force?: true;
  readonly 'in-use'?: true;
}

const wholeConsent: Consent = { force: true, 'in-use': true };

async function upload(
  context: Context,
  name: string,
  { input, node }: RestoreFlags,
  consent: Consent,
): Promise<readonly string[]> {
  const stream = input === undefined ? context.input() : createReadStream(input);
  const route = path`/shoal/v1/volumes/${name}/archive`;
  const answer = context
    .client()
    .put<{ Notes: readonly string[] }>(route, { query: { node, ...consent }, stream });
  return (await answer).Notes;
}

/** Asks about the node's refusal, and returns the wider consent. Throws any other error again. */
async function askAbout(
  context: Context,
  name: string,
  { input }: RestoreFlags,
  error: unknown,
  given: Consent,
): Promise<Consent> {
  const isInUse = isRefusedAs(error, 'volume-in-use') && !given['in-use'];
  if (!isInUse && !(isRefusedAs(error, 'replaces-files') && !given.force)) throw error;
  // The first attempt has used up the start of a pipe, so only a file can be sent again.
  if (input === undefined || !(await stat(input)).isFile()) throw error;
  const finding = isInUse
    ? {
        Kind: 'volume-in-use',
        Text: `tasks or containers are running with volume ${name}, and the archive replaces all their files meanwhile`,
        Remedy: 'A database does not survive that. Stop them first, as with "shoal service scale"',
      }
    : {
        Kind: 'replaces-files',
        Text: `volume ${name} has files or is in use, and the archive replaces all its files`,
        Remedy: 'To keep a copy, first run "shoal volume backup"',
      };
  await requireConsent(context, {}, [{ ...finding, Name: name, Harm: 'data' }]);
  return isInUse ? wholeConsent : { force: true };
}

async function restore(context: Context, name: string, flags: RestoreFlags): Promise<void> {
  if (flags.input === undefined && isTyped(context)) {
    throw new Error('give the archive with -i FILE or on standard input');
  }
  let consent: Consent = flags.yes ? wholeConsent : { ...(flags.force && { force: true }) };
  let notes: readonly string[] | undefined;
  while (notes === undefined) {
    try {
      notes = await upload(context, name, flags, consent);
    } catch (error) {
      consent = await askAbout(context, name, flags, error, consent);
    }
  }
  for (const note of notes) context.note(`Note: ${note}\n`);
  if (consent.force) context.note(`Note: if ${name} has backups, run "shoal backup run ${name}"\n`);
  context.print(`${name}\n`);
}

export function addArchives(volume: ShoalCommand, context: Context): void {
  volume
    .command('backup')
    .description('Write the files of a volume as a tar archive to STDOUT or to a file')
    .argument('<volume>')
    .option('-o, --output <file>', 'File for the archive (default: STDOUT)')
    .option('--node <node>', 'Node that has the volume, if several have one of that name', notEmpty)
    .examples('shoal volume backup data > data.tar')
    .action((name: string, flags: BackupFlags) => backup(context, name, flags));
  volume
    .command('restore')
    .description('Fill a volume from a tar archive, plain or compressed with gzip')
    .argument('<volume>')
    .option('-i, --input <file>', 'File with the archive (default: STDIN)')
    .option('--node <node>', 'Node that has or gets the volume (default this node)', notEmpty)
    .option('-f, --force', 'Replace the content of a volume that is not empty')
    .option('-y, --yes', 'Replace it even while tasks or containers run with it')
    .examples('shoal volume restore --node w1 data < data.tar')
    .action((name: string, flags: RestoreFlags) => restore(context, name, flags));
}
