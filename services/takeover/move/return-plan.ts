/** Decides the next writes that start a group in Docker again, from what Docker shows. Pure. */
import type { NodeJson } from '#services/shared/api-types/cluster';
import { isJob } from '#services/workflows/deploy/wait/convergence';
import type { GroupRecord } from '../record.ts';
import {
  isMarked,
  isParked,
  replicasOf,
  restartsAlways,
  restoredSpec,
  returningSpec,
  stageOf,
} from './parking.ts';
import { returnOrder, type Stage, stagesOf } from './stages.ts';
import type { Service } from './systems.ts';
import { isAssigned, isLive, isWanted } from './tasks.ts';
import type { Member, View } from './view.ts';

export interface ReturnGoal {
  /** Whether the services get their own specs back. Until then they stay at their last stage. */
  readonly isLastRound: boolean;
  /** Whether a replica that fits nowhere near its data may start on another node. */
  readonly anywhere: boolean;
  /** The ids of the services that this command has written. */
  readonly written: ReadonlySet<string>;
}

export interface ReturnPlan {
  /** To be set before the writes. */
  readonly nodes: readonly { node: NodeJson; availability: 'active' | 'pause' }[];
  readonly writes: readonly { id: string; service: Service; specJson: string }[];
  /** Undefined when the goal is reached. */
  readonly awaited: string | undefined;
}

/** What one service needs: a write, or a wait. */
interface Need {
  readonly member: Member;
  readonly awaited: string;
  readonly specJson?: string;
  /** Set while the service has tasks to place, with the nodes that must be paused for them. */
  readonly paused?: readonly string[];
}

function stagesFor(record: GroupRecord, id: string, nodes: readonly NodeJson[]): Stage[] {
  const order = returnOrder(record.homes[id] ?? {}, record.specs[id] ?? '');
  const nodeIds = nodes.map(({ ID }) => ID);
  return stagesOf(order, nodeIds);
}

function write(member: Member, specJson: string): Need {
  return { member, specJson, awaited: `service ${member.name} is being started in Docker` };
}

function enter(member: Member, saved: string, stages: readonly Stage[], index: number): Need {
  const stage = stages[index];
  const need = write(member, returningSpec(saved, index, stage));
  return stage === undefined ? need : { ...need, paused: stage.paused };
}

function needOfParked(member: Member, saved: string, stages: readonly Stage[]): Need {
  const { name, service, tasks } = member;
  const stopping = { member, awaited: `service ${name} is still stopping in Docker` };
  if (tasks.some(isLive)) return stopping;
  // Each update starts a new run of a job, so it gets only one.
  if (isJob(service)) return write(member, saved);
  const mindsOldTasks = stages.length > 0 || !restartsAlways(service.Spec);
  if (replicasOf(service.Spec) === 0 && mindsOldTasks && tasks.length > 0) {
    // Docker could take an ended task for a replica. Each update makes it delete some.
    const isDeleting = tasks.some(({ DesiredState }) => DesiredState === 'remove');
    return isDeleting ? stopping : { ...stopping, specJson: service.specJson };
  }
  return enter(member, saved, stages, 0);
}

function needOfReturning(
  member: Member,
  record: GroupRecord,
  stages: readonly Stage[],
  goal: ReturnGoal,
): Need | undefined {
  const { id, name, service, tasks } = member;
  const saved = record.specs[id] ?? '';
  const restore = goal.isLastRound ? write(member, restoredSpec(saved)) : undefined;
  const index = stageOf(service.Spec) ?? 0;
  const stage = stages[index];
  if (stage === undefined) return restore;
  const placed = new Set(tasks.filter(isAssigned).map(({ Slot }) => Slot)).size;
  const pending = tasks.filter((task) => isWanted(task) && !isAssigned(task));
  if (placed >= stage.replicas && pending.length === 0) {
    return index + 1 < stages.length ? enter(member, saved, stages, index + 1) : restore;
  }
  const error = pending.find(({ Status }) => Status.Err)?.Status.Err;
  const isAsBefore = placed >= (record.baseline.running[id] ?? 0) && placed < stage.replicas;
  if (error !== undefined && (goal.anywhere || isAsBefore || id in record.ties)) {
    return write(member, restoredSpec(saved));
  }
  const why = error === undefined ? '' : `: ${error}; with --anywhere, undo lets it use any node`;
  const awaited = `Docker has not placed service ${name} on the node with its data${why}`;
  return { member, awaited, paused: stage.paused };
}

function needOf(
  member: Member,
  record: GroupRecord,
  stages: readonly Stage[],
  goal: ReturnGoal,
): Need | undefined {
  const { id, service } = member;
  const { Spec, PreviousSpec } = service;
  const saved = record.specs[id] ?? '';
  if (isParked(Spec.TaskTemplate)) return needOfParked(member, saved, stages);
  if (stageOf(Spec) !== undefined) return needOfReturning(member, record, stages, goal);
  if (isJob(service) || record.baseline.finished.includes(id) || !goal.isLastRound)
    return undefined;
  if (isMarked(Spec)) return write(member, restoredSpec(saved));
  // An update that changes nothing restarts nothing. It fences the writes of an earlier command,
  // and keeps "docker service rollback" from parking the service again.
  const isClean = goal.written.has(id) && (PreviousSpec === undefined || !isMarked(PreviousSpec));
  return isClean ? undefined : write(member, service.specJson);
}

/** While nodes are paused for one service, no other service places tasks. */
function withOnePause(needs: readonly Need[]): { paused: readonly string[]; due: readonly Need[] } {
  const pauses = ({ paused = [] }: Need): boolean => paused.length > 0;
  const placing = needs.filter(({ paused }) => paused !== undefined);
  const underWay = placing.find((need) => pauses(need) && need.specJson === undefined);
  const owner = underWay ?? (placing.every(pauses) ? placing[0] : undefined);
  if (owner === undefined) return { paused: [], due: needs.filter((need) => !pauses(need)) };
  return { paused: owner.paused ?? [], due: [owner] };
}

export function planReturn(record: GroupRecord, docker: View, goal: ReturnGoal): ReturnPlan {
  const all = docker.members.map((member) => {
    return { member, stages: stagesFor(record, member.id, docker.nodes) };
  });
  const needs = all.flatMap(({ member, stages }) => needOf(member, record, stages, goal) ?? []);
  const { paused, due } = withOnePause(needs);
  // These nodes were active when the undo began, so any pause of theirs is this undo's.
  const pausable = new Set(all.flatMap(({ stages }) => stages.flatMap((stage) => stage.paused)));
  const nodes = docker.nodes
    .filter(({ ID, Spec }) => pausable.has(ID) && Spec.Availability !== 'drain')
    .map((node) => ({ node, availability: paused.includes(node.ID) ? 'pause' : 'active' }) as const)
    .filter(({ node, availability }) => node.Spec.Availability !== availability);
  const writes = due.flatMap(({ member: { id, service }, specJson }) =>
    specJson === undefined ? [] : { id, service, specJson },
  );
  const ofNodes = nodes.length === 0 ? undefined : 'a node is paused in Docker';
  return { nodes, writes, awaited: due[0]?.awaited ?? ofNodes };
}
