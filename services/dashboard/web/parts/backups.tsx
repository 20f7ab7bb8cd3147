/** The backups of one volume: its state as a fact, their list, and the dialog that starts one. */
import type { VNode } from 'preact';
import { useRef } from 'preact/hooks';
import type {
  BackupJson,
  BackupStatusJson,
  BackupsJson,
  VolumeBackupJson,
} from '#services/shared/api-types/backups';
import { type OmissionJson, omissionText } from '#services/shared/service-spec/omission-text';
import {
  leftOutOf,
  omissionHealth,
  sortedVolumes,
  volumeBackupHealth,
} from '../../model/backups.ts';
import type { ProblemList } from '../../model/problems.ts';
import { bytesText, capitalized, shellText } from '../../model/text.ts';
import type { VolumeRow } from '../../model/volumes.ts';
import { get } from '../data/api.ts';
import { backUp } from '../data/changes.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { type Closable, CloseFooter, Confirm, Dialog } from './dialog.tsx';
import { Empty, Notice, Pending } from './layout.tsx';
import { Age, Badge } from './status.tsx';
import { Table } from './table.tsx';

/** Backups are not in the overview. */
export const backupsMs = 5_000;

export const backupStatusPath = '/shoal/v1/backups/status?all=1';

/** In a swarm without volumes and targets, it asks only once. */
export function useBackups(): Required<Pick<BackupStatusJson, 'Volumes' | 'Omissions' | 'Drills'>> {
  const nowRound = Math.floor(useLive().nowMs / backupsMs);
  const round = useRef(nowRound);
  const loaded = useLoad(get<BackupStatusJson>, backupStatusPath, [round.current]);
  const { Targets = [], Volumes = [], Omissions = [], Drills = [] } = loaded.value ?? {};
  if (Targets.length + Volumes.length + Drills.length > 0) round.current = nowRound;
  return { Volumes, Omissions, Drills };
}

export function LastBackup({ backup }: { readonly backup: BackupJson | undefined }): VNode {
  if (backup === undefined) return <span class="muted">never</span>;
  return <Age ms={Date.parse(backup.Time)} />;
}

/**
 * For the facts of a service, a stack or a node: the worst volume, or the `mounts` that no backup
 * has. Undefined without both. `page` lists them.
 */
export function backupFact(
  problems: ProblemList,
  volumes: readonly VolumeBackupJson[],
  mounts: readonly OmissionJson[] = [],
  page = href('volumes'),
): VNode | undefined {
  const [worst, ...others] = sortedVolumes(problems, volumes);
  const health = worst && volumeBackupHealth(problems, worst);
  const omitted = omissionHealth(
    health,
    mounts,
    volumes.some(({ LastBackup }) => LastBackup),
  );
  if (omitted !== undefined) {
    return (
      <span class="row links">
        <Badge {...omitted} />
        <a href={page}>
          {mounts[0]?.Name} of {mounts[0]?.Place} has no backup
        </a>
        {mounts.length > 1 && <span class="muted">and {mounts.length - 1} more</span>}
      </span>
    );
  }
  if (worst === undefined || health === undefined) return undefined;
  return (
    <span class="row links">
      <Badge {...health} />
      <a href={page}>{worst.Name}</a>
      {worst.LastBackup && <LastBackup backup={worst.LastBackup} />}
      {others.length > 0 && <span class="muted">worst of {others.length + 1} volumes</span>}
    </span>
  );
}

export function Omissions({ all }: { readonly all: readonly OmissionJson[] }): VNode | null {
  if (all.length === 0) return null;
  return (
    <>
      <h2>A restore would not bring back</h2>
      <Notice tone="idle">{all.map((one) => capitalized(omissionText(one))).join('\n')}</Notice>
    </>
  );
}

interface OfVolume extends Closable {
  readonly volume: VolumeRow;
  /** Those of all volumes. */
  readonly backups: readonly VolumeBackupJson[];
}

/** The list reads the repositories, so it loads only on request. */
export function BackupsDialog({ volume: { Name }, onClose }: OfVolume): VNode {
  const path = `/shoal/v1/backups?volume=${encodeURIComponent(Name)}`;
  const { value, error } = useLoad(get<BackupsJson>, path);
  return (
    <Dialog title={`Backups of ${Name}`} onClose={onClose}>
      <Notice tone="warn">{value?.Warnings.join('\n')}</Notice>
      {value === undefined ? (
        <Pending error={error} />
      ) : (
        <Table
          rows={value.Backups.toReversed()}
          empty={<Empty>No backup was found.</Empty>}
          columns={{
            Backup: ({ ID, Time, Flaw }) => (
              <div>
                <Age ms={Date.parse(Time)} />
                <p class="detail">{[ID.slice(0, 8), Flaw].filter(Boolean).join(': ')}</p>
              </div>
            ),
            Node: ({ Hostname }) => Hostname,
            Target: ({ Target }) => Target,
            Size: ({ Size = 0 }) => bytesText(Size),
          }}
        />
      )}
      <CloseFooter onClose={onClose} />
    </Dialog>
  );
}

export function BackUpDialog({ volume, backups, onClose }: OfVolume): VNode {
  const { Name, NodeID, Hostname, backup } = volume;
  const { problems } = useLive().cluster;
  const included = [Name, ...(backup?.Together ?? [])];
  const leftOut = backup === undefined ? [] : leftOutOf(backup, backups);
  return (
    <Confirm
      title={`Back up ${Name}?`}
      verb="Back up"
      command={shellText(['shoal', 'backup', 'run', Name, '--node', Hostname])}
      run={() => backUp(Name, NodeID)}
      onClose={onClose}
    >
      <p>
        {Hostname} backs up <b>{included.join(', ')}</b>. The tasks may be paused or stopped
        meanwhile, as the label <code>shoal.backup.quiesce</code> says.
      </p>
      {leftOut.length > 0 && <p>This backup does not include other volumes of its services:</p>}
      {leftOut.map((one) => (
        <p key={one.Name} class="row links">
          <Badge {...volumeBackupHealth(problems, one)} />
          {one.Name}
        </p>
      ))}
    </Confirm>
  );
}
