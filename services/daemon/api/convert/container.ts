/** Containers of this node as the API shows them. */

import { isObject } from '#lib/objects';
import { clockSkewMsMax } from '#lib/skew';
import { humanDuration } from '#lib/text/human-duration';
import { isRestarting } from '#machine/containers/standalone/next-step';
import type { ImageInfo } from '#machine/images/types';
import type { ContainerInfo, ContainerRequest, ContainerState } from '#machine/runtime/types';
import { parseRfc3339, zeroTimeText } from '#model/base/time';
import { plainRuntime } from '#model/service/runtimes';
import type { ContainerSpec } from '#proto/gen/swarm';
import type { AgentStatus } from '../backend.ts';
import { bindsOf, mountsJson } from './container-mounts.ts';
import {
  type LocalNetworkIds,
  linksJson,
  networkModeOf,
  networkSettingsJson,
  networksJson,
  portMapJson,
  portsJson,
  requestedPortsJson,
} from './container-network.ts';
import { shortImageName } from './image.ts';
import { accessJson } from './run/access.ts';
import {
  configWithImage,
  defaultHostConfig,
  healthcheckJson,
  type JsonObject,
} from './run/inspect-config.ts';
import { ulimit } from './spec/container-spec.ts';
import { taskHostConfigJson } from './task-host-config.ts';

function msOf(time: string | undefined): number {
  const parsed = time === undefined ? undefined : parseRfc3339(time);
  return parsed === undefined ? 0 : parsed.seconds * 1000;
}

type Health = NonNullable<AgentStatus['health']>;

/** The image as the user named it, which may differ from the name under which the node keeps it. */
export function imageTextOf({ image, request }: ContainerInfo): string {
  return request.imageText ?? shortImageName(image);
}

const healthTexts: Readonly<Record<Health['status'], string>> = {
  starting: ' (health: starting)',
  healthy: ' (healthy)',
  unhealthy: ' (unhealthy)',
};

export type DisplayState = ContainerState | 'restarting';

/** The state to show. A container that its restart policy will start again counts as restarting. */
export function stateOf(
  { state, exit }: Pick<ContainerInfo, 'state' | 'exit'>,
  { standalone }: Pick<AgentStatus, 'standalone'> = {},
): DisplayState {
  const isDown = state === 'created' || state === 'exited';
  return isDown && standalone !== undefined && isRestarting(standalone, exit)
    ? 'restarting'
    : state;
}

/** The STATUS column of `docker ps`. */
export function statusText(
  info: ContainerInfo,
  nowMs: number,
  health: Health | undefined = undefined,
  state: DisplayState = info.state,
): string {
  const since = (time: string | undefined): string => humanDuration(nowMs - msOf(time));
  const ago = (time: string | undefined): string =>
    msOf(time) > nowMs + clockSkewMsMax
      ? `${humanDuration(msOf(time) - nowMs)} in the future`
      : `${since(time)} ago`;
  switch (state) {
    case 'restarting':
      // The runtime has no exit if the last start failed early.
      return `Restarting (${info.exit?.code ?? 0}) ${ago(info.exit?.exitedAt ?? info.createdAt)}`;
    case 'created':
      return 'Created';
    case 'running':
      return `Up ${since(info.startedAt)}${health === undefined ? '' : healthTexts[health.status]}`;
    case 'paused':
      return `Up ${since(info.startedAt)} (Paused)`;
    case 'exited':
      return `Exited (${info.exit?.code ?? 0}) ${ago(info.exit?.exitedAt)}`;
  }
}

/** A container that uses the network of another one is on no network itself. */
function borrowedNetwork({ request }: ContainerInfo): { Networks?: Record<string, never> } {
  return request.namespaces?.network === undefined ? {} : { Networks: {} };
}

export const unknownStatus: AgentStatus = { health: undefined, network: undefined };

