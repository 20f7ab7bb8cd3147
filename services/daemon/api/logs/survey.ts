/** Asks all nodes which logs they keep of some services. */
import { isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Client } from '#lib/rpc/types';
import { isDockerEngine } from '#model/levels/nodes';
import type { AgentService, KeptService, ListKeptLogsRequest } from '#proto/gen/shoal';
import { type Node, NodeStatusState } from '#proto/gen/swarm';
import { surveyDeadlineMs, surveyedNodesMax } from './limits.ts';

export interface SurveyedService extends KeptService {
  /** The time of the first line that the user may see. */
  readonly visibleSinceMs: number;
}

export interface NodeSurvey {
  readonly node: Node;
  readonly services: readonly SurveyedService[];
  readonly upgradedAtMs: number;
  /** Set if the node keeps no earlier logs, or has not answered. Completes "not covered:". */
  readonly lack?: string;
  /** Whether the node may have logs, but has not answered. */
  readonly isAway?: boolean;
}

export interface SurveyDeps {
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'listKeptLogs'>;
  /** Infinite if the user may not see the service, or has not asked for it. */
  visibleSinceMs(service: KeptService): number;
}

export function hostnameOf({ id, description }: Node): string {
  return description?.hostname || id;
}

/** Says why the node cannot have or erase the logs of earlier tasks; undefined if it can. */
export function whyNoHistory(node: Node): string | undefined {
  return isDockerEngine(node) ? 'is a Docker Engine' : undefined;
}

async function surveyNode(
  node: Node,
  request: ListKeptLogsRequest,
  deps: SurveyDeps,
  signal: AbortSignal,
): Promise<NodeSurvey> {
  const name = hostnameOf(node);
  const why = whyNoHistory(node);
  const none = { node, services: [], upgradedAtMs: 0, isAway: why === undefined };
  const lacking = (lack: string): NodeSurvey => ({ ...none, lack });
  if (node.status?.state === NodeStatusState.DOWN) return lacking(`node ${name}, which is down`);
  if (why !== undefined) return lacking(`earlier tasks on node ${name}, which ${why}`);
  try {
    const options = { signal, deadlineMs: surveyDeadlineMs };
    const answer = await deps.agentOf(node.id).listKeptLogs(request, options);
    const services = answer.services
      .map((service) => ({ ...service, visibleSinceMs: deps.visibleSinceMs(service) }))
      .filter(({ visibleSinceMs }) => Number.isFinite(visibleSinceMs));
    return { ...answer, node, services };
  } catch (error) {
    if (!isShoalError(error)) throw error;
    return lacking(`earlier tasks on node ${name}: ${error.message}`);
  }
}

export function survey(
  nodes: readonly Node[],
  request: ListKeptLogsRequest,
  deps: SurveyDeps,
  signal: AbortSignal,
): Promise<readonly NodeSurvey[]> {
  const calls = new Limiter(surveyedNodesMax);
  // A node without a description has never run a task.
  const known = nodes.filter(({ description }) => description !== undefined);
  return Promise.all(known.map((node) => calls.run(() => surveyNode(node, request, deps, signal))));
}
