/** Translates what `docker inspect` shows of a container to the body that creates it in Shoal. Pure. */
import { posix } from 'node:path';
import type { Fields } from '#lib/objects';
import { peerOf } from '#machine/runtime/access';
import {
  type Config,
  type Container,
  composeLabels,
  type MountPoint,
  type Network,
  nameOf,
  type RequestedMount,
} from './docker-json.ts';
import { type Attachment, attachmentsOf } from './networks.ts';

export interface DockerImage {
  readonly Config?: Pick<Config, 'Entrypoint' | 'Labels'> | null;
}

/** Stand-alone containers of an Engine, with what they refer to. */
export interface Source {
  readonly containers: readonly Container[];
  readonly networks: readonly Network[];
  /** By id. An image that was removed by force is missing. */
  readonly images: ReadonlyMap<string, DockerImage>;
}

const namespaceFields = ['NetworkMode', 'PidMode', 'IpcMode'];
/** Docker derives such addresses from the IP address. */
const derivedMacPrefix = '02:42:';

const normalized = (target: string): string => posix.join('/', target, '.');

/** Finds a container by name, id or a prefix of its id, as Docker does. */
export function findPeer({ containers }: Source, reference: string): Container | undefined {
  const wanted = reference.replace(/^\//, '');
  return (
    containers.find((each) => nameOf(each) === wanted) ??
    containers.find(({ Id }) => wanted !== '' && Id.startsWith(wanted))
  );
}

const firstPart = (entry: string): string => entry.split(':', 1).join();

/** The containers without which this one cannot start, as it names them. */
export function ownersOf({ HostConfig: host }: Container): string[] {
  const joined = namespaceFields.flatMap((field) => peerOf(String(host[field] ?? '')) ?? []);
  return [...joined, ...(host.Links ?? []).map(firstPart)];
}

/** The containers whose namespaces, links or volumes this one uses. */
export function needsOf(container: Container, source: Source): Container[] {
  const lenders = (container.HostConfig.VolumesFrom ?? []).map(firstPart);
  const names = [...ownersOf(container), ...lenders];
  return [...new Set(names.flatMap((name) => findPeer(source, name) ?? []))];
}

function explicitMountOf(point: MountPoint): RequestedMount {
  const { Type, Name = '', Source, Destination: Target, RW, Propagation } = point;
  const common = { Type, Target, ReadOnly: !RW };
  if (Type === 'volume') return { ...common, Source: Name, VolumeOptions: { NoCopy: true } };
  return { ...common, Source, BindOptions: { Propagation: Propagation || 'rprivate' } };
}

/** Names each volume: an anonymous one, or one of the image, would otherwise be new and empty. */
function mountFieldsOf(container: Container, source: Source): Fields {
  const host = container.HostConfig;
  const points = (container.Mounts ?? []).filter(({ Type }) => ['volume', 'bind'].includes(Type));
  const pointAt = (target: string): MountPoint | undefined =>
    points.find(({ Destination }) => normalized(Destination) === normalized(target));
  const Binds = host.Binds?.filter((bind) => bind.includes(':'));
  const own = (host.Mounts ?? []).map((mount) =>
    mount.Type === 'volume' && !mount.Source
      ? { ...mount, Source: pointAt(mount.Target)?.Name ?? '' }
      : mount,
  );
  // A lender may be a task, or may have been removed since.
  const VolumesFrom = host.VolumesFrom?.filter((entry) => findPeer(source, firstPart(entry)));
  const lent = (VolumesFrom ?? []).flatMap(
    (each) => findPeer(source, firstPart(each))?.Mounts ?? [],
  );
  const isLent = ({ Destination, Source }: MountPoint): boolean =>
    lent.findLast((other) => other.Destination === Destination)?.Source === Source;
  const targets = [
    ...(Binds ?? []).map((bind) => bind.split(':')[1] ?? ''),
    ...own.map(({ Target }) => Target),
    ...Object.keys(host.Tmpfs ?? {}),
  ];
  const requested = new Set(targets.map(pointAt));
  const others = points.filter((point) => !requested.has(point) && !isLent(point));
  return { Binds, VolumesFrom, Mounts: [...own, ...others.map(explicitMountOf)] };
}

/** Leaves out what Docker has assigned, and keeps what the user has asked for. */
function endpointOf({ name, endpoint, network }: Attachment): Fields {
  const { Aliases, IPAMConfig, Links, DriverOpts, GwPriority, MacAddress = '' } = endpoint;
  const keepsMac = network?.Driver === 'bridge' && !MacAddress.startsWith(derivedMacPrefix);
  const common = { DriverOpts, GwPriority, ...(keepsMac && { MacAddress }) };
  return name === 'bridge' ? common : { ...common, Aliases, IPAMConfig, Links };
}

/** Returns the network mode, and the settings on each network by its name. */
function networkingOf(container: Container, source: Source): readonly [string, Fields] {
  const mode = container.HostConfig.NetworkMode;
  if (peerOf(mode) !== undefined) return [mode, {}];
  const attachments = attachmentsOf(container, source.networks);
  const first = attachments[0]?.name ?? (mode === 'host' ? mode : 'none');
  if (first === 'host' || first === 'none') return [first, {}];
  const endpoints = Object.fromEntries(attachments.map((each) => [each.name, endpointOf(each)]));
  return [first === 'bridge' && mode === 'default' ? mode : first, endpoints];
}

/** Shoal runs health checks with /bin/sh, so another shell becomes a part of the command. */
function healthcheckOf({ Healthcheck: check, Shell: shell }: Config): Config['Healthcheck'] {
  const [kind, ...command] = check?.Test ?? [];
  if (kind !== 'CMD-SHELL' || !shell?.length) return check;
  return { ...check, Test: ['CMD', ...shell, ...command] };
}

/**
 * `imageId` is the id of the container's image in Shoal. Docker's containerd store has another one,
 * which Compose would take for a changed image.
 */
export function creationOf(
  container: Container,
  source: Source,
  imageId = container.Image,
): Fields {
  const { Config: config, HostConfig: host } = container;
  const [NetworkMode, EndpointsConfig] = networkingOf(container, source);
  const hasOwnHostname = peerOf(NetworkMode) === undefined && host.UTSMode !== 'host';
  const ofImage = source.images.get(container.Image)?.Config?.Entrypoint;
  const resetsEntrypoint = !config.Entrypoint?.length && Boolean(ofImage?.length);
  return {
    ...config,
    ...(config.Labels?.[composeLabels.image] === container.Image && {
      Labels: { ...config.Labels, [composeLabels.image]: imageId },
    }),
    Shell: undefined,
    Healthcheck: healthcheckOf(config),
    ...(resetsEntrypoint && { Entrypoint: [''] }),
    ...(hasOwnHostname ? {} : { Hostname: '' }),
    HostConfig: { ...host, ...mountFieldsOf(container, source), NetworkMode },
    NetworkingConfig: { EndpointsConfig },
  };
}
