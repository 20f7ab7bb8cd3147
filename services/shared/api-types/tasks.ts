/** The JSON of the routes below `/shoal/v1/services/{id}` that work inside tasks. */
import type * as routes from '#services/daemon/api/routes/cluster/inside-tasks';
import type { sumsJson } from '#services/daemon/api/routes/stack/stats';
import type { usageJson } from '#services/daemon/api/tasks/usage-json';

export type ChosenJson = ReturnType<typeof routes.chosenJson>;
export type ExecJson = ReturnType<typeof routes.execJson>;
export type TopJson = ReturnType<typeof routes.topJson>;
export type StatsJson = ReturnType<typeof routes.reportJson>;
/** A line of `GET /shoal/v1/stats`. */
export type StackStatsJson = ReturnType<typeof sumsJson>;
export type UsageJson = ReturnType<typeof usageJson>;

/** A line in the answer of `run` and `debug`. It has one of these fields, or none. */
export interface OneOffEventJson {
  /** Comes first. */
  readonly Task?: ReturnType<typeof routes.placeJson>;
  /** What the node does before the container exists. */
  readonly Status?: string;
  /** The container exists, and starts with this exec. */
  readonly ExecID?: string;
  /** Comes last: why the task has ended. Empty if its command has succeeded. */
  readonly End?: string;
}
