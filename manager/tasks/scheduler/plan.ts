/**
 * The scheduling decision: turns pending tasks and the node set into assignments and explanations.
 * Tasks of one service revision with the same requirements are placed as a group. Each
 * assignment is counted in the node set at once, so that the next decision sees it.
 */

import { type Homes, noHomes } from '#manager/state/places/homes';
import { isRouted } from '#model/edge/routes';
import { neededBy, policyObjection } from '#model/host-access/policy';
import type { Permission } from '#model/settings/table';
import { localDataOf, staysTogether } from '#model/volumes/local-data';
import { nodeBoundSources } from '#model/volumes/node-bound';
import type { Task } from '#proto/gen/swarm';
import type { Group } from './candidates.ts';
import { assign, type Decision } from './decision.ts';
import { type FormerNodes, planByFormerNodes } from './former-nodes.ts';
import type { NodeSet } from './node-set.ts';
import { type Outgoing, withoutOutgoing } from './outgoing.ts';
import { Pipeline } from './pipeline.ts';
import { inheritsRoom, notePredecessors } from './predecessors.ts';
import { planReplacements } from './replacements.ts';
import { makePicker } from './spread.ts';
import { planByDataFolder, planByFolder } from './volumes/folder-plan.ts';
import { waitForFormerNode } from './volumes/global-wait.ts';
import { planHeir } from './volumes/heir-plan.ts';
import { keepsRoom, withKeptRoom } from './volumes/kept-room.ts';
import { planNear } from './volumes/near.ts';
import type { RemovedWriters } from './volumes/removed-writers.ts';
import { joinOtherService, planTogether } from './volumes/together.ts';
import { planByVolumes, waitForOperation } from './volumes/volume-plan.ts';

/** The revision of the task's service, or the task's id if it has no service. */
export function revisionOf(task: Task): string {
  return task.specVersion === undefined || task.serviceId === ''
    ? task.id
    : `${task.serviceId}@${task.specVersion.index}`;
}

/** A task keeps its revision when it adopts the ports, routes, placement or resources of another. */
function requirementsOf(task: Task): string {
  const { endpoint, spec } = task;
  const adopted = [endpoint?.ports, isRouted(task), spec?.placement, spec?.resources];
  return JSON.stringify([revisionOf(task), ...adopted]);
}

/** Decides about a task that was created for one node (global services). */
function planPreassigned(task: Task, nodes: NodeSet, homes: Homes): Decision {
  const info = nodes.get(task.nodeId);
  if (info === undefined) {
    const detail = `node ${task.nodeId} is gone`;
    return { kind: 'explain', task, reason: { code: 'no-node', detail } };
  }
  const held =
    waitForOperation(task, homes) ??
    waitForFormerNode(task, info.node, (id) => nodes.get(id)?.node, homes);
  if (held !== undefined) return held;
  const pipeline = new Pipeline(task, {
    blocked: homes.blocked,
    mayStay: homes.mayStay(task, info.node),
  });
  if (pipeline.passes(info)) return assign(task, info, nodes);
  return { kind: 'explain', task, reason: pipeline.explain() };
}

/** Returns the tasks about which `decide` says nothing in `left`. */
function decideSome(
  decide: ((task: Task) => Decision | undefined) | undefined,
  tasks: readonly Task[],
): { readonly decisions: readonly Decision[]; readonly left: readonly Task[] } {
  if (decide === undefined) return { decisions: [], left: tasks };
  const decisions = tasks.flatMap((task) => decide(task) ?? []);
  const decided = new Set(decisions.map(({ task }) => task));
  return { decisions, left: tasks.filter((task) => !decided.has(task)) };
}

