/** `shoal backup ls` lists what the repositories have, and `status` what the managers know. */

import { Exit } from '#lib/process/exit';
import { ago, humanSize } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import { normalImageName } from '#model/updates/lists';
import type {
  BackupJson,
  BackupStatusJson,
  BackupsJson,
  DrillJson,
  VolumeBackupJson,
} from '#services/shared/api-types/backups';
import { secondsText } from '#services/shared/service-spec/copy-text';
import { omissionText } from '#services/shared/service-spec/omission-text';
import type { ChoiceFlags } from '#services/workflows/volume-operations/restore';
import { backupId, backupTime } from '#services/workflows/volume-operations/text';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';
import { nodeColumn } from '../../output/node-column.ts';
import { notEmpty } from '../not-empty.ts';
import { addChoiceOptions } from './choice.ts';
import { listFiles } from './files.ts';

interface ListFlags extends ListOptions, ChoiceFlags {
  readonly files?: boolean;
  readonly node?: string;
  readonly trunc: boolean;
}

function backupColumns(
  nowMs: number,
  { trunc }: ListFlags,
  all: readonly BackupJson[],
): readonly Column<BackupJson>[] {
  return [
    { name: 'ID', cell: (backup) => (trunc ? backupId(backup) : backup.ID) },
    {
      name: 'Volume',
      cell: ({ VolumeName = '' }) => VolumeName,
      shown: ({ VolumeName = '(cluster state)' }) => VolumeName,
    },
    {
      name: 'Node',
      cell: ({ Hostname = '' }) => Hostname,
      shown: ({ Hostname = '', Unused }) => (Unused ? `${Hostname} (unused copy)` : Hostname),
    },
    { name: 'Target', cell: ({ Target }) => Target },
    { name: 'Time', cell: backupTime },
    { name: 'Age', cell: ({ Time }) => ago(nowMs, Time) },
    { name: 'Size', cell: ({ Size }) => (Size === undefined ? '' : humanSize(Size)) },
    {
      name: 'Warning',
      cell: ({ Flaw = '' }) => Flaw,
      hidden: all.every(({ Flaw }) => Flaw === undefined),
    },
    { name: 'VolumeID', cell: ({ VolumeID = '' }) => VolumeID, hidden: true },
  ];
}

async function list(context: Context, volume: string | undefined, flags: ListFlags): Promise<void> {
  const { files, at, id, from, node } = flags;
  if (files === true || volume?.includes(':')) {
    if (volume === undefined) throw new Error('name the volume whose files you want to list');
    return listFiles(context, volume, { ...flags, from: from ?? node });
  }
  if ((at ?? id ?? from) !== undefined) throw new Error('--at, --id and --from need --files');
  const query = { volume, target: flags.target };
  const { Backups, Warnings } = await context.client().get<BackupsJson>('/shoal/v1/backups', query);
  const shown = Backups.filter(({ Hostname }) => (node ?? Hostname) === Hostname);
  const idOf = (backup: BackupJson): string => (flags.trunc ? backupId(backup) : backup.ID);
  printList(context, shown, backupColumns(context.nowMs(), flags, shown), idOf, flags);
  if (shown.length === 0 && volume !== undefined && Warnings.length === 0) {
    context.note(
      `Volume ${visible(volume)} has no backup${node ? ` from ${visible(node)}` : ''}\n`,
    );
  }
  for (const warning of Warnings) context.note(warningText(warning));
  // A script must not take the list for complete.
  if (Warnings.length > 0) throw new Exit(1);
}

function statusColumns(nowMs: number): readonly Column<VolumeBackupJson>[] {
  return [
    {
      head: 'VOLUME',
      name: 'Name',
      cell: ({ Name }) => Name,
      shown: ({ Name, Retired }) => (Retired ? `${Name} (removed)` : Name),
    },
    nodeColumn,
    { name: 'Service', cell: ({ ServiceName, Services = [] }) => ServiceName ?? Services[0] ?? '' },
    {
      name: 'Target',
      cell: ({ Target, LastBackup }) => Target ?? LastBackup?.Target ?? '',
    },
    { name: 'Schedule', cell: ({ Schedule = '' }) => Schedule },
    {
      name: 'LastBackup',
      cell: ({ LastBackup }) => LastBackup?.Time ?? '',
      shown: ({ LastBackup }) => ago(nowMs, LastBackup?.Time) || 'never',
    },
    { head: 'NEXT', name: 'NextAt', cell: ({ NextAt = '' }) => NextAt },
    { name: 'Warning', cell: ({ Warning = '' }) => Warning },
    { name: 'State', cell: ({ State = '' }) => State, hidden: true },
  ];
}

