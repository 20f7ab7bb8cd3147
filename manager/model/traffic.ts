/** The requests of routes, as the leader has summed them up from the reports of the nodes. */
import type { TrafficCounts } from '#model/edge/traffic-counts';

export interface TrafficTotal extends TrafficCounts {
  /** `HOST` or `HOST/PATH`. */
  readonly route: string;
  /** As in `service history`; 0 for requests that found no task. */
  readonly revision: number;
  readonly isCanary: boolean;
}

export interface TrafficSource {
  /**
   * Counts since this manager became the leader. All but `waiting` only grow. Those of a removed
   * route or of a revision without tasks are dropped after a minute.
   */
  totalsOf(serviceId: string): readonly TrafficTotal[];
  /** The counts of the last minute, or of the shorter time for which this manager has led. */
  recentOf(serviceId: string): { readonly periodMs: number; readonly totals: TrafficTotal[] };
  /** The hostnames of the nodes that should report and do not: their requests are unknown. */
  silentNodes(): readonly string[];
}
