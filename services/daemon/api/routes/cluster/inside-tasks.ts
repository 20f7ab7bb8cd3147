/**
 * `/shoal/v1/services/{id}/exec`, `top` and `stats`: work inside the tasks of a service on any node.
 * A command is started, resized and inspected like one of a local container.
 */

import { isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { createListTaskProcessesRequest, type ListTaskProcessesResponse } from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import { ifSet } from '../../convert/meta.ts';
import { type Answer, json, jsonLine, stream } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Handler } from '../../http/router.ts';
import { chooseRunning, type PlacedTask } from '../../tasks/choose.ts';
import { remoteFiles } from '../../tasks/remote-files.ts';
import { startInTask } from '../../tasks/remote-process.ts';
import { usageJson } from '../../tasks/usage-json.ts';
import { type UsageReport, watchTaskUsages } from '../../tasks/usage-watcher.ts';
import { readBody } from '../body.ts';
import { readFiles, statFile, writeFiles } from '../container/archive.ts';
import { execAttributes, execRequestOf } from '../container/exec.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { type Control, listNodes, listTasks } from './control.ts';
import { resolveService, resolveTask } from './resolve.ts';

interface Candidates {
  readonly tasks: readonly Task[];
  /** Chooses among the tasks; see `chooseRunning`. */
  readonly selector: string;
}

/** Names of services have no dots, so what follows a dot selects tasks. */
async function findTasks(
  control: Control,
  request: ApiRequest,
  wanted: string,
): Promise<Candidates> {
  const [name = '', ...rest] = wanted.split('.');
  const service = await unlessMissing(resolveService(control, request, name));
  if (service !== undefined) {
    const tasks = await listTasks(control, request, { serviceIds: [service.id] });
    return { tasks, selector: rest.join('.') };
  }
  const task = await unlessMissing(resolveTask(control, request, wanted));
  if (task !== undefined) return { tasks: [task], selector: '' };
  throw new ShoalError('not_found', `no such task or service: ${wanted}`);
}

/** The tasks that the path names; see `chooseRunning`. */
export async function runningTasks(
  { backend }: RouteDeps,
  request: ApiRequest,
): Promise<readonly [PlacedTask, ...PlacedTask[]]> {
  const control = backend.swarm.control();
  const wanted = request.param('id');
  const { tasks, selector } = await findTasks(control, request, wanted);
  const nodes = await listNodes(control, request);
  const byId = new Map(nodes.map((node) => [node.id, node]));
  return chooseRunning(wanted, selector, tasks, byId);
}

/** `Name` is like `web.2`. */
export function placeJson({ task, name, nodeName }: PlacedTask) {
  return { TaskID: task.id, Name: name, Node: nodeName };
}

/** `Others` says how many other tasks could have been chosen. */
export function chosenJson(first: PlacedTask, others: readonly PlacedTask[]) {
  return { ...placeJson(first), Others: others.length };
}

export function execJson(Id: string, first: PlacedTask, others: readonly PlacedTask[]) {
  return { Id, ...chosenJson(first, others) };
}

/** `problem` says why the node did not answer. */
export function topJson(placed: PlacedTask, listing?: ListTaskProcessesResponse, problem?: string) {
  return {
    ...placeJson(placed),
    Titles: listing?.titles ?? [],
    Processes: listing?.processes.map(({ fields }) => fields) ?? [],
    ...ifSet('Problem', problem),
  };
}

/** The answer's `Id` is that of an exec, for `/exec/{id}/start` on this manager. */
async function exec(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const wanted = execRequestOf(await readBody(request));
  const [first, ...others] = await runningTasks(deps, request);
  const { id: taskId, nodeId } = first.task;
  const Id = backend.containers.execs.create({ nodeId, taskId }, wanted, (process, origin) =>
    startInTask(backend.agentOf(nodeId), taskId, process, origin),
  );
  request.audited = { ...execAttributes(Id, wanted), 'task.id': taskId, 'task.name': first.name };
  return json(execJson(Id, first, others), 201);
}

