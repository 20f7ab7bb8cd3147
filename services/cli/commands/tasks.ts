/** The table of tasks that `service ps` and `node ps` print: newest first, failures indented. */

import { ago, capitalize, ellipsis, shortId } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { hasEnded } from '#services/workflows/deploy/wait/convergence';
import type { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { type Column, isTable, type ListOptions, printList } from '../output/list.ts';
import { forEachName } from './each.ts';

export interface TaskFlags extends ListOptions {
  readonly resolve?: boolean;
  readonly filter?: readonly string[];
}

interface Row {
  readonly task: TaskJson;
  readonly name: string;
  readonly node: string;
}

/** The docker client truncates errors to the same length, to keep one line per task. */
const errorCharsMax = 30;

/** Enough to tell images apart, and to find them in `service history`. */
const digestChars = 7;

function referenceOf({ Spec }: TaskJson): string {
  return Spec.ContainerSpec?.Image ?? '';
}

/** Returns a function that keeps the start of the digest if the tasks have several for one tag. */
function distinctImages(tasks: readonly TaskJson[]): (task: TaskJson) => string {
  const byTag = Map.groupBy([...new Set(tasks.map(referenceOf))], imageOf);
  return (task) => {
    const [tag = '', digest] = referenceOf(task).split('@sha256:');
    const isAmbiguous = digest !== undefined && (byTag.get(tag)?.length ?? 0) > 1;
    return isAmbiguous ? `${tag}@${digest.slice(0, digestChars)}` : tag;
  };
}

function stateText({ Status }: TaskJson, nowMs: number): string {
  return `${capitalize(Status.State)} ${ago(nowMs, Status.Timestamp).toLowerCase()}`;
}

/** Stands for both states, so it says when a task has yet to stop. */
function briefStateText(task: TaskJson, nowMs: number): string {
  const { Status, DesiredState } = task;
  const isStopping = ['shutdown', 'remove'].includes(DesiredState) && !hasEnded(task);
  if (!isStopping) return stateText(task, nowMs);
  return `${capitalize(Status.State)} → ${capitalize(DesiredState)}`;
}

function columns(tasks: readonly TaskJson[], nowMs: number, full: boolean): Column<Row>[] {
  const cut = (text: string): string => {
    if (text === '') return '';
    return `"${full ? text : ellipsis(text, errorCharsMax)}"`;
  };
  const image = (task: TaskJson): string => (full ? referenceOf(task) : imageOf(referenceOf(task)));
  const distinct = distinctImages(tasks);
  return [
    { name: 'ID', cell: ({ task }) => shortId(task.ID, full) },
    { name: 'Name', cell: ({ name }) => name },
    {
      name: 'Image',
      cell: ({ task }) => image(task),
      fitted: ({ task }) => distinct(task),
      brief: { head: 'IMAGE', cell: ({ task }) => distinct(task).replace(':latest@', '@') },
    },
    { name: 'Node', cell: ({ node }) => node },
    {
      name: 'DesiredState',
      cell: ({ task }) => capitalize(task.DesiredState),
      brief: false,
    },
    {
      name: 'CurrentState',
      cell: ({ task }) => stateText(task, nowMs),
      brief: { head: 'STATE', cell: ({ task }) => briefStateText(task, nowMs) },
    },
    {
      name: 'Error',
      cell: ({ task }) => cut(task.Status.Err ?? ''),
      fitted: ({ task }) => task.Status.Err ?? '',
    },
    { name: 'Ports', cell: ({ task }) => portsOf(task) },
  ];
}

/** Removes the digest, which is too long for a table. */
export function imageOf(image: string): string {
  return image.replace(/@sha256:[0-9a-f]{64}$/, '');
}

function portsOf(task: TaskJson): string {
  const ports = task.Status.PortStatus?.Ports ?? [];
  return ports.map((p) => `*:${p.PublishedPort}->${p.TargetPort}/${p.Protocol}`).join(',');
}

function isRetired({ task }: Row): boolean {
  return !['ready', 'running'].includes(task.DesiredState);
}

/** Sorts by name; the newest task of a slot comes first, unless an older one has outlived it. */
function order(a: Row, b: Row): number {
  const byName = compareNatural(a.name, b.name);
  if (byName !== 0) return byName;
  if (isRetired(a) !== isRetired(b)) return isRetired(a) ? 1 : -1;
  if (a.task.CreatedAt === b.task.CreatedAt) return 0;
  return a.task.CreatedAt < b.task.CreatedAt ? 1 : -1;
}

/** Marks the primary, and the earlier tasks of a slot, below the current one. */
function marked(rows: readonly Row[]): Row[] {
  return rows.map((row, index) => {
    const before = rows[index - 1];
    const name = row.task.Primary ? `${row.name} (primary)` : row.name;
    return { ...row, name: before?.name === row.name ? ` \\_ ${name}` : name };
  });
}

/** `versions` are those of a stack, by task id. */
export async function printTasks(
  context: Context,
  tasks: readonly TaskJson[],
  flags: TaskFlags,
  versions?: ReadonlyMap<string, string>,
): Promise<void> {
  const client = context.client();
  const resolve = flags.resolve !== false;
  const [nodes, services] = await Promise.all([
    resolve ? client.get<NodeJson[]>('/nodes') : [],
    resolve ? client.get<ServiceJson[]>('/services') : [],
  ]);
  const hostnames = new Map(nodes.map((node) => [node.ID, node.Description.Hostname]));
  const names = new Map(services.map((service) => [service.ID, service.Spec.Name]));
  // Slots start at 0 in replicated jobs, and the API leaves out 0.
  const numberedJobs = new Set(
    services.filter(({ Spec }) => Spec.Mode?.ReplicatedJob !== undefined).map(({ ID }) => ID),
  );
  const rows = tasks
    .map((task) => {
      const node = hostnames.get(task.NodeID ?? '') ?? task.NodeID ?? '';
      const { ServiceID = '' } = task;
      const service = names.get(ServiceID) ?? ServiceID;
      const isNumbered = task.Slot !== undefined || numberedJobs.has(ServiceID);
      const suffix = isNumbered ? String(task.Slot ?? 0) : (task.NodeID ?? '');
      const role = isTable(flags) && task.ReleaseRole ? ` (${task.ReleaseRole})` : '';
      return { task, node, name: `${service}.${suffix}${role}` };
    })
    .sort(order);
  const shown = isTable(flags) ? marked(rows) : rows;
  const listed = columns(tasks, context.nowMs(), flags.trunc === false);
  if (versions !== undefined) {
    // Scripts may count the columns of the table.
    const hidden = context.printFitted === undefined || versions.size === 0;
    const cell = ({ task }: Row): string => versions.get(task.ID) ?? '';
    listed.splice(2, 0, { name: 'Version', cell, hidden });
  }
  printList(context, shown, listed, ({ task }) => task.ID, flags);
}

/** Prints the tasks of those names that were found, and then throws the errors of the others. */
export async function printTasksOf(
  context: Context,
  names: readonly string[],
  flags: TaskFlags,
  find: (name: string) => Promise<readonly TaskJson[]>,
): Promise<void> {
  const tasks: TaskJson[] = [];
  try {
    await forEachName(names, async (name) => void tasks.push(...(await find(name))));
  } catch (error) {
    if (tasks.length > 0) await printTasks(context, tasks, flags);
    throw error;
  }
  await printTasks(context, tasks, flags);
}

/** Adds the `ps` of a group, with the options of `TaskFlags`. */
export function addPs(group: ShoalCommand, filters: string): ShoalCommand {
  return group
    .command('ps')
    .option('--no-trunc', 'Show long values in full')
    .option('--no-resolve', 'Show IDs in place of names')
    .option('-q, --quiet', 'Print only IDs')
    .listOption('-f, --filter <filter>', `Show only matches (${filters})`)
    .option('--format <string>', 'Print as "table", as "json" or through a template');
}
