/** What a client asks of a build, and what it is told while the build runs. */
import type { Duplex } from 'node:stream';
import type { NetworkSettings } from '../containers/standalone/types.ts';
import type { RegistryAuth } from '../images/registry-client/credentials.ts';
import type { Platform } from '../images/registry-client/platform.ts';
import type { PullProgress } from '../images/types.ts';
import type { Ulimit } from '../runtime/types.ts';

/** The limits of each RUN step. Zero or empty means "not set". */
export interface StepLimits {
  readonly memoryBytes: number;
  /** Memory plus swap; -1 for unlimited. */
  readonly memorySwapBytes: number;
  readonly cpuShares: number;
  readonly cpuPeriodUs: number;
  readonly cpuQuotaUs: number;
  readonly cpusetCpus: string;
  readonly cpusetMems: string;
  readonly shmBytes: number;
  readonly ulimits: readonly Ulimit[];
}

/** One entry of a directory that a client sends. Paths are bytes, because they need not be UTF-8. */
export interface FileStat {
  readonly path: Uint8Array;
  /** With the bits of Go's `fs.FileMode`. */
  readonly mode: number;
  readonly size: number;
  readonly modifiedNs: bigint;
  /** The target of a symbolic link, or the first path of a file with several hard links. */
  readonly linkName: Uint8Array;
  readonly deviceMajor: number;
  readonly deviceMinor: number;
  readonly attributes: ReadonlyMap<string, Uint8Array>;
}

/** A message of fsutil's protocol. The id of a file is its position among the `stat` packets. */
export type FilePacket =
  /** Without `stat`, it ends the list. */
  | { readonly kind: 'stat'; readonly stat: FileStat | undefined }
  | { readonly kind: 'request'; readonly id: number }
  /** Empty data ends the file. */
  | { readonly kind: 'data'; readonly id: number; readonly data: Uint8Array }
  | { readonly kind: 'finish' }
  | { readonly kind: 'error'; readonly message: string };

/** The client applies it. */
export interface FileFilter {
  /** Patterns of .dockerignore. */
  readonly excludes: readonly string[];
  /** Only these paths or patterns, and what their links lead to; empty for all. */
  readonly paths: readonly string[];
}

export interface FileStream {
  /** The client must be slowed down while this is not read. Throws if the call fails. */
  readonly packets: AsyncIterable<FilePacket>;
  /** Does not wait. The receiver limits the number of its open requests. */
  send(packet: FilePacket): void;
}

/** A directory on the client's machine. */
export interface ClientDirectory {
  readonly kind: 'directory';
  /** The same for later builds of this directory, which get only the changes; empty if unknown. */
  readonly key: string;
  /** Starts a transfer. The receiver always ends it by `signal`, also after a success. */
  open(filter: FileFilter, signal: AbortSignal): FileStream;
}

export type ContextSource =
  | ClientDirectory
  /** A tar archive, which may be compressed. It is read at most once. */
  | { readonly kind: 'archive'; readonly archive: AsyncIterable<Uint8Array> }
  /** The URL of a Git repository, an archive or a Dockerfile. */
  | { readonly kind: 'remote'; readonly url: string };

/** What `--build-context` puts in the place of a stage or image. */
export type NamedContext =
  | ContextSource
  | { readonly kind: 'image'; readonly reference: string }
  /** The result of another build, which must not be released before this one ends. */
  | { readonly kind: 'built'; readonly id: string };

/** The result of a build, in the cache. Until it is released, the build counts as running. */
export interface BuiltImage {
  /** With `sha256:`. */
  readonly id: string;
  /** Gives the node the image, with these full names. */
  keep(tags: readonly string[], signal: AbortSignal): Promise<void>;
  /** Calls `work` with a directory that has the files of the image. */
  withFiles<T>(work: (directory: string) => Promise<T>, signal: AbortSignal): Promise<T>;
  /** Idempotent. Never rejects. */
  release(): Promise<void>;
}

export interface DockerfileSource {
  /** A path in the context or in `from`; empty for the default. */
  readonly name: string;
  /** Undefined if the file is in the context. */
  readonly from: ClientDirectory | { readonly kind: 'text'; readonly text: string } | undefined;
}