function drillColumns(nowMs: number): readonly Column<DrillJson>[] {
  return [
    { head: 'DRILL', name: 'Service', cell: ({ Service }) => Service },
    { name: 'Schedule', cell: ({ Schedule }) => Schedule },
    { name: 'LastPassed', cell: ({ PassedAt }) => ago(nowMs, PassedAt) || 'never' },
    { name: 'RestoreTook', cell: ({ RestoreSeconds }) => secondsText(RestoreSeconds) },
    { name: 'DataAge', cell: ({ DataAgeSeconds }) => secondsText(DataAgeSeconds) },
    {
      head: 'NEXT',
      name: 'NextAt',
      cell: ({ NextAt, Copy }) => NextAt ?? (Copy ? `now, in ${Copy}` : 'queued'),
    },
    { name: 'Warning', cell: ({ Warning = '' }) => Warning },
  ];
}

async function status(context: Context, flags: ListOptions): Promise<void> {
  const {
    Volumes,
    Targets,
    Omissions = [],
    Conditions = [],
    Drills = [],
  } = await context.client().get<BackupStatusJson>('/shoal/v1/backups/status', { all: true });
  const sorted = Volumes.filter(({ ID, State }) => ID || State !== 'unneeded').sort(
    (a, b) => compareNatural(a.Name, b.Name) || compareNatural(a.Hostname, b.Hostname),
  );
  printList(context, sorted, statusColumns(context.nowMs()), ({ Name }) => Name, flags);
  for (const { Name, Warning } of Targets) {
    if (Warning !== undefined) context.note(warningText(`target ${Name}: ${Warning}`));
  }
  // Scripts that read the warnings from the output rely on exit code 0.
  const isForScript = flags.quiet === true || flags.format !== undefined;
  if (Drills.length > 0 && !isForScript) {
    context.print('\n');
    printList(context, Drills, drillColumns(context.nowMs()), ({ Service }) => Service, {});
    for (const { Service, Output = [] } of Drills) {
      const lines = Output.map((line) => `  ${visible(line)}\n`).join('');
      if (lines !== '') context.note(`Last output of the drill ${Service}:\n${lines}`);
    }
  }
  if (Omissions.length > 0 && !isForScript) {
    const lines = Omissions.map(
      (one) => `  ${visible(omissionText(one, normalImageName(one.Name.split('@')[0] ?? '')))}\n`,
    );
    context.note(`A restore would not bring back:\n${lines.join('')}`);
  }
  if (Conditions.length > 0 && !isForScript) {
    const lines = Conditions.map((text) => `  ${visible(text)}\n`);
    context.note(`A restore would need:\n${lines.join('')}`);
  }
  const hasWarning = [...Volumes, ...Targets, ...Drills].some(
    ({ Warning }) => Warning !== undefined,
  );
  if (hasWarning && !isForScript) throw new Exit(1);
}

export function addLists(backup: ShoalCommand, context: Context): void {
  const listing = backup
    .command('ls')
    .alias('list')
    .summary("List the backups of volumes and of the cluster's state, or the files of one")
    .description(
      "List the backups of volumes and of the cluster's state, oldest first. With --files or " +
        'a PATH, list the files in one backup of the volume, by default the newest.',
    )
    .argument('[volume]', 'VOLUME or VOLUME:PATH')
    .option('--files', 'List the files in a backup');
  addChoiceOptions(listing)
    .option('--node <hostname>', 'Only list backups that were made on this node', notEmpty)
    .option('--no-trunc', 'Show IDs in full')
    .option('-q, --quiet', 'Print only IDs, or the paths of files')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal backup ls', 'shoal backup ls db', 'shoal backup ls --files uploads --at 3d')
    .action((volume: string | undefined, flags: ListFlags) => list(context, volume, flags));
  backup
    .command('status')
    .summary('Show the last and next backup of each volume, and what has failed')
    .description(
      'Show the last and next backup of each volume, the results of drills, and what has failed. Without --quiet and ' +
        '--format, the exit code is 1 if there is a warning.',
    )
    .option('-q, --quiet', 'Print only the names of the volumes')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal backup status')
    .action((flags: ListOptions) => status(context, flags));
}
