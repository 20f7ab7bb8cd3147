/** Autoscaling and rebalancing in the API. Docker's API has none of these fields. */

export interface AutoscaleStatusJson {
  readonly Replicas: number;
  readonly Min: number;
  readonly Max: number;
  /** When and why the autoscaler last changed the number of replicas. */
  readonly ScaledAt?: string;
  readonly Reason?: string;
  /** What keeps the autoscaler from following the load. */
  readonly Problem?: string;
}

export interface TaskMoveJson {
  readonly TaskID: string;
  readonly Slot: number;
  readonly FromNodeID: string;
  readonly ToNodeID: string;
}

export interface RebalanceStatusJson {
  readonly State: 'running' | 'completed' | 'failed' | 'cancelled';
  readonly Automatic: boolean;
  readonly StartedAt: string;
  readonly FinishedAt?: string;
  readonly Moved: number;
  /** The moves under way. */
  readonly Moves: readonly TaskMoveJson[];
  /** What the rebalancing waits for, or why it failed. */
  readonly Message?: string;
}

/** The answer to `GET /shoal/v1/services/{id}/rebalance`. */
export interface RebalancePlanJson {
  readonly Moves: readonly TaskMoveJson[];
  /** Whether more moves would follow. */
  readonly Truncated: boolean;
}
