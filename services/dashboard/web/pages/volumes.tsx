/** The volumes of all nodes with their backups, the backup targets, and the recent operations. */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { BackupStatusJson, BackupTargetJson } from '#services/shared/api-types/backups';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import type { OmissionJson } from '#services/shared/service-spec/omission-text';
import { omittedMounts, operationHealth, targetHealth } from '../../model/backups.ts';
import type { Cluster } from '../../model/cluster.ts';
import { capitalized, counted, matches } from '../../model/text.ts';
import {
  isOpen,
  mayBackUp,
  operationText,
  type VolumeRow,
  volumeRows,
  volumesOfStack,
  volumeUsers,
} from '../../model/volumes.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import {
  BackUpDialog,
  BackupsDialog,
  backupStatusPath,
  backupsMs,
  LastBackup,
  Omissions,
} from '../parts/backups.tsx';
import { DrillTable } from '../parts/copies.tsx';
import { Empty, Filter, Notice, PageHead, Pending } from '../parts/layout.tsx';
import { ProblemCards } from '../parts/problem-list.tsx';
import { Age, CopyMark, Due, State } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';
import { ServiceLinks } from './services.tsx';
import { membersOf } from './stacks.tsx';

interface VolumesJson {
  readonly Volumes: readonly NodeVolumeJson[];
  readonly Warnings?: readonly string[];
}

interface Opened {
  readonly Dialog: typeof BackUpDialog;
  readonly volume: VolumeRow;
}

function VolumeState({ volume }: { readonly volume: VolumeRow }): VNode {
  const { health, backup, operation, NodeID, Name } = volume;
  const { problems } = useLive().cluster;
  if (operation && isOpen(operation)) {
    const label = `${capitalized(operation.Kind)}: ${operation.Phase}`;
    return <State health={{ label, tone: 'busy' }} text={operationText(operation)} />;
  }
  const failure = operation?.Error && `The last ${operation.Kind} failed: ${operation.Error}`;
  // The list above the table has the cause.
  const isListed = problems.ofVolume(NodeID, Name).length > 0;
  return (
    <State health={health} text={isListed ? '' : (backup?.Warning ?? backup?.Error ?? failure)} />
  );
}

interface VolumeTableProps {
  readonly volumes: readonly VolumeRow[];
  readonly usersOf: ReturnType<typeof volumeUsers>;
  readonly query: string;
  onOpen(opened: Opened): void;
}

function VolumeTable({ volumes, usersOf, query, onOpen }: VolumeTableProps): VNode {
  const { user } = useLive();
  const isOfCopy = (volume: VolumeRow): boolean => usersOf(volume).some(({ InCopy }) => InCopy);
  const isOffered = (volume: VolumeRow): boolean => mayBackUp(user, volume) && !isOfCopy(volume);
  const fits = (volume: VolumeRow): boolean =>
    matches(
      query,
      volume.Name,
      volume.Hostname,
      volume.health.label,
      ...usersOf(volume).map(({ Name }) => Name),
    );
  return (
    <Table
      rows={volumes.filter(fits)}
      empty={<Empty>No volumes to show.</Empty>}
      columns={{
        Volume: (volume) => (
          <div>
            <b>{volume.Name}</b>
            {isOfCopy(volume) && <CopyMark />}
            <p class="detail">
              on{' '}
              {volume.NodeState === 'removed' ? (
                volume.Hostname
              ) : (
                <a href={href('nodes', volume.NodeID)}>{volume.Hostname}</a>
              )}
              {volume.NodeState !== 'ready' && `, which is ${volume.NodeState}`}
              {volume.note && `, ${volume.note}`}
            </p>
          </div>
        ),
        Services: (volume) => <ServiceLinks services={usersOf(volume)} />,
        State: (volume) => <VolumeState volume={volume} />,
        'Last backup': ({ backup }) => (
          <div>
            <LastBackup backup={backup?.LastBackup} />
            {backup?.NextAt && (
              <p class="detail" title={backup.Schedule}>
                next <Due ms={Date.parse(backup.NextAt)} />
              </p>
            )}
          </div>
        ),
        Actions: (volume) =>
          (isOffered(volume) || volume.backup?.LastBackup) && (
            <span class="row actions">
              {isOffered(volume) && (
                <button
                  type="button"
                  disabled={
                    volume.NodeState !== 'ready' ||
                    (volume.operation && isOpen(volume.operation)) === true
                  }
                  onClick={() => onOpen({ Dialog: BackUpDialog, volume })}
                >
                  Back up now
                </button>
              )}
              {volume.backup?.LastBackup && (
                <button type="button" onClick={() => onOpen({ Dialog: BackupsDialog, volume })}>
                  Backups
                </button>
              )}
            </span>
          ),
      }}
    />
  );
}

