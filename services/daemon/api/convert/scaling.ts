/** The autoscaling and rebalancing of a service as the API shows them. */

import { rfc3339 } from '#model/base/time';
import { rebalanceStateTexts } from '#model/scaling/rebalance';
import { activeScalePolicy, desiredReplicas } from '#model/scaling/replicas';
import { replicasOf } from '#model/service/defaults';
import {
  type RebalanceStatus,
  type Service,
  type ServiceSpec,
  type TaskMove,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { ifSet } from './meta.ts';

/** Docker's clients wait until as many tasks run as the spec says, so it must have the live number. */
export function specWithLiveReplicas(service: Service): ServiceSpec | undefined {
  const { spec, autoscale } = service;
  if (spec === undefined || autoscale === undefined) return spec;
  return { ...spec, replicated: { replicas: desiredReplicas(service) } };
}

export function autoscaleJson(service: Service) {
  const { autoscale } = service;
  const policy = autoscale && activeScalePolicy(service.spec);
  if (autoscale === undefined || policy === undefined) return undefined;
  return {
    Replicas: desiredReplicas(service),
    Min: policy.min,
    Max: policy.max,
    // When and why the autoscaler last changed the number of replicas.
    ...ifSet('ScaledAt', autoscale.scaledAt && rfc3339(autoscale.scaledAt)),
    ...ifSet('Reason', autoscale.reason),
    // What keeps the autoscaler from following the load.
    ...ifSet('Problem', autoscale.problem),
  };
}

function moveJson({ taskId, slot, fromNodeId, toNodeId }: TaskMove) {
  return { TaskID: taskId, Slot: slot, FromNodeID: fromNodeId, ToNodeID: toNodeId };
}

/** `truncated` says whether more moves would follow. */
export function planJson(moves: readonly TaskMove[], truncated: boolean) {
  return { Moves: moves.map(moveJson), Truncated: truncated };
}

export function rebalanceJson(status: RebalanceStatus) {
  return {
    State: rebalanceStateTexts[status.state],
    Automatic: status.automatic,
    StartedAt: rfc3339(status.startedAt),
    ...ifSet('FinishedAt', status.finishedAt && rfc3339(status.finishedAt)),
    Moved: status.moved,
    /** The moves under way. */
    Moves: status.moves.map(moveJson),
    // What the rebalancing waits for, or why it failed.
    ...ifSet('Message', status.message),
  };
}

/** Tells the client if the spec that it `sent` does not have the effect that it expects. */
export function scalingWarnings(sent: ServiceSpec, stored?: Service, before?: Service): string[] {
  return [...autoscaleWarnings(sent, stored, before), ...pauseWarnings(stored)];
}

/** Only scaling leaves an update paused. */
function pauseWarnings(stored: Service | undefined): string[] {
  if (stored?.updateStatus?.state !== UpdateStatusUpdateState.PAUSED) return [];
  const name = stored.spec?.annotations?.name;
  const back = stored.previousSpec ? `"service rollback ${name}" undoes it, and ` : '';
  return [
    `the update of service ${name} stays paused, and new replicas get its spec: ` +
      `${back}"service update ${name}" resumes it`,
  ];
}

function autoscaleWarnings(sent: ServiceSpec, stored?: Service, before?: Service): string[] {
  const policy = activeScalePolicy(sent);
  if (policy === undefined || stored === undefined) return [];
  const name = stored.spec?.annotations?.name;
  const [asked, live] = [replicasOf(sent), desiredReplicas(stored)];
  if (before === undefined || asked === live || asked === desiredReplicas(before)) return [];
  const range = `between ${policy.min} and ${policy.max} replicas`;
  return [`service ${name} is autoscaled ${range}: it has ${live}, not ${asked}`];
}
