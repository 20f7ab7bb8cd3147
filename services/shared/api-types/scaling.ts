/** Autoscaling and rebalancing in the API. Docker's API has none of these fields. */
import type { autoscaleJson, planJson } from '#services/daemon/api/convert/scaling';
import type { Item } from './derive.ts';

export type AutoscaleStatusJson = NonNullable<ReturnType<typeof autoscaleJson>>;
/** The answer to `GET /shoal/v1/services/{id}/rebalance`. */
export type RebalancePlanJson = ReturnType<typeof planJson>;
export type TaskMoveJson = Item<RebalancePlanJson['Moves']>;
