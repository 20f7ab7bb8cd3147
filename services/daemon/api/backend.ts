/**
 * What the API server needs from the daemon. Every method fails with a `ShoalError`, whose code
 * decides the HTTP status.
 */

import type { Duplex } from 'node:stream';
import type { Chunks } from '#lib/chunks';
import type { Restic } from '#lib/restic/restic';
import type { CallOptions, Client } from '#lib/rpc/types';
import type { Builds } from '#machine/builds/builds';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import type { NodeConditions } from '#machine/conditions/node-conditions';
import type { NodeContainers } from '#machine/containers/containers';
import type { NodeDefaults } from '#machine/containers/defaults';
import type { Requester } from '#machine/containers/exec-record';
import type { MachineContainerStatus } from '#machine/core';
import type { RegistrySettings } from '#machine/images/registry-client/settings';
import type { LocalRegistry } from '#machine/images/registry-server/local-registry';
import type { ImageGate } from '#machine/images/signatures/gate';
import type { ImageTransfers } from '#machine/images/transfer/transfers';
import type { Registries } from '#machine/images/types';
import type { Bridges } from '#machine/network/bridge/bridges';
import type { BridgeAddresses } from '#machine/network/networks';
import type { AttachmentRequest, NetworkAttachments } from '#machine/network/table-source';
import type { Plugins } from '#machine/plugins/plugins';
import type { Runtime } from '#machine/runtime/types';
import type { PluginVolumes } from '#machine/volumes/plugins/plugin-volumes';
import type { Volume } from '#machine/volumes/records';
import type { VolumeArchives } from '#machine/volumes/volume-archives';
import type { LocalVolumes } from '#machine/volumes/volumes';
import type { EventLog } from '#manager/state/events/event-log';
import type { Commit, Store } from '#manager/state/store/types';
import type { CodedWarning } from '#model/reasons/lacks';
import type {
  AgentService,
  ImageLocation,
  ImageNames,
  NetworkTable,
  VerificationsResponse,
} from '#proto/gen/shoal';
import type { Cluster, ControlService, Task } from '#proto/gen/swarm';
import type { Archive } from './archive/types.ts';
import type { TargetRestore } from './target-restore.ts';

/** State of a node's membership in a swarm, in Docker's terms. */
export type LocalNodeState = 'inactive' | 'pending' | 'active' | 'error' | 'locked';

export interface RemoteManager {
  readonly nodeId: string;
  /** `host:port` */
  readonly addr: string;
}

/** What this node knows about its membership without asking another node. */
export interface SwarmMembership {
  readonly state: LocalNodeState;
  /** Empty unless the node is in a swarm. */
  readonly nodeId: string;
  readonly clusterId: string;
  readonly isRehearsal?: true;
  readonly nodeAddr: string;
  /** True on managers, which serve requests about the cluster. */
  readonly controlAvailable: boolean;
  /**
   * Why the state is 'error', or what the cluster lacks now (for example: no leader since …, what
   * to do).
   */
  readonly error: string;
  readonly remoteManagers: readonly RemoteManager[];
  /** Undefined until the node has learned it. */
  readonly gatewayRange?: string | undefined;
  /** Numbers of nodes and managers in this manager's copy of the state; zero on workers. */
  readonly nodes: number;
  readonly managers: number;
  readonly warnings: readonly string[];
}

export interface InitRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly dataPathAddr: string;
  readonly dataPathPort: number;
  readonly defaultAddrPool: readonly string[];
  readonly subnetSize: number;
  /** Absent or empty for the daemon's choice. */
  readonly gatewayRange?: string;
  readonly forceNewCluster: boolean;
  readonly autoLockManagers: boolean;
  /** `active`, `pause`, `drain` or empty. */
  readonly availability: string;
  /** The client's SwarmSpec JSON, not validated yet. */
  readonly spec: unknown;
}

export interface JoinRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly dataPathAddr: string;
  readonly remoteAddrs: readonly string[];
  readonly joinToken: string;
  readonly availability: string;
}

/** Options of a call to the cluster's control service. */
export interface ClusterCallOptions extends CallOptions {
  /**
   * Allows a read without a leader: it is then answered from this manager's copy of the state,
   * which may be old, and the callback is told how old.
   */
  readonly onStale?: (note: string) => void;
}

export interface RestoreRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly file: Chunks;
  readonly passphrase: string;
}

