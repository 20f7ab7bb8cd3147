/** `shoal service ls`, `ps` and `inspect`. */

import { shortId } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import { entriesOf } from '#model/settings/values';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { filtersParameter, path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { isBlueGreen } from '#services/shared/service-spec/release-text';
import { routesText } from '#services/shared/service-spec/route-text';
import { isJob } from '#services/workflows/deploy/wait/convergence';
import { nextRunText } from '#services/workflows/deploy/wait/display';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, type ListOptions, printList } from '../../output/list.ts';
import { meshPorts } from '../../output/ports.ts';
import { type InspectFlags, inspectNames } from '../inspect.ts';
import { addPs, imageOf, printTasksOf, type TaskFlags } from '../tasks.ts';

function modeOf({ Spec }: ServiceJson): string {
  if (Spec.Mode?.Global !== undefined) return 'global';
  if (Spec.Mode?.ReplicatedJob !== undefined) return 'replicated job';
  return Spec.Mode?.GlobalJob === undefined ? 'replicated' : 'global job';
}

/** For jobs, the docker client adds the completions and leaves out the limit per node. */
function replicasOf(service: ServiceJson): string {
  if (service.RunsInDocker) return 'in Docker';
  const { ServiceStatus, Spec, AutoscaleStatus: auto } = service;
  const { RunningTasks = 0, DesiredTasks = 0, CompletedTasks = 0 } = ServiceStatus ?? {};
  if (isJob(service)) {
    const total = Spec.Mode?.ReplicatedJob?.TotalCompletions ?? DesiredTasks + CompletedTasks;
    return `${RunningTasks}/${DesiredTasks} (${CompletedTasks}/${total} completed)`;
  }
  const wanted = ServiceStatus?.DesiredTasks ?? Spec.Mode?.Replicated?.Replicas ?? 0;
  const max = Spec.TaskTemplate.Placement?.MaxReplicas ?? 0;
  const limit = max === 0 ? '' : ` (max ${max} per node)`;
  const range = auto === undefined ? '' : ` (auto ${auto.Min}-${auto.Max})`;
  const finished = ServiceStatus?.FinishedTasks ?? 0;
  const completed = finished === 0 ? '' : ` (${finished}/${wanted} completed)`;
  const unready = ServiceStatus?.UnreadyTasks ? ` (${ServiceStatus.UnreadyTasks} not ready)` : '';
  return `${RunningTasks}/${wanted}${unready}${completed}${range}${limit}${releaseNote(service)}`;
}

function releaseNote({ ReleaseStatus: release }: ServiceJson): string {
  if (release?.State !== 'holding') return '';
  return isBlueGreen(release) ? ' (blue-green)' : ` (canary ${release.Percent}%)`;
}

const columns: readonly Column<ServiceJson>[] = [
  { name: 'ID', cell: ({ ID }) => shortId(ID), brief: false },
  { name: 'Name', cell: ({ Spec }) => Spec.Name },
  { name: 'Mode', cell: modeOf },
  { name: 'Replicas', cell: replicasOf },
  {
    name: 'Image',
    cell: ({ Spec }) => imageOf(Spec.TaskTemplate.ContainerSpec.Image),
  },
  { name: 'Ports', cell: ({ Endpoint }) => meshPorts(Endpoint?.Ports ?? []) },
];

/** Shown only if a service has routes, so that other lists look like Docker's. */
const routesColumn: Column<ServiceJson> = {
  name: 'Routes',
  cell: ({ Spec }) => entriesOf(routesText(Spec)).join(', '),
};

/** Only on a terminal, because scripts read the columns of other lists. */
const warningColumn: Column<ServiceJson> = {
  name: 'Warning',
  cell: ({ Problem }) => Problem?.Cause ?? '',
};

/** Returns the services that match the filters, with their numbers of tasks unless `quiet`. */
export async function findServices(client: Client, flags: FilterFlags): Promise<ServiceJson[]> {
  const filters = filtersParameter(flags.filter);
  const status = flags.quiet === true ? undefined : 'true';
  return client.get<ServiceJson[]>('/services', { filters, status });
}

export function printServices(
  context: Context,
  services: readonly ServiceJson[],
  flags: ListOptions,
): void {
  const sorted = [...services].sort((a, b) => compareNatural(a.Spec.Name, b.Spec.Name));
  const hasRoutes = services.some(({ Spec }) => routesText(Spec) !== '');
  const isTemplate = !['table', 'json'].includes(flags.format ?? 'table');
  const all = hasRoutes || isTemplate ? [...columns, routesColumn] : columns;
  const isFitted = context.printFitted !== undefined && (flags.format ?? 'table') === 'table';
  const isWarning = isFitted && services.some(({ Problem }) => Problem !== undefined);
  printList(
    context,
    sorted,
    isWarning ? [...all, warningColumn] : all,
    ({ ID }) => shortId(ID),
    flags,
  );
}

async function list(context: Context, flags: FilterFlags): Promise<void> {
  printServices(context, await findServices(context.client(), flags), flags);
}

async function ps(context: Context, names: readonly string[], flags: TaskFlags): Promise<void> {
  const client = context.client();
  await printTasksOf(context, names, flags, async (name) => {
    const service = await client.get<ServiceJson>(path`/services/${name}`);
    const filters = [`service=${service.ID}`, ...(flags.filter ?? [])];
    const found = await client.list<TaskJson>('/tasks', filters);
    if (flags.quiet === true) return found;
    if (service.RunsInDocker) {
      context.note(`${name}: still runs in Docker, which lists its tasks\n`);
      return found;
    }
    const problem = service.AutoscaleStatus?.Problem;
    if (problem) context.note(`${name}: autoscaling: ${problem}\n`);
    const unfollowed = service.FollowStatus?.Problem;
    if (unfollowed) context.note(`${name}: following: ${unfollowed}\n`);
    const update = service.UpdateStatus?.Message ?? '';
    if (update.includes('; waiting for service ')) {
      context.note(`${name}: ${update}\n`);
    }
    const schedule = service.JobStatus?.Schedule;
    if (schedule !== undefined && found.length === 0) {
      context.note(`${name}: no tasks; the job ${nextRunText(schedule)}\n`);
    }
    return found;
  });
}

export function addShowCommands(service: ShoalCommand, context: Context): void {
  service
    .command('ls')
    .description('List services')
    .option('-q, --quiet', 'Print only IDs')
    .listOption('-f, --filter <filter>', 'Show only matches (id, label, mode, name)')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal service ls --filter mode=global')
    .action((flags) => list(context, flags));
  addPs(service, 'desired-state, id, name, node')
    .description('Show where the tasks of services run, and their state')
    .argument('<service...>')
    .examples('shoal service ps --no-trunc --filter desired-state=running web')
    .action((names: string[], flags: TaskFlags) => ps(context, names, flags));
  service
    .command('inspect')
    .description('Show the settings and state of services')
    .argument('<service...>')
    .option('-f, --format <string>', 'Print as "json" or through a template')
    .option('--pretty', 'Print a summary as text instead of JSON')
    .examples(
      'shoal service inspect --pretty web',
      "shoal service inspect --format '{{.Endpoint.Ports}}' web",
    )
    .action(async (names: string[], flags: InspectFlags) => {
      const { renderService } = await import('../../output/pretty-service.ts');
      const query = { insertDefaults: 'true' };
      const find = (name: string) =>
        context.client().get<ServiceJson>(path`/services/${name}`, query);
      return inspectNames(context, names, flags, find, (service) =>
        renderService(service, context.nowMs()),
      );
    });
}
