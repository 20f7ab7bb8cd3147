/**
 * The interface of a container runtime. The caller resolves every path, id and number of a request;
 * the runtime only merges in the defaults of the image.
 */

import type { FileHandle } from 'node:fs/promises';
import type { Duplex } from 'node:stream';
import type { LogSettings } from '#model/logging/log-driver';
import type { HttpCheck } from '#model/settings/types/container';
import type { Driver, NodeGpus } from '#proto/gen/swarm';
import type { ImageContent } from '../images/content/types.ts';
import type { Healthcheck } from '../images/registry-client/image-config.ts';
import type { CommitRequest, ImageInfo, Images } from '../images/types.ts';
import type { NodeAccess } from './access.ts';
import type { LogHistory } from './log-history.ts';
import type { LogLine, LogQuery } from './log-query.ts';
import type { MountRequest } from './mount-request.ts';
import type { OciRuntimes } from './oci-runtimes.ts';
import type { ContainerProcess, ProcessRequest, ProcessStreams, TerminalSize } from './process.ts';

export interface Ulimit {
  /** Docker's lower-case name: `nofile`, `nproc` … */
  readonly name: string;
  readonly soft: number;
  readonly hard: number;
}

/** A limit for one block device: a weight, or bytes or operations per second. */
export interface DiskLimit {
  readonly path: string;
  readonly kind: 'weight' | 'readBytes' | 'writeBytes' | 'reads' | 'writes';
  readonly value: number;
}

/** Zero means "no limit" unless a field says otherwise. */
export interface ResourceRequest {
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  /** Memory plus swap: -1 for unlimited, 0 for the default (twice the memory). */
  readonly memorySwapBytes: number;
  readonly pids: number;
  /** The weight relative to other containers when the processors are busy. */
  readonly cpuShares?: number;
  /** The processors that the container may use, such as `0-2,4`; empty or absent for all. */
  readonly cpusetCpus?: string;
  /** Memory that the kernel tries to leave to the container when memory is short. */
  readonly memoryReservationBytes?: number;
  /** The NUMA nodes whose memory the container may use, in the form of `cpusetCpus`. */
  readonly cpusetMems?: string;
  /** From 0, which avoids swapping, to 100; absent for the node's value. */
  readonly swappiness?: number;
  readonly isOomKillDisabled?: boolean;
  /** Real-time processes may run for `realtimeRuntimeUs` in each period. */
  readonly realtimePeriodUs?: number;
  readonly realtimeRuntimeUs?: number;
  /** The weight relative to other containers when disks are busy: 10 to 1,000. */
  readonly ioWeight?: number;
  readonly disks?: readonly DiskLimit[];
}

/** The settings that a client of `docker run` gives, and the runtime takes, in the same form. */
export interface ContainerSettings {
  readonly labels: Readonly<Record<string, string>>;
  /** The reference of a local image. */
  readonly image: string;
  /** Overrides the image's entrypoint; empty keeps it. */
  readonly command: readonly string[];
  /** Overrides the image's cmd; empty keeps it unless `command` is given. */
  readonly args: readonly string[];
  /** `KEY=value`. A bare `KEY` removes the image's variable. */
  readonly env: readonly string[];
  readonly workingDirectory: string;
  /** `uid[:gid]` or `name[:group]`, resolved with the image's /etc/passwd and /etc/group. */
  readonly user: string;
  readonly groups: readonly string[];
  /** For the runtime and its hooks. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** The size of the terminal at first; absent for the runtime's default. */
  readonly terminalSize?: TerminalSize;
  readonly readOnlyRoot: boolean;
  /** Whether to run the command under a small init, which reaps zombies. */
  readonly init: boolean;
  readonly stopSignal: string;
  readonly resources: ResourceRequest;
  readonly ulimits: readonly Ulimit[];
  readonly sysctls: Readonly<Record<string, string>>;
  readonly capabilityAdd: readonly string[];
  readonly capabilityDrop: readonly string[];
  readonly noNewPrivileges: boolean;
  /** `default`, `unconfined`, or the JSON of a profile. */
  readonly seccompProfile: string;
  /** `unconfined` or the name of a loaded profile; empty for the default profile. */
  readonly appArmorProfile?: string;
  readonly oomScoreAdj: number;
  /** Undefined for the node's default log settings. */
  readonly log?: LogSettings;
}

