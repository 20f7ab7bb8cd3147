/** `/tasks`: the tasks of the cluster. */

import { ShoalError } from '#lib/errors';
import { mapInBatches } from '#lib/slices';
import { correctedCreations } from '#model/base/creation-order';
import { deepEqual } from '#model/base/equal';
import { parseTaskState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { ListTasksRequestFilters, type Service, type Task, TaskState } from '#proto/gen/swarm';
import {
  desiredStateForDocker,
  placeholderAmong,
  placeholderPrefix,
  taskJsonForDocker,
} from '../../convert/docker-view.ts';
import { taskJson } from '../../convert/task.ts';
import { type Answer, json, jsonList } from '../../http/answer.ts';
import type { Filters } from '../../http/filters.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { type Control, listTasks, localView } from './control.ts';
import { ingressOf } from './ingress.ts';
import { resolveNode, resolveService, resolveTask } from './resolve.ts';

const filterKeys = [
  '_up-to-date',
  'desired-state',
  'id',
  'label',
  'name',
  'node',
  'runtime',
  'service',
] as const;

function desiredStates(filters: Filters): readonly TaskState[] {
  return filters.get('desired-state').map((value) => {
    const state = parseTaskState(value);
    if (state !== undefined) return state;
    throw new ShoalError(
      'invalid_argument',
      `invalid desired-state filter: '${value}': want a state such as running or shutdown`,
    );
  });
}

/** Users may name services and nodes, but the control service filters by id. */
async function listFilters(
  control: Control,
  request: ApiRequest,
  filters: Filters,
): Promise<ListTasksRequestFilters> {
  const [services, nodes] = await Promise.all([
    mapInBatches(filters.get('service'), (name) => resolveService(control, request, name)),
    mapInBatches(filters.get('node'), (name) => resolveNode(control, request, name)),
  ]);
  const runtimes = filters.get('runtime');
  return ListTasksRequestFilters.create({
    namePrefixes: filters.get('name'),
    idPrefixes: filters.get('id'),
    labels: filters.pairs('label'),
    serviceIds: services.map(({ id }) => id),
    nodeIds: nodes.map(({ id }) => id),
    desiredStates: desiredStates(filters),
    upToDate: filters.flag('_up-to-date') ?? false,
    // As in Docker: containers, and tasks that do not name their runtime.
    runtimes: runtimes.length === 0 ? ['container', ''] : runtimes,
  });
}

/**
 * Clients find the newest task of a slot by its creation time. If a clock was set back, the tasks
 * from before get earlier times, so that the order is right.
 */
function withOrderedTimes(tasks: readonly Task[]): readonly Task[] {
  const corrected = correctedCreations(tasks, Number.POSITIVE_INFINITY);
  return tasks.map((task) => {
    const atMs = corrected.get(task);
    if (atMs === undefined || task.meta === undefined) return task;
    return { ...task, meta: { ...task.meta, createdAt: timestampOfMs(atMs) } };
  });
}

/** The control service filters by the stored desired state, which may differ from the shown one. */
async function listForDocker(
  control: Control,
  request: ApiRequest,
  filters: ListTasksRequestFilters,
): Promise<readonly Task[]> {
  const wanted = filters.desiredStates;
  if (wanted.length === 0) return listTasks(control, request, filters);
  const stored = wanted.includes(TaskState.RUNNING) ? [...wanted, TaskState.READY] : wanted;
  const tasks = await listTasks(control, request, { ...filters, desiredStates: stored });
  return tasks.filter((task) => wanted.includes(desiredStateForDocker(task)));
}

function jsonFor(request: ApiRequest, task: Task, service: Service | undefined): object {
  return request.isOwnClient ? taskJson(task, service) : taskJsonForDocker(task, service);
}

/** Whether the list has just the tasks of one service that should run, which is what tools poll. */
function isPolled(filters: ListTasksRequestFilters): boolean {
  const serviceIds = [filters.serviceIds[0] ?? ''];
  const polled = { serviceIds, desiredStates: [TaskState.RUNNING], runtimes: filters.runtimes };
  return deepEqual(filters, ListTasksRequestFilters.create(polled));
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const filters = await listFilters(control, request, request.filters(filterKeys));
  const tasks = await (request.isOwnClient ? listTasks : listForDocker)(control, request, filters);
  const ingress = ingressOf(backend);
  const services = localView(backend.swarm)?.service;
  const placeholder =
    !request.isOwnClient && isPolled(filters)
      ? placeholderAmong(tasks, services?.get(filters.serviceIds[0] ?? ''))
      : undefined;
  return jsonList(withOrderedTimes(tasks).concat(placeholder ?? []), (task) =>
    jsonFor(request, ingress.task(task), services?.get(task.serviceId)),
  );
}

/** The name of a task has dots, so it cannot match. */
const placeholderId = new RegExp(`^${placeholderPrefix}([a-z\\d]+)$`);

async function inspect({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const id = request.param('id');
  const besideId = placeholderId.exec(id)?.[1];
  const found = await resolveTask(control, request, besideId ?? id);
  const service = localView(backend.swarm)?.service.get(found.serviceId);
  const task = besideId === undefined ? found : placeholderAmong([found], service);
  if (task === undefined) throw new ShoalError('not_found', `task ${id} not found`);
  return json(jsonFor(request, ingressOf(backend).task(task), service));
}

export const taskRoutes: Routes = [
  route('GET', '/tasks', list, { role: 'viewer' }),
  route('GET', '/tasks/{id}', inspect, { role: 'viewer' }),
];
