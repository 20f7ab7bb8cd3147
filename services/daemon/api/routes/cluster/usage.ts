/** The last day of a node or a service, from the histories that nodes keep. */

import { sum } from '#lib/collections';
import { isShoalError } from '#lib/errors';
import { mapInBatches } from '#lib/slices';
import { msPerSecond } from '#lib/time-units';
import { stepMs, stepOf, stepsPerDay } from '#model/node/usage-history';
import type { ReadUsageHistoryRequest, ReadUsageHistoryResponse } from '#proto/gen/shoal';
import { type Node, NodeStatusState } from '#proto/gen/swarm';
import type {
  MissingUsageJson,
  NodeUsageJson,
  ServiceUsageJson,
  UsageHistoryJson,
  UsageSeriesJson,
} from '#services/shared/api-types/usage';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { listNodes } from './control.ts';
import { resolveNode, resolveService } from './resolve.ts';

/** A node answers from memory, and a page waits for the slowest one. */
const answerDeadlineMs = 3_000;
/** Nodes keep floats, whose further digits mean nothing. */
const digits = 6;

type History = ReadUsageHistoryResponse;

async function ask(
  { backend }: RouteDeps,
  node: Node,
  query: ReadUsageHistoryRequest,
  signal: AbortSignal,
): Promise<History | MissingUsageJson> {
  const who = { NodeID: node.id, Hostname: node.description?.hostname ?? '' };
  if (node.status?.state === NodeStatusState.DOWN) return { ...who, Reason: 'the node is down' };
  try {
    const options = { signal, deadlineMs: answerDeadlineMs };
    return await backend.agentOf(node.id).readUsageHistory(query, options);
  } catch (error) {
    if (!isShoalError(error) || signal.aborted) throw error;
    return { ...who, Reason: error.message };
  }
}

/** A step for which no node has a value stays a gap. */
function total(
  histories: readonly History[],
  of: (one: History) => readonly number[],
): UsageSeriesJson {
  return Array.from({ length: stepsPerDay }, (_, step) => {
    const known = histories.map((one) => of(one)[step] ?? Number.NaN).filter(Number.isFinite);
    return known.length === 0 ? null : Number(sum(known).toPrecision(digits));
  });
}

async function collect(
  deps: RouteDeps,
  { signal }: ApiRequest,
  nodes: readonly Node[],
  serviceId: string,
): Promise<{ readonly histories: readonly History[]; readonly common: UsageHistoryJson }> {
  const nowMs = Math.round(deps.clock.now());
  const answers = await mapInBatches(nodes, (node) =>
    ask(deps, node, { serviceId, nowMs }, signal),
  );
  const histories = answers.flatMap((answer) => ('Reason' in answer ? [] : answer));
  const common = {
    Start: new Date((stepOf(nowMs) - stepsPerDay + 1) * stepMs).toISOString(),
    StepSeconds: stepMs / msPerSecond,
    CPUs: total(histories, ({ cpus }) => cpus),
    MemoryBytes: total(histories, ({ memoryBytes }) => memoryBytes),
    Missing: answers.filter((answer) => 'Reason' in answer),
  };
  return { histories, common };
}

async function nodeUsage(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const node = await resolveNode(deps.backend.swarm.control(), request, request.param('id'));
  const { histories, common } = await collect(deps, request, [node], '');
  const [own] = histories;
  const Capacity = own && {
    CPUs: own.cpuCount,
    MemoryBytes: own.memoryTotalBytes,
    DiskBytes: own.diskTotalBytes,
  };
  const DiskUsedBytes = total(histories, ({ diskUsedBytes }) => diskUsedBytes);
  return json({ ...common, DiskUsedBytes, ...(Capacity && { Capacity }) } satisfies NodeUsageJson);
}

/** Asks all nodes, because the managers forget where the tasks of the last day ran. */
async function serviceUsage(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const { id } = await resolveService(control, request, request.param('id'));
  const { histories, common } = await collect(deps, request, await listNodes(control, request), id);
  return json({
    ...common,
    DiskReadBytesPerSecond: total(histories, ({ readRates }) => readRates),
    DiskWrittenBytesPerSecond: total(histories, ({ writeRates }) => writeRates),
  } satisfies ServiceUsageJson);
}

export const usageRoutes: Routes = [
  route('GET', '/shoal/v1/nodes/{id}/usage', nodeUsage, {
    role: 'viewer',
    description: "Returns a node's CPU, memory and disk usage over the last day.",
  }),
  route('GET', '/shoal/v1/services/{id}/usage', serviceUsage, {
    role: 'viewer',
    description: "Returns a service's CPU, memory and disk usage over the last day.",
  }),
];