/** Where a variable gets its value. A request has no values, because viewers may inspect it. */
export interface SecretEnvRequest {
  /** Absent if the file has a line `NAME=VALUE` for each variable. */
  readonly name?: string;
  /** The secret's file on the node. */
  readonly source: string;
  /** The secret's name. Only for errors. */
  readonly secret: string;
}

export interface HealthRequest extends Healthcheck {
  /** Takes the place of `test`. */
  readonly http?: HttpCheck;
}

/** The place of a task's container among those with which it may share a shim. */
export interface Replica {
  /** Its stack or, outside all stacks, its service. */
  readonly stack: string;
  readonly serviceId: string;
  readonly slot: number;
}

export interface ContainerRequest extends ContainerSettings, NodeAccess {
  readonly id: string;
  /** The name for display: `web.1.<task id>`. */
  readonly name: string;
  /** The image name that the user gave. Only for display. */
  readonly imageText?: string;
  /** Only stored: the digest that `image` had, for a task whose spec names none. */
  readonly imageDigest?: string;
  /** The id that `image` must still have, because its signature was checked for that. */
  readonly admittedId?: string;
  /** Only stored: the caller runs the health checks, through `exec` or `connect`. */
  readonly healthcheck?: HealthRequest;
  /** The files must exist at the creation and at each start. */
  readonly secretEnv?: readonly SecretEnvRequest[];
  /** The uid and gid that get the files which a task carries. Each start writes them again. */
  readonly filesOwner?: readonly [number, number];
  readonly hostname: string;
  /** A hostname that stands for the short id. The containers of one replica have the same. */
  readonly idAlias?: string;
  readonly tty: boolean;
  readonly openStdin: boolean;
  /** Only stored: the default grace period for callers that stop the container. */
  readonly stopGraceMs?: number;
  /** The container is killed this long after each start, even while no daemon runs. */
  readonly runMsMax?: number;
  readonly mounts: readonly MountRequest[];
  /** A network namespace that the caller created; empty for host networking. */
  readonly netnsPath: string;
  /**
   * Gives the container the user namespace that owns its network namespace. This is the id that its
   * root has on the node.
   */
  readonly firstId?: number;
  /** The driver and the options that `log` was made from. Only for display. */
  readonly logConfig?: Driver;
  /** Whether the container can start again after its exit. It keeps its files and its log. */
  readonly isRestartable?: true;
  /** Absent if the container must not end together with others. */
  readonly replica?: Replica;
  /** The stack of a task's service, or empty. A container's label for it is up to its spec. */
  readonly stack?: string;
}

export interface ExitStatus {
  readonly code: number;
  /**
   * Set if the exit code is not known, as after a power failure. `code` is then 255, as in Docker.
   */
  readonly isUnknown?: true;
  /** Set if the container was killed because its shim had died. */
  readonly isShimLost?: true;
  /** ISO 8601. */
  readonly exitedAt: string;
  readonly oomKilled: boolean;
}

export type ContainerState = 'created' | 'running' | 'paused' | 'exited';

export interface ContainerInfo {
  readonly id: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly image: string;
  /** The id that `image` had when the container was created. */
  readonly imageId?: string | undefined;
  readonly state: ContainerState;
  readonly pid: number;
  readonly createdAt: string;
  readonly startedAt: string | undefined;
  readonly exit: ExitStatus | undefined;
  readonly request: ContainerRequest;
  /** The command line, with the image's defaults merged in. */
  readonly commandLine: readonly string[];
  /** The OCI runtime that it got at its creation; absent for runc. */
  readonly runtime?: string;
  /** Set if it runs a WebAssembly module. */
  readonly isWasm?: true;
}

export interface ExecResult {
  readonly code: number;
  /** Standard output and error in the order of writing, at most 4 KiB. */
  readonly output: string;
}

export type { LogLine, LogQuery, MountRequest };

