/** Creates task objects, which carry a copy of the service's spec. */

import { durationOfMs, timestampOfMs } from '#model/base/time';
import { routePortsOf } from '#model/edge/routes';
import { Endpoint, type Service, Task, TaskState, TaskStatus } from '#proto/gen/swarm';
import type { PlanInput } from './plan.ts';
import type { SlotKey } from './slot.ts';
import { runState } from './task.ts';
import { updateConfig } from './update/config.ts';
import { isUnderWay } from './update/status.ts';

/**
 * Creates a task with the service's current spec. Until the allocator copies the service's endpoint
 * into it, the task has the requested endpoint, which shows what it was created for. `desiredState`
 * is READY or RUNNING.
 */
export function newTask(
  info: PlanInput,
  service: Service,
  key: SlotKey,
  desiredState: TaskState,
  probationMs = 0,
): Task {
  const { spec } = service;
  const monitorMs = isUnderWay(service) ? updateConfig(service).monitorMs : 0;
  return Task.create({
    id: info.newId(),
    serviceId: service.id,
    copyId: service.copyId,
    slot: key.slot,
    nodeId: key.nodeId,
    spec: spec?.task,
    specVersion: service.specVersion,
    serviceAnnotations: spec?.annotations,
    endpoint: Endpoint.create({ spec: spec?.endpoint }),
    routePorts: routePortsOf(spec),
    upstream: service.upstream && { awaitedListeners: service.upstream.listeners },
    logDriver: spec?.task?.logDriver ?? info.cluster?.spec?.taskDefaults?.logDriver,
    status: TaskStatus.create({ timestamp: timestampOfMs(info.nowMs), message: 'created' }),
    desiredState: desiredState === TaskState.RUNNING ? runState(service) : desiredState,
    jobIteration: service.jobStatus?.jobIteration,
    probation: probationMs > 0 ? durationOfMs(probationMs) : undefined,
    monitor: monitorMs > 0 ? durationOfMs(monitorMs) : undefined,
  });
}
