/** `service history`: who changed what in a service, and when. */

import { ago, ellipsis } from '#lib/text/human';
import type { RevisionJson } from '#services/shared/api-types/history';
import { path } from '#services/shared/client/api';
import { changeText } from '#services/shared/service-spec/changes';
import { abortCause, releaseLines } from '#services/shared/service-spec/release-text';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { printInspected } from '../../output/inspect.ts';
import { type Column, headOf, type ListOptions, printList } from '../../output/list.ts';
import { printTable } from '../../terminal/table.ts';

interface HistoryFlags extends ListOptions {
  readonly trunc: boolean;
  readonly revision?: string;
}

/** What a revision takes of the table without `--no-trunc`. */
const linesMax = 8;
const lineCharsMax = 100;

function causeText({ Cause, Restored }: RevisionJson): string {
  return Restored === undefined ? Cause : `${Cause} to ${Restored}`;
}

function changeLines({ Cause, Changes, Image }: RevisionJson): string[] {
  if (Image === '') return ['(the spec is too large to keep)'];
  if (Cause === 'create') return [`Image: ${Image}`];
  if (Changes === null) return [`Image: ${Image} (the spec before it is not kept)`];
  return Changes.length === 0 ? ['(an equivalent spec)'] : Changes.map(changeText);
}

function shorten(line: string): string {
  const short = line
    .replaceAll(/@sha256:([0-9a-f]{12})[0-9a-f]{52}/g, '@$1')
    .replace(/^.* due to failure or early termination of task \w+: /, 'A task failed: ');
  // The tag, which is what differs, comes last.
  return short.startsWith('Image: ') ? short : ellipsis(short, lineCharsMax);
}

export function detailLines(revision: RevisionJson, trunc: boolean): string[] {
  const lines = changeLines(revision);
  if (trunc && lines.length > linesMax) {
    const hidden = lines.splice(linesMax - 1);
    lines.push(`… and ${hidden.length} more`);
  }
  const ofRelease = releaseLines(revision.Release);
  const { Message } = revision;
  const reason = abortCause(revision.Release?.Message);
  if (Message !== undefined && !(reason && Message.includes(reason))) lines.push(Message);
  // The figures of a release are never cut off.
  return [...(trunc ? lines.map(shorten) : lines), ...ofRelease];
}

function columnsAt(nowMs: number, trunc: boolean): readonly Column<RevisionJson>[] {
  return [
    {
      name: 'Revision',
      cell: ({ Revision }) => String(Revision),
      shown: ({ Revision, Current }) => `${Revision}${Current ? ' *' : ''}`,
    },
    {
      head: 'CREATED',
      name: 'CreatedAt',
      cell: ({ CreatedAt = '' }) => CreatedAt,
      shown: ({ CreatedAt = '' }) => (trunc && CreatedAt ? ago(nowMs, CreatedAt) : CreatedAt),
    },
    { head: 'BY', name: 'Actor', cell: ({ Actor = '' }) => Actor },
    { name: 'Cause', cell: ({ Cause }) => Cause, shown: causeText },
    { head: 'ROLLOUT', name: 'State', cell: ({ State = '' }) => State },
    { name: 'Changes', cell: (one) => changeLines(one).join('; '), hidden: true },
    { name: 'Current', cell: ({ Current }) => Current, hidden: true },
    { name: 'Image', cell: ({ Image }) => Image, hidden: true },
    { name: 'Outcome', cell: ({ Outcome = '' }) => Outcome, hidden: true },
  ];
}

function print(context: Context, revisions: readonly RevisionJson[], flags: HistoryFlags): void {
  const { format = 'table', quiet = false, trunc } = flags;
  if (format === 'json') {
    context.print(revisions.map((one) => `${JSON.stringify(one)}\n`).join(''));
    return;
  }
  const all = columnsAt(context.nowMs(), trunc);
  if (quiet || format !== 'table') {
    printList(context, revisions, all, ({ Revision }) => String(Revision), flags);
    return;
  }
  // Each change gets a line of its own.
  const columns = all.filter(({ hidden }) => hidden !== true);
  const rows = revisions.flatMap((revision) =>
    detailLines(revision, trunc).map((line, index) => [
      ...columns.map(({ cell, shown = cell }) => (index === 0 ? String(shown(revision)) : '')),
      line,
    ]),
  );
  printTable(context, [...columns.map(headOf), 'CHANGES'], rows, flags);
}

async function history(context: Context, name: string, flags: HistoryFlags): Promise<void> {
  const client = context.client();
  if (flags.revision === undefined) {
    const revisions = await client.get<RevisionJson[]>(path`/shoal/v1/services/${name}/history`);
    print(context, revisions, flags);
    return;
  }
  if (flags.revision === '') throw new Error('--revision needs the number of a revision');
  const revision = await client.get(path`/shoal/v1/services/${name}/history/${flags.revision}`);
  printInspected(context, [revision], flags.format);
}

export function addHistoryCommand(service: ShoalCommand, context: Context): void {
  service
    .command('history')
    .description('Show who changed what in a service')
    .argument('<service>')
    .option('--revision <number>', 'Show one revision with its whole spec')
    .option('--no-trunc', 'Show long values in full')
    .option('-q, --quiet', 'Print only revision numbers')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal service history web', 'shoal service history --revision 3 web')
    .action((name: string, flags: HistoryFlags) => history(context, name, flags));
}
