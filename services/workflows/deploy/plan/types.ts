/** What the plan of a deployment compares, and what it finds. */
import type { Finding as AnyFinding } from '#model/base/finding';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import type { DataSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import type { Loaded } from '#services/shared/compose/load';

/** The swarm before the deployment, as far as the user may see it. */
export interface Observed {
  /** The services of the stack. */
  readonly running: readonly ServiceJson[];
  /** All other services, if the stack has data or may share names with them. */
  readonly foreign: readonly ServiceSpecJson[];
  /** Absent if the stack shares no network with another service. */
  readonly shared?: SharedNetworks | undefined;
  /** The tasks of the stack that should run. This and the following are read only if it has data. */
  readonly tasks: readonly TaskJson[];
  readonly nodes: readonly NodeJson[];
  readonly volumes: readonly NodeVolumeJson[];
  /** Otherwise a volume that is not listed may still exist. */
  readonly knowsAllVolumes: boolean;
  /** The sources of mounts that are known to hold no data on any node. */
  readonly withoutData?: readonly string[];
  /** The sources of new bind mounts that are on a shared file system. */
  readonly shares?: readonly string[];
  /** The lists that the user may not read. They are empty here, which proves nothing. */
  readonly denied?: readonly List[];
}

export type List = 'tasks' | 'nodes' | 'volumes' | 'networks' | 'configs';

export interface SharedNetworks {
  /** By id, for all networks. */
  readonly networkNames: ReadonlyMap<string, string>;
  /** The configs of the services on the shared networks. */
  readonly configs: readonly DataSpecJson[];
}

export interface CarriedFile {
  /** As the stack file would write it. */
  readonly path: string;
  readonly data: Uint8Array;
}

export interface StackFiles {
  readonly stack: string;
  readonly loaded: Loaded;
  readonly configs: readonly DataSpecJson[];
  /** The files that the service with this full name sees. Undefined if no path is carried. */
  readonly carried?: ((service: string) => readonly CarriedFile[]) | undefined;
}

/** Where the files get their variables. */
export interface VariableOrigin {
  readonly hasEnvFiles: boolean;
  /** The names of those that the files use, and that have a value. */
  readonly given?: ReadonlySet<string>;
  /** Those that are set and empty, as a pipeline passes a secret that it lacks. */
  readonly empty?: ReadonlySet<string>;
  /** Those of which an env file has lost a part, such as the `$word` of a password. */
  readonly cut?: ReadonlySet<string>;
  /** The `.env` that Compose would read, and this deployment does not. */
  readonly unread?: { readonly path: string; readonly values: ReadonlyMap<string, string> };
}

export interface Desired {
  readonly wanted: readonly ServiceSpecJson[];
  /** Whether the other services of the stack are removed. */
  readonly prunes: boolean;
  /** The local volumes that the files expect to exist. */
  readonly externalVolumes: readonly string[];
  /** Absent in a rollback. */
  readonly files?: StackFiles;
}

export interface Situation extends Observed, Desired {
  /** The names of the services that start before they take the routes of removed ones. */
  readonly takers: readonly string[];
}

/** A situation with the lists that all parts of the plan need. */
export interface Comparison extends Situation {
  readonly before: readonly ServiceSpecJson[];
  /** Those of `before` that are not wanted. */
  readonly leftovers: readonly ServiceSpecJson[];
  /** The wanted services, and the leftovers that stay. */
  readonly after: readonly ServiceSpecJson[];
}

export interface ServiceChange {
  /** Undefined if the service is created. */
  readonly before: ServiceJson | undefined;
  /** As the daemon gets it, with digests and ids. Undefined if the service is removed. */
  readonly after: ServiceSpecJson | undefined;
  /** They may hold a login for the registry of its image. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

export type Finding = AnyFinding<
  | 'data-left'
  | 'data-split'
  | 'data-shared'
  | 'data-overlap'
  | 'volume-missing'
  | 'volume-anonymous'
  | 'volume-bypassed'
  | 'files-discarded'
  | 'files-left'
  | 'files-removed'
  | 'files-unchecked'
  | 'source-missing'
  | 'path-unfit'
  | 'edit-kept'
  | 'edit-early'
  | 'backup-lost'
  | 'leftover'
  | 'stack-replaced'
  | 'copy-opened'
  | 'copy-gone'
  | 'route-lost'
  | 'route-gap'
  | 'request-gap'
  | 'protection-lost'
  | 'protection-bypassed'
  | 'name-clash'
  | 'address-ignored'
  | 'one-shot-repeats'
  | 'value-lost'
  | 'value-exposed'
  | 'mount-variable'
  | 'env-unread'
  | 'lfs-pointer'
  | 'submodule-empty'
  | 'ciphertext'
  | 'repair-undone'
  | 'unchecked'
>;

export function named(
  specs: readonly ServiceSpecJson[],
  name: string,
): ServiceSpecJson | undefined {
  return specs.find(({ Name }) => Name === name);
}
