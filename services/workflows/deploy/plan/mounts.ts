/** The mounts of a service that hold data, and where that data is. Pure. */
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { isNodeLocal } from '#model/volumes/data-mounts';
import { commonKinds, type FolderKinds, keepsData } from '#model/volumes/folders';
import { normalPath, normalSource } from '#model/volumes/normal-path';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { accepts } from '#services/shared/service-spec/placement';
import { isJob } from '../wait/convergence.ts';
import type { Observed } from './types.ts';

export interface DataMount {
  readonly kind: 'volume' | 'folder';
  /** May contain templates, which give each replica or node its own data. */
  readonly source: string;
  /** Names the data, such as `volume shop_db`. It includes the subpath. */
  readonly data: string;
  readonly target: string;
  readonly writes: boolean;
  /** Whether each node has other data under this name. */
  readonly isLocal: boolean;
  /** Whether the user has named it in `shoal.volumes.shared`. */
  readonly isExempt: boolean;
  readonly schedule: string | undefined;
}

const template = /\{\{[^{}]*\}\}/;

type Findable = Pick<Observed, 'tasks' | 'shares'>;

function kindsIn({ tasks, shares = [] }: Findable): FolderKinds {
  const ofTasks = tasks.map(({ Status }) => Status?.ContainerStatus?.FolderKinds ?? {});
  return commonKinds([...ofTasks, Object.fromEntries(shares.map((path) => [path, 'shared']))]);
}

/** Judges the folders by their paths alone. */
export function dataMounts(spec: ServiceSpecJson): DataMount[] {
  return knownMounts({ tasks: [] }, spec);
}

/** Leaves out configuration and logs. What the nodes have found in a folder counts first. */
export function knownMounts(
  observed: Findable,
  { Name, Labels, TaskTemplate }: ServiceSpecJson,
): DataMount[] {
  const exempt = readStored(Labels, settings.volumesShared).map(normalPath);
  return (TaskTemplate.ContainerSpec?.Mounts ?? []).flatMap((mount): DataMount[] => {
    const { Type, Source = '', ReadOnly, VolumeOptions } = mount;
    const { Name: driver = '', Options = {} } = VolumeOptions?.DriverConfig ?? {};
    const isVolume = Type === 'volume' && Source !== '' && Options.type !== 'tmpfs';
    const bind = { source: Source, target: mount.Target };
    const folderKinds = Type === 'bind' ? kindsIn(observed) : {};
    const isShare = folderKinds[normalSource(Source)] === 'shared';
    const isFolder =
      Type === 'bind' && ReadOnly !== true && keepsData(bind, isShare ? {} : folderKinds);
    if (!(isVolume || isFolder) || /\.Task\.(ID|Name)\b/.test(Source)) return [];
    const kind = isVolume ? 'volume' : 'folder';
    const source = normalSource(Source).replace(/\{\{ ?\.Service\.Name ?\}\}/g, Name);
    const target = normalPath(mount.Target);
    return [
      {
        kind,
        source,
        data: `${kind} ${normalSource(`${source}/${VolumeOptions?.Subpath ?? ''}`)}`,
        target,
        writes: ReadOnly !== true,
        isLocal: !isShare && isNodeLocal(driver, Options),
        isExempt: exempt.includes(target),
        schedule: VolumeOptions?.Labels?.[settings.backupSchedule.name],
      },
    ];
  });
}

export function hasTemplate({ source }: DataMount): boolean {
  return template.test(source);
}

/** The volumes of all nodes that the mount may mean. */
export function copiesOf(
  { volumes }: Pick<Observed, 'volumes'>,
  mount: DataMount,
): NodeVolumeJson[] {
  const [start = '', ...rest] = mount.source.split(template);
  const end = rest.at(-1);
  return volumes
    .filter(({ SetAside, Outdated }) => !SetAside && !Outdated)
    .filter(({ Name }) =>
      end === undefined ? Name === start : Name.startsWith(start) && Name.endsWith(end),
    );
}

export function hasData(spec: ServiceSpecJson, { data }: DataMount): boolean {
  return dataMounts(spec).some((other) => other.data === data);
}

/** Only tasks show where the folders are. */
export function nodesWith(observed: Observed, mount: DataMount): NodeJson[] {
  const copies =
    mount.kind === 'volume'
      ? copiesOf(observed, mount)
      : observed.running
          .filter(({ Spec }) => hasData(Spec, mount))
          .flatMap(({ ID }) => observed.tasks.filter(({ ServiceID }) => ServiceID === ID));
  return observed.nodes.filter(({ ID }) => copies.some(({ NodeID }) => NodeID === ID));
}

/** The node of each task that has one. */
export function nodesRunning(
  { running, tasks, nodes }: Observed,
  spec: ServiceSpecJson | undefined,
): NodeJson[] {
  const id = running.find(({ Spec }) => Spec === spec)?.ID;
  const own = tasks.filter(({ ServiceID }) => ServiceID === id);
  return own.flatMap(({ NodeID }) => nodes.find(({ ID }) => ID === NodeID) ?? []);
}

export function mayHoldData(observed: Observed, mount: DataMount): boolean {
  if (observed.withoutData?.includes(mount.source)) return false;
  const isListed = mount.kind === 'volume' && mount.isLocal && observed.knowsAllVolumes;
  return !isListed || copiesOf(observed, mount).length > 0;
}

/** Drained and paused nodes count, because they return. */
export function nodesFor({ nodes }: Pick<Observed, 'nodes'>, spec: ServiceSpecJson): NodeJson[] {
  return nodes.filter((node) =>
    accepts({ ...node, Spec: { ...node.Spec, Availability: 'active' } }, spec),
  );
}

/** The most replicas that it may get. Undefined for global services and for jobs. */
export function replicasOf(Spec: ServiceSpecJson): number | undefined {
  if (isJob({ Spec }) || Spec.Mode?.Global !== undefined) return undefined;
  return readStored(Spec.Labels, settings.scaleMax) ?? Spec.Mode?.Replicated?.Replicas ?? 1;
}

export function isTogether({ Labels }: ServiceSpecJson): boolean {
  return readStored(Labels, settings.volumesTogether) === 'true';
}

/** A mount of `a` to whose data both services keep writing. Jobs end, so they do not count. */
export function commonData(
  observed: Observed,
  a: ServiceSpecJson,
  b: ServiceSpecJson,
): DataMount | undefined {
  const written = (Spec: ServiceSpecJson): DataMount[] =>
    isJob({ Spec }) || replicasOf(Spec) === 0
      ? []
      : knownMounts(observed, Spec).filter(({ writes, isExempt }) => writes && !isExempt);
  const mayMeet = (): boolean =>
    nodesFor(observed, a).some((node) => nodesFor({ ...observed, nodes: [node] }, b).length > 0);
  return written(a).find(
    ({ data, isLocal }) =>
      written(b).some((other) => other.data === data) && (!isLocal || mayMeet()),
  );
}
