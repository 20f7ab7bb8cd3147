/** `shoal backup cp` and `backup ls --files`: single files and folders of a volume's backup. */

import { posix } from 'node:path';
import { unpackPortably } from '#lib/files/unpack-portably';
import { humanSize } from '#lib/text/human';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import type { ChosenBackupJson, StoredFileJson } from '#services/shared/api-types/backups';
import { type Answer, linesOf, path } from '#services/shared/client/api';
import { parseAt } from '#services/shared/parse/backup-time';
import type { ChoiceFlags } from '#services/workflows/volume-operations/restore';
import { chosenText } from '#services/workflows/volume-operations/text';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';
import { localTarget } from '../container/copy-local.ts';
import { planCopy, remotePath, sourceName, standardStream } from '../container/copy-plan.ts';
import { addChoiceOptions } from './choice.ts';

interface Opened {
  readonly answer: Answer;
  readonly isDirectory: boolean;
}

/** Says which backup the daemon has chosen. */
async function open(
  context: Context,
  route: string,
  query: { readonly path: string; readonly content?: boolean },
  { at, id, from, target }: ChoiceFlags,
): Promise<Opened> {
  const choice = { at: at && parseAt(at, context.nowMs()), id, from, target };
  const answer = await context.client().open('GET', route, { query: { ...query, ...choice } });
  const header = decodeURIComponent(String(answer.headers['shoal-backup']));
  const { Backup, Notes, IsDirectory = false }: ChosenBackupJson = JSON.parse(header);
  context.note(`${Backup.VolumeName}: ${chosenText(Backup, context.nowMs())}\n`);
  for (const note of Notes) context.note(`Note: ${note}\n`);
  return { answer, isDirectory: IsDirectory };
}

async function* unbroken<T>(parts: AsyncIterable<T>, what: string): AsyncGenerator<T> {
  try {
    yield* parts;
  } catch (cause) {
    const advice = 'the log of shoald says why, and "shoal backup check" looks for damage';
    throw new Error(`${what} is incomplete: ${advice}`, { cause });
  }
}

/** Without the leading slash, as the files lie in the volume. */
function shownPath({ Path, Type }: StoredFileJson): string {
  return visible(Path.slice(1) + (Type === 'directory' ? '/' : ''));
}

const fileColumns: readonly Column<StoredFileJson>[] = [
  { name: 'Modified', cell: ({ ModifiedAt }) => ModifiedAt.replace(/\.\d+Z$/, 'Z') },
  { name: 'Size', cell: ({ Type, Size }) => (Type === 'file' ? humanSize(Size) : '') },
  { name: 'Path', cell: ({ Path }) => Path.slice(1), shown: shownPath },
  { name: 'Type', cell: ({ Type }) => Type, hidden: true },
  { name: 'Mode', cell: ({ Mode }) => Mode.toString(8).padStart(4, '0'), hidden: true },
  { name: 'Owner', cell: ({ UID, GID }) => `${UID}:${GID}`, hidden: true },
];

/** `source` is `VOLUME` or `VOLUME:PATH`. */
export async function listFiles(
  context: Context,
  source: string,
  flags: ChoiceFlags & ListOptions,
): Promise<void> {
  const { name, path: inside } = remotePath(source) ?? { name: source, path: '/' };
  const route = path`/shoal/v1/volumes/${name}/backup/files`;
  const { answer } = await open(context, route, { path: inside }, flags);
  const files: StoredFileJson[] = [];
  for await (const line of unbroken(linesOf(answer), 'the list')) files.push(JSON.parse(line));
  const shown = files[0]?.Type === 'directory' ? files.slice(1) : files;
  printList(context, shown, fileColumns, shownPath, flags);
}

async function copy(
  context: Context,
  source: string,
  destination: string,
  flags: ChoiceFlags,
): Promise<void> {
  const from = remotePath(source);
  if (from === undefined) {
    throw new Error(
      `write the source as VOLUME:PATH; "shoal backup ls --files VOLUME" lists paths`,
    );
  }
  if (remotePath(destination) !== undefined && !/^[a-z]:[\\/]/i.test(destination)) {
    const pipe = `shoal backup cp ${source} - | shoal service cp - ${destination}`;
    throw new Error(
      `the destination must be a local path; for a folder of a service, run "${pipe}"`,
    );
  }
  const name = sourceName(from.path, posix.resolve('/', from.path));
  const isStream = destination === standardStream;
  const route = path`/shoal/v1/volumes/${from.name}/backup/archive`;
  const query = { path: from.path, content: !isStream || name === '.' };
  const { answer, isDirectory } = await open(context, route, query, flags);
  const archive = unbroken(answer, 'the copy');
  if (isStream) return context.write(archive);
  const plan = planCopy({ name, isDirectory }, await localTarget(destination));
  const warn = (text: string): void => context.note(warningText(text));
  await unpackPortably(archive, { ...plan, isDirectory }, warn);
}

export function addCopy(backup: ShoalCommand, context: Context): void {
  const command = backup
    .command('cp')
    .summary("Copy a file or folder out of a volume's backup")
    .description(
      "Copy a file or folder out of a volume's backup, by default the newest. It downloads only " +
        'those files, and touches neither the volume nor its task. PATH begins at the root of the ' +
        'volume. The rules of "shoal cp" say where the files go.',
    )
    .argument('<source>', 'VOLUME:PATH')
    .argument('<destination>', 'A local path, or - for a tar archive on STDOUT');
  addChoiceOptions(command)
    .examples(
      'shoal backup cp uploads:2026/logo.png .',
      'shoal backup cp uploads:2026 old-2026 --at 3d',
      'shoal backup cp uploads:logo.png - | shoal service cp - web:/srv/uploads',
    )
    .action((source: string, destination: string, flags: ChoiceFlags) =>
      copy(context, source, destination, flags),
    );
}
