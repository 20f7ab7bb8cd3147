/** `shoal service logs`. */
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { hasStatus, path } from '#services/shared/client/api';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addTaskLogFlags, printTaskLogs, type TaskLogFlags } from '../task-logs.ts';
import { taskHelp } from './inside.ts';
import { findSlotTask } from './slot-task.ts';

async function logs(context: Context, wanted: string, flags: TaskLogFlags): Promise<void> {
  const client = context.client();
  const service = await client.find<ServiceJson>(path`/services/${wanted}`);
  const task =
    service === undefined
      ? ((await client.find<TaskJson>(path`/tasks/${wanted}`)) ??
        (await findSlotTask(client, wanted)))
      : undefined;
  // Nodes keep the logs of removed services and tasks.
  const url =
    task === undefined
      ? path`/services/${service?.ID ?? wanted}/logs`
      : path`/tasks/${task.ID}/logs`;
  try {
    await printTaskLogs(context, url, flags, flags.grep !== undefined);
  } catch (error) {
    if (!hasStatus(error, 404)) throw error;
    throw new Error(`no such task or service: ${wanted}`);
  }
}

export function addLogsCommand(service: ShoalCommand, context: Context): void {
  const command = service
    .command('logs')
    .description("Show what a service's tasks, or one task, have logged")
    .argument('<service|task>', taskHelp)
    .examples(
      'shoal service logs --follow --tail 20 web',
      'shoal service logs --since 3d --grep 7f3a9c --context 5 web',
      'shoal service logs web.2',
    )
    .action((name: string, flags: TaskLogFlags) => logs(context, name, flags));
  addTaskLogFlags(command);
}
