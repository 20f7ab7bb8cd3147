/** Moves the tasks and volumes off a node, and waits until they run elsewhere. */

import { warningText } from '#lib/text/warning';
import { settings } from '#model/settings/table';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type {
  DrainedVolumeJson,
  DrainJson,
  OperationJson,
} from '#services/shared/api-types/volume-operations';
import { ApiError, filtersParameter, path } from '#services/shared/client/api';
import type { UserContext } from '#services/workflows/context/context';
import { passGate } from '#services/workflows/deploy/gate';
import { codeOf } from '#services/workflows/deploy/wait/reasons';
import {
  beginMove,
  type Follower,
  type FollowFlags,
  following,
  operationsPath,
  throwAll,
} from '#services/workflows/volume-operations/follow';
import {
  failureText,
  isEnded,
  type Step,
  stepOf,
  successText,
} from '#services/workflows/volume-operations/text';
import { LeavingTasks } from './leaving-tasks.ts';
import { leftFiles } from './left-files.ts';
import { saveSpec } from './save-spec.ts';

/** Longer than usual grace periods, and the two minutes that a failing replacement gets. */
const stopWaitMsMax = 15 * 60_000;

export interface DrainFlags extends FollowFlags {
  /** No volume moves, and the tasks that use one keep running on the node. */
  readonly keepVolumes?: boolean;
  /** The tasks that are left at the end of the drain stop. */
  readonly stopTasks?: boolean;
  /** The caller stops the replicas with data in a folder, at a later time. */
  readonly keepsTied?: boolean;
  readonly yes?: boolean;
}

function routeOf(node: string): string {
  return path`/shoal/v1/nodes/${node}/drain`;
}

function hasFailed({ Move }: DrainedVolumeJson): boolean {
  return Move?.Phase === 'failed';
}

function isQueued({ Move, Refusal }: DrainedVolumeJson): boolean {
  return Move === undefined && Refusal === undefined;
}

function isBlocked({ Needed, Refusal }: DrainedVolumeJson): boolean {
  return Needed && Refusal !== undefined;
}

/** The leader does not repeat a move that has failed in this drain. */
async function retryMoves(context: UserContext, drain: DrainJson): Promise<void> {
  const begun = new Set<string>();
  for (const { Name, Refusal } of drain.Volumes.filter(hasFailed)) {
    if (begun.has(Name) || Refusal !== undefined) continue;
    try {
      const { Volumes } = await beginMove(context, Name, { from: drain.NodeID });
      for (const volume of Volumes) begun.add(volume.Name);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      context.note(warningText(`the move of ${Name} cannot be repeated: ${error.message}`));
    }
  }
}

function tasksText(count: number): string {
  return `${count} ${count === 1 ? 'task' : 'tasks'}`;
}

function stepsOf(
  drain: DrainJson,
  open: readonly OperationJson[],
  leaving: LeavingTasks,
): readonly Step[] {
  const { TasksLeft, Volumes, Hostname } = drain;
  const queued = Volumes.filter(isQueued).map(({ Name }) => ({
    key: Name,
    text: `move of ${Name} from ${Hostname}: waits for its turn`,
  }));
  const steps = [...open.map(stepOf), ...queued, ...leaving.steps];
  return steps.length > 0
    ? steps
    : [{ key: '', text: `${tasksText(TasksLeft)} left on ${Hostname}` }];
}

interface Drained {
  readonly drain: DrainJson;
  readonly moved: readonly OperationJson[];
}

/** `earlier` has the operations that had ended before the command. */
function awaitDrain(
  follower: Follower,
  nodeId: string,
  earlier: ReadonlySet<string>,
  leaving: LeavingTasks,
): Promise<Drained> {
  const moved = new Map<string, OperationJson>();
  return follower.until(async () => {
    // In this order, a volume that has just left the node is seen with its open move.
    const drain = await follower.read<DrainJson>(routeOf(nodeId));
    const moves = (await follower.read<OperationJson[]>(operationsPath)).filter(
      ({ ID, Kind, From }) => Kind === 'move' && From.NodeID === nodeId && !earlier.has(ID),
    );
    for (const move of moves.filter(({ ID, Phase }) => Phase === 'succeeded' && !moved.has(ID))) {
      moved.set(move.ID, move);
      follower.print(successText(move));
    }
    const open = moves.filter((move) => !isEnded(move));
    const { Volumes, TasksLeft, TasksKept = 0, NodeState, Hostname } = drain;
    leaving.follow(drain);
    const mayMove = Volumes.some((each) => isQueued(each) || (each.Move && !isEnded(each.Move)));
    // A task whose volume stays may stay, too.
    const isStuck =
      Volumes.some((volume) => hasFailed(volume) || isBlocked(volume)) ||
      leaving.staying(Hostname).length > 0;
    const isAtRest = !mayMove && !leaving.isUnderWay;
    const isOver = NodeState === 'down' || (isAtRest && (TasksLeft === TasksKept || isStuck));
    if (open.length === 0 && isOver) return { drain, moved: [...moved.values()] };
    return follower.waitingFor(stepsOf(drain, open, leaving));
  });
}

/** Notes the volumes that may stay, and returns an error for each that may not. */
function judgeRest(context: UserContext, { Volumes, Hostname, NodeState }: DrainJson): Error[] {
  const messages = Volumes.flatMap((volume) => {
    const { Name, Needed, Move, Refusal } = volume;
    if (Move?.Phase === 'failed') return [failureText(Move)];
    const why = Refusal ?? (NodeState === 'down' ? 'the node is down' : undefined);
    const reason = why?.replace(`volume ${Name} cannot change the node: `, '');
    if (reason === undefined) return [];
    const stays = `volume ${Name} stays on node ${Hostname}`;
    if (Needed) return [`${stays}, and a task needs it: ${reason}`];
    context.note(`Note: ${stays}: ${reason}\n`);
    return [];
  });
  return [...new Set(messages)].map((message) => new Error(message));
}