function TargetTable({ targets }: { readonly targets: readonly BackupTargetJson[] }): VNode | null {
  const { user, cluster } = useLive();
  if (targets.length === 0 && user.Role !== 'admin') return null;
  return (
    <Table
      rows={targets.map((target) => ({ ...target, ID: target.Name }))}
      empty={
        <Empty command="shoal backup target create NAME --url URL --password-secret SECRET">
          No backup target yet.
        </Empty>
      }
      columns={{
        'Backup target': ({ Name, URL }) => (
          <div>
            <b>{Name}</b>
            {URL && <p class="detail">{URL}</p>}
          </div>
        ),
        'Cluster state': ({ LastStateBackup }) => <LastBackup backup={LastStateBackup} />,
        State: (target) => (
          <State health={targetHealth(cluster.problems, target)} text={target.Warning} />
        ),
      }}
    />
  );
}

function Operations({
  all,
  query,
}: {
  readonly all: readonly OperationJson[];
  readonly query: string;
}): VNode | null {
  const rows = all
    .map((each) => ({ ...each, names: each.Volumes.map(({ Name }) => Name).join(', ') }))
    .filter(({ names, From, To }) => matches(query, names, From.Hostname, To.Hostname))
    .reverse();
  if (all.length === 0) return null;
  return (
    <Table
      rows={rows}
      empty={<Empty>No operation matches.</Empty>}
      columns={{
        Operation: ({ Kind, names }) => (
          <span>
            {Kind} <b>{names}</b>
          </span>
        ),
        Node: ({ From, To }) =>
          From.NodeID === To.NodeID ? To.Hostname : `${From.Hostname} → ${To.Hostname}`,
        State: (each) => <State health={operationHealth(each)} text={operationText(each)} />,
        Started: ({ CreatedAt }) => <Age ms={Date.parse(CreatedAt)} />,
      }}
    />
  );
}

/** Those of a stack lack the images, which belong to no service. */
function omissionsOf(
  cluster: Cluster,
  { Omissions: all = [] }: BackupStatusJson,
  stack: string | undefined,
  volumes: readonly VolumeRow[],
): readonly OmissionJson[] {
  if (stack === undefined) return all;
  const names = new Set(volumes.map(({ Name }) => Name));
  return [
    ...all.filter(({ Kind, Name }) => Kind === 'volume' && names.has(Name)),
    ...omittedMounts(all, membersOf(cluster, 'service', stack)),
  ];
}

/** With `stack`, only the table of its volumes. */
export function Volumes({ stack }: { readonly stack?: string }): VNode {
  const { cluster, nowMs } = useLive();
  const [query, setQuery] = useState('');
  const [opened, setOpened] = useState<Opened | undefined>(undefined);
  // Progress is asked for more often than the rest, and at once after a dialog.
  const progress = [cluster.managers, opened];
  const operations =
    useLoad(get<OperationJson[]>, '/shoal/v1/volume-operations', progress).value ?? [];
  const causes = [Math.floor(nowMs / backupsMs), operations.map(({ Phase }) => Phase).join()];
  const status = useLoad(get<BackupStatusJson>, backupStatusPath, causes);
  const { value, error } = useLoad(get<VolumesJson>, '/shoal/v1/volumes', causes);
  const { problems } = cluster;
  const backups = status.value?.Volumes ?? [];
  const usersOf = volumeUsers(cluster);
  const all = volumeRows(cluster, { volumes: value?.Volumes ?? [], backups, operations });
  const rows = stack === undefined ? all : volumesOfStack(cluster, stack, all);
  return (
    <>
      {stack === undefined && (
        <>
          <PageHead title="Volumes" note={value ? counted(value.Volumes.length, 'volume') : ''}>
            <Filter label="Filter volumes" value={query} onChange={setQuery} />
          </PageHead>
          <ProblemCards
            problems={[...problems.ofType('volume'), ...problems.ofType('backup-target')]}
          />
        </>
      )}
      <Notice tone="idle">{value?.Warnings?.join('\n')}</Notice>
      {value === undefined || status.value === undefined ? (
        <Pending error={error ?? status.error} />
      ) : (
        <>
          <VolumeTable volumes={rows} usersOf={usersOf} query={query} onOpen={setOpened} />
          <Omissions all={omissionsOf(cluster, status.value, stack, rows)} />
          <DrillTable
            drills={(status.value.Drills ?? []).filter((one) => one.Stack === (stack ?? one.Stack))}
          />
          {stack === undefined && <TargetTable targets={status.value.Targets} />}
          {stack === undefined && <Operations all={operations} query={query} />}
        </>
      )}
      {opened && (
        <opened.Dialog
          volume={opened.volume}
          backups={backups}
          onClose={() => setOpened(undefined)}
        />
      )}
    </>
  );
}
