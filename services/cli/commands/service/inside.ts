/** `shoal service exec`, `top` and `stats`: work inside the tasks of a service, on any node. */
import type { ChosenJson, ExecJson, StatsJson, TopJson } from '#services/shared/api-types/tasks';
import { path } from '#services/shared/client/api';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { formatOption } from '../../output/format-option.ts';
import type { Console } from '../../terminal/console.ts';
import { printTable } from '../../terminal/table.ts';
import { addCopyFlags, type CopyFlags, copy } from '../container/copy.ts';
import { addExecFlags, type ExecFlags, runCommand } from '../container/exec.ts';
import { type HistoryFlags, printUsageHistory } from '../container/usage-history.ts';
import { usageHeads, usageRow } from '../container/usage-table.ts';
import { type WatchFlags, watchUsage } from '../container/usage-watch.ts';

export const taskHelp = 'A service, one slot of it (web.2), or a task ID';

/** Flags may also stand after the service's name, and `--` before the command. */
export function readCommand<Flags extends object>(
  words: readonly string[],
  flags: Flags,
  parent: ShoalCommand,
  addFlags: (command: ShoalCommand) => ShoalCommand,
): { readonly command: readonly string[]; readonly flags: Flags } {
  if (words[0]?.startsWith('-') !== true) return { command: words, flags };
  const rest = addFlags(parent.createCommand(parent.name()).copyInheritedSettings(parent));
  for (const [name, value] of Object.entries(flags)) rest.setOptionValue(name, value);
  let command: readonly string[] = [];
  rest.action((found: string[]) => {
    command = found;
  });
  rest.parse([...words], { from: 'user' });
  return { command, flags: { ...flags, ...rest.opts() } };
}

function addFlags(command: ShoalCommand): ShoalCommand {
  return addExecFlags(command).option('-T, --no-tty', 'Give the command no terminal');
}

/**
 * Implies `-it` only if no flag chooses the streams and none is redirected. So a command in a loop
 * leaves the loop's input alone, and a terminal changes no output that is saved.
 */
function withTerminal(console: Console, flags: ExecFlags): ExecFlags {
  const isChosen = [flags.interactive, flags.tty, flags.detach].some((flag) => flag !== undefined);
  const isTerminal = console.hasKeyboard && console.showsErrors && console.size() !== undefined;
  if (isChosen || !isTerminal || console.isInBackground()) return flags;
  return { ...flags, interactive: true, tty: true };
}

function exec(
  context: Context,
  service: string,
  command: readonly string[],
  flags: ExecFlags,
): Promise<void> {
  const url = path`/shoal/v1/services/${service}/exec`;
  return runCommand<ExecJson>(
    context,
    url,
    command,
    withTerminal(context.console(), flags),
    ({ Name, Node, Others }) => {
      if (Others > 0) context.note(`in ${Name} on ${Node}\n`);
    },
  );
}

async function top(context: Context, service: string, options: readonly string[]): Promise<void> {
  const query = { ps_args: options.length === 0 ? undefined : options.join(' ') };
  const url = path`/shoal/v1/services/${service}/top`;
  const tasks = await context.client().get<TopJson[]>(url, query);
  const listed = tasks.filter(({ Problem }) => Problem === undefined);
  for (const [index, { Name, Node, Titles, Processes }] of listed.entries()) {
    context.print(`${index === 0 ? '' : '\n'}${Name} on ${Node}\n`);
    printTable(context, Titles, Processes);
  }
  for (const { Name, Problem } of tasks) {
    if (Problem !== undefined) context.note(`${Name}: ${Problem}\n`);
  }
}

function stats(context: Context, service: string, flags: WatchFlags): Promise<void> {
  return watchUsage(context, path`/shoal/v1/services/${service}/stats`, {}, flags, {
    heads: ['NAME', 'NODE', ...usageHeads],
    itemsOf: ({ Tasks }: StatsJson) => Tasks,
    rowOf: ({ Name, Node, Usage }) => [Name, Node, ...usageRow(Usage)],
  });
}

/** Chooses a task once, so that all requests are about the same container. */
async function filesRoute(context: Context, service: string): Promise<string> {
  const url = path`/shoal/v1/services/${service}/task`;
  const { TaskID, Name, Node, Others } = await context.client().get<ChosenJson>(url);
  if (Others > 0) context.note(`in ${Name} on ${Node}\n`);
  return path`/shoal/v1/services/${TaskID}/archive`;
}

export function addInsideCommands(service: ShoalCommand, context: Context): void {
  addFlags(
    service
      .command('exec')
      .summary('Run a command inside a task, on any node')
      .description('Run a command inside a task, on any node. At a terminal, -it is the default.')
      .argument('<service|task>', taskHelp),
  )
    .examples('shoal service exec web sh', 'shoal service exec web.2 -- cat /etc/hosts')
    .action((name: string, words: string[], given: ExecFlags, self: ShoalCommand) => {
      const { command, flags } = readCommand(words, given, self, addFlags);
      return exec(context, name, command, flags);
    });
  addCopyFlags(
    service.command('cp').description('Copy files into or out of a running task, on any node'),
  )
    .examples('shoal service cp web.2:/var/log/app.log .', 'shoal service cp page.html web:/srv')
    .action((source: string, target: string, flags: CopyFlags) =>
      copy(context, [source, target], flags, (name) => filesRoute(context, name)),
    );
  service
    .command('top')
    .description("List the processes in a service's tasks")
    .argument('<service|task>', taskHelp)
    .argument('[ps options...]')
    .passThroughOptions()
    .examples('shoal service top web -o pid,comm')
    .action((name: string, options: string[]) => top(context, name, options));
  service
    .command('stats')
    .description('Watch the CPU, memory, network and disk use of tasks')
    .argument('<service|task>', taskHelp)
    .addOption(formatOption('How to print the samples; JSON has a line for each task'))
    .option('--no-stream', 'Print one sample and exit')
    .option('--since <string>', 'Show samples from NATS since a timestamp or relative time (10m)')
    .option('--until <string>', 'Show samples from NATS before a timestamp or relative time')
    .examples('shoal service stats --no-stream web', 'shoal service stats --since 1h web.2')
    .action((name: string, flags: HistoryFlags & WatchFlags) => {
      const isPast = flags.since !== undefined || flags.until !== undefined;
      return isPast ? printUsageHistory(context, name, flags) : stats(context, name, flags);
    });
}
