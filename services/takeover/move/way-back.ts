/** Decides whether a group can return to Docker, and what it loses on the way. Pure. */
import type { TaskJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { changeText, serviceChanges } from '#services/shared/service-spec/changes';
import { accepts } from '#services/shared/service-spec/placement';
import type { GroupRecord, Homes } from '../record.ts';
import { type GroupHomes, renumbered, savedSpec, withShoalHomes } from './homes.ts';
import { isParked, parkedSpec } from './parking.ts';
import type { Service } from './systems.ts';
import { isLive } from './tasks.ts';
import { hostnameIn, isReady, type View } from './view.ts';

export interface Views {
  readonly docker: View;
  readonly shoal: View;
}

function hasMounts({ Spec }: TaskJson): boolean {
  const mounts = Spec.ContainerSpec?.Mounts ?? [];
  return mounts.some(({ Type }) => Type !== 'tmpfs');
}

/** The nodes that must confirm that the group has stopped in Shoal, because it has data there. */
export function nodesWithData(record: GroupRecord, shoal: View): string[] {
  const { group, baseline, homes, containers } = record;
  const writers = shoal.members.flatMap(({ tasks }) => tasks.filter(isLive).filter(hasMounts));
  const nodeIds = new Set([
    ...writers.map(({ NodeID }) => NodeID),
    ...Object.values(homes).flatMap((own) => Object.values(own)),
    ...Object.keys(containers),
    ...group.volumes.map(({ nodeId }) => nodeId).filter((id) => baseline.nodeIds.includes(id)),
  ]);
  return shoal.nodes.map(({ ID }) => ID).filter((id) => nodeIds.has(id));
}

function usableHomes(homes: Homes, spec: ServiceSpecJson, docker: View): Homes {
  const usable = docker.nodes.filter(
    (node) => node.Status.State === 'ready' && accepts(node, spec),
  );
  const entries = Object.entries(homes);
  return Object.fromEntries(entries.filter(([, home]) => usable.some(({ ID }) => ID === home)));
}

/**
 * The homes to which Docker must send the replicas, under the numbers that it will give them. A home
 * that Docker cannot use is left out if the service did without that replica before the move.
 */
export function homesInDocker(record: GroupRecord, docker: View, anywhere: boolean): GroupHomes {
  const entries = Object.entries(record.homes).map(([id, known]) => {
    const spec = savedSpec(record, id);
    const homes = renumbered(known, spec);
    const usable = usableHomes(homes, spec, docker);
    const isEnough = Object.keys(usable).length >= (record.baseline.running[id] ?? 0);
    return [id, anywhere || isEnough ? usable : homes];
  });
  return Object.fromEntries(entries);
}

/** The same for the services in `ties`. A node that Docker cannot use is always left out. */
export function tiedHomes(record: GroupRecord, docker: View): GroupHomes {
  const tied = Object.entries(record.formerNodes).filter(([id]) => id in record.ties);
  return homesInDocker({ ...record, homes: Object.fromEntries(tied) }, docker, true);
}

function homeObstacles(record: GroupRecord, { docker, shoal }: Views): string[] {
  const homes = withShoalHomes(record, shoal.members);
  const wanted = homesInDocker({ ...record, homes }, docker, false);
  return docker.members.flatMap(({ id, name }) => {
    const own = wanted[id] ?? {};
    const usable = Object.values(usableHomes(own, savedSpec(record, id), docker));
    return [...new Set(Object.values(own))]
      .filter((home) => !usable.includes(home))
      .map((home) => {
        const what = `service ${name} has data on node ${hostnameIn(shoal.nodes, home)}`;
        const remedy =
          'make it ready and active in Docker, or use --anywhere to start without the data';
        return `${what}, where Docker cannot start it: ${remedy}`;
      });
  });
}

function volumesOf({ TaskTemplate }: ServiceSpecJson): string[] {
  const mounts = TaskTemplate.ContainerSpec.Mounts ?? [];
  // A template that names the service gives each service its own volume.
  return mounts.flatMap(({ Type, Source = '' }) =>
    Type === 'volume' && Source !== '' && !/\.(Service\.(Name|ID)|Task\.(Name|ID))/.test(Source)
      ? Source
      : [],
  );
}

function networksOf({ TaskTemplate }: ServiceSpecJson): string[] {
  return (TaskTemplate.Networks ?? []).map(({ Target }) => Target);
}

/** What Shoal has beside the groups that return. */
export interface Neighbours {
  /** The services that stay in Shoal. */
  readonly services: readonly Service[];
  /** The ids of the group's networks. */
  readonly networkIds: ReadonlySet<string>;
}

function neighbourObstacles(record: GroupRecord, neighbours: Neighbours): string[] {
  const { services, volumes: used } = record.group;
  const specs = services.map(({ id }) => savedSpec(record, id));
  const volumes = new Set([...specs.flatMap(volumesOf), ...used.map(({ name }) => name)]);
  return neighbours.services.flatMap(({ Spec }) => {
    const remedy = `remove it with "shoal service rm ${Spec.Name}"`;
    const what = `service ${Spec.Name} would stay in Shoal`;
    if (services.some(({ name }) => name === Spec.Name)) {
      return `${what}, because it was created again there: ${remedy}`;
    }
    const volume = volumesOf(Spec).find((name) => volumes.has(name));
    if (volume !== undefined) return `${what}, and uses the volume ${volume}: ${remedy}`;
    const isConnected = networksOf(Spec).some((id) => neighbours.networkIds.has(id));
    return isConnected ? `${what}, and uses a network of this group: ${remedy}` : [];
  });
}

/** Each obstacle is a sentence with its remedy. */
export function returnObstacles(
  record: GroupRecord,
  views: Views,
  neighbours: Neighbours,
  anywhere: boolean,
): string[] {
  const { docker, shoal } = views;
  const removed = shoal.members
    .filter(({ id }) => !docker.members.some((member) => member.id === id))
    .map(({ name }) => {
      const remedy = 'deploy it to Docker again, or remove it in Shoal too';
      return `service ${name} was removed in Docker: ${remedy}`;
    });
  const down = nodesWithData(record, shoal)
    .filter((id) => !isReady(shoal.nodes, id))
    .map((id) => {
      const name = hostnameIn(shoal.nodes, id);
      const remedy = `start its shoald, or run "shoal node rm --force ${name}" if it is gone`;
      return `node ${name} is down and may still run containers that use data: ${remedy}`;
    });
  const homes = anywhere ? [] : homeObstacles(record, views);
  return [...removed, ...down, ...homes, ...neighbourObstacles(record, neighbours)];
}

/** The changes since the move that Docker will not have. */
export function lossesOf(record: GroupRecord, { docker, shoal }: Views): string[] {
  const homes = withShoalHomes(record, shoal.members);
  return docker.members.flatMap(({ id, name, service }) => {
    const inShoal = shoal.members.find((member) => member.id === id)?.service.Spec;
    if (inShoal === undefined) return `service ${name} was removed in Shoal, and will run again`;
    const parked = JSON.parse(parkedSpec(record.specs[id] ?? '', record.group.name));
    const inDocker = isParked(service.Spec.TaskTemplate)
      ? serviceChanges(parked, service.Spec)
      : [];
    const moved = Object.entries(record.homes[id] ?? {})
      .filter(([slot, home]) => homes[id]?.[slot] !== home)
      .map(([slot]) => {
        const node = hostnameIn(shoal.nodes, homes[id]?.[slot] ?? '');
        return `replica ${slot} has moved to ${node}; Docker has its volumes only if they were there before`;
      });
    return [
      ...serviceChanges(savedSpec(record, id), inShoal).map(changeText),
      ...inDocker.map((change) => `${changeText(change)} (changed in Docker after the move)`),
      ...moved,
    ].map((text) => `service ${name}: ${text}`);
  });
}