export function containerSummaryJson(
  info: ContainerInfo,
  image: ImageInfo | undefined,
  nowMs: number,
  agentStatus: AgentStatus = unknownStatus,
  localIds: LocalNetworkIds = {},
) {
  const { health, network } = agentStatus;
  const state = stateOf(info, agentStatus);
  return {
    Id: info.id,
    Names: [`/${info.name}`],
    Image: imageTextOf(info),
    ImageID: image?.configDigest ?? '',
    Command: info.commandLine.join(' '),
    Created: Math.floor(msOf(info.createdAt) / 1000),
    Ports: portsJson(network, exposedPortsOf(agentStatus, image)),
    Labels: info.labels,
    State: state,
    Status: statusText(info, nowMs, health, state),
    HostConfig: { NetworkMode: info.request.namespaces?.network ?? networkModeOf(agentStatus) },
    NetworkSettings: { Networks: networksJson(agentStatus, localIds), ...borrowedNetwork(info) },
    Mounts: mountsJson(info.request, agentStatus.standalone),
  };
}

function healthJson({ status, failures, probes }: Health) {
  return {
    Status: status,
    FailingStreak: failures,
    Log: probes.map(({ startedAt, endedAt, code, output }) => ({
      Start: startedAt,
      End: endedAt,
      ExitCode: code,
      Output: output,
    })),
  };
}

function stateJson(info: ContainerInfo, agentStatus: AgentStatus) {
  const { health, standalone } = agentStatus;
  const state = stateOf(info, agentStatus);
  const is = (other: DisplayState): boolean => state === other;
  const lastCode = standalone?.error
    ? standalone.exitCode
    : (info.exit?.code ?? standalone?.exitCode);
  return {
    Status: state,
    Running: is('running') || is('paused') || is('restarting'),
    Paused: is('paused'),
    Restarting: is('restarting'),
    OOMKilled: info.exit?.oomKilled ?? false,
    Dead: false,
    Pid: is('running') || is('paused') ? info.pid : 0,
    // The last exit code stays while the container is being restarted and after a failed start.
    ExitCode: is('running') || is('paused') ? 0 : (lastCode ?? 0),
    Error: standalone?.error ?? '',
    StartedAt: info.startedAt ?? zeroTimeText,
    FinishedAt: info.exit?.exitedAt ?? (standalone?.seenExit || zeroTimeText),
    ...(health === undefined ? {} : { Health: healthJson(health) }),
  };
}

/** The config that was requested, or else what the runtime and the image tell. */
function configJson(
  info: ContainerInfo,
  image: ImageInfo | undefined,
  agentStatus: AgentStatus,
): JsonObject {
  const { request, labels } = info;
  const { standalone } = agentStatus;
  if (standalone?.shown !== undefined) {
    return { ...standalone.shown.config, Hostname: standalone.place.hostname };
  }
  return {
    ...configWithImage({ ...request, labels }, image),
    Tty: request.tty,
    OpenStdin: request.openStdin,
    Image: imageTextOf(info),
    ...(request.healthcheck && { Healthcheck: healthcheckJson(request.healthcheck) }),
  };
}

