/** `shoal volume move`, `operations` and `cancel`. */

import { ago, shortId } from '#lib/text/human';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import {
  beginMove,
  type FollowFlags,
  following,
  followOperations,
  type MovePlaces,
  operationPath,
  operationsPath,
  throwAll,
} from '#services/workflows/volume-operations/follow';
import {
  bytesText,
  isEnded,
  namesText,
  operationText,
  stepOf,
} from '#services/workflows/volume-operations/text';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';
import { changeEach } from '../each.ts';
import { notEmpty } from '../not-empty.ts';

type MoveFlags = FollowFlags & MovePlaces;

async function move(context: Context, name: string, flags: MoveFlags): Promise<void> {
  throwAll(await followOperations(context, [await beginMove(context, name, flags)], flags));
}

function nodesText({ From, To }: OperationJson): string {
  return From.NodeID === To.NodeID ? To.Hostname : `${From.Hostname} -> ${To.Hostname}`;
}

function columns(nowMs: number): readonly Column<OperationJson>[] {
  return [
    { name: 'ID', cell: ({ ID }) => ID, shown: ({ ID }) => shortId(ID) },
    { name: 'Kind', cell: ({ Kind }) => Kind },
    { name: 'Volumes', cell: namesText },
    { name: 'Node', cell: nodesText },
    { name: 'Phase', cell: ({ Phase }) => Phase },
    { name: 'Progress', cell: bytesText },
    {
      head: 'STARTED',
      name: 'CreatedAt',
      cell: ({ CreatedAt }) => CreatedAt,
      shown: ({ CreatedAt }) => ago(nowMs, CreatedAt),
    },
    { name: 'Message', cell: (each) => each.Error ?? each.Message ?? '' },
    { head: 'ENDED', name: 'EndedAt', cell: ({ EndedAt = '' }) => EndedAt, hidden: true },
    { name: 'Target', cell: ({ Target = '' }) => Target, hidden: true },
  ];
}

async function list(context: Context, flags: ListOptions & { all?: boolean }): Promise<void> {
  const all = await context.client().get<OperationJson[]>(operationsPath);
  const shown = all.filter((operation) => flags.all === true || !isEnded(operation));
  printList(context, shown, columns(context.nowMs()), ({ ID }) => ID, flags);
}

/** A volume of that name wins over an id that begins with it. */
function openOperation(all: readonly OperationJson[], wanted: string): OperationJson {
  const open = all.filter((operation) => !isEnded(operation));
  const named = open.filter(({ Volumes }) => Volumes.some(({ Name }) => Name === wanted));
  const isId = ({ ID }: OperationJson): boolean => ID === wanted || shortId(ID) === wanted;
  const [first, ...others] = named.length > 0 ? named : open.filter(isId);
  if (first === undefined) {
    throw new Error(`no open operation has the volume or the id "${wanted}"`);
  }
  if (others.length === 0) return first;
  const choices = [first, ...others].map((each) => `${shortId(each.ID)} (${operationText(each)})`);
  throw new Error(`volume ${wanted} has several operations: name one of ${choices.join(', ')}`);
}

async function cancel(
  context: Context,
  names: readonly string[],
  flags: FollowFlags,
): Promise<void> {
  const all = await context.client().get<OperationJson[]>(operationsPath);
  const cancelled = new Set<string>();
  await changeEach(context, names, async (name) => {
    const { ID } = openOperation(all, name);
    if (cancelled.has(ID)) return;
    const first = await context.client().post<OperationJson>(`${operationPath(ID)}/cancel`);
    cancelled.add(ID);
    if (flags.detach === true) return;
    const goesOn = 'The operation is cancelled, and the managers end it in the background.';
    const ended = await following(context, flags, goesOn, (follower) => {
      let looks = 0;
      return follower.until(async () => {
        const seen = looks++ === 0 ? first : await follower.read<OperationJson>(operationPath(ID));
        return isEnded(seen) ? seen : follower.waitingFor([stepOf(seen)]);
      });
    });
    if (ended.Phase === 'succeeded') {
      throw new Error(`the ${operationText(ended)} has succeeded before it could be cancelled`);
    }
  });
}

export function addMoves(volume: ShoalCommand, context: Context): void {
  volume
    .command('move')
    .summary('Move a volume to another node, with its task')
    .description(
      'Move a volume to another node, with its task and the other volumes of that task. The task ' +
        'runs during the copy, and stops only for the last changes. The old copy is kept for a day.',
    )
    .argument('<volume>')
    .option('--to <node>', 'Node to move to (default: the scheduler chooses)', notEmpty)
    .option('--from <node>', 'Node to move from, if several have the volume', notEmpty)
    .option('-d, --detach', 'Do not wait; print the ID of the operation')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal volume move db --to worker2')
    .action((name: string, flags: MoveFlags) => move(context, name, flags));
  volume
    .command('operations')
    .description('List the moves, backups and restores that are under way')
    .option('-a, --all', 'Also list those that have ended recently')
    .option('-q, --quiet', 'Print only IDs')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal volume operations --all')
    .action((flags) => list(context, flags));
  volume
    .command('cancel')
    .description('Cancel the move, backup or restore of volumes')
    .argument('<volume...>', 'Name of a volume, or ID of an operation')
    .option('-d, --detach', 'Do not wait until the operation has ended')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal volume cancel db')
    .action((names: string[], flags: FollowFlags) => cancel(context, names, flags));
}
