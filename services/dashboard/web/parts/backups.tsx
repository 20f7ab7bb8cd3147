/** The backups of one volume: its state as a fact, their list, and the dialog that starts one. */
import type { VNode } from 'preact';
import { useRef } from 'preact/hooks';
import type {
  BackupJson,
  BackupStatusJson,
  BackupsJson,
  VolumeBackupJson,
} from '#services/api-types/storage';
import { sortedVolumes, volumeBackupHealth } from '../../model/backups.ts';
import type { ProblemList } from '../../model/problems.ts';
import { bytesText, shellText } from '../../model/text.ts';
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

/** In a swarm without backups, it asks only once. */
export function useBackups(): readonly VolumeBackupJson[] {
  const nowRound = Math.floor(useLive().nowMs / backupsMs);
  const round = useRef(nowRound);
  const loaded = useLoad(get<BackupStatusJson>, '/shoal/v1/backups/status', [round.current]);
  const { Targets = [], Volumes = [] } = loaded.value ?? {};
  if (Targets.length + Volumes.length > 0) round.current = nowRound;
  return Volumes;
}

export function LastBackup({ backup }: { readonly backup: BackupJson | undefined }): VNode {
  if (backup === undefined) return <span class="muted">never</span>;
  return <Age ms={Date.parse(backup.Time)} />;
}

/** For the facts of a service or a node. Undefined without volumes. */
export function backupFact(
  problems: ProblemList,
  volumes: readonly VolumeBackupJson[],
): VNode | undefined {
  const [worst, ...others] = sortedVolumes(
    problems,
    volumes.filter(({ Retired }) => !Retired),
  );
  if (worst === undefined) return undefined;
  return (
    <span class="row links">
      <Badge {...volumeBackupHealth(problems, worst)} />
      <a href={href('volumes')}>{worst.Name}</a>
      {worst.LastBackup && <LastBackup backup={worst.LastBackup} />}
      {others.length > 0 && <span class="muted">and {others.length} more</span>}
    </span>
  );
}

interface OfVolume extends Closable {
  readonly volume: VolumeRow;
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

export function BackUpDialog({ volume, onClose }: OfVolume): VNode {
  const { Name, NodeID, Hostname } = volume;
  return (
    <Confirm
      title={`Back up ${Name}?`}
      verb="Back up"
      command={shellText(['shoal', 'backup', 'run', Name, '--node', Hostname])}
      run={() => backUp(Name, NodeID)}
      onClose={onClose}
    >
      <p>
        {Hostname} backs up this volume, with the other volumes of its tasks. The tasks may be
        paused or stopped meanwhile, as the volume's label <code>shoal.backup.quiesce</code> says.
      </p>
    </Confirm>
  );
}
