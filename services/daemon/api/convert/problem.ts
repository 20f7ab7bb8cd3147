/** The JSON of the swarm's problems. */

import { problemFields } from '#model/problems/open';
import {
  type FloatingStatus,
  type Forecast,
  type GetStatusResponse,
  type LossEffect,
  LossEffectOutcome,
  type Problem,
} from '#proto/gen/swarm';
import type {
  EdgeAddressJson,
  ForecastJson,
  LossEffectJson,
  StatusJson,
  SwarmProblemJson,
} from '#services/shared/api-types/status';

export const problemJson: (problem: Problem) => SwarmProblemJson = problemFields;

function addressJson({
  addresses,
  job,
  routerId,
  nodes,
  isHolderUnknown,
}: FloatingStatus): EdgeAddressJson {
  return {
    Addresses: addresses,
    ...(job === '' ? { RouterID: routerId } : { Job: job }),
    ...(isHolderUnknown && { HolderUnknown: true }),
    Nodes: nodes.map(({ nodeId, hostname, isHolder, exclusion, unfitness }) => ({
      ID: nodeId,
      Hostname: hostname,
      Holds: isHolder,
      ...(exclusion === '' ? {} : { Excluded: exclusion }),
      ...(unfitness === '' ? {} : { Unfit: unfitness }),
    })),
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
    // What fails in a copy of a stack wakes nobody.
    Healthy: problems.every(({ isOfCopy }) => isOfCopy),
    Problems: problems.map(problemJson),
    Advice: advice.map(problemJson),
    Stacks: stacks.map(({ name, services, runningTasks, desiredTasks, finishedTasks }) => ({
      Name: name,
      Services: services,
      RunningTasks: runningTasks,
      DesiredTasks: desiredTasks,
      ...(finishedTasks === 0 ? {} : { FinishedTasks: finishedTasks }),
    })),
    ...(status.floating && { EdgeAddress: addressJson(status.floating) }),
    ...(nodes === 0 ? {} : { Counts }),
  };
}

const outcomes: readonly LossEffectJson['Outcome'][] = ['continues', 'pauses', 'stops'];

function effectJson(effect: LossEffect): LossEffectJson {
  const { objectType, objectName, outcome, detail, serviceId, stack, replicas } = effect;
  return {
    Object: { Type: objectType, Name: objectName },
    Outcome: outcomes[outcome] ?? 'stops',
    ...(outcome === LossEffectOutcome.UNKNOWN ? { Unknown: true } : {}),
    Detail: detail,
    ...(serviceId ? { ServiceID: serviceId, Replicas: replicas } : {}),
    ...(stack ? { Stack: stack } : {}),
  };
}

export function forecastJson(forecasts: readonly Forecast[]): ForecastJson {
  const Nodes = forecasts.map(({ nodeId, hostname, effects }) => ({
    ID: nodeId,
    Name: hostname,
    Effects: effects.map(effectJson),
  }));
  const effects = Nodes.flatMap(({ Effects }) => Effects);
  return { Survives: effects.every(({ Outcome }) => Outcome !== 'stops'), Nodes };
}
