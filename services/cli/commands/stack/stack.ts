/** `shoal stack`: groups of services with the networks, secrets and configs that they use. */

import type { Command } from 'commander';
import type { TaskJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import { renderProject } from '#services/shared/compose/render';
import { readVersions } from '#services/workflows/deploy/history/versions';
import { withRelativePaths } from '#services/workflows/deploy/paths/rewrite';
import { checkStackName, stackFilter } from '#services/workflows/deploy/stack/objects';
import { type ComposeFlags, readStack } from '#services/workflows/stack-files/compose-files';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { formatOption } from '../../output/format-option.ts';
import type { FilterFlags, ListOptions } from '../../output/list.ts';
import { addTaskLogFlags, printTaskLogs, type ServiceLogFlags } from '../service/logs.ts';
import { findServices, printServices } from '../service/show.ts';
import { addPs, printTasks, type TaskFlags } from '../tasks.ts';
import { waitTimeoutOption } from '../wait-option.ts';
import { addCancelCommand } from './cancel.ts';
import { type DeployCommandFlags, deploy } from './deploy.ts';
import { addFollowCommands } from './follow.ts';
import { addHistoryCommand } from './history.ts';
import { listStacks } from './list.ts';
import { addOutputCommand } from './output.ts';
import { addPlanOptions, withJournal } from './progress.ts';
import { removeStacks } from './remove.ts';
import { addRollbackCommand } from './rollback.ts';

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

function addListCommands(stack: ShoalCommand, context: Context): void {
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

function addLogsCommand(stack: ShoalCommand, context: Context): void {
  const command = stack
    .command('logs')
    .description('Show what the tasks of all services of a stack have logged')
    .argument('<stack>')
    .examples('shoal stack logs --follow --tail 20 shop')
    .action((name: string, flags: ServiceLogFlags) => {
      checkStackName(name);
      return printTaskLogs(context, path`/shoal/v1/stacks/${name}/logs`, flags);
    });
  addTaskLogFlags(command);
}

/** The options that say which files to read, and how. */
function addComposeCommand(stack: ShoalCommand, name: string): ShoalCommand {
  return stack
    .command(name)
    .listOption(
      '-c, --compose-file <path>',
      'Compose file to read (default compose.yml, "-" is STDIN); later files change earlier ones',
    )
    .option('--decrypt', 'Decrypt the files that sops or age has encrypted, with your key')
    .listOption('--env-file <path>', 'Read variables for the Compose files from a file')
    .listOption('--profile <name>', 'Include the services of a profile, or "*" for all');
}

function addComposeCommands(stack: ShoalCommand, context: Context): void {
  addPlanOptions(addComposeCommand(stack, 'deploy'))
    .alias('up')
    .description('Create or update the services that Compose files describe')
    .argument('<stack>')
    .option('--build', 'Build the images of services with "build" first')
    .option('--carry-paths', 'Send what relative mounts name to the nodes, now and in later runs')
    .option('--commit <id>', 'Name the version (default: the Git commit of the files)')
    .option('-d, --detach', 'Do not wait for the services to converge')
    .option('--dry-run', 'Only check the files with the daemon, and print what would change')
    .addOption(formatOption('With --dry-run: how to print the plan'))
    .option('--prune', 'Remove services and other objects that the files no longer contain')
    .option('-q, --quiet', 'Do not show progress')
    .option('--rebuild-parts', 'With --build: also give running services of parts a new image')
    .option(
      '--resolve-image <string>',
      'Ask the registry for the digests of images: "always", "changed" or "never"',
      'always',
    )
    .option('--rollback-on-failure', 'Return all services to the previous deployment if one fails')
    .addOption(waitTimeoutOption())
    .option('--with-registry-auth', 'Send the credentials of "docker login" to the nodes')
    .examples(
      'shoal stack deploy shop',
      'shoal stack deploy --carry-paths shop',
      'shoal stack deploy -c compose.yml --build shop',
      'shoal stack deploy -c compose.yml -c production.yml --prune shop',
    )
    .action((name: string, flags: DeployCommandFlags) =>
      withJournal(context, name, (own) => deploy(own, name, flags)),
    );
  addComposeCommand(stack, 'config')
    .description('Print the Compose files merged, with variables filled in')
    .examples('shoal stack config -c compose.yml -c production.yml')
    .action(async (flags: ComposeFlags) => {
      const { loaded } = await readStack(context, flags);
      const { project, options } = loaded;
      context.print(
        renderProject(options.carry_paths ? withRelativePaths(loaded) : project, options),
      );
    });
}

export function stackCommand(context: Context): Command {
  const stack = new ShoalCommand('stack').description('Manage stacks of services');
  addComposeCommands(stack, context);
  addListCommands(stack, context);
  addLogsCommand(stack, context);
  addHistoryCommand(stack, context);
  addOutputCommand(stack, context);
  addCancelCommand(stack, context);
  addRollbackCommand(stack, context);
  addFollowCommands(stack, context);
  stack
    .command('rm')
    .aliases(['remove', 'down'])
    .description('Remove stacks with their services, networks, secrets and configs')
    .argument('<stack...>')
    .option('-d, --detach', 'Do not wait until the tasks have ended', true)
    .examples('shoal stack rm shop', 'shoal stack rm --detach=false shop')
    .action((names: string[], flags: { detach: boolean }) => removeStacks(context, names, flags));
  return stack;
}
