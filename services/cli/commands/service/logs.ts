/** `shoal service logs`: the output of all tasks of a service, or of one task. */

import { shortId } from '#lib/text/human';
import { visible } from '#lib/text/visible';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { hasStatus, path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addLogFlags, type LogFlags, logQuery, printLogs } from '../logs.ts';
import { taskHelp } from './inside.ts';
import { findSlotTask } from './slot-task.ts';

export interface ServiceLogFlags extends LogFlags {
  readonly all?: boolean;
  readonly raw?: boolean;
  readonly resolve?: boolean;
  readonly running?: boolean;
  readonly taskIds?: boolean;
  readonly trunc?: boolean;
}

/** Begins the names of the details that tell which task wrote a line. */
const idPrefix = 'com.docker.swarm.';

/** Names the tasks that lines come from, such as `web.1.xo6zhqfyfg4s@node1`. */
class TaskNames {
  readonly #client: Client;
  readonly #flags: ServiceLogFlags;
  /** By the ids in the line, so that each object is looked up once. */
  readonly #names = new Map<string, Promise<string>>();

  constructor(client: Client, flags: ServiceLogFlags) {
    this.#client = client;
    this.#flags = flags;
  }

  nameOf(details: string): Promise<string> {
    return this.#names.getOrInsertComputed(details, () =>
      this.#look(new Map(new URLSearchParams(details.replaceAll(',', '&')))),
    );
  }

  async #look(ids: ReadonlyMap<string, string>): Promise<string> {
    const idOf = (kind: string): string => ids.get(`${idPrefix}${kind}.id`) ?? '';
    const [taskId, serviceId, nodeId] = [idOf('task'), idOf('service'), idOf('node')];
    const { resolve, taskIds, trunc } = this.#flags;
    const isResolved = resolve !== false;
    const [task, service, node] = await Promise.all([
      this.#client.find<TaskJson>(path`/tasks/${taskId}`),
      isResolved ? this.#client.find<ServiceJson>(path`/services/${serviceId}`) : undefined,
      isResolved ? this.#client.find<NodeJson>(path`/nodes/${nodeId}`) : undefined,
    ]);
    // Lines from the archive bring the names of objects that no longer exist.
    const archivedName = (kind: string): string =>
      visible((isResolved && ids.get(`${idPrefix}${kind}.name`)) || idOf(kind));
    const number = task?.Slot ?? Number(ids.get(`${idPrefix}task.slot`) ?? 0);
    const slot = `${service?.Spec.Name ?? archivedName('service')}.${number}`;
    const shown = shortId(taskId, trunc === false);
    const name = taskIds === false ? slot : `${slot}.${shown}`;
    // Aligns the lines of a service with ten replicas or more.
    const widthMax = String(service?.Spec.Mode?.Replicated?.Replicas ?? 0).length;
    const padding = ' '.repeat(Math.max(0, widthMax - String(number).length));
    return `${name}@${node?.Description.Hostname || archivedName('node')}${padding}`;
  }
}

/** Splits `[TIME ]DETAILS TEXT`. */
function partsOf(line: Buffer, hasTime: boolean): readonly [string, string, Buffer] {
  const timeEnd = hasTime ? line.indexOf(' ') + 1 : 0;
  const detailsEnd = line.indexOf(' ', timeEnd);
  const details = line.toString('utf8', timeEnd, detailsEnd);
  return [line.toString('utf8', 0, timeEnd), details, line.subarray(detailsEnd + 1)];
}

async function logs(context: Context, wanted: string, flags: ServiceLogFlags): Promise<void> {
  const client = context.client();
  const service = await client.find<ServiceJson>(path`/services/${wanted}`);
  const task =
    service === undefined
      ? ((await client.find<TaskJson>(path`/tasks/${wanted}`)) ??
        (await findSlotTask(client, wanted)))
      : undefined;
  // Managers still know the tasks of a service that was removed a moment ago.
  const url =
    task === undefined
      ? path`/services/${service?.ID ?? wanted}/logs`
      : path`/tasks/${task.ID}/logs`;
  try {
    await printTaskLogs(context, url, flags);
  } catch (error) {
    if (!hasStatus(error, 404)) throw error;
    throw new Error(`no such task or service: ${wanted}`);
  }
}

export async function printTaskLogs(
  context: Context,
  url: string,
  flags: ServiceLogFlags,
): Promise<void> {
  const archived = flags.all === true ? 'all' : 'lost';
  const query = { ...logQuery(flags, context.nowMs()), archived, running: flags.running };
  if (flags.raw === true) {
    await printLogs(context, url, query);
    return;
  }
  const names = new TaskNames(context.client(), flags);
  await printLogs(context, url, { ...query, details: '1', frames: '1' }, async (bytes) => {
    const [time, details, text] = partsOf(Buffer.from(bytes), flags.timestamps === true);
    if (!details.includes(idPrefix)) return bytes;
    const name = await names.nameOf(details);
    const others = details.split(',').filter((pair) => !pair.startsWith(idPrefix));
    const shown = flags.details === true && others.length > 0 ? `${others.join(',')} ` : '';
    return Buffer.concat([Buffer.from(`${time}${name}    | ${shown}`), text]);
  });
}

export function addTaskLogFlags(command: ShoalCommand): void {
  command
    .option('-a, --all', 'Also show all earlier tasks that NATS has')
    .option('--running', 'Leave out ended tasks; --tail counts the lines of each task')
    .option('--raw', 'Print the lines without the names of task and node')
    .option('--no-resolve', 'Show IDs in place of names')
    .option('--no-task-ids', "Leave the task's ID out of each line")
    .option('--no-trunc', 'Show long values in full');
  addLogFlags(command);
}

export function addLogsCommand(service: ShoalCommand, context: Context): void {
  const command = service
    .command('logs')
    .description("Show what a service's tasks, or one task, have logged")
    .argument('<service|task>', taskHelp)
    .examples('shoal service logs --follow --tail 20 web', 'shoal service logs web.2')
    .action((name: string, flags: ServiceLogFlags) => logs(context, name, flags));
  addTaskLogFlags(command);
}
