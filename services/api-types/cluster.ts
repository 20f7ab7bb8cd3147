/** The objects of the cluster, as the API shows them. */
import type { swarmJson } from '../api/convert/cluster.ts';
import type { nodeJson } from '../api/convert/node.ts';
import type { acceptedDiscardJson, serviceJson } from '../api/convert/service.ts';
import type { secretJson } from '../api/convert/spec/secret-and-config.ts';
import type { taskJson } from '../api/convert/task.ts';
import type { verificationsJson } from '../api/convert/verification.ts';
import type { Checked, Item } from './derive.ts';
import type { ClusterSpecJson, DataSpecJson, ServiceSpecJson } from './specs.ts';

export type { ApiEvent as EventJson } from '../api/events/event.ts';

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
