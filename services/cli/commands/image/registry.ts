/** `shoal image pull`, `push` and `search`. They use the user's registry logins. */

import { ellipsis } from '#lib/text/human';
import type { FoundImageJson } from '#services/shared/api-types/node';
import { filtersParameter } from '#services/shared/client/api';
import { optionalLogin } from '#services/shared/client/registry-auth';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, printList } from '../../output/list.ts';
import { showMessages } from './messages.ts';
import { imagePath, tagParameter } from './names.ts';

interface TransferFlags {
  readonly quiet?: boolean;
  readonly allTags?: boolean;
  readonly platform?: string;
}

export async function pull(context: Context, name: string, flags: TransferFlags): Promise<void> {
  const query = {
    fromImage: name,
    tag: tagParameter(name, flags.allTags),
    platform: flags.platform,
  };
  const headers = await optionalLogin(context, name);
  const answer = await context.client().open('POST', '/images/create', { query, headers });
  await showMessages(context, answer, flags.quiet === true);
}

async function push(context: Context, name: string, flags: TransferFlags): Promise<void> {
  const query = { tag: tagParameter(name, flags.allTags) };
  const headers = await optionalLogin(context, name);
  const answer = await context.client().open('POST', `${imagePath(name)}/push`, { query, headers });
  await showMessages(context, answer, flags.quiet === true);
}

interface SearchFlags extends FilterFlags {
  readonly limit?: string;
}

/** As in Docker. */
const descriptionCharsMax = 45;

async function search(context: Context, term: string, flags: SearchFlags): Promise<void> {
  const query = { term, limit: flags.limit, filters: filtersParameter(flags.filter) };
  const headers = await optionalLogin(context, term);
  const found = await context.client().get<FoundImageJson[]>('/images/search', query, headers);
  const describe = ({ description }: FoundImageJson): string => {
    const line = description.replaceAll(/\s+/g, ' ');
    return flags.trunc ? ellipsis(line, descriptionCharsMax) : line;
  };
  const columns: Column<FoundImageJson>[] = [
    { name: 'Name', cell: ({ name }) => name },
    { name: 'Description', cell: describe },
    { head: 'STARS', name: 'StarCount', cell: (row) => String(row.star_count) },
    { head: 'OFFICIAL', name: 'IsOfficial', cell: (row) => (row.is_official ? '[OK]' : '') },
  ];
  printList(context, found, columns, ({ name }) => name, flags);
}

export function addRegistryCommands(image: ShoalCommand, context: Context): void {
  const action = (transfer: typeof pull) => async (name: string, flags: TransferFlags) => {
    await transfer(context, name, flags);
    if (flags.quiet === true) context.print(`${name}\n`);
  };
  image
    .command('pull')
    .description('Copy an image from its registry to this node')
    .argument('<name>')
    .option('-a, --all-tags', 'Pull every tag that the repository has')
    .option('--platform <string>', 'Pull the image for this platform')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal image pull nginx:stable')
    .action(action(pull));
  image
    .command('push')
    .description('Copy an image from this node to its registry')
    .argument('<name>')
    .option('-a, --all-tags', 'Push every tag that this node has of the repository')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal image push registry.example.com/app:1')
    .action(action(push));
  image
    .command('search')
    .description('Search a registry for images')
    .argument('<term>')
    .listOption('-f, --filter <filter>', 'Show only matches (is-official, stars)')
    .option('--limit <int>', 'Maximum number of results')
    .option('--no-trunc', 'Show long values in full')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal image search --filter stars=100 nginx')
    .action((term: string, flags: SearchFlags) => search(context, term, flags));
}
