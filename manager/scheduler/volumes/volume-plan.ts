/**
 * Places the tasks of a group by their node-bound volumes. A replica goes to the node that has its
 * data, and waits if that node cannot run it or was removed. It goes elsewhere only if a user has
 * asked for that: by the label, or by abandoning or removing the volume.
 */
import {
  NodeRole,
  NodeStatusState,
  type Task,
  TaskState,
  type VolumePlace,
  VolumePlaceState,
} from '#proto/gen/swarm';
import { removalCommand } from '#proto/model/node/rejoin';
import { settings } from '#proto/model/settings/table';
import { isDrained } from '#proto/model/volumes/drain';
import { activityOf } from '#proto/model/volumes/holds';
import { namesOn } from '#proto/model/volumes/names';
import { nodeBoundSources } from '#proto/model/volumes/node-bound';
import { assign, type Decision } from '../decision.ts';
import { unmetConstraint } from '../filters/constraint.ts';
import { isActive, type NodeInfo } from '../node-info.ts';
import { Pipeline } from '../pipeline.ts';
import type { Homes } from './homes.ts';
import { standInsBeside } from './kept-room.ts';
import { homeOf, hostnameOf, type NodeLookup, volumesOf } from './places.ts';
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
  for (const { nodeId, name, hostname } of homes.recordOf(task).places) {
    const operation = homes.holds?.resting(nodeId, name);
    if (operation === undefined) continue;
    const where = `is on node ${hostname}, ${inOperation} ${activityOf(operation)}`;
    return { kind: 'explain', task, reason: `no suitable node (volume "${name}" ${where})` };
  }
  return undefined;
}

/** The filters for the node that has the replica's data. */
function pipelineAtHome(task: Task, { node }: NodeInfo, input: VolumeFinderInput): Pipeline {
  const { homes, pipeline } = input;
  if (!homes.mayStay(task, node)) return pipeline;
  return new Pipeline(task, { holds: homes.holds, mayStay: true });
}

/** Returns a seeker if no node has data of the replica, or if it may leave that behind. */
function returnHome(task: Task, input: VolumeFinderInput): Decision | Seeker {
  const { nodes, homes } = input;
  const nodeOf: NodeLookup = (id) => nodes.get(id)?.node;
  const volumes = volumesOf(task, homes.recordOf(task).places, nodeOf);
  const mayMove = homes.mayMove(task);
  const withData = volumes.flatMap((volume) => homeOf(volume, nodeOf) ?? []);
  const [held] = mayMove ? [] : withData.flatMap((one) => waitForMachine(task, one, input) ?? []);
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
    return wait(task, home, `but volume "${apart.name}" is on node ${hostnameOf(apart.info.node)}`);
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
    const remedy = `let the machine join again or, ${withoutData(name, hostname)}`;
    return former ? undefined : waiting(task, place, 'which was removed from the swarm', remedy);
  }
  const unmet = unmetConstraint(task.spec?.placement?.constraints ?? [], heir);
  const renamed = hostnameOf(heir) === hostname ? '' : ` (${hostnameOf(heir)})`;
  const lack = unmet === undefined ? '' : ` but does not meet the constraint ${unmet}`;
  const command = former
    ? removalCommand(nodeId, former.role === NodeRole.MANAGER)
    : `shoal volume use ${name} --node ${heir.id} --from ${nodeId}`;
  const reason = `which has joined again as node ${heir.id}${renamed}${lack}`;
  return waiting(task, place, reason, `to continue there, run "${command}"`);
}

const beingStopped = 'where the task that it replaces is still being stopped';
const inOperation = 'where it is being';

/** Assigns the task to the node with its volumes, or says why it waits for that node. */
function join(task: Task, found: Found, { pipeline, nodes }: VolumeFinderInput): Decision {
  const { info } = found;
  if (!pipeline.allows(info)) {
    return wait(task, found, pipeline.awaited(info, task) ?? 'which cannot run the task');
  }
  return isBeingLeft(info, task) ? wait(task, found, beingStopped) : assign(task, info, nodes);
}

function withoutData(name: string, hostname: string): string {
  const command = `shoal volume abandon ${name} --from ${hostname}`;
  return `to start without it, run "${command}" or set the label ${settings.volumesAway.name}=move`;
}

function waiting(
  task: Task,
  { name, hostname }: Pick<VolumePlace, 'name' | 'hostname'>,
  reason: string,
  remedy: string,
): Decision {
  const text = `no suitable node (volume "${name}" is on node ${hostname}, ${reason})`;
  const end = remedy && `: the task waits for its data; ${remedy}`;
  return { kind: 'explain', task, reason: `${text}${end}` };
}

function wait(task: Task, { info, name }: Found, reason: string): Decision {
  const hostname = hostnameOf(info.node);
  const isUp = info.node.status?.state === NodeStatusState.READY;
  const command = `shoal volume move ${name} --from ${hostname}`;
  const withData = isUp && isDrained(info.node) ? `to move it, run "${command}"; ` : '';
  const remedy = reason === beingStopped ? '' : `${withData}${withoutData(name, hostname)}`;
  return waiting(task, { name, hostname }, reason, remedy);
}

export interface AwaitedVolume {
  readonly reason: string;
  readonly name: string;
  /** The host name of the volume's node or, if it has none, its id. */
  readonly hostname: string;
  /** Whether the wait ends by itself. */
  readonly isBrief: boolean;
  /** Whether it ends with a move, backup or restore, which may take hours. */
  readonly isInOperation: boolean;
}

/** What `waiting` said about the task's volume; undefined if the task does not wait for one. */
export function awaitedVolume({ status }: Task): AwaitedVolume | undefined {
  const text = status?.err.replace(/\): the task waits for its data; .*/, ')') ?? '';
  const [, reason, name = '', hostname] =
    /^no suitable node \((volume "([^"]*)" is on node ([^,]*), .*)\)(?:; .*)?$/.exec(text) ?? [];
  if (reason === undefined || hostname === undefined) return undefined;
  return {
    reason,
    name,
    hostname,
    isBrief: reason.endsWith(beingStopped) || reason.includes(inOperation),
    isInOperation: reason.includes(inOperation),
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
    namesOn(one, nodeBoundSources(one.spec), info.node);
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
