/** `shoal service rebalance`: moves tasks of services to emptier nodes. */

import { Option } from 'commander';
import { Exit, interruptedCode, withInterrupt } from '#lib/process/exit';
import { parseInteger } from '#lib/text/units';
import type { NodeJson, ServiceJson } from '#services/shared/api-types/cluster';
import type { RebalancePlanJson, TaskMoveJson } from '#services/shared/api-types/scaling';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { untilClear } from '#services/shared/client/wait';
import { Display } from '#services/workflows/deploy/wait/display';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { printTable } from '../../terminal/table.ts';
import { changeEach, forEachName } from '../each.ts';

interface RebalanceFlags {
  readonly parallelism?: string;
  readonly dryRun?: boolean;
  readonly cancel?: boolean;
  readonly detach?: boolean;
  readonly quiet?: boolean;
}

/** The names of a move's task and nodes. */
type Describe = (service: ServiceJson, move: TaskMoveJson) => [string, string, string];

function routeOf(name: string): string {
  return path`/shoal/v1/services/${name}/rebalance`;
}

async function describer(client: Client): Promise<Describe> {
  const nodes = await client.get<NodeJson[]>('/nodes');
  const names = new Map(nodes.map(({ ID, Description }) => [ID, Description?.Hostname]));
  return ({ Spec }, { Slot, FromNodeID, ToNodeID }) => [
    `${Spec.Name}.${Slot}`,
    names.get(FromNodeID) || FromNodeID,
    names.get(ToNodeID) || ToNodeID,
  ];
}

function nothingToMove({ Spec }: ServiceJson): string {
  return `${Spec.Name}: nothing to move; no emptier node can take its tasks`;
}

async function preview(context: Context, names: readonly string[]): Promise<void> {
  const client = context.client();
  const describe = await describer(client);
  const rows: string[][] = [];
  try {
    await forEachName(names, async (name) => {
      const service = await client.get<ServiceJson>(path`/services/${name}`);
      const { Moves, Truncated } = await client.get<RebalancePlanJson>(routeOf(service.ID));
      rows.push(...Moves.map((move) => describe(service, move)));
      if (Moves.length === 0) context.note(`${nothingToMove(service)}\n`);
      if (Truncated) context.note(`${name}: only the first ${Moves.length} moves are shown\n`);
    });
  } finally {
    if (rows.length > 0) printTable(context, ['NAME', 'FROM', 'TO'], rows);
  }
}

/** Returns whether the rebalancing has completed. Throws if it has ended in another way. */
function showProgress(service: ServiceJson, display: Display, describe: Describe): boolean {
  const { State = 'cancelled', Moved = 0, Moves = [], Message } = service.RebalanceStatus ?? {};
  const moved = `${service.Spec.Name}: ${Moved} ${Moved === 1 ? 'task' : 'tasks'} moved`;
  if (State === 'failed') throw new Error(`${moved}, but ${Message}`);
  if (State === 'cancelled') throw new Error(`${moved}, then the rebalancing was cancelled`);
  if (State === 'completed') {
    display.end(Moved === 0 ? nothingToMove(service) : moved);
    return true;
  }
  const [first, ...others] = Moves;
  if (first !== undefined) {
    const [task, from, to] = describe(service, first);
    const more = others.length === 0 ? '' : `, and ${others.length} more`;
    display.show(`${moved} (moving ${task} from ${from} to ${to}${more})`);
  } else if (Message !== undefined) display.show(`${moved} (${Message})`);
  return false;
}

async function start(
  context: Context,
  names: readonly string[],
  flags: RebalanceFlags,
): Promise<void> {
  const client = context.client();
  const count =
    flags.parallelism === undefined ? 0 : parseInteger(flags.parallelism, 'parallelism', 1);
  const describe = await describer(client);
  const options = { query: { parallelism: String(count) } };
  // All services start before the wait for the first one.
  const refusals = new Map<string, unknown>();
  for (const name of names) {
    await client.post(routeOf(name), options).then(
      () => context.print(`${name}\n`),
      (error: unknown) => refusals.set(name, error),
    );
  }
  const display = new Display(context, flags.quiet === true);
  const wait = async (name: string, interrupted: AbortSignal): Promise<void> => {
    if (refusals.has(name)) throw refusals.get(name);
    if (flags.detach === true || interrupted.aborted) return;
    const atInterrupt = (): void => undefined;
    await untilClear(
      context,
      { limitMs: Infinity, pace: 'quick', interrupted, atInterrupt },
      async () => {
        const service = await client.get<ServiceJson>(path`/services/${name}`);
        return showProgress(service, display, describe) ? undefined : 'tasks are moving';
      },
    );
  };
  const isInterrupted = await withInterrupt(context, async (signal) => {
    await forEachName(names, (name) => wait(name, signal).finally(() => display.leave()));
    return signal.aborted;
  });
  if (!isInterrupted) return;
  context.note('Tasks go on moving in the background: --cancel stops that.\n');
  throw new Exit(interruptedCode);
}

export function addRebalanceCommand(service: ShoalCommand, context: Context): void {
  service
    .command('rebalance')
    .summary('Move tasks of services to emptier nodes')
    .description(
      'Move tasks of services to emptier nodes. Each new task runs before the old one stops, ' +
        'whatever the update order of the service.',
    )
    .argument('<service...>')
    .option('--parallelism <uint>', 'Tasks to move at a time (default: as in an update)')
    .option('--dry-run', 'Only show which tasks would move')
    .addOption(new Option('--cancel', 'Stop moving tasks').conflicts(['dryRun', 'parallelism']))
    .option('-d, --detach', 'Do not wait for the tasks to move')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal service rebalance --dry-run web', 'shoal service rebalance web worker')
    .action((names: string[], flags: RebalanceFlags) => {
      if (flags.cancel === true) {
        return changeEach(context, names, (name) => context.client().delete(routeOf(name)));
      }
      return flags.dryRun === true ? preview(context, names) : start(context, names, flags);
    });
}
