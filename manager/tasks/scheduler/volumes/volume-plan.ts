/**
 * Places the tasks of a group by their node-bound volumes. A replica goes to the node that has its
 * data, and waits if that node cannot run it or was removed. It goes elsewhere only if a user has
 * asked for that: by the label, or by abandoning or removing the volume.
 */
import { shellWord } from '#lib/text/shell-quote';
import type { Homes } from '#manager/state/places/homes';
import { homeOf, type NodeLookup, volumesOf } from '#manager/state/places/places';
import { unmetConstraint } from '#model/base/constraint';
import { hostnameOf } from '#model/node/basics';
import { isActive } from '#model/node/occupancy';
import { removalCommand } from '#model/node/rejoin';
import { type Reason, volumeText } from '#model/reasons/sentences';
import { reasonOf } from '#model/reasons/task';
import { settings } from '#model/settings/table';
import { recoveryPolicyOf } from '#model/volumes/away';
import { activityOf } from '#model/volumes/blocked';
import { isDrained } from '#model/volumes/drain';
import { dataPathsOf } from '#model/volumes/local-data';
import { namesOn } from '#model/volumes/names';
import { nodeBoundSources } from '#model/volumes/node-bound';
import {
  NodeRole,
  NodeStatusState,
  ServiceSpec,
  type Task,
  TaskState,
  type VolumePlace,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { assign, type Decision } from '../decision.ts';
import type { NodeInfo } from '../node-info.ts';
import { Pipeline } from '../pipeline.ts';
import { standInsBeside } from './kept-room.ts';
import { type Found, type Seeker, VolumeFinder, type VolumeFinderInput } from './volume-finder.ts';
import { volumeOn } from './volume-index.ts';

/** `planFree` places the tasks that may run on any node. */
export function planByVolumes(
  tasks: readonly Task[],
  input: VolumeFinderInput,
  planFree: (tasks: readonly Task[]) => Decision[],
): Decision[] {
  const decisions: Decision[] = [];
  const seekers: Seeker[] = [];
  for (const task of tasks) {
    const outcome = waitForOperation(task, input.homes) ?? returnHome(task, input);
    if ('kind' in outcome) decisions.push(outcome);
    else seekers.push(outcome);
  }
  const [first] = seekers;
  if (first === undefined) return decisions;
  const standIns = standInsBeside(first.task, tasks, decisions, input.nodes);
  for (const standIn of standIns) returnHome(standIn, input);
  const finder = new VolumeFinder(input);
  const free: Task[] = [];
  for (const seeker of seekers) {
    const found = finder.find(seeker);
    if (found === undefined) free.push(seeker.task);
    else decisions.push(join(seeker.task, found, input));
  }
  const all = [...decisions, ...planFree(free)];
  for (const { id } of standIns) input.nodes.deleteTask(id);
  return all;
}

/** Holds a task whose volumes must rest, even if it may leave them otherwise. */
export function waitForOperation(task: Task, homes: Homes): Decision | undefined {
  for (const place of homes.recordOf(task).places) {
    const operation = homes.blocked?.resting(place.nodeId, place.name);
    if (operation === undefined) continue;
    const obstacle = `where it is being ${activityOf(operation)}`;
    return waiting(task, place, { code: 'volume-in-operation', obstacle });
  }
  return undefined;
}

/** The filters for the node that has the replica's data. */
export function pipelineAtHome(task: Task, { node }: NodeInfo, input: VolumeFinderInput): Pipeline {
  const { homes, pipeline } = input;
  if (!homes.mayStay(task, node)) return pipeline;
  return new Pipeline(task, { blocked: homes.blocked, mayStay: true });
}

/** Returns a seeker if no node has data of the replica, or if it may leave that behind. */
function returnHome(task: Task, input: VolumeFinderInput): Decision | Seeker {
  const { nodes, homes } = input;
  const nodeOf: NodeLookup = (id) => nodes.get(id)?.node;
  const volumes = volumesOf(task, homes.recordOf(task).places, nodeOf);
  const mayMove = homes.mayMove(task);
  const withData = volumes.flatMap((volume) => homeOf(volume, nodeOf) ?? []);
  const [held] = withData.flatMap(
    (one) =>
      waitForMoved(task, one, homes) ??
      (mayMove ? undefined : waitForMachine(task, one, input)) ??
      [],
  );
  if (held !== undefined) return held;
  const tied = withData.flatMap((place): Found[] => {
    const info = nodes.get(place.nodeId);
    if (info === undefined) return [];
    const leaves = mayMove && !pipelineAtHome(task, info, input).allows(info);
    return leaves ? [] : [{ info, name: place.name }];
  });
  const counts = new Map<NodeInfo, number>();
  for (const { info } of tied) counts.set(info, (counts.get(info) ?? 0) + 1);
  const most = Math.max(...counts.values());
  const home = tied.find(({ info }) => counts.get(info) === most);
  if (home !== undefined) {
    const apart = tied.find(({ info, name }) => info !== home.info && !volumeOn(home.info, name));
    const pipeline = pipelineAtHome(task, home.info, input);
    if (apart === undefined || mayMove) return join(task, home, { ...input, pipeline });
    const obstacle = `but volume "${apart.name}" is on node ${hostnameOf(apart.info.node)}`;
    return wait(task, home, obstacle, homes);
  }
  // The replica has left each of these nodes, or has written nothing there.
  const places = volumes.flatMap(({ places }) => places);
  const isPassed = ({ state }: VolumePlace): boolean => state !== VolumePlaceState.REMOVED;
  const passed = new Set(places.filter(isPassed).map(({ nodeId }) => nodeId));
  return {
    task,
    hasPast: places.some(({ state }) => state !== VolumePlaceState.UNUSED),
    waitsFor: (nodeId) => !mayMove && !passed.has(nodeId),
  };
}

/** Holds a task whose volume has left its node in a state that the managers have lost. */
function waitForMoved(task: Task, place: VolumePlace, homes: Homes): Decision | undefined {
  const to = homes.movedTo(place);
  if (to === undefined) return undefined;
  const obstacle = `but was moved to node ${hostnameOf(to)}, which has the newest data`;
  const command = `shoal volume use ${place.name} --node ${hostnameOf(to)} --from ${place.hostname}`;
  const detail = `to continue there, run "${command}"`;
  return waiting(task, place, { code: 'volume-away', obstacle, detail });
}

/** Holds a task whose node was removed, or is down while its machine has joined again. */
function waitForMachine(
  task: Task,
  place: VolumePlace,
  { nodes, homes }: VolumeFinderInput,
): Decision | undefined {
  const { name, nodeId, hostname } = place;
  const former = nodes.get(nodeId)?.node;
  if (former !== undefined && former.status?.state !== NodeStatusState.DOWN) return undefined;
  const heir = homes.heirOf(place);
  if (heir === undefined) {
    if (former !== undefined) return undefined;
    const obstacle = 'which was removed from the swarm';
    const backup = fromBackup(homes, nodeId, name);
    const detail = `let the machine join again${backup ? `; ${backup}` : ' or, '}${withoutData(name, hostname)}`;
    return waiting(task, place, { code: 'volume-away', obstacle, detail });
  }
  const unmet = unmetConstraint(task.spec?.placement?.constraints ?? [], heir);
  const renamed = hostnameOf(heir) === hostname ? '' : ` (${hostnameOf(heir)})`;
  const lack = unmet === undefined ? '' : ` but does not meet the constraint ${unmet}`;
  const command = former
    ? removalCommand(nodeId, former.role === NodeRole.MANAGER)
    : `shoal volume use ${name} --node ${heir.id} --from ${nodeId}`;
  const obstacle = `which has joined again as node ${heir.id}${renamed}${lack}`;
  const detail = `to continue there, run "${command}"`;
  return waiting(task, place, { code: 'volume-away', obstacle, detail });
}

/** Assigns the task to the node with its volumes, or says why it waits for that node. */
export function join(
  task: Task,
  found: Found,
  { pipeline, nodes, homes }: VolumeFinderInput,
): Decision {
  const { info } = found;
  if (!pipeline.allows(info)) {
    return wait(task, found, pipeline.awaited(info, task) ?? 'which cannot run the task', homes);
  }
  if (!isBeingLeft(info, task)) return assign(task, info, nodes);
  const place = { name: found.name, nodeId: info.id, hostname: hostnameOf(info.node) };
  const obstacle = 'where the task that it replaces is still being stopped';
  return waiting(task, place, { code: 'volume-in-use', obstacle });
}

/** The reasons of tasks name the source of a bind mount in place of a volume. */
export function isFolder(name: string): boolean {
  return name.startsWith('/');
}

/** Empty without a backup. It must come before the advice that gives up the data. */
export function fromBackup(homes: Homes, nodeId: string, name: string): string {
  const advice = homes.recoveryAdvice?.(nodeId, name);
  return advice === undefined ? '' : `if the node is gone for good, ${advice}; `;
}

export function withoutData(name: string, hostname: string): string {
  const command = `shoal volume abandon ${shellWord(name)} --from ${hostname}`;
  return `to start without the data, run "${command}" or set the label ${settings.volumesAway.name}=move`;
}

/** Shoal copies no folder, so the user does. */
export function withCopy(folder: string, hostname: string, to = 'NODE'): string {
  const command = `shoal volume use ${shellWord(folder)} --node ${to} --from ${hostname}`;
  return `to continue with a copy of the folder, run "${command}"`;
}

export function waiting(
  task: Task,
  { name, nodeId, hostname }: Pick<VolumePlace, 'name' | 'nodeId' | 'hostname'>,
  reason: Reason,
): Decision {
  return { kind: 'explain', task, reason: { ...reason, volume: name, nodeId, hostname } };
}

function wait(task: Task, { info, name }: Found, obstacle: string, homes: Homes): Decision {
  const hostname = hostnameOf(info.node);
  const isUp = info.node.status?.state === NodeStatusState.READY;
  const command = `shoal volume move ${name} --from ${hostname}`;
  const explain = `"shoal service explain ${task.serviceAnnotations?.name}" says how to keep it; `;
  const keep = isDrained(info.node) ? `to move it, run "${command}"; ` : explain;
  const withData = isFolder(name) ? `${withCopy(name, hostname)}; ` : isUp ? keep : '';
  const spec = ServiceSpec.create({ annotations: task.serviceAnnotations, task: task.spec });
  const recovery =
    !isUp && recoveryPolicyOf(spec) ? '"shoal status" says when it is recovered by itself; ' : '';
  const backup = isUp ? '' : fromBackup(homes, info.id, name);
  const detail = `${recovery}${backup}${withData}${withoutData(name, hostname)}`;
  const place = { name, nodeId: info.id, hostname };
  return waiting(task, place, { code: 'volume-away', obstacle, detail });
}

/** Whether its volumes let a task with this reason run on the node, once that has room. */
export function volumesAllow({ code, volume, nodeId }: Reason, { id }: NodeInfo): boolean {
  return volume === undefined || (code === 'volume-away' && nodeId === id);
}

export interface AwaitedVolume {
  readonly reason: string;
  readonly name: string;
  readonly nodeId: string;
  /** The host name of the volume's node or, if it has none, its id. */
  readonly hostname: string;
  /** Whether the wait ends by itself. */
  readonly isBrief: boolean;
  /** Whether it ends with a move, backup or restore, which may take hours. */
  readonly isInOperation: boolean;
}

/** What `waiting` said about the task's volume; undefined if the task does not wait for one. */
export function awaitedVolume(task: Task): AwaitedVolume | undefined {
  const reason = reasonOf(task);
  if (!reason?.volume) return undefined;
  const { code, volume, nodeId = '', hostname = '' } = reason;
  return {
    reason: volumeText(reason),
    name: volume,
    nodeId,
    hostname,
    isBrief: code !== 'volume-away',
    isInOperation: code === 'volume-in-operation',
  };
}

/**
 * Whether the task would start beside its predecessor, with the same data. That can happen on a node
 * that was lost and has returned, and after a service was removed and created again. In updates, the
 * orchestrator holds the new task in READY.
 */
function isBeingLeft(info: NodeInfo, task: Task): boolean {
  if (task.desiredState <= TaskState.READY) return false;
  const namesOf = (one: Task): readonly string[] =>
    namesOn(one, [...nodeBoundSources(one.spec), ...dataPathsOf(one.spec, undefined)], info.node);
  const names = namesOf(task);
  const isPredecessor = (other: Task): boolean => {
    if (other.serviceId === task.serviceId) return other.slot === task.slot;
    // Which replica of the former service had the volume does not matter.
    if (other.serviceAnnotations?.name !== task.serviceAnnotations?.name) return false;
    return namesOf(other).some((name) => names.includes(name));
  };
  for (const other of info.tasks()) if (!isActive(other) && isPredecessor(other)) return true;
  return false;
}