export interface Containers {
  /**
   * Returns the `firstId` for a container, which need not exist yet. No other container gets these
   * ids until this one is removed. Idempotent. Errors: resource_exhausted.
   */
  reserveIds(id: string): Promise<number>;
  /** Why the image's files keep it out of a user namespace; empty if they do not, or it is gone. */
  usernsObstacle(image: string): Promise<string>;
  /**
   * Creates the container, its snapshot and its log files, but does not start it. Idempotent by id.
   */
  create(request: ContainerRequest): Promise<void>;
  /**
   * Starts the container, which is possible only once unless it is restartable or its exit is
   * unknown. It then keeps its files and its log. Errors: failed_precondition with the runtime's
   * message (no such command, missing mount).
   */
  start(id: string): Promise<{ pid: number }>;
  /** Resolves with the exit of the container, immediately if it has already exited. */
  wait(id: string, signal: AbortSignal): Promise<ExitStatus>;
  /**
   * Sends the stop signal and, after `graceMs`, SIGKILL; `kill` sends only that. Resolves when the
   * container has exited.
   */
  stop(id: string, graceMs: number, how?: 'kill'): Promise<ExitStatus>;
  kill(id: string, signal: string): Promise<void>;
  /**
   * Kills the container if it runs and deletes all its data, but not its image. Its log can be read
   * for another `keptLogMs`, 0 by default. Idempotent.
   */
  remove(id: string, keptLogMs?: number): Promise<void>;
  inspect(id: string): Promise<ContainerInfo | undefined>;
  list(): Promise<readonly ContainerInfo[]>;
  /** The ids of the containers that `list` has left out as damaged, and that may have the volume. */
  damagedUsers?(volume: string): readonly string[];
  /** The disk usage of the container's own files, without its image; 0 if it does not exist. */
  writtenBytes(id: string, signal: AbortSignal): Promise<number>;
  /** Yields the lines in batches. */
  logs(id: string, query: LogQuery, signal: AbortSignal): AsyncIterable<readonly LogLine[]>;
  /**
   * The tag, labels and variables that the container's log options add to each line; empty if the
   * container does not exist.
   */
  logAttributes(id: string): Promise<Readonly<Record<string, string>>>;
  /** Runs a command in the container. It is killed after `timeoutMs` (code 137). */
  exec(id: string, command: readonly string[], timeoutMs: number): Promise<ExecResult>;
  /**
   * Starts another process in a running container. Errors: not_found; failed_precondition if the
   * container does not run, or with the runtime's message if the command cannot be started;
   * invalid_argument for an unknown user.
   */
  startProcess(id: string, request: ProcessRequest): Promise<ContainerProcess>;
  /**
   * Returns the streams of the container's main process, with output from now on. If the container
   * does not run, they are those of its next run. The output ends with the run.
   */
  attach(id: string, options?: AttachOptions): Promise<ProcessStreams>;
  /**
   * Opens a TCP connection to a port in the container's network namespace: on its loopback, or else
   * on one of its own addresses. Each direction ends by itself. The caller handles the stream's
   * errors and destroys it; `signal` only ends the attempt, which has no deadline. Errors: not_found,
   * invalid_argument; failed_precondition if the container does not run or refuses the connection;
   * unavailable if it is paused or the node has no socket left.
   */
  connect(id: string, port: number, signal: AbortSignal): Promise<Duplex>;
  /** Sets the size of the main process's terminal. Errors: not_found, failed_precondition. */
  resize(id: string, size: TerminalSize): Promise<void>;
  /** Freezes all processes of the container. Errors: not_found, failed_precondition. */
  pause(id: string): Promise<void>;
  resume(id: string): Promise<void>;
  /** The ids of all processes of a running container, as the node sees them. */
  processIds(id: string): Promise<readonly number[]>;
  /** Changes the name for display. Errors: not_found. */
  rename(id: string, name: string): Promise<void>;
  /**
   * Replaces the limits, also those of a running container. They survive restarts. Errors:
   * not_found, invalid_argument; failed_precondition with the runtime's message.
   */
  update(id: string, resources: ResourceRequest): Promise<void>;
  /** Where the kernel counts and limits what the container uses. Errors: not_found. */
  cgroup(id: string): Promise<ContainerCgroup>;
  /**
   * Opens the files of a container, whether it runs or not. Close them soon: a stopped container
   * waits for that before it starts. `own` are its own files only, without mounts. Errors: not_found,
   * unavailable.
   */
  openRoot(id: string, scope?: 'all' | 'own'): Promise<ContainerRoot>;
  /** Compares the container's own files with those of its image. Errors: not_found, unavailable. */
  changes(id: string, signal: AbortSignal): Promise<readonly FileChange[]>;
  /**
   * Makes an image of the container's own files and returns its id. Errors: not_found;
   * failed_precondition if the container's own image was removed.
   */
  commit(id: string, request: CommitRequest, signal: AbortSignal): Promise<string>;
}

