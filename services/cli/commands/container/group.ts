/** `shoal container`: the commands for containers once more, under Docker's longer names. */
import type { Command } from 'commander';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addParts, type Part } from '../../parts.ts';
import { type PruneFlags, pruneContainers } from '../image/prune.ts';
import { inspectCommand } from '../inspect-any.ts';

/** `parts` have the commands of the top level. */
export async function containerCommand(context: Context, parts: readonly Part[]): Promise<Command> {
  const group = new ShoalCommand('container').description('Manage the containers of this node');
  await addParts(group.enablePositionalOptions(), parts, []);
  group.addCommand(inspectCommand(context, 'container'));
  for (const command of group.commands) {
    if (!(command instanceof ShoalCommand)) continue;
    const name = command.name();
    command.respell(`shoal ${name}`, `shoal container ${name === 'ps' ? 'ls' : name}`);
    if (name === 'ps') command.aliases(['ps', 'list']);
  }
  group
    .command('prune')
    .description('Remove stopped containers')
    .listOption('--filter <filter>', 'Only remove matching containers (label, until)')
    .option('-f, --force', 'Go ahead without asking')
    .examples('shoal container prune --filter until=24h')
    .action((flags: PruneFlags) => pruneContainers(context, flags));
  return group;
}
