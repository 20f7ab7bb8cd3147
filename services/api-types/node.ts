/** What the API shows of one node: the daemon, its containers, images, volumes and networks. */

import type { nodeMountsJson } from '#services/api/convert/node-mounts';
import type { ArchiveStatus } from '../api/archive/types.ts';
import type { clusterVolumesJson } from '../api/convert/cluster-volumes.ts';
import type { containerJson, containerSummaryJson } from '../api/convert/container.ts';
import type { imageSummaryJson } from '../api/convert/image.ts';
import type { historyJson } from '../api/convert/image-details.ts';
import type { infoJson, versionJson } from '../api/convert/info.ts';
import type { usageJson } from '../api/convert/run/usage.ts';
import type { checkChange } from '../api/routes/anonymous/routes.ts';
import type { Asking } from '../api/routes/build/callbacks.ts';
import type { listsJson } from '../api/routes/image/disk-usage.ts';
import type { foundJson } from '../api/routes/image/search.ts';
import type { descriptorJson } from '../api/routes/node/distribution.ts';
import type { volumeJson } from '../api/routes/node/volume-facts.ts';
import type { Item } from './derive.ts';

export type { StatsSample as SampleJson } from '../api/archive/types.ts';
export type { NetworkJson } from '../api/convert/network.ts';
export type { Change as RemovedJson } from '../api/routes/image/remove.ts';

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
