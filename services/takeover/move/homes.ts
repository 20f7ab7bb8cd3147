/** Follows on which node each replica has its volumes. Pure. */
import { isNodeLocal } from '#model/volumes/data-mounts';
import type { TaskJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { GroupRecord, Homes } from '../record.ts';
import { replicasOf } from './parking.ts';
import { isWanted, slotsOf } from './tasks.ts';
import type { Member } from './view.ts';

/** By service id. */
export type GroupHomes = GroupRecord['homes'];

export const slotTemplate = /\.Slot\b/;

/** The names of the volumes whose data may be on one node only. They may be templates. */
export function boundSources({ TaskTemplate }: ServiceSpecJson): string[] {
  return (TaskTemplate.ContainerSpec.Mounts ?? []).flatMap(({ Type, Source, VolumeOptions }) => {
    const { Name = '', Options = {} } = VolumeOptions?.DriverConfig ?? {};
    return Type === 'volume' && Source && isNodeLocal(Name, Options) ? Source : [];
  });
}

export function savedSpec({ specs }: Pick<GroupRecord, 'specs'>, id: string): ServiceSpecJson {
  return JSON.parse(specs[id] ?? '');
}

function hasContainerNow({ Status }: TaskJson): boolean {
  return Status.State === 'starting' || Status.State === 'running';
}

function hadContainer(task: TaskJson): boolean {
  const { State, ContainerStatus } = task.Status;
  const hasRun = ['complete', 'failed', 'shutdown'].includes(State);
  return hasContainerNow(task) || (hasRun && Boolean(ContainerStatus?.ContainerID));
}

function homesBy(slots: readonly TaskJson[][], shows: (task: TaskJson) => boolean): Homes {
  const witnesses = slots.flatMap((slot) => slot.find(hasContainerNow) ?? slot.find(shows) ?? []);
  return Object.fromEntries(witnesses.map(({ Slot, NodeID }) => [Slot, NodeID]));
}

/** The homes of a service that is not being stopped, by all its tasks. */
export function homesOf(member: Member): Homes {
  const slots = slotsOf(member);
  // Ended tasks also remain of replicas that were scaled away.
  const current = [
    ...slots.filter((slot) => slot.some(isWanted)),
    ...slots.filter((slot) => !slot.some(isWanted)),
  ].slice(0, replicasOf(member.service.Spec));
  return homesBy(current, hadContainer);
}

/**
 * Adds the nodes on which containers run now. Ended tasks are ignored: while a service stops,
 * Docker deletes its newest tasks before the older ones.
 */
export function withRunningTasks(homes: GroupHomes, members: readonly Member[]): GroupHomes {
  const result = { ...homes };
  for (const member of members.filter(({ id }) => id in homes)) {
    result[member.id] = { ...homes[member.id], ...homesBy(slotsOf(member), hasContainerNow) };
  }
  return result;
}

/**
 * Brings the homes up to date with Shoal's tasks. A replica that was added in Shoal does not take
 * the place of one that Docker had.
 */
export function withShoalHomes(record: GroupRecord, shoal: readonly Member[]): GroupHomes {
  const result = { ...record.homes };
  for (const member of shoal.filter(({ id }) => id in result)) {
    const homes = { ...result[member.id] };
    const replicas = replicasOf(savedSpec(record, member.id)) ?? 0;
    for (const [slot, nodeId] of Object.entries(homesOf(member))) {
      const isKnown = slot in homes;
      // Docker mounts a kept volume again, and that has not left its node.
      const kept = record.replicas?.find(
        (one) => one.serviceId === member.id && `${one.slot}` === slot,
      );
      if (isKnown && kept?.volumes.length) continue;
      // A replica that started elsewhere during a failed move has not taken its data along.
      if (isKnown ? record.phase === 'shoal' : Object.keys(homes).length < replicas) {
        homes[slot] = nodeId;
      }
    }
    result[member.id] = homes;
  }
  return result;
}

/** Whether a replica has a number above the number of replicas, as after scaling down. */
export function hasHighSlot(homes: Homes, spec: ServiceSpecJson): boolean {
  return Object.keys(homes).some((slot) => Number(slot) > (replicasOf(spec) ?? 0));
}

export function hasVolumePerSlot(spec: ServiceSpecJson): boolean {
  return boundSources(spec).some((source) => slotTemplate.test(source));
}

/** Docker numbers new replicas from 1, so the homes of higher slots go to free numbers. */
export function renumbered(homes: Homes, spec: ServiceSpecJson): Homes {
  const replicas = replicasOf(spec) ?? 0;
  const high = Object.entries(homes).filter(([slot]) => Number(slot) > replicas);
  const spare = hasVolumePerSlot(spec) ? [] : high.map(([, nodeId]) => nodeId);
  const result: Record<string, string> = {};
  for (let slot = 1; slot <= replicas; slot++) {
    const home = homes[slot] ?? spare.shift();
    if (home !== undefined) result[slot] = home;
  }
  return result;
}

/** The tasks whose containers run on another node than the data of their replica. */
export function misplacedTasks({ tasks }: Member, homes: Homes | undefined): TaskJson[] {
  return tasks
    .filter(hasContainerNow)
    .filter(({ Slot = 0, NodeID }) => (homes?.[Slot] ?? NodeID) !== NodeID);
}