async function killedTasks(follower: Follower, nodeId: string): Promise<TaskJson[]> {
  const tasks = await follower.read<TaskJson[]>('/tasks', {
    filters: filtersParameter([`node=${nodeId}`]),
  });
  return tasks.filter((task) => codeOf(task) === 'killed');
}

/** `earlier` has the tasks that were killed before the drain. */
async function warnOfKills(
  follower: Follower,
  nodeId: string,
  earlier: readonly TaskJson[],
): Promise<void> {
  const known = new Set(earlier.map(({ ID }) => ID));
  const killed = (await killedTasks(follower, nodeId)).filter(({ ID }) => !known.has(ID));
  const services = killed.length === 0 ? [] : await follower.read<ServiceJson[]>('/services');
  for (const { ServiceID, Slot = nodeId, Status } of killed) {
    const name = services.find(({ ID }) => ID === ServiceID)?.Spec.Name ?? ServiceID;
    follower.warnOfKill(`${name}.${Slot}`, Status.Err ?? '');
  }
}

function drainedText({ Hostname, NodeState, TasksKept = 0 }: DrainJson): string {
  const drained = `Node ${Hostname} is drained`;
  if (NodeState === 'down') return `${drained}, but down: its tasks may still run`;
  return TasksKept === 0
    ? drained
    : `${drained}, and keeps its volumes with ${tasksText(TasksKept)}`;
}

/** Goes on as a plain drain, which stops tasks without a replacement, and waits for that. */
async function stopRest(
  context: UserContext,
  follower: Follower,
  nodeId: string,
): Promise<DrainJson> {
  const node = await follower.read<NodeJson>(path`/nodes/${nodeId}`);
  const Labels = { ...node.Spec.Labels, [settings.volumesDrain.name]: 'wait' };
  await saveSpec(context.client(), node, { ...node.Spec, Labels });
  return follower.until(async () => {
    const drain = await follower.read<DrainJson>(routeOf(nodeId));
    if (drain.TasksLeft === 0 || drain.NodeState === 'down') return drain;
    const left = `${tasksText(drain.TasksLeft)} on ${drain.Hostname}`;
    return follower.waitingFor(
      [{ key: '', text: `stopping ${left}` }],
      `${left} did not stop: see "shoal node ps ${drain.Hostname}"`,
    );
  }, stopWaitMsMax);
}

function notEmptyText(hostname: string, { keepVolumes }: DrainFlags, hasData: boolean): string {
  const undo = `"shoal node update --availability active ${hostname}"`;
  const keep = keepVolumes === true || hasData ? ' --keep-volumes' : '';
  const force = `"shoal node drain${keep} --stop-tasks ${hostname}"`;
  return (
    `Node ${hostname} is not empty. It stays drained until you run ${undo}.\n` +
    `To stop its tasks anyway${keep && ', and leave their data there'}, run ${force}.\n`
  );
}

/** Throws if a task or a needed volume cannot leave. The node then stays drained. */
export async function drainNode(
  context: UserContext,
  name: string,
  flags: DrainFlags,
): Promise<void> {
  const client = context.client();
  const left = await leftFiles(client, name, flags.keepVolumes === true ? 'keep' : 'move');
  await passGate(context, flags, left);
  const before = await client.get<OperationJson[]>(operationsPath);
  const earlier = new Set(before.filter(isEnded).map(({ ID }) => ID));
  const begun = await client.post<DrainJson>(
    `${routeOf(name)}${flags.keepVolumes === true ? '/keep-volumes' : ''}`,
  );
  const { NodeID, Hostname, Volumes } = begun;
  const failedEarlier = Volumes.filter(({ Move }) => earlier.has(Move?.ID ?? ''));
  await retryMoves(context, { ...begun, Volumes: failedEarlier });
  if (flags.detach === true) return context.print(`${Hostname}\n`);
  const goesOn =
    `The drain goes on in the background: "shoal node drain ${Hostname}" waits again, and ` +
    `"shoal node update --availability active ${Hostname}" ends it.`;
  await following(context, flags, goesOn, async (follower) => {
    const killed = await killedTasks(follower, NodeID);
    const leaving = new LeavingTasks(context);
    leaving.follow(begun);
    const { drain, moved } = await awaitDrain(follower, NodeID, earlier, leaving);
    // The user has agreed that the replicas with data in a folder stop. They do so last.
    const isOnlyFolders = leaving.areAllTied && !drain.Volumes.some(({ Needed }) => Needed);
    const stops = drain.TasksLeft > 0 && (flags.stopTasks || (isOnlyFolders && !flags.keepsTied));
    const last = stops ? await stopRest(context, follower, NodeID) : drain;
    await warnOfKills(follower, NodeID, killed);
    const notRunning = await follower.awaitTasks(moved);
    const notReplaced = await leaving.awaitReplacements(follower, NodeID);
    follower.display.leave();
    for (const { Name, Problem, Folder } of stops ? (drain.Leaving ?? []) : []) {
      const why = Folder ? `it waits for folder ${Folder} of node ${Hostname}` : Problem;
      context.note(warningText(`task ${Name} has no replacement${why ? `: ${why}` : ''}`));
    }
    const volumes = judgeRest(context, drain);
    const staying = [...volumes, ...(stops || isOnlyFolders ? [] : leaving.staying(Hostname))];
    if (staying.length > 0) context.note(notEmptyText(Hostname, flags, volumes.length > 0));
    throwAll([...staying, ...notRunning, ...notReplaced]);
    follower.print(drainedText(last));
  });
}
