/** Decides whether a group can leave Docker now. Each obstacle is a sentence with its remedy. Pure. */
import type { NodeJson } from '#services/api-types/cluster';
import type { Group } from '../plan/types.ts';
import { hasHighSlot, hasVolumePerSlot, homesOf } from './homes.ts';
import { isMarked, replicasOf } from './parking.ts';
import { accepts } from './placement.ts';
import type { Survey } from './systems.ts';
import { isFinished, isLive, isWorking } from './tasks.ts';
import { hostnameIn, isReady, type Member, type View } from './view.ts';

export const joinRemedy = '"shoal takeover start" joins it, or prints the command for it';

/** The nodes that have or could get containers of the group, or answer on its ports. */
export function nodesOf(group: Group, survey: Survey, docker: View): string[] {
  const active = docker.members.filter(
    (member) => !isFinished(member) && replicasOf(member.service.Spec) !== 0,
  );
  const hasMeshPort = group.ports.some(({ mode }) => mode === 'ingress');
  const used = new Set([
    ...docker.members.flatMap(({ tasks }) => tasks.filter(isLive).map(({ NodeID }) => NodeID)),
    ...group.containers.map(({ nodeId }) => nodeId),
    ...survey.attachedNodesOf(group),
  ]);
  const matters = (node: NodeJson): boolean =>
    used.has(node.ID) ||
    (hasMeshPort && node.Status.State === 'ready') ||
    active.some(({ service }) => accepts(node, service.Spec));
  return docker.nodes.filter(matters).map(({ ID }) => ID);
}

function nodeObstacle(
  nodeId: string,
  survey: Survey,
  docker: View,
  shoalNodes: readonly NodeJson[],
): string[] {
  const name = hostnameIn(docker.nodes, nodeId);
  if (!isReady(docker.nodes, nodeId)) {
    return [`node ${name} is down in Docker: start it, or remove it with "docker node rm ${name}"`];
  }
  if (!isReady(shoalNodes, nodeId)) {
    return [`node ${name} has not joined Shoal, or its shoald is down: ${joinRemedy}`];
  }
  if (survey.inventories.has(nodeId)) return [];
  return [`node ${name} does not answer: ${survey.silent.get(nodeId) ?? 'try again'}`];
}

function serviceObstacles(member: Member): string[] {
  const { name, service } = member;
  const found: string[] = [];
  if (isMarked(service.Spec)) {
    const remedy = `restore it with "docker service rollback ${name}", or deploy it again`;
    found.push(`service ${name} has a spec that another takeover left in Docker: ${remedy}`);
  }
  const homes = hasVolumePerSlot(service.Spec) ? homesOf(member) : {};
  if (replicasOf(service.Spec) !== undefined && hasHighSlot(homes, service.Spec)) {
    const highest = Math.max(...Object.keys(homes).map(Number));
    const what = `after an undo, Docker would give replica ${highest} of service ${name} another number and volume`;
    found.push(`${what}: fill the gaps with "docker service scale ${name}=${highest}"`);
  }
  return found;
}

export function obstaclesOf(
  group: Group,
  survey: Survey,
  docker: View,
  shoalNodes: readonly NodeJson[],
): string[] {
  const blockers = survey.blockersOf(group).map(({ kind, name, node, problem, remedy }) => {
    const subject = [kind, name, node && `on ${node}`].filter(Boolean).join(' ');
    return `${subject}: ${problem}. ${remedy}`;
  });
  return [
    ...blockers,
    ...nodesOf(group, survey, docker).flatMap((id) => nodeObstacle(id, survey, docker, shoalNodes)),
    ...docker.members.flatMap(serviceObstacles),
  ];
}

/** Names the first job or update that a move must not interrupt. */
export function workInProgress(members: readonly Member[]): string | undefined {
  for (const member of members) {
    if (isWorking(member)) return `job ${member.name} is running in Docker`;
    if (['updating', 'rollback_started'].includes(member.service.UpdateStatus?.State ?? '')) {
      return `service ${member.name} is being updated in Docker`;
    }
  }
  return undefined;
}
