/** Asks nodes how much processor time their tasks use, with one call per node. */

import { isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Client } from '#lib/rpc/types';
import { msPerSecond } from '#lib/time-units';
import { type AgentService, createWatchTaskUsageRequest, type TaskUsage } from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';

/** A node measures for a second before it answers. */
const answerDeadlineMs = 4_000;
/** A quarter of the calls that a manager can make, so that logs and terminals still work. */
const callsMax = 256;

export interface CpuMeterDeps {
  /** Undefined if the node takes no calls, such as a Docker Engine. */
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'watchTaskUsage'> | undefined;
}

/** By task id. */
export type Usages = ReadonlyMap<string, TaskUsage>;

/** Leaves out the tasks of nodes that do not answer. */
export async function readUsages(
  tasks: readonly Task[],
  deps: CpuMeterDeps,
  signal: AbortSignal,
): Promise<Usages> {
  const byNode = new Map<string, string[]>();
  for (const { id, nodeId } of tasks) byNode.set(nodeId, [...(byNode.get(nodeId) ?? []), id]);
  const limiter = new Limiter(callsMax);
  const answers = await Promise.all(
    [...byNode].map(([nodeId, ids]) => limiter.run(() => askNode(nodeId, ids, deps, signal))),
  );
  return new Map(answers.flat().map((usage) => [usage.taskId, usage]));
}

async function askNode(
  nodeId: string,
  taskIds: readonly string[],
  deps: CpuMeterDeps,
  signal: AbortSignal,
): Promise<readonly TaskUsage[]> {
  const request = createWatchTaskUsageRequest({ taskIds });
  const options = { signal, deadlineMs: answerDeadlineMs };
  try {
    for await (const { usages } of deps.agentOf(nodeId)?.watchTaskUsage(request, options) ?? []) {
      // A node speaks only for its own tasks.
      return usages.filter(({ taskId }) => taskIds.includes(taskId));
    }
  } catch (error) {
    if (!isShoalError(error)) throw error;
  }
  return [];
}

/**
 * The mean use since the previous reading, so that no burst falls between two readings. Without one,
 * or without a counter, the use in the last second.
 */
export function nanoCpusOf(now: TaskUsage, before: TaskUsage | undefined): number {
  if (before === undefined || before.readAtMs === 0) return now.cpuNs;
  const elapsedMs = now.readAtMs - before.readAtMs;
  const usedUs = now.cpuTotalUs - before.cpuTotalUs;
  if (elapsedMs < msPerSecond || usedUs < 0) return now.cpuNs;
  return (usedUs / elapsedMs) * 1e6;
}
