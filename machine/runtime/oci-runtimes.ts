/** The programs that run containers, such as runc and crun. Only a node's settings name one. */

import type { NodeRuntime } from '#proto/gen/swarm';

export interface ConfiguredRuntime {
  readonly name: string;
  /** Absolute, or a name in the daemon's PATH. */
  readonly path: string;
  readonly args: readonly string[];
  /** Docker's `runtimeType`. Such a runtime is listed as one that does not work. */
  readonly shim?: string;
}

export interface RuntimeSettings {
  readonly configured: readonly ConfiguredRuntime[];
  /** Empty lets the node choose: crun if it works, or else runc. */
  readonly defaultName: string;
}

export const noRuntimeSettings: RuntimeSettings = { configured: [], defaultName: '' };

export interface OciRuntime extends NodeRuntime {
  readonly path: string;
  /** What containerd runs; empty for its own runc. */
  readonly binary: string;
}

export interface OciRuntimes {
  readonly defaultName: string;
  /** Why the node has chosen runc; empty if it has chosen crun, or its settings name the default. */
  readonly fallbackReason: string;
  /** The result of the last look. It stays the same object until something changes. */
  readonly known: readonly OciRuntime[];
  /** Whether the last look has not found this runtime's program. */
  isMissing(name: string): boolean;
  /** Looks for programs that have come, gone or changed, and tries them. Never rejects. */
  look(): Promise<void>;
}
