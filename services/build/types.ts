/** What a client asks of a build, and what it is told while the build runs. */
import type { Platform } from '#agent/containerd/registry/platform';
import type { PullProgress, RegistryAuth, Ulimit } from '#agent/containerd/types';
import type { NetworkSettings } from '#agent/standalone/types';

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

export interface BuildRequest {
  /** The context as a tar archive. Not read if `remote` is set. */
  readonly archive: AsyncIterable<Uint8Array>;
  /** The URL of a Git repository, an archive or a Dockerfile; empty for none. */
  readonly remote: string;
  /** A path in the context; empty for the default. */
  readonly dockerfile: string;
  /** The text of the Dockerfile, if the client sent it beside the archive. */
  readonly instructions: string | undefined;
  /** Full names for the image. */
  readonly tags: readonly string[];
  /** The stage to build; empty for the last one. */
  readonly target: string;
  readonly args: ReadonlyMap<string, string>;
  readonly labels: ReadonlyMap<string, string>;
  readonly secrets: ReadonlyMap<string, Uint8Array>;
  /** By the registry's name in image names. */
  readonly credentials: ReadonlyMap<string, RegistryAuth>;
  readonly platform: Platform | undefined;
  /** Whether to pull base images even if the node has them. */
  readonly pulls: boolean;
  readonly usesCache: boolean;
  readonly cacheFrom: readonly string[];
  /** Whether all steps make a single layer. */
  readonly squashes: boolean;
  readonly network: NetworkSettings;
  readonly limits: StepLimits;
  /** Empty for that of the node's containers. */
  readonly cgroupParent: string;
}

export type BuildEvent =
  | { readonly kind: 'stdout' | 'stderr'; readonly text: string }
  | { readonly kind: 'pull'; readonly progress: PullProgress };

/** Resolves when the client can take more. Never rejects. */
export type Report = (event: BuildEvent) => Promise<void>;

export interface PruneRequest {
  /** Only results from before this time; undefined for all. */
  readonly beforeMs: number | undefined;
  /** Stop once the cache is this small. */
  readonly keptBytes: number;
}

export interface Pruned {
  readonly ids: readonly string[];
  readonly freedBytes: number;
}
