/** The volumes of all nodes as the API shows them, with their backups and open operations. */

import { rfc3339 } from '#model/base/time';
import { isOpen } from '#model/volumes/operations';
import {
  type DiscardedVolume,
  type Node,
  NodeVolume,
  type VolumeBackupStatus,
  type VolumeOperationStatus,
} from '#proto/gen/swarm';
import { backupStateText, ownerStateText } from './backups.ts';
import { ifSet } from './meta.ts';
import { operationJson } from './volume-operations.ts';

export interface StorageFacts {
  readonly backups: readonly VolumeBackupStatus[];
  readonly operations: readonly VolumeOperationStatus[];
}

interface Place {
  readonly volume: NodeVolume;
  readonly nodeId: string;
  readonly hostname: string;
  readonly node: Node | undefined;
}

function keyOf(nodeId: string, name: string): string {
  return `${nodeId}/${name}`;
}

/** Undefined if the volume has no backup settings, and no backup was ever tried. */
function backupsJson({ volume, serviceName, schedule, warning }: VolumeBackupStatus) {
  const last = volume?.lastBackup;
  if (!volume?.id && serviceName === '') return undefined;
  return {
    ...ifSet('LastAt', last && rfc3339(last.time)),
    ...ifSet('Schedule', schedule),
    ...ifSet('Warning', warning),
  };
}

function discardedJson({ serviceName, path, setAsideAt, sizeBytes, isKept }: DiscardedVolume) {
  return {
    Service: serviceName,
    Path: path,
    At: rfc3339(setAsideAt),
    ...ifSet('Size', sizeBytes),
    ...ifSet('Kept', isKept || undefined),
  };
}

function openOperationJson(status: VolumeOperationStatus) {
  const { ID, Kind, Phase, To } = operationJson(status);
  return { ID, Kind, Phase, To };
}

function reportedPlaces(node: Node): readonly Place[] {
  const { hostname = '', volumes = [] } = node.description ?? {};
  return volumes.map((volume) => ({ volume, nodeId: node.id, hostname, node }));
}

/** A removed node reports nothing, but the backups of its volumes can be recovered. */
function lostPlaces(nodes: readonly Node[], backups: StorageFacts['backups']): readonly Place[] {
  const known = new Set(nodes.map(({ id }) => id));
  return backups.flatMap(({ volume: tracked }) => {
    if (tracked?.lastBackup === undefined || known.has(tracked.nodeId)) return [];
    const { name, createdAt, nodeId, hostname } = tracked;
    const volume = NodeVolume.create({ name, createdAt, nodeBound: true });
    return [{ volume, nodeId, hostname, node: undefined }];
  });
}

/** By the id of a volume. The leader sends only the records of volumes with backups. */
function newestGenerations(
  places: readonly Place[],
  backups: StorageFacts['backups'],
): ReadonlyMap<string, number> {
  const all = [
    ...places.map(({ volume }) => ({ id: volume.trackedId, generation: volume.generation })),
    ...backups.flatMap(({ volume }) => volume ?? []),
  ];
  const oldestFirst = all.filter(({ id }) => id !== '').sort((a, b) => a.generation - b.generation);
  return new Map(oldestFirst.map(({ id, generation }) => [id, generation]));
}

export function clusterVolumesJson(nodes: readonly Node[], facts: StorageFacts) {
  const live = facts.backups.filter(({ volume }) => volume?.isRetired === false);
  const backups = new Map(
    live.map((status) => [keyOf(status.volume?.nodeId ?? '', status.volume?.name ?? ''), status]),
  );
  const open = new Map(
    facts.operations.flatMap((status) => {
      const { operation } = status;
      if (operation === undefined || !isOpen(operation)) return [];
      return operation.volumes.map(({ name }) => [keyOf(operation.fromNodeId, name), status]);
    }),
  );
  const places = [...nodes.flatMap(reportedPlaces), ...lostPlaces(nodes, live)];
  const newest = newestGenerations(places, live);
  return places.map(({ volume, nodeId, hostname, node }) => {
    const key = keyOf(nodeId, volume.name);
    const [backup, operation] = [backups.get(key), open.get(key)];
    return {
      Name: volume.name,
      Driver: volume.driver || 'local',
      CreatedAt: rfc3339(volume.createdAt),
      NodeID: nodeId,
      Hostname: hostname,
      NodeState: ownerStateText(node),
      ...ifSet('Damaged', volume.isDamaged),
      // The data exists only on this node.
      ...ifSet('NodeBound', volume.nodeBound),
      // It had only the files of a carried path when its node last looked.
      ...ifSet('Unwritten', volume.isUnwritten),
      // For a copy that is set aside: `moved`, `outdated`, `replaced` or `discarded`.
      ...ifSet('SetAside', volume.setAside),
      ...ifSet('Discarded', volume.discarded && discardedJson(volume.discarded)),
      // The volume has moved or was restored, and the node is yet to set this copy aside.
      ...ifSet('Outdated', volume.generation < (newest.get(volume.trackedId) ?? 0)),
      ...ifSet('Backups', backup && backupsJson(backup)),
      ...ifSet('BackupState', backup && backupStateText(backup)),
      ...ifSet('Operation', operation && openOperationJson(operation)),
    };
  });
}