function hostConfigJson(
  request: ContainerRequest,
  agentStatus: AgentStatus,
  cgroupVersion: string,
): JsonObject {
  const { resources, logConfig } = request;
  const { network, standalone } = agentStatus;
  const userns = request.firstId === undefined ? {} : { UsernsMode: 'private' };
  if (standalone?.shown !== undefined) {
    return { ...standalone.shown.hostConfig, ...userns, Links: linksJson(agentStatus) };
  }
  const { name = 'no', retriesMax = 0 } = standalone?.restart ?? {};
  return {
    ...defaultHostConfig(cgroupVersion),
    ...accessJson(request),
    ...userns,
    Binds: bindsOf(request),
    ...(logConfig && { LogConfig: { Type: logConfig.name, Config: logConfig.options } }),
    NetworkMode: networkModeOf(agentStatus),
    PortBindings:
      standalone === undefined ? portMapJson(network) : requestedPortsJson(standalone.place.ports),
    RestartPolicy: { Name: name, MaximumRetryCount: retriesMax },
    AutoRemove: standalone?.autoRemove ?? false,
    CapAdd: request.capabilityAdd.length === 0 ? null : request.capabilityAdd,
    CapDrop: request.capabilityDrop.length === 0 ? null : request.capabilityDrop,
    GroupAdd: request.groups.length === 0 ? null : request.groups,
    ReadonlyRootfs: request.readOnlyRoot,
    OomScoreAdj: request.oomScoreAdj,
    Init: request.init,
    Sysctls: request.sysctls,
    Memory: resources.memoryBytes,
    MemorySwap: resources.memorySwapBytes || 2 * resources.memoryBytes,
    MemorySwappiness: resources.swappiness ?? null,
    NanoCpus: resources.nanoCpus,
    PidsLimit: resources.pids === 0 ? null : resources.pids,
    Ulimits: request.ulimits.map(ulimit.encode),
  };
}

/** Path on the node of a file that the agent generates for the container. */
function pathOnNode({ mounts }: ContainerRequest, target: string): string {
  return mounts.find((mount) => mount.target === target)?.source ?? '';
}

/** What `containerJson` needs besides the runtime's information. */
export interface InspectContext {
  readonly image: ImageInfo | undefined;
  readonly agentStatus: AgentStatus;
  readonly localIds: LocalNetworkIds;
  readonly cgroupVersion: string;
  /** The ids of the commands that users run in the container. */
  readonly execIds?: readonly string[];
  /** The spec of the container's task, if it has one. */
  readonly spec?: ContainerSpec | undefined;
}

export function containerJson(info: ContainerInfo, context: InspectContext) {
  const { image, agentStatus, localIds, cgroupVersion, execIds = [], spec } = context;
  const { request } = info;
  const [path = '', ...args] = info.commandLine;
  return {
    Id: info.id,
    Created: info.createdAt,
    Path: path,
    Args: args,
    State: stateJson(info, agentStatus),
    Image: image?.configDigest ?? '',
    ResolvConfPath: pathOnNode(request, '/etc/resolv.conf'),
    HostnamePath: pathOnNode(request, '/etc/hostname'),
    HostsPath: pathOnNode(request, '/etc/hosts'),
    // Empty because the log files have their own format, which other programs cannot read.
    LogPath: '',
    Name: `/${info.name}`,
    RestartCount: agentStatus.standalone?.restarts ?? 0,
    Driver: 'overlayfs',
    Platform: 'linux',
    MountLabel: '',
    ProcessLabel: '',
    AppArmorProfile: request.appArmorProfile ?? '',
    ExecIDs: execIds.length === 0 ? null : execIds,
    HostConfig: {
      ...hostConfigJson(request, agentStatus, cgroupVersion),
      ...(spec && taskHostConfigJson(spec, request)),
      ...({ Runtime: info.runtime ?? plainRuntime } as JsonObject),
    },
    GraphDriver: { Name: 'overlayfs', Data: null },
    Mounts: mountsJson(request, agentStatus.standalone),
    Config: configJson(info, image, agentStatus),
    NetworkSettings: {
      ...networkSettingsJson(info, agentStatus, localIds, exposedPortsOf(agentStatus, image)),
      ...borrowedNetwork(info),
    },
  };
}

/**
 * The ports that a container exposes, such as `80/tcp`: those of its create request, or else those
 * of its image. Empty unless the container has its own network namespace.
 */
export function exposedPortsOf(
  { network, standalone }: AgentStatus,
  image: ImageInfo | undefined,
): readonly string[] {
  if (network?.kind !== 'own') return [];
  if (standalone?.shown === undefined) return image?.config.exposedPorts ?? [];
  const { ExposedPorts } = standalone.shown.config;
  return isObject(ExposedPorts) ? Object.keys(ExposedPorts) : [];
}
