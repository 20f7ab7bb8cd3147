/** Collects what tasks on any nodes use, for the `stats` commands. Follows new and moved tasks. */
import { type Clock, sleep } from '#lib/clock';
import { isShoalError, type ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import { type AgentService, createWatchTaskUsageRequest, type TaskUsage } from '#proto/gen/shoal';
import type { PlacedTask } from './choose.ts';

const reportMs = 1_000;
/** How many reports are sent before the tasks are listed again. */
const reportsPerList = 5;

export interface UsageWatcherDeps {
  readonly clock: Clock;
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'watchTaskUsage'>;
  /** The running tasks to watch. */
  listTasks(): Promise<readonly PlacedTask[]>;
}

export interface UsageReport {
  readonly tasks: readonly (PlacedTask & { readonly usage: TaskUsage | undefined })[];
  /** Why nodes do not answer. */
  readonly problems: readonly string[];
}

interface NodeStream {
  readonly taskIds: string;
  readonly stop: AbortController;
  /** Resolves with the first answer or failure. */
  readonly answered: PromiseWithResolvers<void>;
  usages: readonly TaskUsage[];
  problem: string | undefined;
}

/**
 * Yields a report each second, the first one when all nodes have answered or failed. Ends when the
 * service or stack is removed.
 */
export async function* watchTaskUsages(
  deps: UsageWatcherDeps,
  signal: AbortSignal,
): AsyncGenerator<UsageReport> {
  const streams = new Map<string, NodeStream>();
  let tasks: readonly PlacedTask[] = [];
  try {
    for (;;) {
      const problem = await list();
      followTasks(tasks, streams, deps);
      await Promise.all([...streams.values()].map(({ answered }) => answered.promise));
      for (let count = 0; count < reportsPerList; count++) {
        signal.throwIfAborted();
        yield reportOf(tasks, streams, problem);
        if (isShoalError(problem, 'not_found')) return;
        await sleep(deps.clock, reportMs, signal);
      }
    }
  } finally {
    for (const { stop } of streams.values()) stop.abort();
  }

  /** Without an answer from the managers, the known tasks are watched on. */
  async function list(): Promise<ShoalError | undefined> {
    try {
      tasks = await deps.listTasks();
      return undefined;
    } catch (error) {
      if (!isShoalError(error)) throw error;
      if (error.code === 'not_found' || error.code === 'failed_precondition') tasks = [];
      return error;
    }
  }
}

function reportOf(
  tasks: readonly PlacedTask[],
  streams: ReadonlyMap<string, NodeStream>,
  problem: ShoalError | undefined,
): UsageReport {
  const all = [...streams.values()];
  const usages = new Map(all.flatMap((each) => each.usages.map((usage) => [usage.taskId, usage])));
  return {
    tasks: tasks.map((placed) => ({ ...placed, usage: usages.get(placed.task.id) })),
    problems: [problem?.message, ...all.map((each) => each.problem)].filter(
      (text) => text !== undefined,
    ),
  };
}

/** Asks each node for its tasks, again if they have changed or the node has failed. */
function followTasks(
  tasks: readonly PlacedTask[],
  streams: Map<string, NodeStream>,
  deps: UsageWatcherDeps,
): void {
  const wanted = new Map<string, string[]>();
  for (const { task } of tasks) wanted.getOrInsertComputed(task.nodeId, () => []).push(task.id);
  for (const [nodeId, { taskIds, problem, stop }] of streams) {
    if (problem === undefined && wanted.get(nodeId)?.join() === taskIds) continue;
    stop.abort();
    streams.delete(nodeId);
  }
  for (const [nodeId, taskIds] of wanted) {
    if (streams.has(nodeId)) continue;
    const stream: NodeStream = {
      taskIds: taskIds.join(),
      stop: new AbortController(),
      answered: Promise.withResolvers(),
      usages: [],
      problem: undefined,
    };
    streams.set(nodeId, stream);
    void followNode(nodeId, taskIds, stream, deps);
  }
}

async function followNode(
  nodeId: string,
  taskIds: readonly string[],
  stream: NodeStream,
  { agentOf }: UsageWatcherDeps,
): Promise<void> {
  const { signal } = stream.stop;
  try {
    const request = createWatchTaskUsageRequest({ taskIds });
    for await (const { usages } of agentOf(nodeId).watchTaskUsage(request, { signal })) {
      stream.usages = usages;
      stream.answered.resolve();
    }
  } catch (error) {
    stream.usages = [];
    stream.problem = isShoalError(error) ? error.message : String(error);
  }
  stream.answered.resolve();
}