function planGroup(
  all: readonly Task[],
  nodes: NodeSet,
  now: number,
  homes: Homes,
  formerNodes: FormerNodes,
): Decision[] {
  const [first] = all;
  if (first === undefined) return [];
  const pipeline = new Pipeline(first, { blocked: homes.blocked });
  const group = { serviceId: first.serviceId, revision: revisionOf(first), now };
  const input = { group, pipeline, nodes, homes };
  const spec = homes.specOf(first);
  const hasData = localDataOf(first.spec, spec).length > 0;
  const isTogether = hasData && staysTogether(spec);
  const byData = (task: Task): Decision | undefined =>
    planByFolder(task, input) ??
    (isTogether ? joinOtherService(task, input) : undefined) ??
    planNear(task, input);
  const planFree = (tasks: readonly Task[]): Decision[] => {
    // After a takeover, Docker has written last.
    const { decisions, left } = planByFormerNodes(tasks, formerNodes, pipeline, nodes);
    const byTies = (task: Task): Decision | undefined =>
      (hasData ? byData(task) : undefined) ?? planHeir(task, input);
    const tied = decideSome(byTies, left);
    return [...decisions, ...tied.decisions, ...planAnywhere(tied.left, group, pipeline, nodes)];
  };
  const plan = (tasks: readonly Task[]): Decision[] => {
    const byFolder = (task: Task): Decision | undefined =>
      planByDataFolder(task, input, formerNodes(task));
    const { decisions, left } = decideSome(hasData ? byFolder : undefined, tasks);
    const hasVolumes = nodeBoundSources(first.spec).length > 0;
    return [...decisions, ...(hasVolumes ? planByVolumes(left, input, planFree) : planFree(left))];
  };
  return isTogether ? all.flatMap((task) => planTogether(task, input) ?? plan([task])) : plan(all);
}

function planAnywhere(
  tasks: readonly Task[],
  group: Group,
  pipeline: Pipeline,
  nodes: NodeSet,
): Decision[] {
  const [first] = tasks;
  if (first === undefined) return [];
  const picker = makePicker(group, pipeline, nodes, first.spec?.placement?.preferences ?? []);
  const decisions: Decision[] = [];
  for (const [index, task] of tasks.entries()) {
    const info = picker.take();
    if (info === undefined) {
      const reason = pipeline.explain();
      for (const left of tasks.slice(index))
        decisions.push({ kind: 'explain', task: left, reason });
      break;
    }
    decisions.push(assign(task, info, nodes));
    picker.putBack(info);
  }
  return decisions;
}

/**
 * Decides about all `pending` tasks. `now` is in ms and determines which failures are recent.
 * `allowed` is the cluster's policy.
 */
export function planSchedule(
  pending: Iterable<Task>,
  nodes: NodeSet,
  now: number,
  homes: Homes = noHomes,
  allowed: readonly Permission[] = [],
  formerNodes: FormerNodes = () => undefined,
  outgoing: Outgoing = () => [],
  removedWriters: RemovedWriters = () => undefined,
): Decision[] {
  const place = (tasks: readonly Task[]): Decision[] => {
    const decisions: Decision[] = [];
    const unplaced: Task[] = [];
    for (const task of tasks) {
      const detail = policyObjection(neededBy(task.spec?.container?.labels), allowed);
      const held = removedWriters(task);
      if (detail !== undefined)
        decisions.push({ kind: 'explain', task, reason: { code: 'policy', detail } });
      else if (held !== undefined) decisions.push(held);
      else if (task.nodeId !== '') decisions.push(planPreassigned(task, nodes, homes));
      else unplaced.push(task);
    }
    const groups = Map.groupBy(unplaced, requirementsOf);
    for (const group of groups.values()) {
      decisions.push(...planGroup(group, nodes, now, homes, formerNodes));
    }
    return decisions;
  };
  const plan = (tasks: readonly Task[]): Decision[] => {
    const { decisions, left } = planReplacements(tasks, nodes, (task) => place([task]));
    return [...decisions, ...withoutOutgoing(left, nodes, outgoing, () => place(left))];
  };
  const parts = Map.groupBy([...pending], (task) => keepsRoom(task, homes));
  const [interrupted = [], others = []] = [parts.get(true), parts.get(false)];
  const planOthers = (): Decision[] => {
    // Other tasks would take the room on the only node that suits these.
    const isFirst = (task: Task): boolean => inheritsRoom(task) || task.inheritance !== undefined;
    const heirs = plan(others.filter(isFirst));
    const rest = plan(others.filter((task) => !isFirst(task)));
    return notePredecessors([...heirs, ...rest], nodes, homes);
  };
  return [...plan(interrupted), ...withKeptRoom(interrupted, nodes, homes, planOthers)];
}
