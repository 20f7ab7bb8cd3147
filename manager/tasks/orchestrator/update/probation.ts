/**
 * Decides which new tasks must last for a while before they count as running. Without a health
 * check, a task with or behind routes is ready once it listens, and many servers listen before they
 * load their application. During the probation, the old tasks keep running and get all requests.
 */

import { isRunning } from '#model/base/task-state';
import { hasRoutes } from '#model/edge/routes';
import { frontsOf } from '#model/edge/upstreams';
import { hasHealthCheck } from '#model/probes/http-check';
import { openRelease } from '#model/release/release';
import type { Task } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { isActive } from '../task.ts';
import { isRollback, updateConfig } from './config.ts';
import { isDirty } from './dirty.ts';

/** Enough to load an application. Monitor periods can be as long as hours. */
const probationMsMax = 30_000;

/**
 * The old tasks that serve while the new program is unproven. A rollback returns to a program that
 * has run, and a release has its canary.
 */
export function tasksAtRisk(draft: Draft): readonly Task[] {
  const { service, info } = draft;
  const getsRequests = hasRoutes(service.spec) || frontsOf(service.upstream).length > 0;
  if (!getsRequests || isRollback(service) || openRelease(service)) return [];
  if (hasHealthCheck(service.spec?.task?.container)) return [];
  draft.spanSlots();
  const running = info.tasks.filter((task) => isActive(task) && isRunning(task));
  const isProven = running.some((task) => task.probation !== undefined && !isDirty(draft, task));
  return isProven ? [] : running.filter((task) => isDirty(draft, task));
}

/** Call this before tasks are added. If no old task serves, a probation would prolong the outage. */
export function useProbations(draft: Draft): void {
  let atRisk: readonly Task[] | undefined;
  draft.probationMsOf = (retired, old) => {
    atRisk ??= tasksAtRisk(draft);
    const { length } = atRisk.filter(({ id }) => retired.every((one) => one.id !== id));
    if (length === 0) return 0;
    const { parallelism, monitorMs } = updateConfig(draft.service);
    const stopsAll = old !== undefined && (parallelism === 0 || length <= parallelism);
    return stopsAll ? 0 : Math.min(monitorMs, probationMsMax);
  };
}
