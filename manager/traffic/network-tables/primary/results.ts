/** The results of primary checks as the leader sees them, and how long each has lasted. Pure. */
import type { ReportTablesRequest } from '#proto/gen/shoal';

/**
 * A task `restarts` after a reboot of its node, until it is healthy. A check that `times-out` says
 * nothing about the task's role. The result is `unknown` if the node has none or has not told it,
 * and `down` if the node is down.
 */
export type CheckState = 'passes' | 'fails' | 'times-out' | 'restarts' | 'unknown' | 'down';

/** By task id. A node reports a failure for a task that restarts, although it has not asked it. */
export function reportedStates(report: ReportTablesRequest): Record<string, CheckState> {
  const [restarting, timedOut] = [new Set(report.unhealthyTasks), new Set(report.timedOutTasks)];
  const failureOf = (id: string): CheckState => {
    if (timedOut.has(id)) return 'times-out';
    return restarting.has(id) ? 'restarts' : 'fails';
  };
  return Object.fromEntries(
    Object.entries(report.primaryChecks).map(([id, passes]) => [
      id,
      passes ? 'passes' : failureOf(id),
    ]),
  );
}

export interface CheckResult {
  readonly state: CheckState;
  /** How long this leader has seen that state. */
  readonly ageMs: number;
}

export interface SeenResults {
  /** On the monotonic clock. */
  readonly atMs: number;
  /** By task id. */
  readonly results: ReadonlyMap<string, CheckResult>;
}

export function seeResults(
  last: SeenResults | undefined,
  states: ReadonlyMap<string, CheckState>,
  atMs: number,
): SeenResults {
  const results = new Map<string, CheckResult>();
  for (const [id, state] of states) {
    const known = last?.results.get(id);
    const ageMs = last && known?.state === state ? known.ageMs + atMs - last.atMs : 0;
    results.set(id, { state, ageMs });
  }
  return { atMs, results };
}
