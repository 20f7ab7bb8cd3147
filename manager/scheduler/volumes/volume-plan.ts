/**
 * Places the tasks of a group by their node-bound volumes. A replica returns to the node of its last
 * container, and waits if that node cannot run it now. A replica without a past goes to a node that
 * has its volumes, if there is one.
 */
import { isShoalError } from '#lib/errors';
import { type Task, TaskState } from '#proto/gen/swarm';
import { expandNames, templateContextOf } from '#proto/model/template';
import { nodeBoundSources } from '#proto/model/volumes/node-bound';
import type { Group } from '../candidates.ts';
import { assign, type Decision } from '../decision.ts';
import { isActive, type NodeInfo } from '../node-info.ts';
import type { NodeSet } from '../node-set.ts';
import type { Pipeline } from '../pipeline.ts';
import type { SlotHistory } from './slot-history.ts';
import { VolumeFinder } from './volume-finder.ts';
import { volumeOn } from './volume-index.ts';

export interface VolumePlanInput {
  readonly group: Group;
  readonly pipeline: Pipeline;
  readonly nodes: NodeSet;
  readonly history: SlotHistory;
  /** The names of the group's volumes, which may be templates. */
  readonly sources: readonly string[];
}

export interface VolumePlan {
  readonly decisions: readonly Decision[];
  /** The tasks that may run on any node. */
  readonly left: readonly Task[];
}

export function planByVolumes(tasks: readonly Task[], input: VolumePlanInput): VolumePlan {
  const { sources } = input;
  const decisions: Decision[] = [];
  const newcomers: Task[] = [];
  const left: Task[] = [];
  for (const task of tasks) {
    const decision = returnHome(task, input);
    if (decision === undefined) newcomers.push(task);
    else decisions.push(decision);
  }
  const finder = new VolumeFinder({ ...input, namesOf: (task) => namesOn(task, sources) });
  for (const task of newcomers) {
    const info = finder.find(task);
    if (info === undefined) left.push(task);
    else decisions.push(join(task, info, input));
  }
  return { decisions, left };
}

/** Undefined if no node has data of the task, or if the task may leave it behind. */
function returnHome(task: Task, input: VolumePlanInput): Decision | undefined {
  const { pipeline, nodes, history, sources } = input;
  const home = nodes.get(history.lastNodeOf(task) ?? '');
  if (home === undefined || volumeAt(home, task, sources) === undefined) return undefined;
  if (pipeline.allows(home)) return join(task, home, input);
  const reason = history.mayMove(task) ? undefined : pipeline.awaited(home, task);
  return reason === undefined ? undefined : explain(task, home, sources, reason);
}

/** Assigns the task to a node with its volumes, unless its predecessor still writes to them. */
function join(task: Task, info: NodeInfo, { nodes, sources }: VolumePlanInput): Decision {
  return isBeingLeft(info, task, sources)
    ? explain(task, info, sources, 'where the task that it replaces is still being stopped')
    : assign(task, info, nodes);
}

function explain(task: Task, info: NodeInfo, sources: readonly string[], reason: string): Decision {
  const name = volumeAt(info, task, sources) ?? '';
  const where = info.node.description?.hostname || info.id;
  const text = `no suitable node (volume "${name}" is on node ${where}, ${reason})`;
  return { kind: 'explain', task, reason: text };
}

/** What `explain` said about the task's volume; undefined if the task does not wait for one. */
export function awaitedVolume({ status }: Task): string | undefined {
  return /^no suitable node \((volume ".*)\)$/.exec(status?.err ?? '')?.[1];
}

/** The name of the task's first volume that the node has. */
function volumeAt(info: NodeInfo, task: Task, sources: readonly string[]): string | undefined {
  return namesOn(task, sources, info).find((name) => volumeOn(info, name) !== undefined);
}

/**
 * Whether the task would start beside its predecessor, with the same data. That can happen on a node
 * that was lost and has returned, and after a service was removed and created again. In updates, the
 * orchestrator holds the new task in READY.
 */
function isBeingLeft(info: NodeInfo, task: Task, sources: readonly string[]): boolean {
  if (task.desiredState <= TaskState.READY) return false;
  const names = namesOn(task, sources, info);
  const isPredecessor = (other: Task): boolean => {
    if (other.serviceId === task.serviceId) return other.slot === task.slot;
    // Which replica of the former service had the volume does not matter.
    if (other.serviceAnnotations?.name !== task.serviceAnnotations?.name) return false;
    const former = namesOn(other, nodeBoundSources(other.spec), info);
    return former.some((name) => names.includes(name));
  };
  for (const other of info.tasks()) if (!isActive(other) && isPredecessor(other)) return true;
  return false;
}

/**
 * The names that the volumes have on a node. None if a template cannot be expanded: the node will
 * reject the task with the reason.
 */
function namesOn(task: Task, sources: readonly string[], info?: NodeInfo): readonly string[] {
  if (!sources.some((source) => source.includes('{{'))) return sources;
  const context = templateContextOf({ ...task, nodeId: info?.id ?? '' }, info?.node.description);
  try {
    return expandNames(sources, context);
  } catch (error) {
    if (isShoalError(error, 'invalid_argument')) return [];
    throw error;
  }
}
