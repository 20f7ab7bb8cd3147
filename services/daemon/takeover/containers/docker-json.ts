/** The parts of Docker's containers and networks that a takeover reads. Pure. */
import type { Fields } from '#lib/objects';
import { taskIdLabel } from '#model/base/task-name';
import type { SavedContainer } from '../steps.ts';

export type Labels = Readonly<Record<string, string>>;

/** An entry of `GET /containers/json`. */
export interface ContainerSummary {
  readonly Id: string;
  /** Its own name, and `/OTHER/ALIAS` for each link to it. */
  readonly Names: readonly string[];
  readonly State: string;
  readonly ImageID?: string;
  /** Seconds since 1970. */
  readonly Created?: number;
  readonly Labels: Labels | null;
  readonly Mounts?: readonly Pick<MountPoint, 'Name' | 'Destination'>[] | null;
  readonly NetworkSettings?: { readonly Networks?: Readonly<Record<string, Endpoint>> | null };
}

export interface Endpoint {
  /** Empty before the container's first start. */
  readonly NetworkID?: string;
  readonly Aliases?: readonly string[] | null;
  readonly IPAMConfig?: { readonly IPv4Address?: string; readonly IPv6Address?: string } | null;
  readonly Links?: readonly string[] | null;
  readonly DriverOpts?: Labels | null;
  readonly MacAddress?: string;
  readonly GwPriority?: number;
}

/** A mount that the container has, however it was requested. */
export interface MountPoint {
  readonly Type: string;
  readonly Name?: string;
  readonly Source: string;
  readonly Destination: string;
  readonly Driver?: string;
  readonly RW: boolean;
  readonly Propagation?: string;
}

export interface RequestedMount extends Fields {
  readonly Type: string;
  readonly Source?: string;
  readonly Target: string;
}

export interface HostConfig extends Fields {
  readonly NetworkMode: string;
  readonly RestartPolicy: SavedContainer['restartPolicy'];
  readonly AutoRemove?: boolean;
  readonly Binds?: readonly string[] | null;
  readonly Mounts?: readonly RequestedMount[] | null;
  readonly Tmpfs?: Labels | null;
  readonly VolumesFrom?: readonly string[] | null;
  readonly Links?: readonly string[] | null;
  readonly PublishAllPorts?: boolean;
  readonly PortBindings?: Readonly<
    Record<string, readonly { readonly HostPort?: string }[] | null>
  > | null;
}

export interface Config extends Fields {
  readonly Image: string;
  readonly Labels: Labels | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly Env?: readonly string[] | null;
  readonly Shell?: readonly string[] | null;
  readonly Healthcheck?: { readonly Test?: readonly string[] | null } | null;
  readonly StopTimeout?: number | null;
}

/** The answer to `GET /containers/{id}/json`. */
export interface Container {
  readonly Id: string;
  readonly Name: string;
  /** The id of its image. */
  readonly Image: string;
  readonly State: {
    /** Also true while it is paused or waits for a restart. */
    readonly Running: boolean;
    readonly Paused?: boolean;
    readonly Restarting?: boolean;
    readonly Health?: { readonly Status: string; readonly FailingStreak?: number } | null;
  };
  readonly Config: Config;
  readonly HostConfig: HostConfig;
  readonly Mounts: readonly MountPoint[] | null;
  readonly NetworkSettings: { readonly Networks: Readonly<Record<string, Endpoint>> | null };
  readonly GraphDriver?: { readonly Data?: { readonly UpperDir?: string } | null };
}

export interface Network {
  readonly Id: string;
  readonly Name: string;
  readonly Driver: string;
  readonly Scope: string;
  readonly EnableIPv4?: boolean;
  readonly EnableIPv6?: boolean;
  readonly Internal?: boolean;
  readonly Attachable?: boolean;
  readonly ConfigOnly?: boolean;
  readonly IPAM: {
    readonly Config?: readonly { Subnet?: string; IPRange?: string; Gateway?: string }[] | null;
  };
  readonly Options: Labels | null;
  readonly Labels: Labels | null;
}

export const composeLabels = {
  project: 'com.docker.compose.project',
  service: 'com.docker.compose.service',
  number: 'com.docker.compose.container-number',
  oneOff: 'com.docker.compose.oneoff',
  image: 'com.docker.compose.image',
  dependsOn: 'com.docker.compose.depends_on',
} as const;

const stopTimeoutDefaultSeconds = 10;
/** For a container that may take any time to stop. */
const stopTimeoutSecondsUnlimited = 600;

export function nameOf(container: Pick<Container, 'Name'> | ContainerSummary): string {
  const names = 'Name' in container ? [container.Name] : container.Names;
  return names.find((name) => name.lastIndexOf('/') === 0)?.slice(1) ?? '';
}

export function isUp({ State }: ContainerSummary): boolean {
  return ['running', 'paused', 'restarting'].includes(State);
}

/** The label alone proves nothing: an image that was committed from a task passes it on. */
export function isTask(container: ContainerSummary): boolean {
  const taskId = container.Labels?.[taskIdLabel];
  return taskId !== undefined && nameOf(container).endsWith(`.${taskId}`);
}

export function stopTimeoutMsOf({ Config }: Container): number {
  const seconds = Config.StopTimeout ?? stopTimeoutDefaultSeconds;
  return (seconds < 0 ? stopTimeoutSecondsUnlimited : seconds) * 1_000;
}

export function volumesOf({ Mounts }: Container): string[] {
  return [...new Set(Mounts?.flatMap(({ Type, Name }) => (Type === 'volume' && Name) || []))];
}
