/** The JSON of the swarm's problems. */
import type { GetStatusResponse, Problem } from '#proto/gen/swarm';
import { problemFields } from '#proto/model/problems';
import type { StatusJson, SwarmProblemJson } from '#services/api-types/status';

export const problemJson: (problem: Problem) => SwarmProblemJson = problemFields;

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
    Stacks: stacks.map(({ name, services, runningTasks, desiredTasks, finishedTasks }) => ({
      Name: name,
      Services: services,
      RunningTasks: runningTasks,
      DesiredTasks: desiredTasks,
      ...(finishedTasks === 0 ? {} : { FinishedTasks: finishedTasks }),
    })),
    ...(nodes === 0 ? {} : { Counts }),
  };
}
