/** `shoal stack ls`, `ps` and `services`. */

import type { TaskJson } from '#services/shared/api-types/cluster';
import { readVersions } from '#services/workflows/deploy/history/versions';
import { checkStackName, stackFilter } from '#services/workflows/deploy/stack/objects';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import type { FilterFlags, ListOptions } from '../../output/list.ts';
import { findServices, printServices } from '../service/show.ts';
import { addPs, printTasks, type TaskFlags } from '../tasks.ts';
import { listStacks } from './list.ts';

async function ps(context: Context, stack: string, flags: TaskFlags): Promise<void> {
  checkStackName(stack);
  const filters = [stackFilter(stack), ...(flags.filter ?? [])];
  const tasks = await context.client().list<TaskJson>('/tasks', filters);
  if (tasks.length === 0) throw new Error(`nothing found in stack: ${stack}`);
  await printTasks(context, tasks, flags, await readVersions(context.client(), stack));
}

async function services(context: Context, stack: string, flags: FilterFlags): Promise<void> {
  checkStackName(stack);
  const filter = [stackFilter(stack), ...flags.filter];
  const found = await findServices(context.client(), { ...flags, filter });
  if (found.length === 0) context.note(`Nothing found in stack: ${stack}\n`);
  else printServices(context, found, flags);
}

export function addShowCommands(stack: ShoalCommand, context: Context): void {
  const format = 'Print as "table", as "json" or through a template';
  stack
    .command('ls')
    .alias('list')
    .description('List stacks')
    .option('--format <string>', format)
    .examples('shoal stack ls')
    .action((flags: ListOptions) => listStacks(context, flags));
  addPs(stack, 'desired-state, id, name, node')
    .description('Show where the tasks of a stack run, and their state')
    .argument('<stack>')
    .examples('shoal stack ps --filter desired-state=running shop')
    .action((name: string, flags: TaskFlags) => ps(context, name, flags));
  stack
    .command('services')
    .description('Show the services that belong to a stack')
    .argument('<stack>')
    .option('-q, --quiet', 'Print only IDs')
    .listOption('-f, --filter <filter>', 'Show only matches (id, label, mode, name)')
    .option('--format <string>', format)
    .examples('shoal stack services shop')
    .action((name: string, flags: FilterFlags) => services(context, name, flags));
}
