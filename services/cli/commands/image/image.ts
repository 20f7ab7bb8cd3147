/** `shoal image`: manages the images of this node. */

import type { Command } from 'commander';
import { ellipsis, humanSize, secondsAgo, shortId } from '#lib/text/human';
import type { ImageJson, ImageStepJson, RemovedJson } from '#services/shared/api-types/node';
import { filtersParameter } from '#services/shared/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, type ListOptions, printList } from '../../output/list.ts';
import { forEachName } from '../each.ts';
import { addInspect } from '../inspect.ts';
import { addArchiveCommands } from './archives.ts';
import { imagePath } from './names.ts';
import { type PruneFlags, pruneImages, removedLine } from './prune.ts';
import { addRegistryCommands } from './registry.ts';

interface Row {
  readonly image: ImageJson;
  readonly repository: string;
  readonly tag: string;
}

function rowsOf(image: ImageJson): Row[] {
  const tags = image.RepoTags?.length ? image.RepoTags : ['<none>:<none>'];
  return tags.map((text) => {
    const at = text.lastIndexOf(':');
    return { image, repository: text.slice(0, at), tag: text.slice(at + 1) };
  });
}

function columns(nowMs: number, full: boolean): Column<Row>[] {
  const created = ({ image }: Row): string => secondsAgo(nowMs, image.Created);
  return [
    { name: 'Repository', cell: ({ repository }) => repository },
    { name: 'Tag', cell: ({ tag }) => tag },
    { head: 'IMAGE ID', name: 'ID', cell: ({ image }) => shortId(image.Id, full) },
    { head: 'CREATED', name: 'CreatedSince', cell: created },
    { name: 'Size', cell: ({ image }) => humanSize(image.Size) },
  ];
}

interface ListFlags extends FilterFlags {
  readonly all?: boolean;
}

async function list(context: Context, name: string | undefined, flags: ListFlags): Promise<void> {
  const filters = name === undefined ? flags.filter : [...flags.filter, `reference=${name}`];
  const query = { filters: filtersParameter(filters), all: flags.all };
  const images = await context.client().get<ImageJson[]>('/images/json', query);
  const rows = images.flatMap(rowsOf);
  const full = flags.trunc === false;
  const idOf = ({ image }: Row): string => shortId(image.Id, full);
  printList(context, rows, columns(context.nowMs(), full), idOf, flags);
}

/** As in Docker. */
const commandCharsMax = 45;

async function history(context: Context, name: string, flags: ListOptions): Promise<void> {
  const steps = await context.client().get<ImageStepJson[]>(`${imagePath(name)}/history`);
  const idOf = ({ Id }: ImageStepJson): string => shortId(Id, !flags.trunc);
  const commandOf = ({ CreatedBy }: ImageStepJson): string => {
    const line = CreatedBy.replaceAll(/\s/g, ' ');
    return flags.trunc ? ellipsis(line, commandCharsMax) : line;
  };
  const nowMs = context.nowMs();
  const stepColumns: Column<ImageStepJson>[] = [
    { head: 'IMAGE', name: 'ID', cell: idOf },
    { head: 'CREATED', name: 'CreatedSince', cell: ({ Created }) => secondsAgo(nowMs, Created) },
    { name: 'CreatedBy', cell: commandOf },
    { name: 'Size', cell: ({ Size }) => humanSize(Size) },
    { name: 'Comment', cell: ({ Comment }) => Comment },
  ];
  printList(context, steps, stepColumns, idOf, flags);
}

async function remove(
  context: Context,
  names: readonly string[],
  { force }: { force?: boolean },
): Promise<void> {
  await forEachName(names, async (name) => {
    const removed = await context.client().delete<RemovedJson[]>(imagePath(name), { force });
    for (const entry of removed) context.print(`${removedLine(entry)}\n`);
  });
}

function addListing(image: ShoalCommand, context: Context): void {
  image
    .command('ls')
    .description('List images')
    .argument('[repository[:tag]]')
    .option('-a, --all', 'No effect: there are no hidden images')
    .option('-q, --quiet', 'Print only IDs')
    .listOption('-f, --filter <filter>', 'Show only matches (dangling, label, reference)')
    .option('--no-trunc', 'Show long values in full')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal image ls --filter dangling=true')
    .action((name: string | undefined, flags: ListFlags) => list(context, name, flags));
  addInspect(image, context, (name) => context.client().get(`${imagePath(name)}/json`))
    .description('Show the settings and layers of images')
    .argument('<image...>')
    .examples("shoal image inspect --format '{{.Id}}' nginx");
  image
    .command('history')
    .description('Show the steps that built an image')
    .argument('<image>')
    .option('-q, --quiet', 'Print only IDs')
    .option('--no-trunc', 'Show long values in full')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal image history nginx')
    .action((name: string, flags) => history(context, name, flags));
}

export function imageCommand(context: Context): Command {
  const image = new ShoalCommand('image').description('Manage the images of this node');
  addListing(image, context);
  addRegistryCommands(image, context);
  addArchiveCommands(image, context);
  image
    .command('tag')
    .description('Give an image another name')
    .argument('<source>')
    .argument('<target>')
    .examples('shoal image tag app:1 registry.example.com/app:1')
    .action(async (source: string, repo: string) => {
      await context.client().post(`${imagePath(source)}/tag`, { query: { repo } });
    });
  image
    .command('rm')
    .description('Remove images from this node')
    .argument('<image...>')
    .option('-f, --force', 'Remove an image even if a stopped container uses it')
    .examples('shoal image rm nginx:stable')
    .action((names: string[], flags: { force?: boolean }) => remove(context, names, flags));
  image
    .command('prune')
    .description('Remove unused images')
    .option('-a, --all', 'Also remove unused images that have a tag')
    .listOption('--filter <filter>', 'Only remove matching images (label, until)')
    .option('-f, --force', 'Go ahead without asking')
    .examples('shoal image prune --all --filter until=168h')
    .action((flags: PruneFlags) => pruneImages(context, flags));
  return image;
}

const shortNames: Readonly<Record<string, string>> = {
  ls: 'images',
  pull: 'pull',
  push: 'push',
  save: 'save',
  load: 'load',
  tag: 'tag',
  rm: 'rmi',
};

/** The commands of `image` that Docker also has at the top level. */
export function shortImageCommands(context: Context): Command[] {
  return imageCommand(context).commands.flatMap((command) => {
    const name = command.name();
    const short = shortNames[name];
    if (short === undefined || !(command instanceof ShoalCommand)) return [];
    command.summary(`Short for "image ${name}"`);
    return command.respell(`shoal image ${name}`, `shoal ${short}`);
  });
}