export interface TakeoverRequest
  extends Pick<InitRequest, 'listenAddr' | 'advertiseAddr' | 'dataPathAddr'> {
  /** Of this machine's Docker Engine. It is never saved. */
  readonly identity: {
    readonly rootCaPem: string;
    readonly certPem: string;
    readonly keyPem: string;
  };
  readonly dockerHost: string;
  readonly dockerRoot: string;
  /** The manager to join. With `state`: the addresses at which no Shoal manager may run yet. */
  readonly managers: readonly string[];
  /** The encoded `StoreSnapshot`, for the first manager. */
  readonly state?: Uint8Array;
}

export interface Swarm extends TargetRestore {
  membership(): SwarmMembership;
  /** Whether `control` fails only because the daemon or its manager has not started yet. */
  isManagerStarting(): boolean;
  /** Returns the node id. Fails with `unavailable` if the node is already in a swarm. */
  init(request: InitRequest): Promise<string>;
  /** Returns warnings about this machine. */
  join(request: JoinRequest): Promise<readonly string[]>;
  leave(force: boolean): Promise<void>;
  /**
   * The cluster's control service; the leader answers, on whichever node it runs. Throws
   * `unavailable` at once if this node is a worker or not in a swarm (with Docker's texts), or if
   * the cluster has no leader (with what is known about that). Calls go to
   * `services/daemon/node/control-route.ts`.
   */
  control(): Client<typeof ControlService>;
  /** The cluster's unlock key; undefined while managers are not locked. Managers only. */
  unlockKey(signal: AbortSignal): Promise<Uint8Array | undefined>;
  /**
   * Continues the start of a locked node. Fails with `unauthenticated` for a wrong key and with
   * `already_exists` if the node is not locked.
   */
  unlock(unlockKey: Uint8Array): Promise<void>;
  /**
   * Calls `listener` after every change of the replicated state. Throws `unavailable` on workers.
   */
  watch(listener: (commit: Commit) => void): () => void;
  /**
   * This manager's copy of the state, with the objects of all stacks and their secret fields.
   * Throws `unavailable` on workers.
   */
  localStore(): Pick<Store, 'view' | 'watch'>;
  /**
   * The control service on a copy of the state, for a dry run. The copy is at least as new as the
   * call. `charge` gets the size of each change, and throws `resource_exhausted` to refuse it.
   */
  copy(
    charge: (bytes: number) => void,
    signal: AbortSignal,
  ): Promise<{ readonly store: Store; readonly control: Client<typeof ControlService> }>;
  /** The cluster from this manager's copy of the state, without a request; undefined on workers. */
  cluster(): Cluster | undefined;
  /**
   * The cluster's whole state, encrypted with the passphrase. It is at least as new as the call or,
   * while there is no leader, as new as this manager's copy. Fails with `invalid_argument` if the
   * passphrase is too short.
   */
  backup(passphrase: string, signal: AbortSignal): Promise<Chunks>;
  /**
   * Makes this node the only manager of the cluster in the backup and returns the node id. Fails
   * with `unavailable` if the node is in a swarm, and with `invalid_argument` and the reason if the
   * file or the passphrase cannot be used.
   */
  restore(request: RestoreRequest): Promise<string>;
  /**
   * Enters the swarm of this machine's Docker Engine with the Engine's node id, and waits until the
   * node is Ready. Can be repeated. Fails with `failed_precondition` if the node is another member.
   */
  enterTakeover(request: TakeoverRequest): Promise<void>;
  /** Changes the port that this node listens on and advertises, durably and without a restart. */
  takePort(port: number): Promise<void>;
}

/** Facts about the machine for `docker info` and `docker version`. */
export interface EngineInfo {
  /** Id of this daemon's data directory; it survives restarts. */
  readonly daemonId: string;
  readonly hostname: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly kernelVersion: string;
  readonly operatingSystem: string;
  readonly architecture: string;
  readonly cgroupVersion: string;
  readonly dataRoot: string;
  readonly version: string;
  readonly gitCommit: string;
  readonly labels: readonly string[];
  readonly debug: boolean;
  readonly startedAtMs: number;
  readonly registries: RegistrySettings;
  /** Absent for `builtInDefaults`. */
  readonly defaults?: NodeDefaults;
  /** The volume plugins that answer. */
  readonly volumePlugins?: readonly string[];
  /** What the kernel or the machine lacks, as sentences for the user. */
  readonly warnings: readonly string[];
  readonly codedWarnings?: readonly CodedWarning[];
}

export type AgentStatus = MachineContainerStatus;
export type { AttachmentRequest, BridgeAddresses, NetworkAttachments };

/** A local volume of this node. */
export type VolumeInfo = Pick<
  Volume,
  'name' | 'driver' | 'mountpoint' | 'createdAt' | 'labels' | 'options'
>;

/** Reports about the nodes' networks, which the leader keeps outside the replicated state. */
export interface NetworkReports {
  /** Every node's last verification of one network, or of all networks if the id is empty. */
  verifications(networkId: string, signal: AbortSignal): Promise<VerificationsResponse>;
}

