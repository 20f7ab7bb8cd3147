/** `shoal secret` and `shoal config`: the same commands for two kinds of object. */

import { isUtf8 } from 'node:buffer';
import type { Command } from 'commander';
import { ago, labelsText, timeText } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import { parsePairs } from '#lib/text/units';
import type { DataJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import type { ReferenceKind } from '#services/shared/parse/reference';
import type { WaitFlags } from '#services/workflows/deploy/wait/wait';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, printList } from '../../output/list.ts';
import { labelLines, lines, section } from '../../output/pretty.ts';
import { changeEach } from '../each.ts';
import { addInspect } from '../inspect.ts';
import { waitTimeoutOption } from '../wait-option.ts';
import { readData } from './read-data.ts';
import { update } from './update.ts';

interface CreateFlags {
  readonly label: readonly string[];
  readonly driver?: string;
  readonly templateDriver?: string;
}

async function create(
  context: Context,
  kind: ReferenceKind,
  name: string,
  file: string | undefined,
  { label, driver, templateDriver }: CreateFlags,
): Promise<void> {
  if (driver === undefined && file === undefined) throw new Error('secret file is required');
  if (driver !== undefined && file !== undefined) {
    throw new Error('When using secret driver secret data must be empty');
  }
  const data = file === undefined ? undefined : await readData(context, file);
  const body = {
    Name: name,
    Labels: parsePairs(label),
    Data: data?.toString('base64'),
    Driver: driver === undefined ? undefined : { Name: driver },
    Templating: templateDriver === undefined ? undefined : { Name: templateDriver },
  };
  const { ID } = await context.client().post<{ ID: string }>(`/${kind}s/create`, { body });
  context.print(`${ID}\n`);
}

function columns(kind: ReferenceKind, nowMs: number): Column<DataJson>[] {
  const driver: Column<DataJson> = {
    name: 'Driver',
    cell: ({ Spec }) => Spec.Driver?.Name ?? '',
  };
  return [
    { name: 'ID', cell: ({ ID }) => ID },
    { name: 'Name', cell: ({ Spec }) => Spec.Name },
    ...(kind === 'secret' ? [driver] : []),
    { head: 'CREATED', name: 'CreatedAt', cell: ({ CreatedAt }) => ago(nowMs, CreatedAt) },
    { head: 'UPDATED', name: 'UpdatedAt', cell: ({ UpdatedAt }) => ago(nowMs, UpdatedAt) },
    { name: 'Labels', cell: ({ Spec }) => labelsText(Spec.Labels), hidden: true },
  ];
}

async function list(context: Context, kind: ReferenceKind, flags: FilterFlags): Promise<void> {
  const found = await context.client().listBriefly<DataJson>(`/${kind}s`, flags.filter);
  const sorted = found.sort((a, b) => compareNatural(a.Spec.Name, b.Spec.Name));
  printList(context, sorted, columns(kind, context.nowMs()), ({ ID }) => ID, flags);
}

/** Data that is not text stays as it is, in bytes. */
function renderObject({ ID, CreatedAt, UpdatedAt, Spec }: DataJson): string | Uint8Array {
  const head = [
    lines([
      ['ID', ID],
      ['Name', Spec.Name],
    ]),
    section('Labels', labelLines(Spec.Labels, ' - ')),
    lines([
      ['Driver', Spec.Driver?.Name],
      ['Created at', timeText(CreatedAt)],
      ['Updated at', timeText(UpdatedAt)],
    ]),
  ].join('');
  if (Spec.Data === undefined) return head;
  const all = Buffer.concat([Buffer.from(`${head}Data:\n`), Buffer.from(Spec.Data, 'base64')]);
  return isUtf8(all) ? all.toString() : all;
}

function createCommand(context: Context, kind: ReferenceKind): Command {
  const isSecret = kind === 'secret';
  const command = new ShoalCommand('create')
    .description(`Store the content of a file, or of STDIN, as a ${kind}`)
    .argument(`<${kind}>`)
    .argument(isSecret ? '[file|-]' : '<file|->')
    .listOption('-l, --label <list>', `Set a label on the ${kind} (KEY=VALUE)`)
    .option('--template-driver <string>', '"golang" expands the data as a template for each task');
  if (isSecret)
    command.option('-d, --driver <string>', 'Not supported: the swarm stores all secrets itself');
  return command
    .examples(
      isSecret
        ? 'shoal secret create db-password password.txt'
        : 'shoal config create nginx nginx.conf',
      `generate | shoal ${kind} create --label tier=back ${kind}1 -`,
    )
    .action((name: string, file: string | undefined, flags: CreateFlags) =>
      create(context, kind, name, file, flags),
    );
}

export function dataCommand(context: Context, kind: ReferenceKind): Command {
  const group = new ShoalCommand(kind).description(`Manage the ${kind}s of the swarm`);
  group.addCommand(createCommand(context, kind));
  group
    .command('ls')
    .alias('list')
    .description(`List ${kind}s`)
    .option('-q, --quiet', 'Print only IDs')
    .listOption('-f, --filter <filter>', 'Show only matches (id, label, name)')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples(`shoal ${kind} ls --filter label=tier=back`)
    .action((flags) => list(context, kind, flags));
  const find = (name: string) => context.client().get<DataJson>(path`/${`${kind}s`}/${name}`);
  addInspect(group, context, find, renderObject)
    .description(`Show the details of ${kind}s`)
    .argument(`<${kind}...>`)
    .examples(`shoal ${kind} inspect --pretty ${kind}1`);
  group
    .command('update')
    .summary(`Replace the data of a ${kind}`)
    .description(
      `Replace the data of a ${kind} and update the services that use it, one after the other. ` +
        'The old version stays available for a rollback.',
    )
    .argument(`<${kind}>`)
    .argument('<file|->')
    .option('-d, --detach', 'Do not wait for the services to converge')
    .option('-q, --quiet', 'Do not show progress')
    .addOption(waitTimeoutOption())
    .examples(`shoal ${kind} update ${kind}1 new.txt`)
    .action((name: string, file: string, flags: WaitFlags) =>
      update(context, kind, name, file, flags),
    );
  group
    .command('rm')
    .alias('remove')
    .description(`Remove ${kind}s that no service uses`)
    .argument(`<${kind}...>`)
    .examples(`shoal ${kind} rm ${kind}1`)
    .action((names: string[]) =>
      changeEach(context, names, (name) => context.client().delete(path`/${`${kind}s`}/${name}`)),
    );
  return group;
}