/** What a build asks its client for, once it knows that it needs it. */
export interface BuildClient {
  /** Undefined if the client has none with this id. */
  secret(id: string, signal: AbortSignal): Promise<Uint8Array | undefined>;
  /** `domain` is the registry's name in image names. */
  login(domain: string, signal: AbortSignal): Promise<RegistryAuth | undefined>;
  /** Undefined if the client forwards no ssh agent with this id. */
  agent(id: string, signal: AbortSignal): Promise<ConnectAgent | undefined>;
}

/** Opens one connection to an ssh agent. The caller destroys it. */
export type ConnectAgent = () => Duplex | Promise<Duplex>;

export interface BuildRequest {
  readonly context: ContextSource;
  readonly dockerfile: DockerfileSource;
  /** By the name as the client gave it. Only those that the target needs are read. */
  readonly namedContexts: ReadonlyMap<string, NamedContext>;
  readonly client: BuildClient;
  /** Full names for the image. `Builds.prepare` leaves them to its caller. */
  readonly tags: readonly string[];
  /** Whether the swarm owns the image. */
  readonly isForDeployment?: boolean;
  /** The stage to build; empty for the last one. */
  readonly target: string;
  readonly args: ReadonlyMap<string, string>;
  readonly labels: ReadonlyMap<string, string>;
  readonly platform: Platform | undefined;
  /** Whether to pull base images even if the node has them. */
  readonly pulls: boolean;
  readonly usesCache: boolean;
  /** The names of stages that run again even if `usesCache` is set. */
  readonly uncachedStages: readonly string[];
  readonly cacheFrom: readonly string[];
  /** Whether all steps make a single layer. */
  readonly squashes: boolean;
  readonly network: NetworkSettings;
  readonly limits: StepLimits;
  /** Empty for that of the node's containers. */
  readonly cgroupParent: string;
}

/** An instruction of the user's Dockerfile. */
export interface Step {
  /** As the user wrote it. */
  readonly title: string;
  /** From 1, among the `count` steps of the whole build. */
  readonly number: number;
  readonly count: number;
  /** The name of its stage, or `stage-N`. */
  readonly stage?: string;
  /** Absent if it is not in the file, like the step that sets `--label`. */
  readonly line?: number;
}

/**
 * A build does one thing at a time: a step, or other work such as loading the context. Output, pulls
 * and transfers belong to the one that started last, and the next start ends it. If the build fails,
 * that one has failed, and the error's details may have `line` and `exitCode`.
 */
export type BuildEvent =
  | { readonly kind: 'dockerfile'; readonly name: string; readonly text: string }
  | { readonly kind: 'work'; readonly title: string }
  | { readonly kind: 'step'; readonly step: Step }
  /** The result of the step. `id` has at least the first 11 digits of the id of an image. */
  | { readonly kind: 'result'; readonly id: string; readonly isCached: boolean }
  | { readonly kind: 'stdout' | 'stderr'; readonly text: string }
  | { readonly kind: 'warning'; readonly text: string; readonly line?: number }
  | { readonly kind: 'pull'; readonly progress: PullProgress }
  /** `bytes` counts from the start of the transfer. */
  | { readonly kind: 'transfer'; readonly bytes: number; readonly isDone: boolean };

/** Resolves when the client can take more. Never rejects. */
export type Report = (event: BuildEvent) => Promise<void>;

/** The results of steps are one record, because buildah does not tell the size of a step. */
export interface CacheRecord {
  readonly id: string;
  /** BuildKit's terms, for steps, `RUN --mount=type=cache` and the copy of a client's directory. */
  readonly type: 'regular' | 'exec.cachemount' | 'source.local';
  readonly description: string;
  readonly bytes: number;
  readonly isInUse: boolean;
  readonly usedAtMs: number;
}

export interface PruneRequest {
  /** Only these records; undefined for all. */
  readonly selects?: (record: CacheRecord) => boolean;
  /** Only results from before this time; undefined for all. */
  readonly beforeMs: number | undefined;
  /** Stop once the cache is this small. */
  readonly keptBytes: number;
}

export interface Pruned {
  readonly ids: readonly string[];
  readonly freedBytes: number;
}
