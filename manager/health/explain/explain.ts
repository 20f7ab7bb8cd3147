/**
 * Says why tasks of a service are not running, and what would help. It asks the scheduler's and the
 * orchestrator's own rules about the stored state, so it needs no records and works on any manager.
 * Only the check of published ports asks nodes.
 */

import { slices } from '#lib/slices';
import { placementCheck } from '#manager/tasks/orchestrator/placement';
import {
  activeTasks,
  compareSlotKeys,
  groupSlots,
  representatives,
  type Slot,
} from '#manager/tasks/orchestrator/slot';
import { readyFilter } from '#manager/tasks/scheduler/filters/ready';
import { isPending } from '#manager/tasks/scheduler/mirror';
import { NodeInfo } from '#manager/tasks/scheduler/node-info';
import { rfc3339, timestampOfMs } from '#model/base/time';
import { isBetweenRuns, nextDueMs, runsInCopies } from '#model/schedule/status';
import { isGlobal } from '#model/service/defaults';
import { isJob, isOfIteration } from '#model/service/iteration';
import {
  type ListServiceStatusesResponseServiceStatus as Counts,
  type GetServiceExplanationResponse,
  type Service,
  ServiceProblem,
  type Task,
} from '#proto/gen/swarm';
import {
  type Diagnosis,
  hint,
  listedMax,
  nodeName,
  type Scope,
  serviceName,
  sliceSize,
} from './finding.ts';
import { explainFollowing } from './follow.ts';
import { type Explained, explainPending, explainSkippedNodes } from './placement.ts';
import { type AgentOf, explainPorts } from './ports.ts';
import { sideOf } from './release.ts';
import { explainTask } from './task.ts';
import { explainUpdate } from './update.ts';

/** `counts` are those of `service ls`. */
export async function explainService(
  scope: Scope,
  counts: Counts,
  agentOf?: AgentOf,
): Promise<GetServiceExplanationResponse> {
  if (scope.service.runsInDocker) return explainHold(scope);
  if (scope.service.awaitsData)
    return { summary: 'waits for the volumes of its copy', problems: [] };
  if (runsInCopies(scope.service))
    return { summary: 'is a drill, whose results "shoal backup status" shows', problems: [] };
  const slots = wantedSlots(scope);
  const all = await diagnosesOf(scope, agentOf, slots);
  const cut = all.length > listedMax ? `; ${listedMax} of ${all.length} reasons are shown` : '';
  return {
    summary: summaryOf(scope.service, counts, slots.length) + cut,
    problems: all.slice(0, listedMax).map((explained) => problemOf(scope, explained)),
  };
}

/** Those that need action come first. Without `agentOf`, no node is asked. */
export async function diagnosesOf(
  scope: Scope,
  agentOf?: AgentOf,
  slots = wantedSlots(scope),
): Promise<Explained[]> {
  const general = [explainUpdate(scope), explainFollowing(scope), skippedNodes(scope, slots)];
  return [
    ...(await explainSlots(scope, slots)),
    ...(agentOf === undefined ? [] : await explainPorts(scope, agentOf)),
    ...general.flatMap((diagnosis) => (diagnosis === undefined ? [] : { diagnosis, tasks: [] })),
  ].sort((a, b) => Number(b.diagnosis.needsAction) - Number(a.diagnosis.needsAction));
}

function explainHold(scope: Scope): GetServiceExplanationResponse {
  const diagnosis: Diagnosis = {
    kind: 'takeover',
    needsAction: false,
    reason: 'Shoal is taking over the swarm, and starts the tasks when their group moves',
    hints: [hint('Find the group of the service', 'takeover', 'status')],
  };
  return {
    summary: 'still runs in Docker',
    problems: [problemOf(scope, { diagnosis, tasks: [] })],
  };
}

