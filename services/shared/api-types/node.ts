/** What the API shows of one node: the daemon, its containers, images, volumes and networks. */

import type { ArchiveStatus } from '#services/daemon/api/archive/types';
import type { clusterVolumesJson } from '#services/daemon/api/convert/cluster-volumes';
import type { containerJson, containerSummaryJson } from '#services/daemon/api/convert/container';
import type { imageSummaryJson } from '#services/daemon/api/convert/image';
import type { historyJson } from '#services/daemon/api/convert/image-details';
import type { infoJson, versionJson } from '#services/daemon/api/convert/info';
import type { nodeMountsJson } from '#services/daemon/api/convert/node-mounts';
import type { usageJson } from '#services/daemon/api/convert/run/usage';
import type { checkChange } from '#services/daemon/api/routes/anonymous/routes';
import type { Asking } from '#services/daemon/api/routes/build/callbacks';
import type { listsJson } from '#services/daemon/api/routes/image/disk-usage';
import type { foundJson } from '#services/daemon/api/routes/image/search';
import type { descriptorJson } from '#services/daemon/api/routes/node/distribution';
import type { volumeJson } from '#services/daemon/api/routes/node/volume-facts';
import type { Item } from './derive.ts';

export type { StatsSample as SampleJson } from '#services/daemon/api/archive/types';
export type { NetworkJson } from '#services/daemon/api/convert/network';
export type { Change as RemovedJson } from '#services/daemon/api/routes/image/remove';

export type InfoJson = ReturnType<typeof infoJson> & { readonly NATS?: ArchiveStatus };
export type VersionJson = ReturnType<typeof versionJson>;
export type DiskUsageJson = ReturnType<typeof listsJson>;

export type ContainerJson = ReturnType<typeof containerJson> & {
  // The server keeps these two parts as the client sent them, without a type.
  readonly Config: { readonly Tty: boolean; readonly OpenStdin: boolean };
  readonly HostConfig: { readonly AutoRemove: boolean };
};
export type ContainerSummaryJson = ReturnType<typeof containerSummaryJson>;
export type ContainerStatsJson = ReturnType<typeof usageJson>;

export type ImageJson = ReturnType<typeof imageSummaryJson>;
export type ImageStepJson = Item<ReturnType<typeof historyJson>>;
export type DistributionJson = ReturnType<typeof descriptorJson> & { readonly Warning?: string };
export type FoundImageJson = ReturnType<typeof foundJson>;

export type VolumeJson = ReturnType<typeof volumeJson>;
/** An item of `GET /shoal/v1/volumes`, which lists the volumes of all nodes. */
export type AnonymousVolumesJson = Awaited<ReturnType<typeof checkChange>>;
export type NodeMountsJson = ReturnType<typeof nodeMountsJson>;
export type NodeVolumeJson = Item<ReturnType<typeof clusterVolumesJson>>;

/** What the daemon asks of the client during a build. */
export type QuestionJson = Parameters<Asking['send']>[0];

/** A line of the progress of a pull, push, load or build. */
export interface ProgressJson {
  readonly stream?: string;
  readonly status?: string;
  readonly id?: string;
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
  readonly error?: string;
}