/** Names the tasks whose nodes do not answer. Fails if none does, or if ps(1) refuses its options. */
async function top(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { signal } = request;
  const psArgs = request.text('ps_args');
  const tasks = await runningTasks(deps, request);
  const listings = tasks.map(async (placed) => {
    const listing = createListTaskProcessesRequest({ taskId: placed.task.id, psArgs });
    const agent = deps.backend.agentOf(placed.task.nodeId);
    return topJson(placed, await agent.listTaskProcesses(listing, { signal }));
  });
  const results = await Promise.allSettled(listings);
  const shown = results.map((result, index) => {
    if (result.status === 'fulfilled') return result.value;
    if (!isShoalError(result.reason)) throw result.reason;
    return topJson(tasks[index] ?? tasks[0], undefined, result.reason.message);
  });
  const [first] = results;
  const isAnswered = results.some(({ status }) => status === 'fulfilled');
  if (first?.status === 'rejected' && !isAnswered) throw first.reason;
  return json(shown);
}

/** A task has no `Usage` if its node does not answer. */
export function reportJson({ tasks, problems }: UsageReport) {
  return {
    Tasks: tasks.map(({ usage, ...placed }) => {
      return { ...placeJson(placed), ...(usage === undefined ? {} : { Usage: usageJson(usage) }) };
    }),
    Problems: problems,
  };
}

/** Streams a line for each report about the tasks that `list` returns; one with `stream=false`. */
export async function usageAnswer(
  { clock, backend }: RouteDeps,
  request: ApiRequest,
  list: () => Promise<readonly PlacedTask[]>,
  jsonOf: (report: UsageReport) => unknown,
): Promise<Answer> {
  // Errors must come before the answer begins.
  let first: readonly PlacedTask[] | undefined = await list();
  const listTasks = async (): Promise<readonly PlacedTask[]> => {
    const tasks = first ?? (await list());
    first = undefined;
    return tasks;
  };
  const agentOf = (nodeId: string) => backend.agentOf(nodeId);
  const reports = watchTaskUsages({ clock, agentOf, listTasks }, request.signal);
  const isStream = request.text('stream') === '' || request.flag('stream');
  async function* lines(): AsyncGenerator<string> {
    for await (const report of reports) {
      yield jsonLine(jsonOf(report));
      if (!isStream) return;
    }
  }
  return stream(lines());
}

function stats(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return usageAnswer(deps, request, () => runningTasks(deps, request), reportJson);
}

/** The running task that `exec` chooses, for clients that need several requests. */
export async function chosen(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const [first, ...others] = await runningTasks(deps, request);
  return json(chosenJson(first, others));
}

const of = (action: string): string => `/shoal/v1/services/{id}/${action}`;
const withFiles =
  (answer: typeof readFiles): Handler<RouteDeps> =>
  async (deps, request) => {
    const [{ task }] = await runningTasks(deps, request);
    const agent = deps.backend.agentOf(task.nodeId);
    return answer(request, remoteFiles(agent, task.id, request.signal));
  };

export const insideTaskRoutes: Routes = [
  route('GET', of('task'), chosen, {
    role: 'viewer',
    description: 'Chooses a running task of a service.',
  }),
  route('HEAD', of('archive'), withFiles(statFile), {
    role: 'operator',
    enters: 'service',
    description: 'Describes a file in a task of a service.',
  }),
  route('GET', of('archive'), withFiles(readFiles), {
    role: 'operator',
    enters: 'service',
    description: 'Returns files of a task as a tar archive.',
  }),
  route('PUT', of('archive'), withFiles(writeFiles), {
    role: 'operator',
    enters: 'service',
    description: 'Extracts a tar archive into a task.',
  }),
  route('POST', of('exec'), exec, {
    role: 'operator',
    enters: 'service',
    description: 'Creates an exec in a task of a service, on any node.',
  }),
  // The options in `ps_args` go to ps(1) on the node.
  route('GET', of('top'), top, {
    role: 'viewer',
    adminParameters: ['ps_args'],
    description: "Lists the processes of a service's tasks.",
  }),
  route('GET', of('stats'), stats, {
    role: 'viewer',
    description: "Returns the resource usage of a service's tasks.",
  }),
];
