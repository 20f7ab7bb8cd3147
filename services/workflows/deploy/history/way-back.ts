/** Says after a failed deployment what runs, and how to return to one that worked. */

import type { DeployContext } from '../context.ts';
import { isJob } from '../wait/convergence.ts';
import { isUndone, returnOf, revisionOf } from './deployments.ts';
import { type Past, requirePast } from './past.ts';
import { hasWorked, mayReturn } from './stable.ts';
import { versionLines } from './versions.ts';

/**
 * The number of the newest deployment whose updates have all completed. Undefined if a rollback to
 * it would change nothing, or is not possible. Jobs do not count, because a rollback leaves them.
 */
export function soundTarget(
  { services, deployments }: Pick<Past, 'services' | 'deployments'>,
  isLastBad: boolean,
): number | undefined {
  // A daemon that stores no marks cannot roll a stack back.
  if (deployments.every(({ mark }) => mark === undefined)) return undefined;
  const others = services.filter(({ service }) => !isJob(service));
  for (let end = deployments.length - Number(isLastBad); end > 0; end--) {
    const [earlier, later] = [deployments.slice(0, end), deployments.slice(end)];
    const returns = others.map((history) => ({ history, to: returnOf(history, earlier, later) }));
    if (returns.some(({ to }) => to.kind === 'dropped')) return undefined;
    // After a success, an update is still open if none of its replicas has a place.
    const isGood = earlier.at(-1)?.record?.State === 'succeeded' ? mayReturn : hasWorked;
    const isSound = returns.every(({ history, to }) => {
      if (to.kind === 'added') return true;
      // A service that has never run says nothing about the deployments that left it alone.
      const current = history.revisions.slice(-1).find(({ State }) => State !== undefined);
      const revision = to.kind === 'changed' ? revisionOf(history, to) : current;
      return revision === undefined || isGood(revision);
    });
    const isRolledBack = earlier.at(-1)?.record?.State === 'failed' && later[0]?.mark?.Restored;
    if (!isSound || isRolledBack || earlier.slice(-1).some(isUndone)) continue;
    const hasPruned = later.some(({ record }) => record?.Removed.length);
    return hasPruned || returns.some(({ to }) => to.kind === 'changed')
      ? earlier.at(-1)?.number
      : undefined;
  }
  return undefined;
}

/** Never rejects, because the caller has a more important error to report. */
export async function noteWayBack(
  context: DeployContext,
  stack: string,
  hasChanged: boolean,
): Promise<void> {
  const past = await requirePast(context, stack).catch(() => undefined);
  if (past?.records !== undefined && past.deployments.length > 1) {
    const lines = await versionLines(context.client(), stack, past).catch(() => ['unknown']);
    context.note(`Stack ${stack} now runs:\n${lines.map((line) => `  ${line}\n`).join('')}`);
  }
  const target = past && soundTarget(past, hasChanged);
  if (past === undefined || target === undefined) return;
  const isStuck = past.services.some(({ revisions }) => revisions.at(-1)?.State === 'paused');
  if (!isStuck && past.deployments.findLast((one) => !isUndone(one))?.number === target) {
    const back = `The services go back to deployment ${target} by themselves. `;
    return context.note(`${hasChanged ? back : ''}Correct the cause and deploy again.\n`);
  }
  // A new service has no update whose state would show that it never ran.
  const { record, changes = [] } = past.deployments.find((one) => one.number === target) ?? {};
  if (
    record?.State === 'failed' &&
    changes.every(({ revision }) => revision.Cause === 'create') &&
    changes.length > 0
  ) {
    return context.note('Correct the cause and deploy again.\n');
  }
  const command = `shoal stack rollback --to ${target} ${stack}`;
  context.note(`Correct the cause and deploy again, or go back with "${command}".\n`);
}
