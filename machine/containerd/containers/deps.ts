/** Options and dependencies that the classes of this directory share. */

import type { Logger } from '#lib/log';
import type { LogOrigin } from '#model/logging/log-origin';
import type { LoadDeps } from '../../images/import.ts';
import type { LayerChecks } from '../../images/layer-checks.ts';
import type { ImageViews } from '../../images/view.ts';
import type { LogForwarders } from '../../logs/drivers/forwarders.ts';
import type { LogCollector } from '../../logs/log-collector.ts';
import type { RemovedLogs } from '../../logs/removed-logs.ts';
import type { HostCapabilities } from '../../oci/host-capabilities.ts';
import type { ContainerEvent } from '../../runtime/types.ts';
import type { NodeRuntimes } from '../runtimes/node-runtimes.ts';
import type { ShimExits } from '../shims/shim-exits.ts';
import type { ShimGroups } from '../shims/shim-groups.ts';
import type { BundlePlaces } from '../shims/stray-bundles.ts';
import type { ImageOwners } from '../userns/image-owners.ts';
import type { MappedMounts } from '../userns/mapped-mounts.ts';
import type { CgroupMounts } from './cgroup.ts';
import type { ImageMounts } from './image-mounts.ts';
import type { ImageUsers } from './users.ts';

export interface ContainersOptions {
  readonly snapshotter: string;
  /** The parent cgroup of the containers, e.g. `/shoal`. */
  readonly cgroupParent: string;
  /** In memory. For the output and pipes of processes, and for mount points. */
  readonly execRoot: string;
  /** Where the private containerd keeps the bundles of tasks; undefined for another containerd. */
  readonly bundles: BundlePlaces | undefined;
}

export interface ContainersDeps extends Omit<LoadDeps, 'snapshotter'> {
  readonly logger: Logger;
  readonly users: ImageUsers;
  readonly owners: ImageOwners;
  readonly runtimes: Pick<NodeRuntimes, 'choose'>;
  readonly imageMounts: ImageMounts;
  readonly mappedMounts: MappedMounts;
  readonly views: ImageViews;
  readonly layerChecks: LayerChecks;
  readonly logs: LogCollector;
  readonly removedLogs: RemovedLogs;
  readonly forwarders: Pick<LogForwarders, 'requireSocket' | 'follow' | 'finish'>;
  /** Returns undefined if there is no such container. */
  originOf(id: string): Promise<LogOrigin | undefined>;
  readonly info: HostCapabilities;
  readonly cgroups: CgroupMounts;
  readonly shims: Pick<ShimExits, 'ask' | 'take' | 'forget' | 'release'>;
  readonly shimGroups: Pick<ShimGroups, 'create' | 'leave'>;
  emit(event: ContainerEvent): void;
}

export const runtimeName = 'io.containerd.runc.v2';
