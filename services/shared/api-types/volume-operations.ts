/** The operations on volumes, and drains, in the API. Docker's API has neither. */
import type { drainJson, operationJson } from '#services/daemon/api/convert/volume-operations';
import type { replicaJson } from '#services/daemon/api/routes/volume-operations/replicas';
import type { Item } from './derive.ts';

export type OperationJson = ReturnType<typeof operationJson>;
/** An item of `GET /shoal/v1/volume-operations/{id}/replicas`. */
export type ReplicaJson = ReturnType<typeof replicaJson>;

export type DrainJson = ReturnType<typeof drainJson>;
export type LeavingTaskJson = Item<NonNullable<DrainJson['Leaving']>>;
export type DrainedVolumeJson = Item<DrainJson['Volumes']>;
