/** `shoal service logs`. */
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { hasStatus, path } from '#services/shared/client/api';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addTaskLogFlags, printTaskLogs, type TaskLogFlags } from '../task-logs.ts';
import { taskHelp } from './inside.ts';
import { findSlotTask } from './slot-task.ts';

/** A task's name as it stands before its lines, such as `web.1.xo6zhqfyfg4s@node1`. */
const shownTask = /^[\w-]+\.[\w-]+\.([a-z0-9]{12,25})(?:@|$)/;

async function logs(context: Context, name: string, flags: TaskLogFlags): Promise<void> {
  const client = context.client();
  const wanted = shownTask.exec(name)?.[1] ?? name;
  const service = await client.find<ServiceJson>(path`/services/${wanted}`);
  const task =
    service === undefined
      ? ((await client.find<TaskJson>(path`/tasks/${wanted}`)) ??
        (await findSlotTask(client, wanted)))
      : undefined;
  if (task !== undefined && wanted.includes('.') && flags.grep !== undefined) {
    context.note(
      `This searches only the latest task of ${name}. The service's name searches all.\n`,
    );
  }
  // Nodes keep the logs of removed services and tasks.
  const url =
    task === undefined
      ? path`/services/${service?.ID ?? wanted}/logs`
      : path`/tasks/${task.ID}/logs`;
  try {
    await printTaskLogs(context, url, flags, flags.grep !== undefined);
  } catch (error) {
    if (!hasStatus(error, 404)) throw error;
    throw new Error(`no such task or service: ${name}`);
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
