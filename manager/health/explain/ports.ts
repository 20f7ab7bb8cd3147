/** Finds published TCP ports on whose target a running task does not listen. */
import { isShoalError, messageOf } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import { isServing } from '#manager/model/release-transitions';
import { msOfTimestamp } from '#model/base/time';
import { runsShoald } from '#model/levels/nodes';
import { hasHealthCheck } from '#model/probes/http-check';
import { isJob } from '#model/service/iteration';
import { makesSameContainer } from '#model/updates/container-identity';
import type { AgentService, CheckTaskPortsResponse } from '#proto/gen/shoal';
import { NodeStatusState, type PortConfig, PortConfigProtocol, type Task } from '#proto/gen/swarm';
import { type Diagnosis, hint, type Scope } from './finding.ts';
import type { Explained } from './placement.ts';

export type AgentOf = (nodeId: string) => Pick<Client<typeof AgentService>, 'checkTaskPorts'>;

/** All tasks run the same program, so a few can answer for a large service. */
const askedTasksMax = 3;
/** A range may have thousands of ports that the program opens only when it needs them. */
const namedPortsMax = 3;
/** A node waits up to 5 s for a task that has just started. */
export const answerMsMax = 6_000;

export async function explainPorts(scope: Scope, agentOf: AgentOf): Promise<Explained[]> {
  const { endpoint, spec } = scope.service;
  const published = endpoint?.ports.filter(({ protocol }) => protocol === PortConfigProtocol.TCP);
  if (!published?.length || isJob(spec)) return [];
  const answers = await Promise.all(tasksToAsk(scope).map((task) => ask(task, published, agentOf)));
  const groups = Map.groupBy(answers.flat(), ({ diagnosis }) => diagnosis.reason);
  return [...groups.values()].flatMap((group) =>
    group
      .slice(0, 1)
      .map(({ diagnosis }) => ({ diagnosis, tasks: group.flatMap((it) => it.tasks) })),
  );
}

/** The oldest tasks of the current spec, which have had the most time to start. */
export function tasksToAsk({ view, service }: Scope): Task[] {
  const current = service.spec?.task;
  const defaultLog = view.cluster.all()[0]?.spec?.taskDefaults?.logDriver;
  const oldestFirst = view.task
    .where('service', service.id)
    .filter(isServing)
    .sort((a, b) => msOfTimestamp(a.meta?.createdAt) - msOfTimestamp(b.meta?.createdAt));
  const asked: Task[] = [];
  for (const task of oldestFirst) {
    if (asked.length === askedTasksMax) break;
    const node = view.node.get(task.nodeId);
    if (node?.status?.state !== NodeStatusState.READY || !runsShoald(node)) continue;
    if (task.spec && current && makesSameContainer(task.spec, current, defaultLog))
      asked.push(task);
  }
  return asked;
}

async function ask(
  task: Task,
  published: readonly PortConfig[],
  agentOf: AgentOf,
): Promise<Explained[]> {
  const found: Explained[] = [];
  let ports = [...new Set(published.map(({ targetPort }) => targetPort))];
  while (ports.length > 0 && found.length < namedPortsMax) {
    let answer: CheckTaskPortsResponse;
    try {
      const request = { taskId: task.id, ports };
      answer = await agentOf(task.nodeId).checkTaskPorts(request, { deadlineMs: answerMsMax });
    } catch (error) {
      // The task has ended meanwhile.
      if (isShoalError(error) && error.code === 'failed_precondition') break;
      return [...found, { diagnosis: unknownOf(error), tasks: [task] }];
    }
    const port = published.find(({ targetPort }) => targetPort === answer.closedPort);
    if (port === undefined) break;
    found.push({ diagnosis: diagnosisOf(task, port, answer), tasks: [task] });
    ports = ports.filter((other) => other !== port.targetPort);
  }
  return found;
}

/** A node that does not answer proves nothing. */
function unknownOf(error: unknown): Diagnosis {
  const reason = 'it is unknown whether the task listens on the targets of its published ports';
  return { kind: 'port', needsAction: false, reason: `${reason}: ${messageOf(error)}` };
}

export function diagnosisOf(
  task: Task,
  port: PortConfig,
  { instead }: CheckTaskPortsResponse,
): Diagnosis {
  const { publishedPort, targetPort } = port;
  const name = publishedPort === 0 ? 'a published port' : `published port ${publishedPort}`;
  const state = instead === '' ? 'nothing listens' : `the task listens ${instead}`;
  const slow = 'If the program only starts slowly, add a health check, so that clients wait for it';
  return {
    kind: 'port',
    needsAction: true,
    reason: `${name} leads to port ${targetPort}, but ${state}`,
    hints: [
      hint(`Correct the target of the port, or make the program listen on 0.0.0.0:${targetPort}`),
      ...(hasHealthCheck(task.spec?.container) ? [] : [hint(slow)]),
    ],
  };
}
