/** Makes the record of a group that is about to leave Docker. Changes nothing. */

import type { PublishedPort } from '#services/daemon/takeover/steps';
import { isJob } from '#services/workflows/deploy/wait/convergence';
import type { Group } from '../plan/types.ts';
import type { Baseline, GroupRecord } from '../record.ts';
import { portsOn, portText } from './compare.ts';
import { tieOf } from './former-nodes.ts';
import { boundSources, homesOf } from './homes.ts';
import { nodesOf } from './obstacles.ts';
import { replicasOf } from './parking.ts';
import type { Survey, Systems } from './systems.ts';
import { isFinished, runningCount } from './tasks.ts';
import type { Member, View } from './view.ts';
import { forEach } from './waiting.ts';

/** A spec does not show that a volume which was created beforehand is a network share. */
function hasBoundVolume({ service }: Member, survey: Survey): boolean {
  if (replicasOf(service.Spec) === undefined) return false;
  const volumes = [...survey.inventories.values()].flatMap((inventory) => inventory.volumes);
  return boundSources(service.Spec).some((source) => {
    const known = volumes.filter(({ name }) => name === source);
    return known.length === 0 || known.some(({ isNodeBound }) => isNodeBound !== false);
  });
}

function containerPortsOf(group: Group, survey: Survey): Baseline['containerPorts'] {
  const ids = new Set(group.containers.map(({ id }) => id));
  const entries = [...survey.inventories].map(([nodeId, { containers }]) => {
    const own = containers.filter(({ id, isRunning }) => ids.has(id) && isRunning);
    return [nodeId, own.flatMap(({ ports }) => ports)] as const;
  });
  return Object.fromEntries(entries.filter(([, ports]) => ports.length > 0));
}

/** The mesh ports of the services that do not run steadily. */
function unsteadyPorts(members: readonly Member[], running: Baseline['running']): string[] {
  return members
    .filter(({ id }) => running[id] === 0)
    .flatMap(({ service }) => service.Endpoint.Ports ?? [])
    .map(({ PublishedPort, Protocol = 'tcp' }) => `${PublishedPort}/${Protocol}`);
}

async function closedPortsOn(
  systems: Systems,
  nodeId: string,
  ports: readonly PublishedPort[],
): Promise<string[]> {
  if (ports.length === 0) return [];
  const results = await systems.node(nodeId).examine({ containers: [], volumes: [], ports });
  const closed = results.filter(({ problem }) => problem !== '');
  return ports
    .map(portText)
    .filter((text) => closed.some(({ subject }) => subject.includes(`port ${text}`)));
}

async function baselineOf(
  systems: Systems,
  group: Group,
  survey: Survey,
  docker: View,
): Promise<Baseline> {
  const { members } = docker;
  const running = Object.fromEntries(members.map((one) => [one.id, runningCount(one)]));
  const nodeIds = nodesOf(group, survey, docker);
  const containerPorts = containerPortsOf(group, survey);
  const closed = await forEach(nodeIds, (nodeId) =>
    closedPortsOn(systems, nodeId, portsOn(nodeId, group, containerPorts, members)),
  );
  const closedPorts = [...new Set([...unsteadyPorts(members, running), ...closed.flat()])];
  const finished = members.filter(isFinished).map(({ id }) => id);
  return { running, finished, nodeIds, containerPorts, closedPorts };
}

async function savedContainers(systems: Systems, group: Group): Promise<GroupRecord['containers']> {
  const byNode = [...Map.groupBy(group.containers, ({ nodeId }) => nodeId)];
  const entries = await forEach(byNode, async ([nodeId, own]) => {
    const containerIds = own.map(({ id }) => id);
    const { containers } = await systems.node(nodeId).describeContainers({ containerIds });
    return [nodeId, containers] as const;
  });
  return Object.fromEntries(entries);
}

export async function recordOf(
  systems: Systems,
  group: Group,
  survey: Survey,
  docker: View,
): Promise<GroupRecord> {
  const [baseline, containers] = await Promise.all([
    baselineOf(systems, group, survey, docker),
    savedContainers(systems, group),
  ]);
  const tied = docker.members.filter((member) => hasBoundVolume(member, survey));
  const others = docker.members.filter(
    (member) => !tied.includes(member) && replicasOf(member.service.Spec) !== undefined,
  );
  const inventories = [...survey.inventories.values()];
  const ties = others.flatMap(({ id, service }) => {
    const tie = tieOf(service.Spec, inventories);
    return tie === undefined ? [] : [[id, tie] as const];
  });
  return {
    group,
    phase: 'leaving-docker',
    specs: Object.fromEntries(docker.members.map(({ id, service }) => [id, service.specJson])),
    containers,
    homes: Object.fromEntries(tied.map((member) => [member.id, homesOf(member)])),
    formerNodes: Object.fromEntries(others.map((member) => [member.id, homesOf(member)])),
    ties: Object.fromEntries(ties),
    baseline,
  };
}

/** What the operator should know about services that a move cannot vouch for. */
export function brokenServices({ baseline }: GroupRecord, members: readonly Member[]): string[] {
  return members.flatMap(({ id, name, service }) => {
    if (baseline.finished.includes(id)) return [];
    if (isJob(service)) return `job ${name} does not complete in Docker; Shoal tries it again`;
    const [running = 0, wanted] = [baseline.running[id], replicasOf(service.Spec) ?? 1];
    if (running >= wanted) return [];
    return `service ${name} runs only ${running} of ${wanted} replicas in Docker; the move expects no more`;
  });
}
