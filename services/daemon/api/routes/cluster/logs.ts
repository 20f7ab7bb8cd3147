/** The logs of a service, a task or a stack: the output of tasks on any nodes. */

import { isShoalError, ShoalError } from '#lib/errors';
import type { LogQuery } from '#machine/runtime/types';
import { stackLabel } from '#model/access/roles';
import { hasReadableLog, unreadableLogText } from '#model/logging/log-driver';
import { maskOfTask } from '#model/secrets/mask';
import type { LogSelection } from '#proto/gen/shoal';
import { ListServicesRequestFilters, type Task } from '#proto/gen/swarm';
import {
  forgottenByName,
  forgottenOfService,
  forgottenOfServices,
} from '../../archive/forgotten-tasks.ts';
import type { Backend } from '../../backend.ts';
import { type Answer, stream } from '../../http/answer.ts';
import { multiplexedType, rawType } from '../../http/frames.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type ClusterLogQuery, ClusterLogs, keepsLog } from '../../logs/cluster-logs.ts';
import { maskedOutput } from '../../logs/masked-output.ts';
import { renderEntries } from '../../logs/render.ts';
import { logQueryOf } from '../container/logs.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { signalUntil } from '../signal-until.ts';
import { callOptions, listTasks, localView } from './control.ts';
import { resolveService, resolveTask } from './resolve.ts';

/** Time for the last lines before `until` to come from their nodes. */
const untilGraceMs = 1_000;

/** The client's query. There is nothing to follow if `until` has passed. */
function linesOf({ clock }: RouteDeps, request: ApiRequest): LogQuery {
  const query = logQueryOf(request);
  const isPast = query.untilMs !== undefined && query.untilMs <= clock.now();
  return { ...query, follow: query.follow && !isPast };
}

export function selectionOf(lines: LogQuery): Partial<LogSelection> {
  const { stdout, stderr, follow, sinceMs = 0, untilMs = 0 } = lines;
  return {
    ...{ stdout, stderr, follow },
    sinceMs: Math.max(0, Math.floor(sinceMs)),
    untilMs: Math.max(0, Math.floor(untilMs)),
  };
}

function queryOf(lines: LogQuery, serviceId: string | undefined): ClusterLogQuery {
  const { follow, tail } = lines;
  return { selection: selectionOf(lines), tail, serviceId: follow ? serviceId : undefined };
}

/** Aborts when the client leaves, or when a followed log has reached `until`. */
export function endOfLogs(
  { clock }: RouteDeps,
  request: ApiRequest,
  { follow, untilMs }: Pick<LogQuery, 'follow' | 'untilMs'>,
): AbortSignal {
  const endMs = follow && untilMs !== undefined ? untilMs + untilGraceMs : undefined;
  return signalUntil(clock, endMs, request.signal);
}

function openLogs(
  { backend, clock, random }: RouteDeps,
  request: ApiRequest,
  query: ClusterLogQuery,
): ClusterLogs {
  const { archive } = backend;
  const wanted = { ...query, skipsEnded: request.flag('running') };
  return new ClusterLogs(wanted, { clock, random, archive, agentOf: (id) => backend.agentOf(id) });
}

function noLog(): ShoalError {
  return new ShoalError('unimplemented', unreadableLogText);
}

function answer(deps: RouteDeps, request: ApiRequest, logs: ClusterLogs, isTty: boolean): Answer {
  const signal = endOfLogs(deps, request, linesOf(deps, request));
  // Without frames, a client cannot tell where the details after a terminal's prompt begin.
  const isFramed = !isTty || request.flag('frames');
  const format = {
    isFramed,
    hasTimestamps: request.flag('timestamps'),
    hasDetails: request.flag('details'),
  };
  return stream(renderEntries(logs.entries(signal), format), isFramed ? multiplexedType : rawType);
}

/** Call this before listing the objects, so that none is missed between the list and the changes. */
export function watchCommits(
  backend: Backend,
  { signal }: ApiRequest,
  logs: Pick<ClusterLogs, 'apply'>,
): void {
  const unwatch = backend.swarm.watch((commit) => logs.apply(commit));
  signal.addEventListener('abort', unwatch, { once: true });
  if (signal.aborted) unwatch();
}