/** The options of a Docker Engine that a takeover gives to this daemon. */
export interface DockerOptions {
  /** As the content of a daemon.json. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** The Engine's config file, which must not be changed; empty if it is unknown. */
  readonly dockerFile: string;
}

/** An option that was not taken over, or only in part. */
export interface LeftOption {
  readonly key: string;
  readonly reason: string;
}

export interface AdoptedOptions {
  /** The daemon's config file. */
  readonly path: string;
  /** The keys that this request has written. */
  readonly added: readonly string[];
  readonly left: readonly LeftOption[];
  /** If false, the daemon restarts: repeat the request until it is true. */
  readonly isInEffect: boolean;
}

export interface Backend {
  readonly swarm: Swarm;
  /** Images, events and features of the runtime. */
  readonly runtime: Omit<Runtime, 'containers'>;
  /** The cluster's events; undefined unless a manager runs on this node. */
  events(): EventLog | undefined;
  /** Only with `--nats-url`. */
  readonly archive?: Archive | undefined;
  machine(): EngineInfo;
  readonly adoptOptions?: (request: DockerOptions) => Promise<AdoptedOptions>;
  readonly conditions?: Pick<NodeConditions, 'all' | 'watch' | 'set'>;
  readonly disk?: NodeDisk;
  volumes(): Promise<readonly VolumeInfo[]>;
  readonly localVolumes: Pick<LocalVolumes, 'create' | 'inspect' | 'remove' | 'bytes' | 'watch'>;
  /** The volume plugins that are installed on this node. */
  readonly plugins?: Plugins;
  /** What the swarm's policy allows, as the leader has told this node; undefined if it has not. */
  readonly allowedHostAccess?: () => readonly string[] | undefined;
  readonly pluginVolumes?:
    | Pick<PluginVolumes, 'list' | 'inspect' | 'create' | 'remove' | 'watch'>
    | undefined;
  readonly volumeArchives: Pick<VolumeArchives, 'backup' | 'restore'>;
  readonly restic: Pick<Restic, 'read'>;
  /** Addresses of the node's own network; undefined before its first container. */
  bridge(): Promise<BridgeAddresses | undefined>;
  readonly registries: Registries;
  readonly imageGate?: Pick<ImageGate, 'admit'>;
  readonly defaultUserns?: { readonly isPrivate: boolean };
  readonly imageTransfers: ImageTransfers;
  readonly builds: Pick<Builds, 'build' | 'prepare' | 'prune' | 'cacheRecords'>;
  readonly localRegistry: Pick<LocalRegistry, 'open'>;
  /** The only way to this node's containers, which `access/confine` limits for each user. */
  readonly containers: NodeContainers;
  /** The networks that users have created on this node alone. */
  readonly bridges: Pick<
    Bridges,
    'list' | 'find' | 'plan' | 'create' | 'remove' | 'activeEndpoints' | 'onEvent'
  >;
  readonly attachments: NetworkAttachments;
  /** Rejects with `unavailable` unless this node is a manager. */
  readonly networks: NetworkReports;
  /**
   * Calls the agent of any node of the swarm, by its full id. Throws `unavailable` unless this node
   * is a manager. Calls to a node that cannot answer fail within ten seconds.
   */
  agentOf(nodeId: string): Client<typeof AgentService>;
  /** Runs steps of a takeover on this node, with or without a manager. */
  readonly takeoverSteps?: Pick<Client<typeof AgentService>, 'runTakeoverStep'>;
  /** Looks for an image on all nodes. Undefined unless this node is a manager with a leader. */
  resolveImage(name: string, signal: AbortSignal): Promise<ImageLocation | undefined>;
  /** Asks the leader to forget a remembered tag. Returns whether it has. */
  forgetTag(name: string, signal: AbortSignal): Promise<boolean>;
  /** The ids of the images that no service names. Rejects unless the leader answers. */
  findUnusedImages(images: readonly ImageNames[], signal: AbortSignal): Promise<readonly string[]>;
  /** Those of this node's volumes that replicas need. Rejects in a swarm without a leader. */
  findNeededVolumes(names: readonly string[], signal: AbortSignal): Promise<readonly string[]>;
  /** This node's table of the gateway network; undefined until the leader has sent it. */
  gatewayTable(): NetworkTable | undefined;
  /** Who is at the other end of a connection to the API. Never rejects. */
  requesterOf(connection: Duplex): Promise<Requester>;
  /** The tasks of this node; empty while it is not in a swarm. */
  tasks(): readonly Task[];
  agentStatus(containerId: string): AgentStatus;
}
