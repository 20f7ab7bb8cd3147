/** `/shoal/v1/stats`: what services use, each as the sum of its tasks. */
import { sum } from '#lib/collections';
import { ShoalError } from '#lib/errors';
import { stackLabel, stackOf } from '#model/access/roles';
import { ListServicesRequestFilters, type Service, TaskState } from '#proto/gen/swarm';
import type { Answer } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type PlacedTask, placeActive } from '../../tasks/choose.ts';
import { usageJson } from '../../tasks/usage-json.ts';
import type { UsageReport } from '../../tasks/usage-watcher.ts';
import { callOptions, listNodes, listTasks } from '../cluster/control.ts';
import { usageAnswer } from '../cluster/inside-tasks.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';

type Usage = ReturnType<typeof usageJson>;

/**
 * `Usage` covers the `Measured` tasks, and is missing without any. Its `MemoryLimit` is 0 unless all
 * of them have a limit: the others report the memory of their node, which they share.
 */
function sumJson({ id, spec }: Service, tasks: UsageReport['tasks']) {
  const measured = tasks.filter(({ usage }) => usage !== undefined);
  const usages = tasks.flatMap(({ usage }) => (usage === undefined ? [] : [usageJson(usage)]));
  const total = (field: keyof Usage): number => sum(usages.map((usage) => usage[field]));
  const isLimited = measured.every(({ task }) => task.spec?.resources?.limits?.memoryBytes);
  const Usage: Usage = {
    CpuNanoseconds: total('CpuNanoseconds'),
    Memory: total('Memory'),
    MemoryLimit: isLimited ? total('MemoryLimit') : 0,
    Received: total('Received'),
    Sent: total('Sent'),
    Read: total('Read'),
    Written: total('Written'),
    Processes: total('Processes'),
  };
  return {
    ServiceID: id,
    Name: spec?.annotations?.name ?? id,
    Stack: stackOf(spec?.annotations) ?? '',
    Tasks: tasks.length,
    Measured: measured.length,
    ...(measured.length === 0 ? {} : { Usage }),
  };
}

export function sumsJson(services: readonly Service[], { tasks, problems }: UsageReport) {
  const byService = Map.groupBy(tasks, ({ task }) => task.serviceId);
  return {
    Services: services.map((service) => sumJson(service, byService.get(service.id) ?? [])),
    Problems: problems,
  };
}

function stats(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const stack = request.text('stack');
  const filters = ListServicesRequestFilters.create({
    labels: stack ? { [stackLabel]: stack } : {},
  });
  let services: readonly Service[] = [];
  const list = async (): Promise<readonly PlacedTask[]> => {
    const control = deps.backend.swarm.control();
    ({ services } = await control.listServices({ filters }, callOptions(request)));
    if (services.length === 0) {
      if (stack === '') return [];
      throw new ShoalError('not_found', `nothing found in stack: ${stack}`);
    }
    const [tasks, nodes] = await Promise.all([
      listTasks(control, request, {
        serviceIds: services.map(({ id }) => id),
        desiredStates: [TaskState.RUNNING, TaskState.COMPLETE],
      }),
      listNodes(control, request),
    ]);
    return placeActive(tasks, new Map(nodes.map((node) => [node.id, node])));
  };
  return usageAnswer(deps, request, list, (report) => sumsJson(services, report));
}

export const stackStatsRoutes: Routes = [
  route('GET', '/shoal/v1/stats', stats, {
    role: 'viewer',
    description: 'Returns the resource usage of each service of a stack, or of all services.',
  }),
];
