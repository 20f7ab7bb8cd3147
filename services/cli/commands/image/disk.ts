/** `shoal system`: shows and frees the disk space of this node. */

import type { Command } from 'commander';
import { humanSize, shortId } from '#lib/text/human';
import type { DiskUsageJson } from '#services/shared/api-types/node';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';
import { type PruneFlags, pruneSystem } from './prune.ts';

interface Item {
  readonly name: string;
  readonly bytes: number;
  readonly sharedBytes?: number;
  readonly isActive: boolean;
}

interface Group {
  readonly type: string;
  readonly items: readonly Item[];
  /** Counts shared bytes once. */
  readonly bytes: number;
}

const ownBytes = (items: readonly Item[]): number =>
  items.reduce((sum, { bytes, sharedBytes = 0 }) => sum + bytes - sharedBytes, 0);

function groupsOf(usage: DiskUsageJson): readonly Group[] {
  const images = usage.Images.map(({ Id, RepoTags, Size, SharedSize, Containers }) => ({
    name: RepoTags?.[0] ?? shortId(Id),
    bytes: Size,
    sharedBytes: SharedSize,
    isActive: Containers > 0,
  }));
  const containers = usage.Containers.map(({ Names, State, SizeRw = 0 }) => ({
    name: Names[0]?.slice(1) ?? '',
    bytes: SizeRw,
    isActive: ['running', 'paused', 'restarting'].includes(State),
  }));
  // The size of a share is unknown: -1.
  const volumes = usage.Volumes.map(({ Name, UsageData }) => ({
    name: Name,
    bytes: Math.max(0, UsageData.Size),
    isActive: UsageData.RefCount > 0,
  }));
  const caches = (usage.BuildCache ?? []).map(({ ID, Size, InUse }) => ({
    name: shortId(ID),
    bytes: Size,
    isActive: InUse,
  }));
  return [
    { type: 'Images', items: images, bytes: usage.LayersSize },
    { type: 'Containers', items: containers, bytes: ownBytes(containers) },
    { type: 'Local Volumes', items: volumes, bytes: ownBytes(volumes) },
    { type: 'Build Cache', items: caches, bytes: ownBytes(caches) },
  ];
}

const activeOf = ({ items }: Group): readonly Item[] => items.filter(({ isActive }) => isActive);

/** A lower bound: the API does not say which images share a layer. */
function reclaimableBytes(group: Group): number {
  const activeBytes = activeOf(group).reduce((sum, { bytes }) => sum + bytes, 0);
  return Math.max(group.bytes - activeBytes, ownBytes(group.items) - ownBytes(activeOf(group)));
}

const groupColumns: readonly Column<Group>[] = [
  { name: 'Type', cell: ({ type }) => type },
  { head: 'TOTAL', name: 'TotalCount', cell: ({ items }) => String(items.length) },
  { name: 'Active', cell: (group) => String(activeOf(group).length) },
  { name: 'Size', cell: ({ bytes }) => humanSize(bytes) },
  { name: 'Reclaimable', cell: (group) => humanSize(reclaimableBytes(group)) },
];

const itemColumns: readonly Column<Item & Pick<Group, 'type'>>[] = [
  { name: 'Type', cell: ({ type }) => type },
  { name: 'Name', cell: ({ name }) => name },
  { name: 'Active', cell: ({ isActive }) => isActive },
  { name: 'Size', cell: ({ bytes }) => humanSize(bytes) },
  { name: 'SharedSize', cell: (item) => humanSize(item.sharedBytes ?? 0) },
];

async function showUsage(
  context: Context,
  flags: ListOptions & { readonly verbose?: boolean },
): Promise<void> {
  const groups = groupsOf(await context.client().get<DiskUsageJson>('/system/df'));
  const rows = groups.flatMap(({ type, items }) => items.map((item) => ({ ...item, type })));
  if (flags.verbose === true) printList(context, rows, itemColumns, ({ name }) => name, flags);
  else printList(context, groups, groupColumns, ({ type }) => type, flags);
}

export function diskCommand(context: Context): Command {
  const system = new ShoalCommand('system').description('Manage the disk space of this node');
  system
    .command('df')
    .description('Show disk usage')
    .option('-v, --verbose', 'Show each image, container and volume')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal system df -v')
    .action((flags) => showUsage(context, flags));
  system
    .command('prune')
    .description('Remove stopped containers and unused data')
    .option('-a, --all', 'Also remove unused images that have a tag')
    .listOption('--filter <filter>', 'Only remove matching objects (label, until)')
    .option('-f, --force', 'Go ahead without asking')
    .option('--volumes', 'Also remove unused anonymous volumes')
    .examples('shoal system prune --all --filter until=168h')
    .action((flags: PruneFlags) => pruneSystem(context, flags));
  return system;
}
