/** The requests of routes, as the leader has summed them up from the reports of the nodes. */

export interface TrafficTotal {
  /** `HOST` or `HOST/PATH`. */
  readonly route: string;
  /** As in `service history`; 0 for requests that found no task. */
  readonly revision: number;
  readonly isCanary: boolean;
  readonly requests: number;
  readonly errors: number;
  /** The sum of the requests' latencies. */
  readonly latencyMs: number;
}

export interface TrafficSource {
  /**
   * Counts since this manager became the leader. They only grow, but those of a removed route or of
   * a revision without tasks are dropped after a minute.
   */
  totalsOf(serviceId: string): readonly TrafficTotal[];
  /** The counts of the last minute, or of the shorter time that this manager has led. */
  recentOf(serviceId: string): { readonly periodMs: number; readonly totals: TrafficTotal[] };
  /** The hostnames of the nodes that should report and do not: their requests are unknown. */
  silentNodes(): readonly string[];
}
