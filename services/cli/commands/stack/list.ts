/** `shoal stack ls`. */

import { addCount } from '#lib/collections';
import { compareNatural } from '#lib/text/natural';
import { stackLabel } from '#model/access/roles';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { CopyJson } from '#services/shared/api-types/copies';
import type { FollowedStackJson } from '#services/shared/api-types/git';
import { expiryText } from '#services/shared/service-spec/copy-text';
import { shortCommit } from '#services/shared/service-spec/version-text';
import { readCopies } from '#services/workflows/deploy/stack/copies';
import type { Context } from '../../context.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';
import { readFollowed } from './followed.ts';

interface Row {
  readonly name: string;
  readonly services: number;
  readonly git: FollowedStackJson | undefined;
  readonly copy: CopyJson | undefined;
}

const columns: readonly Column<Row>[] = [
  { name: 'Name', cell: ({ name }) => name },
  { name: 'Services', cell: ({ services }) => String(services) },
];

function resultOf({ git }: Row): string {
  return git?.Obstacle ? 'blocked' : (git?.State ?? '');
}

/** Names the commit that runs in place of the branch's. */
function otherOf({ git }: Row): string {
  const running = git?.RunningCommit;
  return running && running !== git.Commit ? ` (runs ${shortCommit(running)})` : '';
}

const gitColumns: readonly Column<Row>[] = [
  { name: 'Commit', cell: ({ git }) => shortCommit(git?.Commit ?? '') },
  {
    name: 'Result',
    cell: resultOf,
    shown: (row) => resultOf(row) + otherOf(row),
  },
  {
    name: 'Follows',
    cell: ({ git }) => [git?.URL, git?.Ref].filter(Boolean).join('#'),
  },
];

function copyColumns(nowMs: number): Column<Row>[] {
  return [
    { name: 'CopyOf', cell: ({ copy }) => copy?.Source ?? '' },
    {
      name: 'Expires',
      cell: ({ copy }) => copy?.ExpiresAt ?? '',
      shown: ({ copy }) => (copy ? expiryText(copy, nowMs) : ''),
    },
  ];
}

export async function listStacks(context: Context, flags: ListOptions): Promise<void> {
  const all = await context.client().list<ServiceJson>('/services', [`label=${stackLabel}`]);
  const [followed, copies] = await Promise.all([
    readFollowed(context),
    readCopies(context.client()),
  ]);
  const counts = new Map([...followed, ...copies].map(({ Stack }) => [Stack, 0]));
  for (const { Spec } of all) addCount(counts, Spec.Labels?.[stackLabel] ?? '', 1);
  const rows = [...counts]
    .sort(([a], [b]) => compareNatural(a, b))
    .map(([name, services]) => ({
      name,
      services,
      git: followed.find(({ Stack }) => Stack === name),
      copy: copies.find(({ Stack }) => Stack === name),
    }));
  // Without followed stacks and copies, the output is Docker's.
  const hasGit = followed.length > 0 || /\.(Commit|Result|Follows)\b/.test(flags.format ?? '');
  const hasCopies = copies.length > 0 || /\.(CopyOf|Expires)\b/.test(flags.format ?? '');
  printList(
    context,
    rows,
    [...columns, ...(hasGit ? gitColumns : []), ...(hasCopies ? copyColumns(context.nowMs()) : [])],
    ({ name }) => name,
    flags,
  );
}
