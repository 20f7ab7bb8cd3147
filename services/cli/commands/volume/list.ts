/** `shoal volume ls`: on a manager the volumes of all nodes, elsewhere those of this node. */

import { ago, labelsText } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import { warningText } from '#lib/text/warning';
import type { InfoJson, NodeVolumeJson, VolumeJson } from '#services/shared/api-types/node';
import { filtersParameter } from '#services/shared/client/api';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, isTable, printList } from '../../output/list.ts';
import { nodeColumn } from '../../output/node-column.ts';

interface VolumesJson<T> {
  readonly Volumes?: T[] | null;
  readonly Warnings?: readonly string[] | null;
}

function nameShown(name: string, isDamaged: boolean): string {
  return isDamaged ? `${name} (damaged)` : name;
}

const localColumns: readonly Column<VolumeJson>[] = [
  { name: 'Driver', cell: ({ Driver }) => Driver },
  {
    head: 'VOLUME NAME',
    name: 'Name',
    cell: ({ Name }) => Name,
    shown: ({ Name, Status }) => nameShown(Name, Status?.Damaged !== undefined),
  },
  { name: 'Scope', cell: ({ Scope }) => Scope, hidden: true },
  { name: 'Mountpoint', cell: ({ Mountpoint }) => Mountpoint, hidden: true },
  { name: 'Labels', cell: ({ Labels }) => labelsText(Labels), hidden: true },
];

const doing = {
  move: 'moving',
  backup: 'backing up',
  restore: 'restoring',
  recover: 'recovering',
} as const;

function statusText(volume: NodeVolumeJson): string {
  const { SetAside, Discarded, Outdated, Operation, NodeID } = volume;
  if (Operation !== undefined) {
    const { Kind, To } = Operation;
    return To.NodeID === NodeID ? doing[Kind] : `${doing[Kind]} to ${To.Hostname}`;
  }
  if (Discarded?.Kept) return `kept for a restart (${Discarded.Path} of ${Discarded.Service})`;
  if (Discarded !== undefined)
    return `set aside (${Discarded.Path} of ${Discarded.Service}, ${Discarded.At.slice(0, 19)}Z)`;
  if (SetAside !== undefined) return `set aside (${SetAside})`;
  return Outdated ? 'outdated' : '';
}

function lastBackupText(nowMs: number, { Backups, BackupState }: NodeVolumeJson): string {
  if (Backups === undefined) return BackupState === 'missing' ? 'never' : '';
  const age = ago(nowMs, Backups.LastAt) || 'never';
  return Backups.Warning === undefined ? age : `${age} (!)`;
}

/** A swarm without backups and moves has no columns for them. */
function clusterColumns(nowMs: number, all: readonly NodeVolumeJson[]): Column<NodeVolumeJson>[] {
  return [
    { name: 'Driver', cell: ({ Driver }) => Driver },
    {
      head: 'VOLUME NAME',
      name: 'Name',
      cell: ({ Name }) => Name,
      shown: ({ Name, Damaged }) => nameShown(Name, Damaged === true),
    },
    nodeColumn,
    {
      name: 'LastBackup',
      cell: ({ Backups }) => Backups?.LastAt ?? '',
      shown: (volume) => lastBackupText(nowMs, volume),
      hidden: all.every(({ Backups }) => Backups === undefined),
    },
    {
      name: 'Status',
      cell: statusText,
      hidden: all.every((volume) => statusText(volume) === ''),
    },
    {
      name: 'BackupWarning',
      cell: ({ Backups }) => Backups?.Warning ?? '',
      hidden: true,
    },
    { name: 'NodeID', cell: ({ NodeID }) => NodeID, hidden: true },
    { head: 'CREATED', name: 'CreatedAt', cell: ({ CreatedAt }) => CreatedAt, hidden: true },
  ];
}

/** Filters by what only the node itself knows. */
const localFilters = ['dangling', 'label'];

export interface ListFlags extends FilterFlags {
  readonly local?: boolean;
}

export async function listVolumes(context: Context, flags: ListFlags): Promise<void> {
  const client = context.client();
  const query = { filters: filtersParameter(flags.filter) };
  const read = async <T>(path: string): Promise<T[]> => {
    const { Volumes, Warnings } = await client.get<VolumesJson<T>>(path, query);
    for (const warning of Warnings ?? []) context.note(warningText(warning));
    return Volumes ?? [];
  };
  const isLocal = flags.local === true || !(await isManager(context));
  if (isLocal) {
    const volumes = await read<VolumeJson>('/volumes');
    const sorted = volumes.sort((a, b) => compareNatural(a.Name, b.Name));
    printList(context, sorted, localColumns, ({ Name }) => Name, flags);
    return;
  }
  const local = localFilters.find((name) => flags.filter.some((text) => text.startsWith(name)));
  if (local !== undefined) {
    throw new Error(`the filter "${local}" only works for the volumes of this node: add --local`);
  }
  const volumes = await read<NodeVolumeJson>('/shoal/v1/volumes');
  const sorted = volumes.sort(
    (a, b) => compareNatural(a.Name, b.Name) || compareNatural(a.Hostname, b.Hostname),
  );
  const columns = clusterColumns(context.nowMs(), sorted);
  printList(context, sorted, columns, ({ Name }) => Name, flags);
  if (flags.quiet === true || !isTable(flags)) return;
  for (const { Name, Hostname, Backups } of sorted) {
    if (Backups?.Warning) context.note(warningText(`${Name} on ${Hostname}: ${Backups.Warning}`));
  }
}

async function isManager(context: Context): Promise<boolean> {
  const { Swarm } = await context.client().get<Partial<InfoJson>>('/info');
  return Swarm?.ControlAvailable === true;
}
