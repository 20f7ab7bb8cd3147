/** The backups of volumes and of the cluster's state, and the recent operations on volumes. */
import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type {
  BackupJson,
  BackupStatusJson,
  BackupTargetJson,
  OperationJson,
  VolumeBackupJson,
} from '#services/api-types/storage';
import {
  operationHealth,
  sortedVolumes,
  targetHealth,
  volumeBackupHealth,
} from '../../model/backups.ts';
import type { Health } from '../../model/health.ts';
import type { ProblemList } from '../../model/problems.ts';
import { matches } from '../../model/text.ts';
import { get } from '../data/api.ts';
import { type Loaded, useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Empty, Filter, PageHead, Pending } from '../parts/layout.tsx';
import { Age, Badge } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';

/** Backups are not in the overview. */
const refreshMs = 5_000;

/** In a swarm without backups, only the page of the backups asks more than once. */
export function useBackups(isPage = false): Loaded<BackupStatusJson> {
  const nowRound = Math.floor(useLive().nowMs / refreshMs);
  const round = useRef(nowRound);
  const loaded = useLoad(get<BackupStatusJson>, '/shoal/v1/backups/status', [round.current]);
  const { Targets = [], Volumes = [] } = loaded.value ?? {};
  if (isPage || Targets.length + Volumes.length > 0) round.current = nowRound;
  return loaded;
}

function LastBackup({ backup }: { readonly backup: BackupJson | undefined }): VNode {
  if (backup === undefined) return <span class="muted">never</span>;
  return <Age ms={Date.parse(backup.Time)} />;
}

function State({
  health,
  text,
}: {
  readonly health: Health;
  readonly text?: string | undefined;
}): VNode {
  return (
    <div>
      <Badge {...health} />
      {text && <p class="detail">{text}</p>}
    </div>
  );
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
      <a href={href('backups')}>{worst.Name}</a>
      <LastBackup backup={worst.LastBackup} />
      {others.length > 0 && <span class="muted">and {others.length} more</span>}
    </span>
  );
}

function VolumeTable({ volumes }: { readonly volumes: readonly VolumeBackupJson[] }): VNode {
  const { problems } = useLive().cluster;
  return (
    <Table
      rows={sortedVolumes(problems, volumes).map((volume) => ({
        ...volume,
        ID: volume.ID ?? `${volume.NodeID}/${volume.Name}`,
      }))}
      empty={
        <Empty>
          No volumes to show. The label shoal.backup.schedule on a service's volume backs it up.
        </Empty>
      }
      columns={{
        Volume: ({ Name, ServiceName }) => (
          <div>
            <b>{Name}</b>
            {ServiceName && (
              <p class="detail">
                of <a href={href('services', ServiceName)}>{ServiceName}</a>
              </p>
            )}
          </div>
        ),
        Node: ({ NodeID, Hostname, NodeState }) =>
          NodeState === 'removed' ? Hostname : <a href={href('nodes', NodeID)}>{Hostname}</a>,
        State: (volume) => (
          <State
            health={volumeBackupHealth(problems, volume)}
            text={volume.Warning ?? volume.Error}
          />
        ),
        'Last backup': (volume) => <LastBackup backup={volume.LastBackup} />,
        Schedule: ({ Schedule, NextAt }) => Schedule && <code title={NextAt}>{Schedule}</code>,
        Target: (volume) => volume.Target ?? volume.LastBackup?.Target,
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
        Target: ({ Name, URL }) => (
          <div>
            <b>{Name}</b>
            {URL && <p class="detail">{URL}</p>}
          </div>
        ),
        State: (target) => (
          <State health={targetHealth(cluster.problems, target)} text={target.Warning} />
        ),
        'Cluster state': ({ LastStateBackup }) => <LastBackup backup={LastStateBackup} />,
      }}
    />
  );
}

function Operations({ query }: { readonly query: string }): VNode | null {
  const round = Math.floor(useLive().nowMs / refreshMs);
  const { value = [] } = useLoad(get<OperationJson[]>, '/shoal/v1/volume-operations', [round]);
  const rows = value
    .map((each) => ({ ...each, names: each.Volumes.map(({ Name }) => Name).join(', ') }))
    .filter(({ names, From, To }) => matches(query, names, From.Hostname, To.Hostname))
    .reverse();
  if (value.length === 0) return null;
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
        State: (each) => <State health={operationHealth(each)} text={each.Error ?? each.Message} />,
        Started: ({ CreatedAt }) => <Age ms={Date.parse(CreatedAt)} />,
      }}
    />
  );
}

export function BackupsPage(): VNode {
  const [query, setQuery] = useState('');
  const { value, error } = useBackups(true);
  const { problems } = useLive().cluster;
  const volumes = (value?.Volumes ?? []).filter((volume) => {
    const { Name, Hostname, ServiceName = '' } = volume;
    return matches(query, Name, Hostname, ServiceName, volumeBackupHealth(problems, volume).label);
  });
  return (
    <>
      <PageHead title="Backups" note="The last good backups, and recent moves and restores.">
        <Filter label="Filter volumes" value={query} onChange={setQuery} />
      </PageHead>
      {value === undefined ? (
        <Pending error={error} />
      ) : (
        <>
          <VolumeTable volumes={volumes} />
          <TargetTable targets={value.Targets} />
          <Operations query={query} />
        </>
      )}
    </>
  );
}
