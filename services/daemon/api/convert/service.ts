/** Services as the API shows them. */

import { rfc3339, timestampOfMs } from '#model/base/time';
import { frontsOf } from '#model/edge/upstreams';
import { updateStateText } from '#model/events/state-texts';
import { hasPrimaryCheck } from '#model/probes/primary';
import type { ReasonCode } from '#model/reasons/sentences';
import { updateReasonOf } from '#model/reasons/task';
import { isScheduled, nextDueMs, runsInCopies } from '#model/schedule/status';
import {
  type AcceptedDiscard,
  type Endpoint,
  type JobSchedule,
  type JobStatus,
  type Problem,
  type Service,
  ServiceSpec,
  type ListServiceStatusesResponseServiceStatus as ServiceStatus,
  type UpdateStatus,
} from '#proto/gen/swarm';
import type { ReleaseJson } from '#services/shared/api-types/edge';
import { encodeOrEmpty } from './codec.ts';
import { followJson } from './follow.ts';
import { ifSet, metaJson } from './meta.ts';
import { problemJson } from './problem.ts';
import { releaseJson } from './release.ts';
import { autoscaleJson, rebalanceJson, specWithLiveReplicas } from './scaling.ts';
import { port } from './spec/common.ts';
import { endpointSpec, serviceSpec } from './spec/service-spec.ts';

/** Docker's API does not have it. */
function updateReasonJson(status: UpdateStatus) {
  const { failedTaskId, hasStoppedFirst, wait, waitCode } = updateReasonOf(status);
  if (failedTaskId === '' && !hasStoppedFirst && wait === '') return undefined;
  return {
    ...ifSet('FailedTaskID', failedTaskId),
    ...ifSet('StoppedFirst', hasStoppedFirst || undefined),
    ...ifSet('Wait', wait),
    ...ifSet('WaitCode', waitCode as ReasonCode),
  };
}

function updateStatusJson(status: UpdateStatus) {
  const { startedAt, completedAt } = status;
  return {
    ...ifSet('State', updateStateText(status)),
    ...ifSet('StartedAt', startedAt && rfc3339(startedAt)),
    ...ifSet('CompletedAt', completedAt && rfc3339(completedAt)),
    ...ifSet('Message', status.message),
    ...ifSet('Reason', updateReasonJson(status)),
  };
}

function endpointJson(endpoint: Endpoint | undefined) {
  const ports = endpoint?.ports ?? [];
  const addresses = (endpoint?.virtualIps ?? []).map(({ networkId, addr }) => ({
    NetworkID: networkId,
    ...ifSet('Addr', addr),
  }));
  return {
    Spec: endpoint?.spec === undefined ? {} : endpointSpec.encode(endpoint.spec),
    ...(ports.length === 0 ? {} : { Ports: ports.map((entry) => port.encode(entry)) }),
    ...(addresses.length === 0 ? {} : { VirtualIPs: addresses }),
  };
}

function jobStatusJson(service: Service, status: JobStatus) {
  return {
    JobIteration: { Index: status.jobIteration?.index ?? 0 },
    LastExecution: rfc3339(status.lastExecution),
    ...(isScheduled(service) ? { Schedule: scheduleJson(service, status.schedule) } : {}),
  };
}

/** Docker's API does not have this field. */
function scheduleJson(service: Service, schedule: JobSchedule | undefined) {
  const dueMs = nextDueMs(service);
  const { finishedAt, skippedAt } = schedule ?? {};
  return {
    ...ifSet('NextExecution', dueMs ? rfc3339(timestampOfMs(dueMs)) : undefined),
    ...(finishedAt && {
      FinishedAt: rfc3339(finishedAt),
      CompletedTasks: schedule?.completedTasks,
      FailedTasks: schedule?.failedTasks,
    }),
    ...(skippedAt && { SkippedAt: rfc3339(skippedAt), SkipReason: schedule?.skipReason }),
    // Each run is a drill, whose task runs in a copy. `Error` says why the last has failed.
    ...(runsInCopies(service) && {
      Drill: { Error: schedule?.drill?.error ?? '', Copy: schedule?.drill?.stack ?? '' },
    }),
  };
}

/** Empty while a service with a primary check has no primary. */
interface PrimaryJson {
  TaskID?: string;
  NodeID?: string;
  StandbyIDs?: readonly string[];
}

function primaryJson({ spec, primary }: Service): PrimaryJson | undefined {
  const standbys = primary?.standbyIds.length ? { StandbyIDs: primary.standbyIds } : {};
  if (primary?.isVacant !== false) return hasPrimaryCheck(spec?.task) ? standbys : undefined;
  return { TaskID: primary.taskId, NodeID: primary.nodeId, ...standbys };
}

function upstreamJson({ upstream }: Service) {
  const names = frontsOf(upstream);
  return names.length > 0 ? { NeededBy: names, Listeners: upstream?.listeners ?? [] } : undefined;
}

/** Only an inspection shows these, as `AcceptedDiscards`. */
export function acceptedDiscardJson({ path, actor, at }: AcceptedDiscard) {
  return { Path: path, Actor: actor, At: rfc3339(at) };
}

/** `status` and the service's worst `problem` are given only if the client asked for the status. */
export function serviceJson(service: Service, status?: ServiceStatus, problem?: Problem) {
  const { previousSpec, updateStatus, jobStatus } = service;
  return {
    ID: service.id,
    ...metaJson(service.meta),
    Spec: encodeOrEmpty(ServiceSpec, serviceSpec, specWithLiveReplicas(service)),
    ...(previousSpec && { PreviousSpec: serviceSpec.encode(previousSpec) }),
    Endpoint: endpointJson(service.endpoint),
    ...(updateStatus && { UpdateStatus: updateStatusJson(updateStatus) }),
    ...(status && {
      ServiceStatus: {
        RunningTasks: status.runningTasks,
        DesiredTasks: status.desiredTasks,
        CompletedTasks: status.completedTasks,
        ...ifSet('FinishedTasks', status.finishedTasks || undefined),
        ...ifSet('UnreadyTasks', status.unreadyTasks || undefined),
      },
    }),
    ...ifSet('Problem', problem && problemJson(problem)),
    ...(jobStatus && { JobStatus: jobStatusJson(service, jobStatus) }),
    ...(service.runsInDocker ? { RunsInDocker: true } : {}),
    ...ifSet('AutoscaleStatus', autoscaleJson(service)),
    ...ifSet('RebalanceStatus', service.rebalance && rebalanceJson(service.rebalance)),
    ...ifSet<'ReleaseStatus', ReleaseJson>('ReleaseStatus', releaseJson(service)),
    ...ifSet('FollowStatus', followJson(service)),
    ...ifSet('PrimaryStatus', primaryJson(service)),
    ...ifSet('UpstreamStatus', upstreamJson(service)),
  };
}
