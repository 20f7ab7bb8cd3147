/**
 * Standalone containers: the request for one, and the record that the node keeps besides the
 * runtime's own, so that it manages the container again after a crash.
 */

import type { HealthConfig, Mount } from '#proto/gen/swarm';
import type { InterfaceSettings } from '../../network/bridge/types.ts';
import type { PortRequest } from '../../network/host-ports.ts';
import type { ContainerDns } from '../../network/resolver/resolv-conf.ts';
import type { NameLink } from '../../network/resolver/types.ts';
import type { NodeAccess } from '../../runtime/access.ts';
import type { ContainerSettings, MountRequest, ResourceRequest } from '../../runtime/types.ts';

export interface RestartPolicy {
  readonly name: 'no' | 'always' | 'unless-stopped' | 'on-failure';
  /** For `on-failure`; zero means no limit. */
  readonly retriesMax: number;
}

/** The name under which users know the node's own network. */
export const defaultBridgeName = 'bridge';

/** Another name for a container, which only the linking container knows. */
export type Link = NameLink;

/** Optional settings of the container on one network. */
export interface EndpointSettings extends InterfaceSettings {
  readonly links?: readonly Link[];
  /** Orders the bridge networks: hostname and published ports lead to the highest. */
  readonly priority?: number;
}

/** A network for the container. */
export interface WantedNetwork extends EndpointSettings {
  /** A name, an id, or the beginning of an id. */
  readonly target: string;
  readonly aliases: readonly string[];
  /** Requested addresses; empty for any. */
  readonly addresses: readonly string[];
}

/** The network settings, which each start needs. The runtime stores all other settings. */
export interface NetworkSettings {
  /** `host`: the node's own network. `none`: only a loopback device. */
  readonly kind: 'own' | 'host' | 'none';
  /** Networks of the swarm. In a request, also bridge networks. */
  readonly networks: readonly WantedNetwork[];
  /** Bridge networks of this node, by name. */
  readonly bridges?: readonly WantedNetwork[];
  /** The settings on the network `bridge`. */
  readonly defaultEndpoint?: EndpointSettings;
  /** Whether the container is on the node's own network, which users know as `bridge`. */
  readonly isOnBridge: boolean;
  readonly ports: readonly PortRequest[];
  readonly hostname: string;
  /** Absent or empty for none. */
  readonly domainname?: string;
  /** Lines `IP name` for /etc/hosts; the address may be `host-gateway`. */
  readonly hosts: readonly string[];
  readonly dns: ContainerDns;
}

/** Whether the container is on networks of a swarm. */
export function needsSwarm({ networks }: Pick<NetworkSettings, 'networks'>): boolean {
  return networks.length > 0;
}

export interface StandaloneRequest extends ContainerSettings {
  /** Empty to have one generated. */
  readonly name: string;
  /** For a container that replaces one of a Docker Engine: the ids of that one and its image. */
  readonly original?: { readonly id: string; readonly imageId: string };
  readonly hasTerminal: boolean;
  /** Whether the main process has an input for clients that attach. */
  readonly hasInput: boolean;
  readonly stopGraceMs: number;
  /** Undefined for the check of the image. */
  readonly healthcheck: HealthConfig | undefined;
  readonly mounts: readonly Mount[];
  /** The driver of the image's volumes; absent for `local`. */
  readonly volumeDriver?: string;
  /** Mounts of other containers, with targets that `mounts` does not have. */
  readonly borrowedMounts?: readonly MountRequest[];
  readonly access?: NodeAccess;
  /** Absent for the swarm's default. */
  readonly userns?: 'private' | 'host';
  readonly place: NetworkSettings;
  readonly restart: RestartPolicy;
  /** Remove the container and its anonymous volumes when it has ended. */
  readonly autoRemove: boolean;
  /** The size of /dev/shm; absent for the default. */
  readonly shmBytes?: number;
  readonly shown?: ShownContainer;
}

/** The settings as API clients see them. The agent only stores them. */
export interface ShownContainer {
  readonly config: Readonly<Record<string, unknown>>;
  readonly hostConfig: Readonly<Record<string, unknown>>;
}

export interface StandaloneRecord {
  readonly id: string;
  readonly name: string;
  readonly place: NetworkSettings;
  readonly restart: RestartPolicy;
  readonly autoRemove: boolean;
  readonly stopGraceMs: number;
  /** Set if it has its own user namespace: the id that its root has on the node. */
  readonly firstId?: number;
  /** `up`: it should run, or its policy will restart it. `stopping`: it is being stopped. */
  readonly phase: 'down' | 'up' | 'stopping';
  /**
   * A user stopped it. Only a start by a user or, with the policy `always`, a start of the daemon
   * brings it back.
   */
  readonly isStoppedByHand: boolean;
  readonly hasStarted: boolean;
  readonly removal: 'no' | 'yes' | 'with volumes';
  /** How often the policy restarted it since a user started it. */
  readonly restarts: number;
  /** The pause before the last restart; zero before the first. */
  readonly pauseMs: number;
  /** Wall time of the next restart by the policy. */
  readonly restartAtMs: number;
  /** When the last recorded exit happened, as ISO 8601. */
  readonly seenExit: string;
  readonly exitCode: number;
  /** Why the last start failed; empty if it did not. */
  readonly error: string;
  /** Absent if the request had none. The API then derives the settings, as for a task. */
  readonly shown?: ShownContainer;
}

/** The settings that can change while the container exists. */
export interface ChangeableSettings
  extends Pick<StandaloneRecord, 'restart' | 'autoRemove' | 'shown'> {
  readonly resources: ResourceRequest;
}

/** The network of a container, for processes that the runtime does not start. */
export interface LentNetwork {
  /** Empty for the node's own namespace. */
  readonly netnsPath: string;
  /** The paths of /etc/hosts and the like on the node, by their path in a container. */
  readonly files: Readonly<Record<string, string>>;
}

/** The part of a record that a start by the user resets. */
export const noRestarts = { restarts: 0, pauseMs: 0, restartAtMs: 0, error: '' } as const;
