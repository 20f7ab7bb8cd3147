/** The JSON of the swarm's problems. */
import type { GetStatusResponse, Problem } from '#proto/gen/swarm';
import { severityText } from '#proto/model/problems';
import { rfc3339 } from '#proto/model/time';
import type { StatusJson, SwarmProblemJson } from '#services/api-types/status';

export function problemJson(problem: Problem): SwarmProblemJson {
  const { nodeId, serviceId, stack, since, rootId } = problem;
  return {
    ID: problem.id,
    Kind: problem.kind,
    Severity: severityText(problem),
    Object: { Type: problem.objectType, Name: problem.objectName },
    ...(nodeId ? { NodeID: nodeId } : {}),
    ...(serviceId ? { ServiceID: serviceId } : {}),
    ...(stack ? { Stack: stack } : {}),
    ...(since ? { Since: rfc3339(since) } : {}),
    Cause: problem.cause,
    Remedy: problem.remedy,
    Command: problem.command,
    ...(rootId ? { RootID: rootId } : {}),
  };
}

export function statusJson(status: GetStatusResponse): StatusJson {
  const { problems, advice, stacks, nodes, readyNodes, managers, reachableManagers } = status;
  const Counts = {
    Nodes: nodes,
    ReadyNodes: readyNodes,
    Managers: managers,
    ReachableManagers: reachableManagers,
  };
  return {
    Healthy: problems.length === 0,
    Problems: problems.map(problemJson),
    Advice: advice.map(problemJson),
    Stacks: stacks.map(({ name, services, runningTasks, desiredTasks }) => ({
      Name: name,
      Services: services,
      RunningTasks: runningTasks,
      DesiredTasks: desiredTasks,
    })),
    ...(nodes === 0 ? {} : { Counts }),
  };
}
