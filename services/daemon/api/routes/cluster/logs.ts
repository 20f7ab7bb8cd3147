/** The logs of a service, a task or a stack: the output of tasks on any nodes. */

import { invalid, isShoalError, ShoalError } from '#lib/errors';
import type { LogQuery } from '#machine/runtime/types';
import { stackLabel } from '#model/access/roles';
import { isTerminal } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { runsShoald } from '#model/levels/nodes';
import { searchedHeader } from '#model/logging/answers';
import { hasReadableLog, unreadableLogText } from '#model/logging/log-driver';
import { Search } from '#model/logging/search';
import { maskOfTask } from '#model/secrets/mask';
import type { LogSearch, LogSelection } from '#proto/gen/shoal';
import {
  ListServicesRequestFilters,
  NodeStatusState,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { forgottenOfService, forgottenOfServices } from '../../archive/forgotten-tasks.ts';
import type { Backend } from '../../backend.ts';
import { type Answer, fileStream, stream } from '../../http/answer.ts';
import { multiplexedType, rawType } from '../../http/frames.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type ClusterLogQuery, ClusterLogs, keepsLog } from '../../logs/cluster-logs.ts';
import { maskedOutput } from '../../logs/masked-output.ts';
import { renderEntries } from '../../logs/render.ts';
import { shownArchive } from '../../logs/shown-archive.ts';
import { logQueryOf } from '../container/logs.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { signalUntil } from '../signal-until.ts';
import { callOptions, listTasks, localView } from './control.ts';
import { type EarlierLogs, type EarlierScope, findEarlierLogs } from './earlier-logs.ts';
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

function searchOf(request: ApiRequest): LogSearch | undefined {
  const text = request.text('grep');
  if (text === '') return undefined;
  const contextLines = request.integer('context') ?? 0;
  if (contextLines < 0) throw invalid('the number of lines of context cannot be negative');
  const [isRegexp, ignoresCase] = [request.flag('regexp'), request.flag('ignore-case')];
  return { text, isRegexp, ignoresCase, contextLines };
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

/** `followed` says whose new tasks are added if the client follows the logs. */
function openLogs(
  deps: RouteDeps,
  request: ApiRequest,
  followed: Partial<Pick<ClusterLogQuery, 'serviceId' | 'stack'>> = {},
  wantsEarlier = request.flag('earlier'),
): ClusterLogs {
  const { backend, clock, random } = deps;
  const lines = linesOf(deps, request);
  const pattern = searchOf(request);
  const search = pattern && new Search(pattern, clock);
  if (search !== undefined || wantsEarlier) request.answerHeaders.set(searchedHeader, 'true');
  const skipsEnded = request.flag('running');
  const query: ClusterLogQuery = {
    selection: { ...selectionOf(lines), search: pattern },
    ...{ tail: lines.tail, skipsEnded, serviceId: undefined, ...(lines.follow && followed) },
    hasEarlier: wantsEarlier && !skipsEnded && lines.tail !== 0,
  };
  const view = () => localView(backend.swarm);
  const erasures = backend.archive && view()?.cluster.all()[0]?.logErasures;
  const logs = new ClusterLogs(query, {
    ...{ clock, random, agentOf: (id) => backend.agentOf(id) },
    archive: backend.archive && shownArchive(backend.archive, search, erasures ?? []),
    searchFor: (id) => search && (runsShoald(view()?.node.get(id)) ? undefined : search),
  });
  if ((query.serviceId ?? query.stack) !== undefined) watchCommits(backend, request, logs);
  return logs;
}

/** Shoal's clients always send `archived`. They get all that is kept of a removed service or stack. */
function isOwnClient(request: ApiRequest): boolean {
  return request.text('archived') !== '';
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
    marksNotes: request.flag('frames') || request.flag('earlier'),
  };
  // If the daemon stops, a clean end would tell the client that it has all lines.
  const chunks = renderEntries(logs.entries(signal), format);
  return fileStream(chunks, isFramed ? multiplexedType : rawType);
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

/**
 * Starts the logs with the listed tasks, and adds the earlier ones of the first scope that has any.
 * The note of a node that is down or was removed says all about its listed tasks, too.
 */
async function startWithEarlier(
  deps: RouteDeps,
  request: ApiRequest,
  logs: ClusterLogs,
  [scope, other]: readonly [EarlierScope, (EarlierScope | undefined)?],
): Promise<EarlierLogs> {
  const nodes = deps.backend.swarm.localStore().view.node;
  const mayAnswer = ({ nodeId }: Task): boolean => {
    const node = nodes.get(nodeId);
    if (node === undefined) return false;
    return logs.query.selection.follow === true || node.status?.state !== NodeStatusState.DOWN;
  };
  logs.start(scope.listed.filter(mayAnswer));
  let earlier = await findEarlierLogs(deps, request, scope, logs.query);
  if (!earlier.exists && other) earlier = await findEarlierLogs(deps, request, other, logs.query);
  earlier.addTo(logs);
  return earlier;
}

/** A node that is away may have the logs of a name that is otherwise unknown. */
function requireAny({ exists, doubt }: EarlierLogs, notFound: ShoalError): void {
  if (exists) return;
  if (doubt === undefined) throw notFound;
  throw new ShoalError('unavailable', `${notFound.message}; not covered: ${doubt}`);
}

async function serviceLogs(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const control = backend.swarm.control();
  const service = await resolveService(control, request, request.param('id'));
  const logs = openLogs(deps, request, { serviceId: service.id });
  const serviceIds = [service.id];
  const listed = await listTasks(control, request, { serviceIds });
  const { task: spec, annotations } = service.spec ?? {};
  const { name, options } = spec?.logDriver ?? {};
  if (!hasReadableLog(name, options) && !listed.some(keepsLog)) throw noLog();
  const serviceName = annotations?.name ?? '';
  if (logs.query.hasEarlier) {
    await startWithEarlier(deps, request, logs, [{ listed, serviceIds, serviceName }]);
  } else {
    logs.start(listed);
    logs.addForgotten(await forgottenOfService(backend, request, service.id, listed), listed);
  }
  return answer(deps, request, logs, spec?.container?.tty === true);
}

/** Always has frames, because only some of the services may have a terminal. */
async function stackLogs(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const control = backend.swarm.control();
  const stack = request.param('name');
  const filters = ListServicesRequestFilters.create({ labels: { [stackLabel]: stack } });
  const { services } = await control.listServices({ filters }, callOptions(request));
  const isRemoved = services.length === 0 && isOwnClient(request);
  const logs = openLogs(deps, request, { stack }, request.flag('earlier') || isRemoved);
  const serviceIds = services.map(({ id }) => id);
  const listed = services.length === 0 ? [] : await listTasks(control, request, { serviceIds });
  if (listed.length > 0 && !listed.some(keepsLog)) throw noLog();
  const notFound = new ShoalError('not_found', `nothing found in stack: ${stack}`);
  if (logs.query.hasEarlier) {
    const earlier = await startWithEarlier(deps, request, logs, [{ listed, serviceIds, stack }]);
    if (services.length === 0) requireAny(earlier, notFound);
  } else {
    if (services.length === 0) throw notFound;
    logs.start(listed);
    logs.addForgotten(await forgottenOfServices(backend, request, serviceIds, listed), listed);
  }
  return answer(deps, request, logs, false);
}

/** As long as the ids that `service logs` shows, or longer. */
const taskIdPattern = /^[a-z0-9]{12,25}$/;

/**
 * The logs of a removed service or task, by its name or id. Docker's client does not ask for them: it
 * looks for the service first.
 */
async function removedServiceLogs(
  deps: RouteDeps,
  request: ApiRequest,
  notFound: ShoalError,
): Promise<Answer> {
  const wanted = request.param('id');
  const control = deps.backend.swarm.control();
  const listings = [false, true].map((removed) => listTasks(control, request, { removed }));
  const tasks = (await Promise.all(listings))
    .flat()
    .filter((task) => [task.serviceId, task.serviceAnnotations?.name].includes(wanted));
  const wantsEarlier = request.flag('earlier') || isOwnClient(request);
  const logs = openLogs(deps, request, {}, wantsEarlier);
  if (logs.query.hasEarlier) {
    // As earlier tasks, they bring the name of their service.
    const nodes = deps.backend.swarm.localStore().view.node;
    const listed = tasks.filter(({ nodeId }) => !runsShoald(nodes.get(nodeId)));
    const ofService = { listed, serviceName: wanted, serviceIds: [wanted] };
    const ofTask = taskIdPattern.test(wanted) ? { listed, taskPrefix: wanted } : undefined;
    const earlier = await startWithEarlier(deps, request, logs, [ofService, ofTask]);
    if (tasks.length === 0) requireAny(earlier, notFound);
  } else {
    if (tasks.length === 0) throw notFound;
    logs.start(tasks);
  }
  return answer(deps, request, logs, tasks[0]?.spec?.container?.tty === true);
}

async function logsOf(
  deps: RouteDeps,
  request: ApiRequest,
  task: Task,
  wantsEarlier: boolean,
): Promise<ClusterLogs> {
  if (!keepsLog(task)) throw noLog();
  const logs = openLogs(deps, request, {}, wantsEarlier);
  const { id: taskPrefix, nodeId, meta } = task;
  const scope = { listed: [task], taskPrefix, nodeId, startMs: msOfTimestamp(meta?.createdAt) };
  if (logs.query.hasEarlier) await startWithEarlier(deps, request, logs, [scope]);
  else logs.start([task]);
  return logs;
}

async function taskLogs(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const task = await resolveTask(deps.backend.swarm.control(), request, request.param('id'));
  const logs = await logsOf(deps, request, task, request.flag('earlier'));
  return answer(deps, request, logs, task.spec?.container?.tty === true);
}

/** As many lines as the log of a deployment quotes of a failed task. */
const quotedLinesMax = 20;

/**
 * A mask confirms a guess that a program has logged. So a user who cannot read the secrets inside
 * the task gets only its last lines, and only when it has ended and takes no more guesses.
 */
async function taskOutput(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, confinement, user } = deps;
  const { id } = await resolveTask(backend.swarm.control(), request, request.param('id'));
  // The task that a viewer sees has masks in place of the values to hide.
  const { swarm } = confinement?.whole ?? backend;
  const task = await resolveTask(swarm.control(), request, id);
  const { tail = Infinity, sinceMs, untilMs } = linesOf(deps, request);
  const hasEnded = isTerminal(task.status?.state ?? TaskState.NEW);
  if (!hasEnded || tail > quotedLinesMax || sinceMs || untilMs) {
    if (user?.role === 'viewer') {
      const reason = `viewers get the last ${quotedLinesMax} lines of a task that has ended`;
      throw new ShoalError('permission_denied', `${reason}; more needs the role operator`);
    }
    await confinement?.requireEntry(task, callOptions(request));
  }
  const view = localView(swarm);
  const mask = view && maskOfTask(view, task);
  if (mask === undefined) {
    const reason = 'this manager lacks a secret of the task, and cannot mask it';
    throw new ShoalError('failed_precondition', reason);
  }
  // A match would confirm a guess of a secret that the mask hides.
  if (request.text('grep') !== '') throw invalid('masked output cannot be searched');
  const signal = endOfLogs(deps, request, linesOf(deps, request));
  const logs = await logsOf(deps, request, task, false);
  return stream(maskedOutput(logs.entries(signal), mask), rawType);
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
    role: 'viewer',
    description:
      'Returns the lines of `GET /tasks/{id}/logs` as text, with `***` for the secrets and passwords of the task and its stack. Viewers get a `tail` of up to 20 lines of a task that has ended.',
  }),
  route('GET', '/shoal/v1/stacks/{name}/logs', stackLogs, {
    role: 'viewer',
    description: "Merges the logs of a stack's services, like `GET /services/{id}/logs`.",
  }),
];