/** The slots that should have a running or completed task. */
function wantedSlots({ view, service, reaped = [] }: Scope): Slot[] {
  const all = [...reaped, ...view.task.where('service', service.id)];
  const tasks = all.filter((one) => isOfIteration(service, one));
  const slots = [...groupSlots(tasks, isGlobal(service) ? 'by-node' : 'by-number').values()].filter(
    (slot) => reaped.length === 0 || representatives(slot).some(({ id }) => view.task.get(id)),
  );
  slots.sort((a, b) => compareSlotKeys(a.key, b.key));
  if (!isGlobal(service)) return slots;
  const fits = placementCheck(service.spec?.task?.placement);
  return slots.filter((slot) => {
    if (activeTasks(slot).length > 0) return true;
    const node = view.node.get(slot.key.nodeId);
    return node !== undefined && fits(node) && readyFilter.lacks(new NodeInfo(node)) === undefined;
  });
}

function skippedNodes(scope: Scope, slots: readonly Slot[]): Diagnosis | undefined {
  if (!isGlobal(scope.service)) return undefined;
  const served = new Set(slots.map(({ key }) => key.nodeId));
  const others = scope.view.node.all().filter(({ id }) => !served.has(id));
  return explainSkippedNodes(scope, others);
}

/** The reasons with the most tasks come first. */
async function explainSlots(scope: Scope, slots: readonly Slot[]): Promise<Explained[]> {
  const groups = new Map<string, { readonly diagnosis: Diagnosis; readonly tasks: Task[] }>();
  const add = (diagnosis: Diagnosis | undefined, tasks: readonly Task[]): void => {
    if (diagnosis === undefined) return;
    const key = JSON.stringify([diagnosis.kind, diagnosis.reason, diagnosis.refusals]);
    const group = groups.get(key) ?? { diagnosis, tasks: [] };
    groups.set(key, group);
    for (const task of tasks) group.tasks.push(task);
  };
  const pending: Task[] = [];
  for await (const part of slices(slots, sliceSize)) {
    for (const slot of part) {
      for (const task of representatives(slot)) {
        if (isPending(task)) pending.push(task);
        else add(explainTask(scope, task, sideOf(scope.service, task, slot)), [task]);
      }
    }
  }
  for (const { diagnosis, tasks } of await explainPending(scope, pending)) add(diagnosis, tasks);
  return [...groups.values()].sort((a, b) => b.tasks.length - a.tasks.length);
}

function problemOf(scope: Scope, { diagnosis, tasks }: Explained): ServiceProblem {
  const listed = tasks.slice(0, listedMax).map(({ id, slot, nodeId }) => {
    const node = scope.view.node.get(nodeId);
    const detail = node === undefined ? nodeId : nodeName(scope, node);
    return { id, name: `${serviceName(scope)}.${isGlobal(scope.service) ? detail : slot}`, detail };
  });
  return ServiceProblem.create({ ...diagnosis, taskCount: tasks.length, tasks: listed });
}

function summaryOf(service: Service, counts: Counts, slots: number): string {
  const { runningTasks, completedTasks } = counts;
  if (isJob(service.spec)) {
    const total = service.spec?.replicatedJob?.totalCompletions ?? slots;
    const dueMs = isBetweenRuns(service) ? nextDueMs(service) : undefined;
    const next = dueMs === undefined ? '' : `; the next run is at ${rfc3339(timestampOfMs(dueMs))}`;
    if (service.jobStatus?.lastExecution === undefined) return `has not run yet${next}`;
    return `${completedTasks} of ${countTasks(total)} completed, ${runningTasks} running${next}`;
  }
  if (!isGlobal(service) && counts.desiredTasks === 0) return 'scaled to 0 replicas';
  const unready = counts.unreadyTasks > 0 ? `, ${counts.unreadyTasks} not ready` : '';
  const wanted = countTasks(isGlobal(service) ? slots : counts.desiredTasks);
  return `${runningTasks} of ${wanted} running${unready}`;
}

function countTasks(count: number): string {
  return count === 1 ? '1 task' : `${count} tasks`;
}
