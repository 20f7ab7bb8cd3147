/** `shoal stack logs`. */

import { path } from '#services/shared/client/api';
import { checkStackName } from '#services/workflows/deploy/stack/objects';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addTaskLogFlags, printTaskLogs, type TaskLogFlags } from '../task-logs.ts';

export function addLogsCommand(stack: ShoalCommand, context: Context): void {
  const command = stack
    .command('logs')
    .description('Show what the tasks of all services of a stack have logged')
    .argument('<stack>')
    .examples(
      'shoal stack logs --follow --tail 20 shop',
      'shoal stack logs --since 3d --grep 7f3a9c shop',
    )
    .action((name: string, flags: TaskLogFlags) => {
      checkStackName(name);
      return printTaskLogs(context, path`/shoal/v1/stacks/${name}/logs`, flags, true);
    });
  addTaskLogFlags(command);
}
