/** Decides whether a group can leave Docker now, for `check`, `plan` and `move` alike. Pure. */
import { unlessInvalid } from '#lib/errors';
import { type Finding, withSubject } from '#services/daemon/takeover/finding';
import { blocks } from '#services/daemon/takeover/findings';
import type { NodeJson, TaskJson } from '#services/shared/api-types/cluster';
import { accepts } from '#services/shared/service-spec/placement';
import type { Group } from '../plan/types.ts';
import { hasHighSlot, hasVolumePerSlot, homesOf } from './homes.ts';
import { isMarked, replicasOf } from './parking.ts';
import { imageObstacles } from './replicas.ts';
import type { Survey } from './systems.ts';
import { isFinished, isLive, isWorking } from './tasks.ts';
import { hostnameIn, isReady, type Member, type View } from './view.ts';

export const joinRemedy = '"shoal takeover start" joins it, or prints the command for it';

/** The part of a survey that can be read without a takeover. */
export type Evidence = Pick<Survey, 'inventories' | 'silent' | 'blockersOf' | 'attachedNodesOf'>;

export function isDown({ Status }: NodeJson): boolean {
  return Status.State === 'down';
}

export function downRemedy({ ID, Spec, Description }: NodeJson): string {
  const name = Description.Hostname ?? ID;
  const demote = Spec.Role === 'manager' ? `\`docker node demote ${name}\` and ` : '';
  return `Start the node, or remove it with ${demote}\`docker node rm ${name}\``;
}

/** Docker orphans the tasks of a node that stays down, without having seen them end. */
function mayHaveContainer(task: TaskJson): boolean {
  return isLive(task) || task.Status.State === 'orphaned';
}

/** The nodes that take tasks of these services while they are up. */
function candidatesOf({ members, nodes }: View): NodeJson[] {
  const active = members.filter(
    (member) => !isFinished(member) && replicasOf(member.service.Spec) !== 0,
  );
  // A constraint that Shoal cannot read has a finding of its own.
  return nodes.filter((node) =>
    active.some(({ service }) => unlessInvalid(() => accepts(node, service.Spec))),
  );
}

/**
 * The nodes that have or could get containers of the group, or answer on its ports. A node that is
 * down gets none: Docker's services are parked by the time that it returns.
 */
export function nodesOf(group: Group, survey: Evidence, docker: View): string[] {
  const hasMeshPort = group.ports.some(({ mode }) => mode === 'ingress');
  const tasks = docker.members.flatMap((member) => member.tasks.filter(mayHaveContainer));
  const used = new Set([
    ...tasks.map(({ NodeID }) => NodeID),
    ...group.containers.map(({ nodeId }) => nodeId),
    ...survey.attachedNodesOf(group),
    ...candidatesOf(docker).flatMap((node) => (isDown(node) ? [] : node.ID)),
  ]);
  const matters = (node: NodeJson): boolean =>
    used.has(node.ID) || (hasMeshPort && node.Status.State === 'ready');
  return docker.nodes.filter(matters).map(({ ID }) => ID);
}

function nodeObstacles(
  group: Group,
  survey: Evidence,
  docker: View,
  shoalNodes: readonly NodeJson[] | undefined,
): Finding[] {
  const needed = new Set([
    ...nodesOf(group, survey, docker),
    // Shoal would start tasks there, also without the images and volumes of an Engine that is down.
    ...candidatesOf(docker).flatMap(({ ID }) => (isReady(shoalNodes ?? [], ID) ? ID : [])),
  ]);
  return docker.nodes.flatMap((node) => {
    if (!needed.has(node.ID)) return [];
    const subject = { kind: 'node', name: hostnameIn([node], node.ID) } as const;
    if (node.Status.State !== 'ready') {
      const problem = 'It is down in Docker, so it cannot tell what it runs';
      return blocks(subject, problem, downRemedy(node));
    }
    if (shoalNodes === undefined) return [];
    if (!isReady(shoalNodes, node.ID)) {
      return blocks(subject, 'It has not joined Shoal, or its shoald is down', joinRemedy);
    }
    if (survey.inventories.has(node.ID)) return [];
    const problem = `It does not answer: ${survey.silent.get(node.ID) ?? 'it was down just now'}`;
    return blocks(subject, problem, 'Make sure that its Engine and its shoald run, and try again');
  });
}

function* serviceObstacles(member: Member): Generator<Finding> {
  const { name, service } = member;
  const subject = { kind: 'service', name } as const;
  if (isMarked(service.Spec)) {
    const remedy = `Restore it with \`docker service rollback ${name}\`, or deploy it again`;
    yield blocks(subject, 'It has a spec that another takeover left in Docker', remedy);
  }
  const homes = hasVolumePerSlot(service.Spec) ? homesOf(member) : {};
  if (replicasOf(service.Spec) !== undefined && hasHighSlot(homes, service.Spec)) {
    const highest = Math.max(...Object.keys(homes).map(Number));
    const problem = `After an undo, Docker would give replica ${highest} another number and volume`;
    yield blocks(
      subject,
      problem,
      `Fill the gaps with \`docker service scale ${name}=${highest}\``,
    );
  }
}

/** `shoalNodes` is undefined before `start`, which lets the nodes join. */
export function obstacleFindings(
  group: Group,
  survey: Evidence,
  docker: View,
  shoalNodes: readonly NodeJson[] | undefined,
): Finding[] {
  return [
    ...survey.blockersOf(group),
    ...nodeObstacles(group, survey, docker, shoalNodes),
    ...docker.members.flatMap((member) => [...serviceObstacles(member)]),
    ...imageObstacles(docker, survey.inventories),
  ];
}

export function obstacleText(finding: Finding): string {
  const { Text, Remedy } = withSubject(finding);
  return `${Text}. ${Remedy}`;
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
