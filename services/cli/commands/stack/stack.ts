/** `shoal stack`: groups of services with the networks, secrets and configs that they use. */

import type { Command } from 'commander';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addingWith, addParts } from '../../parts.ts';

export async function stackCommand(context: Context, args: readonly string[]): Promise<Command> {
  const stack = new ShoalCommand('stack').description('Manage stacks of services');
  const adding = addingWith(context);
  const parts = [
    adding(
      ['deploy', 'up', 'config'],
      async () => (await import('./compose.ts')).addComposeCommands,
    ),
    adding(
      ['ls', 'list', 'ps', 'services'],
      async () => (await import('./show.ts')).addShowCommands,
    ),
    adding(['copy'], async () => (await import('./copy.ts')).addCopyCommand),
    adding(['logs'], async () => (await import('./logs.ts')).addLogsCommand),
    adding(['stats'], async () => (await import('./stats.ts')).addStatsCommand),
    adding(['history'], async () => (await import('./history.ts')).addHistoryCommand),
    adding(['output'], async () => (await import('./output.ts')).addOutputCommand),
    adding(['cancel'], async () => (await import('./cancel.ts')).addCancelCommand),
    adding(['rollback'], async () => (await import('./rollback.ts')).addRollbackCommand),
    adding(
      ['follow', 'sync', 'unfollow'],
      async () => (await import('./follow.ts')).addFollowCommands,
    ),
    adding(['rm', 'remove', 'down'], async () => (await import('./remove.ts')).addRemoveCommand),
  ];
  await addParts(stack, parts, args);
  return stack;
}
