/** The JSON of the routes below `/shoal/v1/stacks/{name}`. */

import type { list, removed } from '#services/daemon/api/routes/cluster/deployments';
import type { cancel, log } from '#services/daemon/api/routes/stack/records';
import type { Item, Result } from './derive.ts';

export type DeploymentsJson = Result<typeof list>;
export type DeploymentJson = Item<DeploymentsJson['Deployments']>;
export type KeptRevisionJson = Item<Result<typeof removed>>;
export type DeploymentLogJson = Result<typeof log>;
export type CancelledJson = Result<typeof cancel>;
