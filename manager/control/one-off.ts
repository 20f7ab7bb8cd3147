/** Creates and ends the tasks of `service run` and `service debug`. */

import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { withNewestData } from '#manager/tasks/one-off/newest-data';
import { placeOfRun } from '#manager/tasks/one-off/place';
import { debugSpecOf, runSpecOf } from '#manager/tasks/one-off/specs';
import { newTaskId } from '#model/base/container-ids';
import { taskName } from '#model/base/task-name';
import { isActive, isTerminal, observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { validateContainer } from '#model/checks/container';
import { withCurrentLogin } from '#model/images/login';
import { runsInCopies } from '#model/schedule/status';
import { isOneOff, oneOffLabels, provenSpecOf } from '#model/service/one-off';
import {
  Annotations,
  type CreateOneOffTaskRequest,
  type Service,
  ServiceSpec,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { redactTask } from './redact.ts';
import { requireId, requireStored } from './request.ts';
import { refuseInDocker } from './takeover/refusals.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

/** Each task needs a connected user, so only a faulty script reaches this limit. */
export const oneOffTasksPerServiceMax = 100;

type Methods = 'createOneOffTask' | 'endOneOffTasks';

function runTask(
  view: ReadTx,
  base: Task,
  service: Service,
  request: CreateOneOffTaskRequest,
): Task {
  const proven = runSpecOf(provenSpecOf(service) ?? ServiceSpec.create(), request);
  const spec = withNewestData(view, service, proven);
  const task = { ...base, spec };
  return { ...task, ...placeOfRun(view, service, request.replica, task) };
}

function debugTask(
  view: ReadTx,
  base: Task,
  service: Service,
  request: CreateOneOffTaskRequest,
): Task {
  const target = requireStored(view, 'task', request.debugTaskId);
  if (target.serviceId !== request.serviceId || isTerminal(observedState(target))) {
    throw new ShoalError('failed_precondition', `task ${target.id} does not run: try again`);
  }
  const spec = debugSpecOf(withCurrentLogin(target, service), request);
  return { ...base, nodeId: target.nodeId, spec };
}

/** Errors: not_found, invalid_argument, failed_precondition, resource_exhausted. */
export function planOneOffTask(
  view: ReadTx,
  request: CreateOneOffTaskRequest,
  id: string,
  nowMs: number,
  actor = '',
): Task {
  const { serviceId, debugTaskId: targetTaskId, columns, rows } = request;
  const service = requireStored(view, 'service', serviceId);
  refuseInDocker(service, 'use');
  if (runsInCopies(service) || service.awaitsData) {
    const why = service.awaitsData
      ? 'waits for its volumes'
      : 'is a drill, and runs only in a copy';
    throw new ShoalError(
      'failed_precondition',
      `service ${service.spec?.annotations?.name} ${why}`,
    );
  }
  const { annotations } = provenSpecOf(service) ?? {};
  if (view.task.where('oneOff', serviceId).length >= oneOffTasksPerServiceMax) {
    const problem = `${oneOffTasksPerServiceMax} commands run with service ${annotations?.name}`;
    throw new ShoalError(
      'resource_exhausted',
      `${problem}: end them with "shoal service run --end ${annotations?.name}"`,
    );
  }
  const base = Task.create({
    id,
    annotations: Annotations.create({
      name: `${annotations?.name}.${targetTaskId === '' ? 'run' : 'debug'}.${id}`,
      labels: oneOffLabels({ serviceId, targetTaskId, actor, columns, rows }),
    }),
    serviceAnnotations: annotations,
    copyId: service.copyId,
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ timestamp: timestampOfMs(nowMs), message: 'created' }),
  });
  const task = (targetTaskId === '' ? runTask : debugTask)(view, base, service, request);
  if (task.spec?.container) validateContainer('ContainerSpec', task.spec.container);
  return task;
}

export function oneOffHandlers(deps: ControlDeps): Pick<ControlHandlers, Methods> {
  const { store, clock, random } = deps;
  return {
    createOneOffTask: (request) =>
      store.update((tx) => {
        const task = planOneOffTask(tx, request, newTaskId(random), clock.now(), tx.actor);
        return { task: redactTask(tx.create('task', task)) };
      }),
    endOneOffTasks: ({ taskId, serviceId }) =>
      store.update((tx) => {
        const selected =
          serviceId === ''
            ? [tx.task.get(requireId('task', taskId)) ?? []].flat()
            : tx.task.where('oneOff', serviceId);
        const open = selected.filter((task) => isOneOff(task) && isActive(task.desiredState));
        for (const task of open) tx.update('task', { ...task, desiredState: TaskState.REMOVE });
        return { names: open.map(taskName) };
      }),
  };
}
