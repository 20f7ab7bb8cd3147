/** Lists tasks, and removes single ones. */

import { slices } from '#lib/slices';
import type { ReadTx } from '#manager/state/store/types';
import { taskName } from '#model/base/task-name';
import { isOneOff, oneOffRuntime } from '#model/service/one-off';
import { matchesSpec } from '#model/updates/revision';
import { type ListTasksRequestFilters, ReleaseStatusState, type Task } from '#proto/gen/swarm';
import { emptyOrIncludes, emptyOrSome, matchesFilters } from './filters.ts';
import { redactTask } from './redact.ts';
import type { RemovedTasks } from './removed-tasks.ts';
import { requireId, requireStored, write } from './request.ts';
import { runtimeOf } from './service/services.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

/** Filtering these takes about two milliseconds. */
const tasksPerTurn = 500;

type TaskMethods = 'getTask' | 'listTasks' | 'removeTask';

export function taskHandlers(
  { store }: ControlDeps,
  removedTasks: RemovedTasks,
): Pick<ControlHandlers, TaskMethods> {
  return {
    getTask: async ({ taskId }) => {
      const task = redactTask(requireStored(store.view, 'task', taskId));
      return { task };
    },
    listTasks: async ({ filters }) => {
      const { view } = store;
      const parts = filters?.removed
        ? removedTasks.slices(tasksPerTurn)
        : slices(candidates(view, filters), tasksPerTurn);
      const tasks: Task[] = [];
      // A committed view does not change, so the list is of one moment.
      for await (const part of parts) {
        tasks.push(...part.filter((task) => matches(view, filters, task)).map(redactTask));
      }
      return { tasks };
    },
    removeTask: async ({ taskId }) => {
      const id = requireId('task', taskId);
      return write(store, (tx) => tx.remove('task', id));
    },
  };
}

/** Uses an index if the filters allow it: clients often ask for the tasks of one service. */
function candidates(view: ReadTx, filters: ListTasksRequestFilters | undefined): readonly Task[] {
  const { serviceIds = [], nodeIds = [] } = filters ?? {};
  const distinct = (ids: readonly string[]): string[] => [...new Set(ids)];
  if (serviceIds.length > 0) {
    return distinct(serviceIds).flatMap((id) => view.task.where('service', id));
  }
  if (nodeIds.length > 0) return distinct(nodeIds).flatMap((id) => view.task.where('node', id));
  return view.task.all();
}

function matches(view: ReadTx, filters: ListTasksRequestFilters | undefined, task: Task): boolean {
  if (filters === undefined) return true;
  const { labels: own = {} } = task.annotations ?? {};
  const { labels: ofService = {} } = task.serviceAnnotations ?? {};
  // Few tasks have labels of their own, and those of a service may be too many to copy each time.
  const labels = Object.keys(own).length === 0 ? ofService : { ...ofService, ...own };
  return (
    matchesFilters(filters, { id: task.id, name: taskName(task), labels }) &&
    emptyOrIncludes(filters.serviceIds, task.serviceId) &&
    emptyOrIncludes(filters.nodeIds, task.nodeId) &&
    emptyOrSome(filters.desiredStates, (state) => state === task.desiredState) &&
    emptyOrIncludes(filters.runtimes, isOneOff(task) ? oneOffRuntime : runtimeOf(task.spec)) &&
    (!filters.upToDate || isUpToDate(view, task))
  );
}

/** Whether the task has the service's current revision or, for a job, the current iteration. */
function isUpToDate(view: ReadTx, task: Task): boolean {
  const service = view.service.get(task.serviceId);
  if (service === undefined) return false;
  // Docker's clients report success once each slot runs such a task, which a canary has not earned.
  if (service.release?.state === ReleaseStatusState.HOLDING) return false;
  const iteration = service.jobStatus?.jobIteration;
  if (iteration !== undefined) return task.jobIteration?.index === iteration.index;
  const defaultLog = view.cluster.all()[0]?.spec?.taskDefaults?.logDriver;
  return matchesSpec(task, service, view.node.get(task.nodeId), defaultLog);
}