async function serviceLogs(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const control = backend.swarm.control();
  const service = await resolveService(control, request, request.param('id'));
  const query = queryOf(linesOf(deps, request), service.id);
  const logs = openLogs(deps, request, query);
  if (query.serviceId !== undefined) watchCommits(backend, request, logs);
  const tasks = await listTasks(control, request, { serviceIds: [service.id] });
  const spec = service.spec?.task;
  const { name, options } = spec?.logDriver ?? {};
  if (!hasReadableLog(name, options) && !tasks.some(keepsLog)) throw noLog();
  logs.start(tasks, await forgottenOfService(backend, request, service.id, tasks));
  return answer(deps, request, logs, spec?.container?.tty === true);
}

/** Always has frames, because only some of the services may have a terminal. */
async function stackLogs(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const control = backend.swarm.control();
  const stack = request.param('name');
  const lines = linesOf(deps, request);
  const query = { ...queryOf(lines, undefined), stack: lines.follow ? stack : undefined };
  const logs = openLogs(deps, request, query);
  if (lines.follow) watchCommits(backend, request, logs);
  const filters = ListServicesRequestFilters.create({ labels: { [stackLabel]: stack } });
  const { services } = await control.listServices({ filters }, callOptions(request));
  if (services.length === 0) throw new ShoalError('not_found', `nothing found in stack: ${stack}`);
  const serviceIds = services.map(({ id }) => id);
  const tasks = await listTasks(control, request, { serviceIds });
  if (tasks.length > 0 && !tasks.some(keepsLog)) throw noLog();
  logs.start(tasks, await forgottenOfServices(backend, request, serviceIds, tasks));
  return answer(deps, request, logs, false);
}

/**
 * The logs of a service that was removed in the last minutes or is in the archive, by its name or id.
 * Docker's client does not ask for them: it looks for the service first.
 */
async function removedServiceLogs(
  deps: RouteDeps,
  request: ApiRequest,
  notFound: ShoalError,
): Promise<Answer> {
  const { backend } = deps;
  const wanted = request.param('id');
  const control = backend.swarm.control();
  const listings = [false, true].map((removed) => listTasks(control, request, { removed }));
  const tasks = (await Promise.all(listings))
    .flat()
    .filter((task) => [task.serviceId, task.serviceAnnotations?.name].includes(wanted));
  const forgotten = await forgottenByName(backend, request, wanted, tasks);
  if (tasks.length + forgotten.tasks.length === 0) throw notFound;
  const query = queryOf(linesOf(deps, request), undefined);
  const logs = openLogs(deps, request, query);
  logs.start(tasks, forgotten);
  const isTty = tasks[0]?.spec?.container?.tty ?? forgotten.tasks[0]?.TTY;
  return answer(deps, request, logs, isTty === true);
}

function logsOf(deps: RouteDeps, request: ApiRequest, task: Task): ClusterLogs {
  if (!keepsLog(task)) throw noLog();
  const logs = openLogs(deps, request, queryOf(linesOf(deps, request), undefined));
  logs.start([task]);
  return logs;
}

async function taskLogs(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const task = await resolveTask(deps.backend.swarm.control(), request, request.param('id'));
  return answer(deps, request, logsOf(deps, request, task), task.spec?.container?.tty === true);
}

/** A mask confirms a guess, so it is only for users who can read the secrets inside the task. */
async function taskOutput(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { swarm } = deps.backend;
  const task = await resolveTask(swarm.control(), request, request.param('id'));
  await deps.confinement?.requireEntry(task, callOptions(request));
  const view = localView(swarm);
  const mask = view && maskOfTask(view, task);
  if (mask === undefined) {
    const reason = 'this manager lacks a secret of the task, and cannot mask it';
    throw new ShoalError('failed_precondition', reason);
  }
  const signal = endOfLogs(deps, request, linesOf(deps, request));
  return stream(maskedOutput(logsOf(deps, request, task).entries(signal), mask), rawType);
}

/** Falls back to the archive if the service no longer exists. */
async function logsOfAnyService(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  try {
    return await serviceLogs(deps, request);
  } catch (error) {
    if (!isShoalError(error, 'not_found')) throw error;
    return removedServiceLogs(deps, request, error);
  }
}

export const logRoutes: Routes = [
  route('GET', '/services/{id}/logs', logsOfAnyService, { role: 'viewer' }),
  route('GET', '/tasks/{id}/logs', taskLogs, { role: 'viewer' }),
  route('GET', '/shoal/v1/tasks/{id}/output', taskOutput, {
    role: 'operator',
    description:
      'Returns the lines of `GET /tasks/{id}/logs` as text, with `***` for the secrets of the task and its stack.',
  }),
  route('GET', '/shoal/v1/stacks/{name}/logs', stackLogs, {
    role: 'viewer',
    description: "Merges the logs of a stack's services, like `GET /services/{id}/logs`.",
  }),
];