export interface FileChange {
  readonly path: string;
  readonly kind: 'changed' | 'added' | 'deleted';
}

/**
 * The files of a container with its volumes and bind mounts, but without tmpfs and the kernel's file
 * systems. Its processes may change them at any time: find files with `walk`.
 */
export interface ContainerRoot {
  /** The root directory, opened for paths only. */
  readonly directory: FileHandle;
  /**
   * The paths where the container has mounts. Removing one of these would unmount it in the
   * container.
   */
  readonly mountPaths: readonly string[];
  /** Set if the owners of the files are ids of a user namespace: one like the container's. */
  readonly ids?: { readonly firstId: number; readonly namespacePath: string } | undefined;
  close(): Promise<void>;
}

export interface ContainerCgroup {
  readonly version: 1 | 2;
  /**
   * The directory for a controller such as `memory`; undefined if the kernel does not have it. With
   * version 2, all controllers have the same.
   */
  directoryOf(controller: string): string | undefined;
}

export interface AttachOptions {
  /** Whether the output begins with the container's log. */
  readonly withLog?: boolean;
}

/** Features for containers that depend on the node's kernel. */
export interface RuntimeFeatures {
  readonly cgroupVersion: 1 | 2;
  /** The available cgroup controllers: `memory`, `cpu`, `pids` and so on. */
  readonly controllers: ReadonlySet<string>;
  readonly hasSwapLimit: boolean;
  readonly hasIoWeight: boolean;
  readonly hasSeccomp: boolean;
  readonly hasAppArmor: boolean;
  /** Problems that the operator should know of. */
  readonly warnings: readonly string[];
}

export interface Runtime {
  readonly features: RuntimeFeatures;
  readonly ociRuntimes: OciRuntimes;
  readonly images: Images;
  readonly content: ImageContent;
  readonly containers: Containers;
  readonly logHistory?: LogHistory;
  /**
   * Events may be lost before a 'reconnected': then list and reconcile. Returns a function to stop.
   */
  watch(listener: (event: RuntimeEvent) => void): () => void;
  /** Passes an event that only the caller knows to the watchers. */
  emit(event: RuntimeEvent): void;
  /**
   * Returns the events since the runtime was opened, and stops keeping them. They include the exits
   * of containers that ended while the daemon was down.
   */
  takeEarlyEvents?(): readonly RuntimeEvent[];
  /** The names of the devices in the node's CDI specs. */
  devices(): Promise<readonly string[]>;
  /** Absent if the runtime cannot tell. */
  gpus?(): Promise<NodeGpus>;
  /** Version strings of containerd and runc for `docker info`. */
  versions(): Promise<{ containerd: string; runc: string }>;
}

export type ContainerEvent = { readonly id: string } & (
  | { readonly kind: 'create' | 'start' | 'oom' }
  /** Comes before the signal is sent, and so before the exit that it causes. */
  | { readonly kind: 'kill'; readonly signal: number }
  /** The runtime has resumed a paused container, so that it can handle a signal. */
  | { readonly kind: 'unpause' }
  | { readonly kind: 'exit'; readonly exit: ExitStatus }
  /** A request to stop the container is done. Follows its exit. */
  | { readonly kind: 'stop' }
  | { readonly kind: 'remove'; readonly info: ContainerInfo }
  /** The health has changed. The agent emits this: the runtime only runs the checks. */
  | { readonly kind: 'health'; readonly status: 'healthy' | 'unhealthy' }
);

export type RuntimeEvent =
  | ContainerEvent
  /** The agent has pulled or copied an image for a task. `id` is the id of the image. */
  | { readonly kind: 'pull'; readonly id: string; readonly image: ImageInfo }
  /** The event stream was reopened. Events may have been lost: list the containers again. */
  | { readonly kind: 'reconnected' };
