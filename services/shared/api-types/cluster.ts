/** The objects of the cluster, as the API shows them. */
import type { swarmJson } from '#services/daemon/api/convert/cluster';
import type { nodeJson } from '#services/daemon/api/convert/node';
import type { acceptedDiscardJson, serviceJson } from '#services/daemon/api/convert/service';
import type { secretJson } from '#services/daemon/api/convert/spec/secret-and-config';
import type { taskJson } from '#services/daemon/api/convert/task';
import type { verificationsJson } from '#services/daemon/api/convert/verification';
import type { Checked, Item } from './derive.ts';
import type { ClusterSpecJson, DataSpecJson, ServiceSpecJson } from './specs.ts';

export type { ApiEvent as EventJson } from '#services/daemon/api/events/event';

export type SwarmJson = Checked<ReturnType<typeof swarmJson>, { Spec: ClusterSpecJson }>;
export type NodeJson = ReturnType<typeof nodeJson>;
export type TaskJson = ReturnType<typeof taskJson>;
export type ServiceJson = Checked<
  ReturnType<typeof serviceJson> & { AcceptedDiscards?: ReturnType<typeof acceptedDiscardJson>[] },
  { Spec: ServiceSpecJson; PreviousSpec?: ServiceSpecJson }
>;
export type JobScheduleJson = NonNullable<NonNullable<ServiceJson['JobStatus']>['Schedule']>;
export type PortStateJson = Item<ServiceJson['Endpoint']['Ports']>;
/** A secret or a config. */
export type DataJson = Checked<ReturnType<typeof secretJson>, { Spec: DataSpecJson }>;

/** The answer to `GET /shoal/v1/networks/verify`. */
export type VerifyJson = ReturnType<typeof verificationsJson>;
export type NetworkReportJson = Item<VerifyJson['Networks']>;
export type NodeReportJson = Item<NetworkReportJson['Nodes']>;
