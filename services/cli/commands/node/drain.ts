/** `shoal node drain`: moves the tasks and volumes off a node, and waits until it is empty. */

import { wasKilled } from '#proto/model/replacement';
import type { ServiceJson, TaskJson } from '#services/api-types/cluster';
import type { DrainedVolumeJson, DrainJson, OperationJson } from '#services/api-types/storage';
import { ApiError, filtersParameter, path } from '../../client.ts';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { failureText, isEnded, type Step, stepOf, successText } from '../../output/operations.ts';
import {
  type Follower,
  type FollowFlags,
  following,
  operationsPath,
  throwAll,
} from '../../wait/operations.ts';
import { beginMove } from '../volume/move.ts';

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
async function retryMoves(context: Context, drain: DrainJson): Promise<void> {
  const begun = new Set<string>();
  for (const { Name, Refusal } of drain.Volumes.filter(hasFailed)) {
    if (begun.has(Name) || Refusal !== undefined) continue;
    try {
      const { Volumes } = await beginMove(context, Name, { from: drain.NodeID });
      for (const volume of Volumes) begun.add(volume.Name);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      context.note(`WARNING: the move of ${Name} cannot be repeated: ${error.message}\n`);
    }
  }
}

function stepsOf(drain: DrainJson, open: readonly OperationJson[]): readonly Step[] {
  const { TasksLeft, Volumes, Hostname } = drain;
  const queued = Volumes.filter(isQueued).map(({ Name }) => ({
    key: Name,
    text: `move of ${Name} from ${Hostname}: waits for its turn`,
  }));
  const steps = [...open.map(stepOf), ...queued];
  const tasks = `${TasksLeft} ${TasksLeft === 1 ? 'task' : 'tasks'}`;
  return steps.length > 0 ? steps : [{ key: '', text: `${tasks} left on ${Hostname}` }];
}

interface Drained {
  readonly drain: DrainJson;
  readonly moved: readonly OperationJson[];
}

/** `earlier` has the operations that had ended before the command. */
async function awaitDrain(
  follower: Follower,
  nodeId: string,
  earlier: ReadonlySet<string>,
): Promise<Drained> {
  const moved = new Map<string, OperationJson>();
  for (;;) {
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
    const { Volumes, TasksLeft, NodeState } = drain;
    const mayMove = Volumes.some((each) => isQueued(each) || (each.Move && !isEnded(each.Move)));
    // A task whose volume stays may stay, too.
    const isStuck = Volumes.some((volume) => hasFailed(volume) || isBlocked(volume));
    const isOver = NodeState === 'down' || (!mayMove && (TasksLeft === 0 || isStuck));
    if (open.length === 0 && isOver) return { drain, moved: [...moved.values()] };
    follower.display.show(stepsOf(drain, open));
    await follower.pause();
  }
}

/** Notes the volumes that may stay, and returns an error for each that may not. */
function judgeRest(context: Context, { Volumes, Hostname, NodeState }: DrainJson): Error[] {
  const messages = Volumes.flatMap((volume) => {
    const { Name, Needed, Move, Refusal } = volume;
    if (Move?.Phase === 'failed') return [failureText(Move)];
    const reason = Refusal ?? (NodeState === 'down' ? 'the node is down' : undefined);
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
  return tasks.filter(({ Status }) => wasKilled(Status.Err));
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

async function drainNode(context: Context, name: string, flags: FollowFlags): Promise<void> {
  const client = context.client();
  const before = await client.get<OperationJson[]>(operationsPath);
  const earlier = new Set(before.filter(isEnded).map(({ ID }) => ID));
  const begun = await client.post<DrainJson>(routeOf(name));
  const { NodeID, Hostname, Volumes } = begun;
  const failedEarlier = Volumes.filter(({ Move }) => earlier.has(Move?.ID ?? ''));
  await retryMoves(context, { ...begun, Volumes: failedEarlier });
  if (flags.detach === true) return context.print(`${Hostname}\n`);
  const goesOn =
    `The drain goes on in the background: "shoal node drain ${Hostname}" waits again, and ` +
    `"shoal node update --availability active ${Hostname}" ends it.`;
  await following(context, flags, goesOn, async (follower) => {
    const killed = await killedTasks(follower, NodeID);
    const { drain, moved } = await awaitDrain(follower, NodeID, earlier);
    await warnOfKills(follower, NodeID, killed);
    const notRunning = await follower.awaitTasks(moved);
    follower.display.leave();
    const staying = judgeRest(context, drain);
    if (staying.length > 0) {
      const undo = `"shoal node update --availability active ${Hostname}"`;
      context.note(`Node ${Hostname} is not empty. It stays drained until you run ${undo}.\n`);
    }
    throwAll([...staying, ...notRunning]);
    const isDown = drain.NodeState === 'down';
    follower.print(
      `Node ${Hostname} is drained${isDown ? ', but down: its tasks may still run' : ''}`,
    );
  });
}

export function addDrain(
  node: ShoalCommand,
  context: Context,
  resolve: (name: string) => Promise<string>,
): void {
  node
    .command('drain')
    .summary('Move the tasks and volumes off a node')
    .description(
      'Move the tasks and the volumes of services off a node, and wait until it is empty. A task ' +
        'runs until its volumes are copied. Run the command again to repeat moves that have failed.',
    )
    .argument('<node>', 'ID or hostname, or "self" for this node')
    .option('-d, --detach', 'Do not wait for the node to become empty')
    .option('-q, --quiet', 'Suppress progress output')
    .examples('shoal node drain worker1')
    .action(async (name: string, flags: FollowFlags) =>
      drainNode(context, await resolve(name), flags),
    );
}
