/** The results of a container's health checks. The caller of the runtime runs them, through `exec`. */

/** One probe, as users see it. */
export interface ProbeRecord {
  /** ISO 8601. */
  readonly startedAt: string;
  readonly endedAt: string;
  readonly code: number;
  readonly output: string;
}

/** The health of a container, as users see it. */
export interface HealthReport {
  readonly status: 'starting' | 'healthy' | 'unhealthy';
  /** Counted failures in a row. */
  readonly failures: number;
  /** The latest probes, oldest first. */
  readonly probes: readonly ProbeRecord[];
}
