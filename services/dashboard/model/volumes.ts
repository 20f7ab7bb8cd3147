/** Joins what the API knows of each volume: its node, its services, its backups and operations. */

import type { VolumeBackupJson } from '#services/shared/api-types/backups';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import type { UserSpecJson } from '#services/shared/api-types/users';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import type { ServiceRow } from '../overview.ts';
import { compareAlarm, volumeBackupHealth } from './backups.ts';
import type { Cluster } from './cluster.ts';
import { bytesText, compareNames } from './text.ts';
import type { Health } from './tone.ts';

type Place = Pick<NodeVolumeJson, 'Name' | 'NodeID' | 'Hostname' | 'NodeState'>;

export interface VolumeRow extends Place {
  readonly ID: string;
  /** False if only its backups remain. */
  readonly exists: boolean;
  /** What is unusual about this copy; else empty. */
  readonly note: string;
  readonly health: Health;
  readonly backup: VolumeBackupJson | undefined;
  /** The latest one. */
  readonly operation: OperationJson | undefined;
}

export interface StorageJson {
  readonly volumes: readonly NodeVolumeJson[];
  readonly backups: readonly VolumeBackupJson[];
  /** Oldest first. */
  readonly operations: readonly OperationJson[];
}

function keyOf({ NodeID, Name }: Pick<Place, 'NodeID' | 'Name'>): string {
  return `${NodeID}/${Name}`;
}

function noteOf({ Damaged, SetAside, Outdated, Driver }: NodeVolumeJson): string {
  if (Damaged) return 'its record on the node is damaged';
  if (SetAside || Outdated) return `an old copy (${SetAside ?? 'outdated'})`;
  return Driver === 'local' ? '' : `driver ${Driver}`;
}

/** The worst first. */
export function volumeRows({ problems }: Cluster, storage: StorageJson): VolumeRow[] {
  const { volumes, backups, operations } = storage;
  const current = new Map(
    backups.filter(({ Retired }) => !Retired).map((one) => [keyOf(one), one]),
  );
  const latest = new Map(
    operations.flatMap((one) => one.Volumes.map(({ Name }) => [keyOf({ ...one.From, Name }), one])),
  );
  const reported = new Set(volumes.map(keyOf));
  const rowOf = (place: Place, backup: VolumeBackupJson | undefined) => {
    const { Name, NodeID, Hostname, NodeState } = place;
    const health = volumeBackupHealth(problems, backup ?? { Name, NodeID, Hostname, NodeState });
    const operation = backup?.Retired ? undefined : latest.get(keyOf(place));
    return { Name, NodeID, Hostname, NodeState, health, backup, operation };
  };
  const positions = new Map(backups.map((one, at) => [one, at]));
  const positionOf = ({ backup }: VolumeRow): number =>
    (backup && positions.get(backup)) ?? backups.length;
  return [
    ...volumes.map((one) => ({
      ...rowOf(one, current.get(keyOf(one))),
      ...{ ID: keyOf(one), exists: one.NodeState !== 'removed', note: noteOf(one) },
    })),
    ...backups
      .filter((one) => one.Retired || !reported.has(keyOf(one)))
      .map((one) => ({
        ...rowOf(one, one),
        ID: `${keyOf(one)}/${one.ID}`,
        exists: false,
        note: '',
      })),
  ].sort(
    (a, b) =>
      compareAlarm(a.health, b.health) ||
      positionOf(a) - positionOf(b) ||
      compareNames(a.Name, b.Name),
  );
}

/** Returns a function that finds the services that mount a volume's name. */
export function volumeUsers(cluster: Cluster): (volume: Place) => readonly ServiceRow[] {
  const mounts = cluster.list('service').flatMap((service) => {
    const tasks = cluster.tasksByService.get(service.ID);
    const names = new Set([service, ...tasks].flatMap(({ Volumes = [] }) => Volumes));
    return [...names].map((name) => ({ name, service }));
  });
  const byName = Map.groupBy(mounts, ({ name }) => name);
  return ({ Name }) => byName.get(Name)?.map(({ service }) => service) ?? [];
}

/** Also one that no service mounts any more, such as after a rename, if it has the stack's prefix. */
export function isOfStack(stack: string, name: string, users: readonly ServiceRow[]): boolean {
  if (users.length === 0) return name.startsWith(`${stack}_`);
  return users.some(({ Stack }) => Stack === stack);
}

/** For both the head of a stack's page and its tab. */
export function volumesOfStack<T extends Place>(
  cluster: Cluster,
  stack: string,
  volumes: readonly T[],
): T[] {
  const usersOf = volumeUsers(cluster);
  return volumes.filter((one) => isOfStack(stack, one.Name, usersOf(one)));
}

export function isOpen({ EndedAt }: OperationJson): boolean {
  return EndedAt === undefined;
}

/** The error of an operation, or what it does now and how far it is, or its notes. */
export function operationText(operation: OperationJson): string {
  const { Error: error, Message, DoneBytes = 0, TotalBytes, Notes = [] } = operation;
  if (!isOpen(operation)) return error ?? Notes.join('; ');
  const bytes = TotalBytes && `${bytesText(DoneBytes)} of ${bytesText(TotalBytes)}`;
  return [error ?? Message, bytes].filter(Boolean).join(', ');
}

/** An operator starts only the backups that a service's settings describe. */
export function mayBackUp({ Role }: Pick<UserSpecJson, 'Role'>, volume: VolumeRow): boolean {
  if (!volume.exists || Role === 'viewer') return false;
  return Role === 'admin' || volume.backup?.ServiceName !== undefined;
}
