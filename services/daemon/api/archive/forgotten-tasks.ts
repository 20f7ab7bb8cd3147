/** The tasks that `?archived=` adds to the logs of a service: those that managers no longer know. */
import { isShoalError, ShoalError } from '#lib/errors';
import { mapInBatches } from '#lib/slices';
import { NodeStatusState, type Task } from '#proto/gen/swarm';
import type { Backend } from '../backend.ts';
import type { ApiRequest } from '../http/request.ts';
import { forgottenTasksMax } from '../logs/limits.ts';
import { listNodes } from '../routes/cluster/control.ts';
import { rangeOf, requireArchive } from './lookup.ts';
import type { ArchivedTask, LoggedTaskQuery, TaskSelector } from './types.ts';

export interface ForgottenTasks {
  readonly tasks: readonly ArchivedTask[];
  /** Why the list is incomplete. */
  readonly problem?: string;
  /** The time up to which the archive is needed for a task. */
  untilMsOf?(task: ArchivedTask): number;
}

type Scope = '' | 'lost' | 'all';
type Deps = Pick<Backend, 'archive' | 'swarm'>;

/** The stock client does not ask: it fails on the line of a task that it cannot inspect. */
function scopeOf({ archive }: Deps, request: ApiRequest): Scope {
  const scope = request.text('archived');
  // With `earlier`, the nodes' own logs stand in for an archive.
  const isOptional = scope === 'lost' || (scope === 'all' && request.flag('earlier'));
  if (isOptional) return archive === undefined ? '' : scope;
  if (scope === '' || scope === 'all') return scope;
  const message = `invalid value for "archived": ${JSON.stringify(scope)}: want lost or all`;
  throw new ShoalError('invalid_argument', message);
}

async function newestOf(found: AsyncIterable<ArchivedTask>): Promise<ForgottenTasks> {
  const tasks: ArchivedTask[] = [];
  let count = 0;
  for await (const task of found) {
    tasks.push(task);
    if (++count > forgottenTasksMax) tasks.shift();
  }
  if (count === tasks.length) return { tasks };
  const shown = `only the last ${tasks.length} of ${count} archived tasks are shown`;
  return { tasks, problem: `${shown}: choose others with --until` };
}

async function find(
  deps: Deps,
  request: ApiRequest,
  selector: TaskSelector,
  known: readonly Task[],
  liveNodes: ReadonlySet<string> = new Set(),
): Promise<ForgottenTasks> {
  const knownIds = new Set(known.map(({ id }) => id));
  const query: LoggedTaskQuery = {
    ...rangeOf(request),
    isWanted: ({ ID, NodeID }) => !knownIds.has(ID) && !liveNodes.has(NodeID),
  };
  return newestOf(requireArchive(deps).loggedTasks(selector, query, request.signal));
}

export interface LogScope {
  readonly serviceIds?: readonly string[];
  readonly serviceName?: string;
  readonly stack?: string;
  readonly taskPrefix?: string;
}

/**
 * The tasks, listed or not, that ran when their nodes may lack lines. With `archived=all`, all tasks.
 * Without an archive, there are none.
 */
export async function forgottenInGaps(
  deps: Deps,
  request: ApiRequest,
  { serviceIds = [], serviceName, stack, taskPrefix }: LogScope,
  missingUntilMs: (task: Pick<ArchivedTask, 'NodeID' | 'ServiceID'>) => number,
): Promise<ForgottenTasks> {
  const scope = scopeOf(deps, request);
  if (deps.archive === undefined || scope === '') return { tasks: [] };
  const untilMsOf: typeof missingUntilMs = (task) =>
    scope === 'all' ? Number.POSITIVE_INFINITY : missingUntilMs(task);
  const range = rangeOf(request);
  const isWanted: LoggedTaskQuery['isWanted'] = (task) => {
    const { ID, Service, ServiceID } = task;
    const isNamed = serviceIds.includes(ServiceID) || Service === serviceName;
    const isOfStack = stack !== undefined && Service.startsWith(`${stack}_`);
    const isTask = taskPrefix !== undefined && ID.startsWith(taskPrefix);
    return (isNamed || isOfStack || isTask) && untilMsOf(task) > range.sinceMs;
  };
  async function* found(): AsyncGenerator<ArchivedTask> {
    const query = { ...range, isWanted };
    for await (const task of requireArchive(deps).loggedTasks({}, query, request.signal)) {
      const isOfScope = (stack ?? task.Stack) === task.Stack || serviceIds.includes(task.ServiceID);
      if (isOfScope && Date.parse(task.CreatedAt) <= untilMsOf(task)) yield task;
    }
  }
  return { ...(await newestOf(found()).catch(asProblem)), untilMsOf };
}

/** With `lost`, only the tasks of nodes that are down or were removed. */
export async function forgottenOfService(
  deps: Deps,
  request: ApiRequest,
  serviceId: string,
  known: readonly Task[],
): Promise<ForgottenTasks> {
  const scope = scopeOf(deps, request);
  if (scope === '') return { tasks: [] };
  const selector = { ServiceID: serviceId };
  if (scope === 'all') return find(deps, request, selector, known);
  const nodes = await listNodes(deps.swarm.control(), request);
  const live = nodes.filter(({ status }) => status?.state !== NodeStatusState.DOWN);
  return find(deps, request, selector, known, new Set(live.map(({ id }) => id))).catch(asProblem);
}

/** The same for several services, which share the limit of one. */
export async function forgottenOfServices(
  deps: Deps,
  request: ApiRequest,
  serviceIds: readonly string[],
  known: readonly Task[],
): Promise<ForgottenTasks> {
  const found = await mapInBatches(serviceIds, (id) =>
    forgottenOfService(deps, request, id, known),
  );
  const tasks = found.flatMap((each) => each.tasks);
  if (tasks.length <= forgottenTasksMax) return { ...found.find((each) => each.problem), tasks };
  const problem = `only ${forgottenTasksMax} archived tasks are shown: narrow the time`;
  return { tasks: tasks.slice(-forgottenTasksMax), problem };
}

/** The logs that nodes have must be readable without NATS. */
function asProblem(error: unknown): ForgottenTasks {
  if (!isShoalError(error, 'unavailable')) throw error;
  return { tasks: [], problem: error.message };
}
