/** Chooses the node that gets volumes, or checks the user's choice: it must run all their tasks. */

import { ShoalError } from '#lib/errors';
import { folderOf } from '#manager/state/places/folders';
import { nextTaskOf, type ServiceVolume, serviceVolumes } from '#manager/state/places/inventory';
import { isBoundTo } from '#manager/state/places/places';
import { isSlot, tasksOf } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { unmetConstraint } from '#model/base/constraint';
import { isTerminal, observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { allowedIn, neededBy, policyObjection } from '#model/host-access/policy';
import { runsShoald } from '#model/levels/nodes';
import { hostnameOf, isLost } from '#model/node/basics';
import { refusalOf } from '#model/node/conditions';
import { isActive, occupies } from '#model/node/occupancy';
import { isOneOff } from '#model/service/one-off';
import { settings } from '#model/settings/table';
import { mayLeaveVolumes } from '#model/volumes/away';
import { BlockedVolumes } from '#model/volumes/blocked';
import { driverOptionsOf } from '#model/volumes/mounts';
import { lastingSources, namesOn } from '#model/volumes/names';
import { openOperations, volumeNamesOf, volumeOperations } from '#model/volumes/operations';
import { reportedVolume } from '#model/volumes/report';
import { volumeUsers } from '#model/volumes/users';
import {
  type Node,
  NodeStatusState,
  type Task,
  TaskState,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { readyFilter } from '../filters/ready.ts';
import { NodeInfo } from '../node-info.ts';
import { Pipeline } from '../pipeline.ts';
import { SwarmFacts } from '../swarm-facts.ts';

export interface DestinationRequest {
  readonly names: readonly string[];
  readonly fromNodeId: string;
  /** Absent to let the scheduler choose. */
  readonly toNodeId?: string | undefined;
  /** The chosen node may have other volumes of these names. Only with `toNodeId`. */
  readonly mayReplace?: boolean;
  /** Also a folder on a lost node holds the volumes. Otherwise its replica then waits for that. */
  readonly needsLostFolders?: boolean;
  /** Why a node cannot take part, for example because it lacks a program; undefined if it can. */
  readonly objection?: (node: Node) => string | undefined;
}

/** How many nodes an error names. */
const reasonsMax = 3;

/** Throws `failed_precondition` with the reasons if no node suits. */
export function chooseDestination(view: ReadTx, request: DestinationRequest): Node {
  return new Destinations(view).choose(request);
}

/** The tasks whose images the new owner of the volumes needs. They may be pending. */
export function imageTasks(
  view: ReadTx,
  nodeId: string,
  names: readonly string[],
  inventory: readonly ServiceVolume[] = serviceVolumes(view),
): Task[] {
  return wantedTasks(view, inventory, nodeId, names);
}

/** A one-off task does not follow its volumes. */
function isWanted(task: Task): boolean {
  if (isOneOff(task)) return false;
  return task.desiredState <= TaskState.COMPLETE && !isTerminal(observedState(task));
}

function volumesAt(
  inventory: readonly ServiceVolume[],
  nodeId: string,
  names: readonly string[],
): ServiceVolume[] {
  return inventory.filter((one) => one.nodeId === nodeId && names.includes(one.name));
}

/** One task for each replica that runs with the volumes, or waits for them. */
function wantedTasks(
  view: ReadTx,
  inventory: readonly ServiceVolume[],
  nodeId: string,
  names: readonly string[],
): Task[] {
  const ofReplicas = volumesAt(inventory, nodeId, names).flatMap(({ record, service }) =>
    tasksOf(view, record, service.id),
  );
  const wanted = [...volumeUsers(view, nodeId, names), ...ofReplicas].filter(isWanted);
  return [...new Map(wanted.map((task) => [`${task.serviceId}.${task.slot}`, task])).values()];
}

/** Why the volumes belong on their node, whatever the other nodes are like. */
export function tieOf(
  view: ReadTx,
  fromNodeId: string,
  names: readonly string[],
  inventory: readonly ServiceVolume[],
): string | undefined {
  const from = view.node.get(fromNodeId);
  const volumes = volumesAt(inventory, fromNodeId, names);
  const withOptions =
    names.find((name) => reportedVolume(from, name)?.hasOptions === true) ??
    volumes.find(({ mount }) => Object.keys(driverOptionsOf(mount)).length > 0)?.name;
  if (withOptions !== undefined) {
    return (
      `${withOptions} has driver options, so its data is not in the node's directory of volumes; ` +
      'create the volume with its options on the other node, copy the files into it, ' +
      `and run "shoal volume use ${withOptions} --node NODE --from ${fromNodeId}"`
    );
  }
  return nodeTieOf(view, fromNodeId, names, inventory);
}

/** Why the volumes are those of one node. Only the successor of a lost node may get them. */
export function nodeTieOf(
  view: ReadTx,
  fromNodeId: string,
  names: readonly string[],
  inventory: readonly ServiceVolume[] = serviceVolumes(view),
): string | undefined {
  const from = view.node.get(fromNodeId);
  for (const { service, record } of volumesAt(inventory, fromNodeId, names)) {
    const name = service.spec?.annotations?.name;
    if (!isSlot(record)) return `service ${name} is global, and has its own data on each node`;
    const task = nextTaskOf(service, record);
    const sources = lastingSources(task);
    if (namesOn(task, sources, from ?? elsewhere).join() !== namesOn(task, sources).join()) {
      return `service ${name} names its volumes after the node`;
    }
  }
  return undefined;
}

/** Answers many requests about one state of the store. */
export class Destinations {
  readonly #view: ReadTx;
  readonly #inventory: readonly ServiceVolume[];
  readonly #blocked: BlockedVolumes;

  constructor(view: ReadTx, inventory: readonly ServiceVolume[] = serviceVolumes(view)) {
    this.#view = view;
    this.#inventory = inventory;
    this.#blocked = new BlockedVolumes(view);
  }

  choose(request: DestinationRequest): Node {
    const { names, fromNodeId, toNodeId } = request;
    const subject = `${names.length > 1 ? 'volumes' : 'volume'} ${names.join(', ')}`;
    const refuse = (text: string): ShoalError => new ShoalError('failed_precondition', text);
    const chosen = toNodeId === undefined ? undefined : this.#view.node.get(toNodeId);
    if (toNodeId !== undefined && chosen === undefined) {
      throw refuse(`${subject} cannot go to node ${toNodeId}, which is not in the swarm`);
    }
    const running = this.#running(request);
    const ban = this.#ban(running);
    if (ban !== undefined) throw refuse(`a task with ${subject} could not start again: ${ban}`);
    if (chosen?.id === fromNodeId) {
      const reason =
        request.objection?.(chosen) ??
        objectionInPlace(chosen) ??
        this.#lackInPlace(chosen, running);
      if (reason === undefined) return chosen;
      throw refuse(`${subject} cannot be used on node ${hostnameOf(chosen)}: ${reason}`);
    }
    const tie = tieOf(this.#view, fromNodeId, names, this.#inventory);
    if (tie !== undefined) throw refuse(`${subject} cannot change the node: ${tie}`);
    const noWayBack = objectionToLeaving(this.#view.node.get(fromNodeId), running);
    if (noWayBack !== undefined)
      throw refuse(`${subject} cannot change the node now: ${noWayBack}`);
    const tasks = wantedTasks(this.#view, this.#inventory, fromNodeId, names);
    const others = this.#view.node.all().filter(({ id }) => id !== fromNodeId);
    const reasons: string[] = [];
    for (const info of this.#ranked(chosen ? [chosen] : others, request, tasks)) {
      const reason = this.#objection(info, request, tasks);
      if (reason === undefined) return info.node;
      reasons.push(`node ${hostnameOf(info.node)}: ${reason}`);
    }
    if (chosen !== undefined) throw refuse(`${subject} cannot go to ${reasons.join('')}`);
    const more = reasons.length > reasonsMax ? ['…'] : [];
    const detail = [...reasons.slice(0, reasonsMax), ...more].join('; ');
    throw refuse(`no node can take ${subject}: ${detail || 'the swarm has no other node'}`);
  }

  /** The tasks that the operation would stop. */
  #running({ names, fromNodeId }: DestinationRequest): Task[] {
    return volumeUsers(this.#view, fromNodeId, names).filter(isWanted);
  }

  /** A stricter policy lets tasks run on, but not their successors. */
  #ban(tasks: readonly Task[]): string | undefined {
    const needed = new Set(tasks.flatMap(({ spec }) => neededBy(spec?.container?.labels)));
    return policyObjection([...needed], allowedIn(this.#view));
  }

  /** What the node has lost since it took the tasks, such as a plugin. */
  #lackInPlace(node: Node, tasks: readonly Task[]): string | undefined {
    if (node.status?.state !== NodeStatusState.READY) return undefined;
    const info = new NodeInfo(node, SwarmFacts.of(this.#view));
    for (const task of this.#view.task.where('node', node.id)) if (isActive(task)) info.set(task);
    for (const { id } of tasks) info.delete(id);
    return lackOf(info, tasks);
  }

  /** The nodes with their tasks, also those that are about to arrive. The best one comes first. */
  #ranked(nodes: readonly Node[], request: DestinationRequest, tasks: readonly Task[]): NodeInfo[] {
    const view = this.#view;
    const swarm = SwarmFacts.of(view);
    const infos = new Map(nodes.map((node) => [node.id, new NodeInfo(node, swarm)]));
    for (const info of infos.values()) {
      for (const task of view.task.where('node', info.id)) if (occupies(task)) info.set(task);
    }
    for (const operation of openOperations(view)) {
      const { fromNodeId, toNodeId } = operation;
      const names = volumeNamesOf(operation);
      const isOwn = fromNodeId === request.fromNodeId && names.includes(request.names[0] ?? '');
      const info = infos.get(toNodeId);
      if (isOwn || info === undefined) continue;
      for (const task of wantedTasks(view, this.#inventory, fromNodeId, names)) place(info, task);
    }
    const siblings = (info: NodeInfo): number => info.activeOf(tasks[0]?.serviceId ?? '');
    // A replica runs only where all its volumes are, and a user may have brought some back already.
    const replicas = volumesAt(this.#inventory, request.fromNodeId, request.names);
    const mates = this.#inventory
      .filter(({ name }) => !request.names.includes(name))
      .filter(({ taskKey }) => replicas.some((one) => one.taskKey === taskKey));
    const distance = ({ id }: NodeInfo): number => mates.filter((one) => one.nodeId !== id).length;
    const failed = failedTargets(view, request);
    const avoidance = ({ id }: NodeInfo): number => failed.lastIndexOf(id);
    return [...infos.values()].sort(
      (a, b) =>
        distance(a) - distance(b) ||
        avoidance(a) - avoidance(b) ||
        siblings(a) - siblings(b) ||
        a.activeCount - b.activeCount ||
        (a.id < b.id ? -1 : 1),
    );
  }

  #objection(
    info: NodeInfo,
    request: DestinationRequest,
    tasks: readonly Task[],
  ): string | undefined {
    const { node } = info;
    const state = readyFilter.lacks(info);
    if (state !== undefined) return `it is ${state}`;
    if (!runsShoald(node)) return 'it does not run Shoal';
    const reason =
      request.objection?.(node) ?? objectionInPlace(node) ?? this.#clash(node, request);
    if (reason !== undefined) return reason;
    for (const one of volumesAt(this.#inventory, request.fromNodeId, request.names)) {
      const apart = this.#folderApart(one, node, request);
      if (apart !== undefined) return apart;
      const { annotations, task } = one.service.spec ?? {};
      const unmet = unmetConstraint(task?.placement?.constraints ?? [], node);
      if (unmet === undefined) continue;
      return `it does not meet the constraint ${unmet}; if that only ties the service to its data, run "shoal service update --constraint-rm '${unmet}' ${annotations?.name}" first`;
    }
    const from = this.#view.node.get(request.fromNodeId);
    const [share] = tasks.flatMap((task) => missingShare(task, from, node) ?? []);
    if (share === undefined) return lackOf(info, tasks);
    return `it lacks volume ${share}, whose driver or options the service does not name: create it there first`;
  }

  /** A replica needs its volumes and its folders on one node, and only the volumes move. */
  #folderApart(
    { service, record }: ServiceVolume,
    to: Node,
    { needsLostFolders = false }: DestinationRequest,
  ): string | undefined {
    const task = nextTaskOf(service, record);
    const folder = folderOf(this.#view, task);
    const { name, labels } = service.spec?.annotations ?? {};
    if (!folder?.hasData || folder.nodeId === to.id || mayLeaveVolumes(task, labels))
      return undefined;
    if (!needsLostFolders && isLost(this.#view.node.get(folder.nodeId))) return undefined;
    return (
      `service ${name} keeps data in folder ${folder.name} of node ${folder.hostname}, which does ` +
      `not move; if the folder has no data, add its target to the label ${settings.volumesShared.name}`
    );
  }

  /** Volumes of one name on two nodes have different data, so neither may take the other's place. */
  #clash(node: Node, { names, fromNodeId, mayReplace }: DestinationRequest): string | undefined {
    for (const name of names) {
      if (this.#blocked.isOutdated(node, name)) return `it has yet to set its old ${name} aside`;
      const arriving = this.#blocked.arriving(node.id, name);
      if (arriving !== undefined && arriving.fromNodeId !== fromNodeId) {
        return `it is about to get another volume ${name}`;
      }
      const isTaken =
        reportedVolume(node, name) !== undefined ||
        volumesAt(this.#inventory, node.id, [name]).length > 0 ||
        // A task that is still pulling its image has not created its volume yet.
        volumeUsers(this.#view, node.id, [name]).length > 0;
      if (isTaken && mayReplace !== true) return `it has another volume ${name}`;
    }
    return undefined;
  }
}

/** Oldest first. The store does not know what such a node lacks, for example room on its disk. */
function failedTargets(view: ReadTx, { names, fromNodeId }: DestinationRequest): string[] {
  return volumeOperations
    .all(view)
    .filter((one) => one.phase === VolumeOperationPhase.FAILED && one.fromNodeId === fromNodeId)
    .filter((one) => volumeNamesOf(one).some((name) => names.includes(name)))
    .sort((a, b) => msOfTimestamp(a.endedAt) - msOfTimestamp(b.endedAt))
    .map(({ toNodeId }) => toNodeId);
}

/**
 * A share that a user has created on the old node, and that the task mounts only by its name. A node
 * without it would give the task an empty local volume.
 */
function missingShare(task: Task, from: Node | undefined, to: Node): string | undefined {
  return namesOn(task, lastingSources(task), from).find(
    (name) => !isBoundTo(from, name) && isBoundTo(to, name),
  );
}

/** Stands for a node that was removed. */
const elsewhere = { id: 'removed', description: undefined };

/** A task that is stopped on such a node could not start again. */
/** The source must write its fence, and start the tasks again if the operation fails. */
function objectionToLeaving(from: Node | undefined, tasks: readonly Task[]): string | undefined {
  const refusal = from?.status?.state === NodeStatusState.READY ? refusalOf(from) : undefined;
  const runs = tasks.some((task) => observedState(task) === TaskState.RUNNING);
  if (from === undefined || refusal === undefined || !runs) return undefined;
  return (
    `node ${hostnameOf(from)} could not start its task again after a failure (${refusal.summary}); ` +
    'free some space there first, or repair the disk'
  );
}

function objectionInPlace(node: Node): string | undefined {
  if (node.status?.state === NodeStatusState.DOWN) return 'it is down';
  const refusal = refusalOf(node);
  return refusal && `it takes no new tasks (${refusal.summary})`;
}

/** Why the node cannot run all of the tasks, apart from being paused or drained. Counts them in it. */
function lackOf(info: NodeInfo, tasks: readonly Task[]): string | undefined {
  for (const task of tasks) {
    const lack = new Pipeline(task, { mayStay: true }).objection(info, task);
    if (lack !== undefined) return lack;
    place(info, task);
  }
  return undefined;
}

function place(info: NodeInfo, task: Task): void {
  const status = task.status && { ...task.status, state: TaskState.ASSIGNED };
  info.set({ ...task, nodeId: info.id, status, assignedGenericResources: [] });
}
