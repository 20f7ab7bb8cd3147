/** A host leaves the swarm and joins it again, with the steps that the manual and errors advise. */
import type { Random } from '#lib/random';
import { NodeRole } from '#proto/gen/swarm';
import { pick } from '../../../world/world.ts';
import type { SimCluster } from '../../cluster.ts';
import { joinSwarm, joinTokenOf, type RoleName } from '../../form.ts';
import type { SimHost } from '../../host.ts';
import { infoOf, remnantOf } from './host-facts.ts';
import { removeNode } from './node-commands.ts';
import { insist } from './patience.ts';

const leftRule = 'a node that has left has nothing of the swarm';

function stateOf(host: SimHost): string {
  const info = infoOf(host);
  return `${host.name} is ${info === undefined ? 'away' : `${info.state} ${info.error}`}`;
}

/** The caller makes sure that the swarm can do without this node, so `--force` is safe. */
export async function leaveSwarm(cluster: SimCluster, host: SimHost): Promise<void> {
  let force = false;
  let hasLeft = false;
  const follow = (advice: string): void => {
    // The operator does not accept containers that stay behind.
    if (advice.includes('--force')) force = !advice.includes('has not finished leaving');
  };
  const problem = (): string | undefined => (hasLeft ? undefined : stateOf(host));
  await insist(cluster, 'a node can leave', problem, async () => {
    follow(infoOf(host)?.error ?? '');
    const what = `swarm leave ${force ? '--force ' : ''}on ${host.name}`;
    const { error } = await cluster.attempt(what, () => host.call((swarm) => swarm.leave(force)));
    follow(error?.message ?? '');
    if (error?.code === 'unknown') cluster.count('leaves interrupted');
    hasLeft = error === undefined || error.message === 'This node is not part of a swarm';
  });
  checkLeft(cluster, host);
}

/** Holds from the answer to `swarm leave` until the next `swarm join`, also after a power cut. */
export function checkLeft(cluster: SimCluster, host: SimHost): void {
  const remnant = remnantOf(host);
  if (remnant !== undefined) cluster.fail(leftRule, `${host.name} has ${remnant}`);
}

export function managerHosts(cluster: SimCluster): SimHost[] {
  const managers = cluster.view.node.all().filter(({ role }) => role === NodeRole.MANAGER);
  return managers.flatMap(({ id }) => cluster.hostOf(id) ?? []);
}

export async function joinThrough(
  cluster: SimCluster,
  random: Random,
  host: SimHost,
  token: string,
  as: string,
): Promise<boolean> {
  const others = managerHosts(cluster).filter((other) => other !== host);
  const through = pick(random, others);
  const what = `swarm join on ${host.name} ${as}, through ${through.name}`;
  const { error } = await cluster.attempt(what, () => joinSwarm(host, token, through));
  if (error?.code === 'unknown') cluster.count('joins interrupted');
  return error === undefined;
}

function checkJoined(cluster: SimCluster, host: SimHost, role: RoleName): void {
  // The daemon may have died since it answered.
  if (host.nodeId === '') return;
  const stored = cluster.view.node.get(host.nodeId)?.role;
  const members = host.daemon?.manager?.raft.status().members ?? [];
  const votes = members.some(({ nodeId, learner }) => nodeId === host.nodeId && !learner);
  const isManager = role === 'manager';
  if (stored === (isManager ? NodeRole.MANAGER : NodeRole.WORKER) && votes === isManager) return;
  cluster.fail('a node that has joined has the role of its token', `${host.name} is not a ${role}`);
}

/** A join that fails late goes on in the background, and `info` then shows a node id. */
export async function joinAgain(
  cluster: SimCluster,
  random: Random,
  host: SimHost,
  role: RoleName,
): Promise<void> {
  const problem = (): string | undefined => {
    const info = infoOf(host);
    return info?.state === 'active' && info.error === '' ? undefined : stateOf(host);
  };
  await insist(cluster, 'a node can join', problem, async () => {
    const info = infoOf(host);
    if (info?.state === 'error' && info.nodeId === '') await leaveSwarm(cluster, host);
    if (infoOf(host)?.state !== 'inactive') return;
    const token = joinTokenOf(cluster, role);
    if (await joinThrough(cluster, random, host, token, `as a ${role}`)) {
      checkJoined(cluster, host, role);
    }
  });
  cluster.count(`joins as a ${role}`);
}

/** Removes the entries that failed joins have left. The leader would do so after an hour. */
export async function removeUnseen(cluster: SimCluster, random: Random): Promise<void> {
  for (const { id, description } of cluster.view.node.all()) {
    if (description !== undefined || cluster.hostOf(id) !== undefined) continue;
    await removeNode(cluster, random, { nodeId: id, name: `${id}, left by a join` }, false);
  }
}
