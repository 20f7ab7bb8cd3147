/** Finds out, before a deployment changes anything, which services fail already. */
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { DeployContext } from '../context.ts';
import type { Past, PastService } from '../history/past.ts';
import { hasFailed, isJob, mayComplete } from '../wait/convergence.ts';
import { type Observation, Observer } from '../wait/observe.ts';
import { standingOf } from '../wait/standing.ts';
import type { Health } from './service-deployer.ts';
import { awaitedBy } from './wait.ts';

/** A service that keeps crashing has a running task now and then. */
const recentMs = 60_000;

function isFailing(seen: Observation, nowMs: number): boolean {
  const { service, tasks } = seen;
  if (service.ReleaseStatus?.State === 'holding') return false;
  const { isComplete, deadEnd } = standingOf(seen);
  if (isJob(service)) return deadEnd !== undefined;
  const recent = tasks.filter(({ Status }) => nowMs - Date.parse(Status.Timestamp) < recentMs);
  return !isComplete || recent.some(hasFailed);
}

/** Whether its spec is from a deployment that has not succeeded, and that this one tries again. */
function isUnproven({ records = [] }: Past, { revisions }: PastService): boolean {
  const last = revisions.findLast(
    ({ Deployment, Cause }) => Deployment || Cause.endsWith('rollback'),
  );
  if (last?.Deployment === undefined || last.Deployment.Restored) return false;
  const since = last.Deployment.Number;
  const tries = records.filter((one) => one.Number >= since && !one.Restored);
  return (
    tries[0]?.Number === since &&
    tries.every(({ State }) => State === 'failed' || State === 'interrupted')
  );
}

/** Without `excuses`, no service counts as sick. A migration never does, because others wait for it. */
export async function readHealth(
  context: DeployContext,
  past: Past,
  wanted: readonly ServiceSpecJson[],
  excuses: boolean,
): Promise<Health> {
  const observer = new Observer(context.client());
  const awaited = wanted.flatMap(awaitedBy);
  const [sick, reruns]: [string[], string[]] = [[], []];
  for (const history of past.services) {
    const { name, service } = history;
    const runsOnce = isJob(service) || mayComplete(service);
    const mayBeSick =
      excuses && !awaited.includes(name.toLowerCase()) && !isUnproven(past, history);
    if (service.JobStatus?.Schedule !== undefined || !(runsOnce || mayBeSick)) continue;
    const seen = await observer.observe(service.ID);
    const { deadEnd, count } = standingOf(seen);
    if (mayBeSick && isFailing(seen, context.nowMs())) sick.push(name);
    else if (runsOnce && deadEnd?.taskId && (isJob(service) || count === 0)) reruns.push(name);
  }
  return { sick, reruns };
}
