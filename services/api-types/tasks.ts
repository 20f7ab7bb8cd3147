/** The JSON of the routes `task`, `exec`, `top` and `stats` below `/shoal/v1/services/{id}`. */
import type * as routes from '../api/routes/cluster/inside-tasks.ts';
import type { usageJson } from '../api/tasks/usage-json.ts';

export type ChosenJson = ReturnType<typeof routes.chosenJson>;
export type ExecJson = ReturnType<typeof routes.execJson>;
export type TopJson = ReturnType<typeof routes.topJson>;
export type StatsJson = ReturnType<typeof routes.reportJson>;
export type UsageJson = ReturnType<typeof usageJson>;
