/** Reads the services, tasks and nodes of a group from one of the two swarms. */
import type { NodeJson, TaskJson } from '#services/shared/api-types/cluster';
import type { Group } from '../plan/types.ts';
import type { Service, Swarm } from './systems.ts';

export interface Member {
  /** The id in the group. A service that was removed and created again has another one. */
  readonly id: string;
  readonly name: string;
  readonly service: Service;
  readonly tasks: readonly TaskJson[];
}

export interface View {
  /** Without the services that this swarm does not have. */
  readonly members: readonly Member[];
  readonly nodes: readonly NodeJson[];
}

/** Finds services by name, so that it also finds one that a deployment has created again. */
export async function readMembers(
  swarm: Swarm,
  wanted: Group['services'],
): Promise<readonly Member[]> {
  if (wanted.length === 0) return [];
  const services = await swarm.services(wanted.map(({ name }) => name));
  const all = services.length === 0 ? [] : await swarm.tasks(services.map(({ ID }) => ID));
  const tasks = Map.groupBy(all, ({ ServiceID }) => ServiceID);
  const byName = new Map(services.map((service) => [service.Spec.Name, service]));
  return wanted.flatMap(({ id, name }) => {
    const service = byName.get(name);
    return service === undefined ? [] : { id, name, service, tasks: tasks.get(service.ID) ?? [] };
  });
}

export async function readView(swarm: Swarm, group: Group): Promise<View> {
  const [members, nodes] = await Promise.all([readMembers(swarm, group.services), swarm.nodes()]);
  return { members, nodes };
}

export function hostnameIn(nodes: readonly NodeJson[], nodeId: string): string {
  return nodes.find(({ ID }) => ID === nodeId)?.Description.Hostname ?? nodeId;
}

export function isReady(nodes: readonly NodeJson[], nodeId: string): boolean {
  return nodes.some(({ ID, Status }) => ID === nodeId && Status.State === 'ready');
}
